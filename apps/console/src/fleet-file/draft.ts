/** Stores each user's draft of the fleet file in localStorage, where all tabs share it, until it is applied or discarded, or the user signs out. */
import { draftKeyPrefix } from "../stored-drafts.ts";

/** A current or past version of the deployed fleet file. */
export interface Revision {
  yaml: string;
  /** Null before the first deployment. */
  planHash: string | null;
}

export interface Draft {
  yaml: string;
  /** A summary of each change, oldest first. */
  changes: string[];
  /** The text before the last change. Absent if that change cannot be undone. */
  previous?: string | undefined;
  /** The revision that the draft is based on, used to detect deployments by others. */
  base: Revision;
  /** The time of the last edit, in epoch milliseconds. */
  at: number;
  /** The browser refused to store the draft, so it is lost when this tab is closed or reloaded. */
  isUnsaved?: true;
}

const keyOf = (user: string) => `${draftKeyPrefix}.of.${user}`;
/** Version 0.2 stored up to two drafts, without their owner. */
const ownerlessKeys = ["bulkhead.draft", "bulkhead.draft.earlier"];

const listeners = new Set<() => void>();
/** By user: the stored text, and the draft to use for as long as that text is stored. */
const cache = new Map<string, { stored: string | null; draft: Draft | null }>();

/** Returns the same object until the draft changes, or null if there is none. */
export function readDraft(user: string): Draft | null {
  const stored = read(keyOf(user));
  const known = cache.get(user);
  if (known?.stored === stored) return known.draft;
  const draft = parse(stored);
  cache.set(user, { stored, draft });
  return draft;
}

/** Null discards the draft. */
export function saveDraft(user: string, draft: Draft | null): void {
  cache.delete(user);
  try {
    if (draft === null) localStorage.removeItem(keyOf(user));
    else localStorage.setItem(keyOf(user), JSON.stringify({ ...draft, isUnsaved: undefined }));
  } catch {
    cache.set(user, { stored: read(keyOf(user)), draft: draft && { ...draft, isUnsaved: true } });
  }
  for (const listener of listeners) listener();
}

/** Also reports changes in other tabs. Returns a function that unsubscribes. */
export function subscribeToDrafts(listener: () => void): () => void {
  listeners.add(listener);
  addEventListener("storage", listener);
  return () => {
    listeners.delete(listener);
    removeEventListener("storage", listener);
  };
}

/** Gives a draft from version 0.2 to this user, unless they have one. */
export function claimOwnerlessDraft(user: string): void {
  for (const key of ownerlessKeys) {
    const draft = parse(read(key));
    if (draft === null || readDraft(user) !== null) continue;
    localStorage.removeItem(key);
    saveDraft(user, draft);
  }
}

function read(key: string): string | null {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

function parse(stored: string | null): Draft | null {
  try {
    const { yaml, previous, base, changes, at = 0 } = JSON.parse(stored ?? "{}") as Partial<Draft>;
    if (typeof yaml !== "string" || typeof base?.yaml !== "string") return null;
    return {
      yaml,
      previous,
      base,
      at,
      changes: Array.isArray(changes) ? changes : ["Edits from before the upgrade"],
    };
  } catch {
    return null;
  }
}
