/*
 * The excerpts that come with the page: its opening, the leader's crash and the missions.
 *
 * Readers start long before Python has loaded. Each recording is an ordinary excerpt with its own
 * spec, from which Python can carry on.
 */

import { unpack } from "#lab/shared/compression.ts";
import type { Action, Excerpt, RaftLabPayload, Spec } from "./types.ts";

// Those of a spec and its parts. Listing them gives their JSON one order.
const KEYS = "rule servers randomized seed own code actions time kind node to".split(" ");

export const formatSpec = (spec: Spec) => JSON.stringify(spec, KEYS);
export const isSameSpec = (a: Spec, b: Spec) => formatSpec(a) === formatSpec(b);

export class Recordings {
  readonly #payload: RaftLabPayload;
  #unpacked?: Promise<Excerpt[]>;

  constructor(payload: RaftLabPayload) {
    this.#payload = payload;
  }

  /** Return a recording of a run that includes a time. */
  async find(spec: Spec, time: number) {
    const excerpts = await this.#list();
    return excerpts.find(
      (one) => isSameSpec(one.spec, spec) && one.start <= time && time < one.end,
    );
  }
  /** If a recording adds an action to a spec, return the time at which it does. */
  async findTime(spec: Spec, action: Action) {
    for (const { spec: recorded } of await this.#list()) {
      const time = recorded.actions.at(-1)?.time ?? 0;
      const actions = [...spec.actions, { ...action, time }];
      if (isSameSpec(recorded, { ...spec, actions })) return time;
    }
  }

  async #list() {
    const { excerpt, packed } = this.#payload;
    if (!packed) return [excerpt];
    this.#unpacked ??= unpack<Excerpt[]>(packed);
    return [excerpt, ...(await this.#unpacked)];
  }
}
