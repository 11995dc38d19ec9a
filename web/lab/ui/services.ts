/* What a host provides to every widget: Python, if there is one, and bundles on demand. */

import { createContext } from "preact";
import { useContext } from "preact/hooks";

/** A request to Python. `type` selects the handler; see requests.md. */
export interface Request {
  type: string;
  [name: string]: unknown;
}
export interface RequestOptions {
  signal?: AbortSignal;
  /**
   * Receives what the request is waiting for, such as "Loading Python", and null once that is over.
   * `fraction` is how much of it is done, from 0 to 1, if that is known.
   */
  progress?: (text: string | null, fraction?: number) => void;
  /** Receives a whole message that says why the reply is overdue, and null if that ends. */
  onDelay?: (text: string | null) => void;
  /** The code of the protocols that the request names. */
  source?: string;
}
/**
 * Resolves to a result or to `{ error }`. It may also reject, and if that error has `again` set
 * (see `createRetryableError`), the reader is offered another try.
 */
export type SendRequest = (message: Request, options?: RequestOptions) => Promise<any>;

/** The notebook that a widget is in. All of its widgets get the same object. */
export interface Notebook {
  getPath(): string;
  getMetadata(key: string): unknown;
  /** Set a key of the notebook's metadata, which marks the notebook as changed. */
  setMetadata(key: string, value: unknown): void;
  onMetadataChange(listener: (key: string) => void): void;
  /** Call a function with the metadata that was written, each time that the notebook is saved. */
  onWrite(listener: (metadata: Record<string, unknown>) => void): void;
  /** Call a function each time that a save fails or is canceled. */
  onWriteFailure(listener: () => void): void;
}

export interface Services {
  /** Null if Python is unavailable. */
  request: SendRequest | null;
  load(name: string): Promise<any>;
  /**
   * Start Python before the first request, if that takes long and the reader isn't saving data. It
   * is a large download, so call this only when the reader's next action is likely to need it.
   */
  preload?(): void;
  /** Return whether a request would have to wait for Python to load. */
  isPythonLoading?(): boolean;
  /** Whether figures make an entrance when they come into view. In a notebook, they don't. */
  canAutoplay?: boolean;
  isNotebook?: boolean;
  /** Whether runs can only be watched, so that no move is offered. */
  isReadOnly?: boolean;
  /** Whether the page is a saved figure or stage, which fills the window; see projection.ts. */
  isProjected?: boolean;
  /** Missing outside a notebook, and in a front end that gives no access to it, such as VS Code. */
  notebook?: Notebook;
  /** Return a function that opens the editor for one of these classes, if the page has one. */
  findEditor?(classes: string[]): (() => unknown) | undefined;
}

export const ServicesContext = createContext<Services>(null!); // `mount` provides it.
export const useServices = () => useContext(ServicesContext);
