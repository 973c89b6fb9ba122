/** The text that somebody is writing. It stays in this browser, also when the page is left or closed, until it is applied or thrown away. */

/** A fleet file as it is, or was, in force. */
export interface Revision {
  yaml: string;
  /** Null = before the first deployment. */
  planHash: string | null;
}

export interface Draft {
  yaml: string;
  /** What a form has written, in one sentence; null = a person writes it. */
  what: string | null;
  /** What it was begun on: by it the deployments of others are noticed. */
  base: Revision;
  /** Last change, epoch ms. */
  at: number;
}

const key = "bulkhead.draft";
/** What a person wrote before a form began anew. */
const earlierKey = "bulkhead.draft.earlier";

export function keepDraft(draft: Draft): void {
  write(key, draft);
}

/** From a form: a text of a person that is still there is set aside for `takeEarlier`. */
export function beginDraft(draft: Draft): void {
  const present = readDraft();
  if (present !== null && present.what === null) write(earlierKey, present);
  write(key, draft);
}

/** Null = there is none. */
export function readDraft(): Draft | null {
  return read(key);
}

export function dropDraft(): void {
  localStorage.removeItem(key);
}

export function hasEarlier(): boolean {
  return read(earlierKey) !== null;
}

/** Null = there is none any more. */
export function takeEarlier(): Draft | null {
  const earlier = read(earlierKey);
  localStorage.removeItem(earlierKey);
  return earlier;
}

function write(name: string, draft: Draft): void {
  try {
    localStorage.setItem(name, JSON.stringify(draft));
  } catch {
    // The browser's store is full: the text is in the editor, but leaving the page loses it, as the browser says.
    localStorage.removeItem(name);
  }
}

function read(name: string): Draft | null {
  try {
    const draft = JSON.parse(localStorage.getItem(name) ?? "null") as Partial<Draft> | null;
    return typeof draft?.yaml === "string" && typeof draft.base?.yaml === "string" ? (draft as Draft) : null;
  } catch {
    return null;
  }
}
