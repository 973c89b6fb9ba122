/** Removes the drafts of the fleet file from the browser when a session ends. `fleet-file/draft.ts` reads and writes them. */

export const draftKeyPrefix = "bulkhead.draft";

/** The keys of all users' drafts. */
export function draftKeys(): string[] {
  try {
    const keys = Array.from({ length: localStorage.length }, (_, index) => localStorage.key(index) ?? "");
    return keys.filter((key) => key.startsWith(draftKeyPrefix));
  } catch {
    return [];
  }
}

/** An expired session must not cost the admin's work, so only drafts with a password in them are removed. */
export async function removeSecretDrafts(): Promise<void> {
  const keys = draftKeys();
  if (keys.length === 0) return;
  const { hasSecret } = await import("./draft-secrets.ts");
  for (const key of keys) if (hasSecret(localStorage.getItem(key) ?? "{}")) localStorage.removeItem(key);
}
