/*
 * A version of a draft: its code, with the playground's custom property and menus. A verdict depends
 * on all three, so they are backed up and restored together.
 */

import { isRecord, keepValid } from "#lab/shared/store.ts";

/** The playground's menus that differ from its template's, by name. */
export type Settings = Record<string, string | number>;

export interface Version {
  /** Null if the reader hasn't changed the code. */
  text: string | null;
  /** The playground's custom property. */
  property: string;
  settings: Settings;
}

export const UNCHANGED: Version = { text: null, property: "", settings: {} };

export const parseSettings = (stored: unknown): Settings =>
  keepValid(stored, (value) => typeof value === "string" || typeof value === "number");

export const hasSettings = (settings: Settings) => Object.keys(settings).length > 0;

/** Return the version in a stored record or a draft, without any other fields. */
export const parseVersion = ({ text, property, settings }: Record<string, any>): Version => ({
  text: typeof text === "string" ? text : null,
  property: typeof property === "string" ? property : "",
  settings: parseSettings(settings),
});

/**
 * Return a stored draft's backups. In the older form, a backup is only its code. It then has the
 * draft's property, and also the draft's settings unless `lastReset` has its own.
 */
export function parseBackups({ backups, property, settings, lastReset }: Record<string, any>) {
  const upgrade = (text: string) => ({
    text,
    property,
    settings: lastReset?.text === text ? lastReset.settings : settings,
  });
  return (Array.isArray(backups) ? backups : [])
    .map((backup) => (typeof backup === "string" ? upgrade(backup) : backup))
    .filter(isRecord)
    .map(parseVersion);
}

/** Saving a notebook sorts its keys, so their order means nothing. */
export const formatSettings = (settings: Settings = {}) =>
  JSON.stringify(Object.entries(settings).sort());

export const isSameVersion = (a: Version, b: Version) =>
  a.text === b.text &&
  a.property === b.property &&
  formatSettings(a.settings) === formatSettings(b.settings);

/** Return whether a version differs from its template in any way. */
export const isChanged = (version: Version) => !isSameVersion(version, UNCHANGED);

/** Return whether the reader has typed anything in a version, which makes it worth a backup. */
export const hasTyping = ({ text, property }: Version) => !!(text || property);
