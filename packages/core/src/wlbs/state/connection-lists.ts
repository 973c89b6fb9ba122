/** The open connections of this host and of the others (docs/internals/decisions/0027). */

/** Encoded connections, by page number. */
export type Pages = ReadonlyMap<number, Uint8Array>;

export interface ConnectionLists {
  own: Pages;
  /** The pages to send, most urgent first. */
  queue: readonly number[];
  /** The epoch in which all pages were last queued. */
  queuedFor: string | null;
  /** The page that was last repeated, and when. */
  repeated: { page: number; at: number };
  /** By node name. */
  others: ReadonlyMap<string, { incarnation: number; pages: Pages }>;
  /** The lost nodes whose lists have been dealt with. */
  lost: readonly string[];
}

export function initialConnectionLists(): ConnectionLists {
  return {
    own: new Map(),
    queue: [],
    queuedFor: null,
    repeated: { page: 0, at: 0 },
    others: new Map(),
    lost: [],
  };
}
