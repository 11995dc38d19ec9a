/*
 * The boundary between a host and a widget's component.
 *
 * Each bundle of widgets exports a `mount` that `createMount` made from its components. A host
 * (hosts/page.ts or hosts/kernel.ts) calls it with an element, the payload that Python built, and
 * the services that the widget may use.
 */

import { effect } from "@preact/signals";
import { type ComponentChildren, type ComponentType, createRef, type Ref, render } from "preact";
import { useErrorBoundary } from "preact/hooks";
import type { Run } from "../scene/run.ts";
import { guardDoubleClicks } from "./double_clicks.ts";
import { UsedContext, watchUse } from "./live_region.tsx";
import { stopWidgetKey } from "./notebooks.ts";
import { type Services, ServicesContext } from "./services.ts";

/** A widget's identity on a page. Notebooks have none, and neither do most nested widgets. */
export interface Address {
  /** Unique to the page and the widget, for storage. */
  key: string;
  createLink(query: URLSearchParams): Promise<string>;
}
/** Controls a figure or a stage from outside. */
export interface Handle {
  goTo(k: number): void;
  play(): void;
  pause(): void;
  /** In a figure, return to the run that it opened with. */
  reset?(): void;
  /** Return the query of a link to what is on screen, or null for a figure that is at rest. */
  createQuery(): Promise<URLSearchParams | null>;
  /** Return false to have the host say that the link's target is gone. */
  openLink(query: URLSearchParams): void | false;
}
/** What a notebook saves for a figure or a stage that no longer shows the run that it opened with. */
export interface ChangedRun {
  /** The widget that opens at the end of this run, and its payload. */
  kind: string;
  payload: object;
  title: string;
  about?: string;
  /** In an experiment, the sentence that says how the run ends. */
  outcome?: string;
  /** The numbered steps. */
  captions: string[];
  transcript: string;
}
export interface WidgetProps<Payload, Controls = Handle> {
  payload: Payload;
  address?: Address;
  handle?: Ref<Controls>;
  /** Called when another step or run is shown. */
  onStep?(k: number, run: Run): void;
  /** Called when another run is shown, with null for the original. */
  onRun?(changed: ChangedRun | null): void;
}
export type MountOptions = Services & Pick<WidgetProps<unknown>, "address" | "onStep" | "onRun">;
export type Mount = ReturnType<typeof createMount>;
export type Mounted = ReturnType<Mount>;

function Boundary(props: { onError(error: unknown): void; children: ComponentChildren }) {
  const [error] = useErrorBoundary(props.onError);
  return error ? null : <>{props.children}</>;
}

/**
 * Return a function that replaces an element's static fallback with one of `widgets`. The fallback
 * comes back if the widget fails or is destroyed.
 */
export const createMount =
  (widgets: Record<string, ComponentType<any>>) =>
  (element: HTMLElement, kind: string, payload: unknown, options: MountOptions) => {
    const { address, onStep, onRun, ...services } = options;
    const Widget = widgets[kind];
    const fallback = [...element.childNodes];
    const handle = createRef<Handle>();
    const listeners = new AbortController();
    const isUsed = watchUse(element, listeners.signal);
    let isMounted = true;

    function destroy() {
      if (!isMounted) return;
      isMounted = false;
      render(null, element);
      listeners.abort();
      element.classList.remove("cl-stage");
      element.removeAttribute("translate");
      element.replaceChildren(...fallback);
    }
    function fail(error: unknown) {
      console.error(`The ${kind} failed:`, error);
      queueMicrotask(destroy);
    }

    // Every kind of widget gets `cl-stage`, not only the stage. The shared styles are scoped to it.
    element.classList.add("cl-stage", `cl-${kind}`);
    element.translate = false; // See text.tsx.
    element.addEventListener("keydown", stopWidgetKey);
    guardDoubleClicks();
    element.replaceChildren();
    render(
      <ServicesContext.Provider value={services}>
        <UsedContext.Provider value={isUsed}>
          <Boundary onError={fail}>
            <Widget
              payload={payload}
              address={address}
              handle={handle}
              onStep={onStep}
              onRun={onRun}
            />
          </Boundary>
        </UsedContext.Provider>
      </ServicesContext.Provider>,
      element,
    );
    return {
      destroy,
      /** Call a function with the handle's query, now and whenever that may have changed. */
      watchQuery: (listener: (query: URLSearchParams | null) => void) =>
        effect(() => void handle.current?.createQuery().then(listener)),
      get handle() {
        return handle.current;
      },
    };
  };
