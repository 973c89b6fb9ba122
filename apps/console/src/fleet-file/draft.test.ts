/** Drafts in the browser's storage. */
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { removeSecretDrafts } from "../stored-drafts.ts";
import { claimOwnerlessDraft, readDraft, saveDraft } from "./draft.ts";

const draft = { yaml: "b: 1\n", changes: ["First"], base: { yaml: "a: 1\n", planHash: "1" }, at: 1 };
const items = new Map<string, string>();
let isFull = false;

beforeEach(() => {
  items.clear();
  isFull = false;
  vi.stubGlobal("localStorage", {
    get length() {
      return items.size;
    },
    key: (index: number) => [...items.keys()][index] ?? null,
    getItem: (key: string) => items.get(key) ?? null,
    removeItem: (key: string) => items.delete(key),
    setItem: (key: string, value: string) => {
      if (isFull) throw new Error("The quota has been exceeded.");
      items.set(key, value);
    },
  });
});

afterAll(() => void vi.unstubAllGlobals());

test("each user has their own draft", () => {
  saveDraft("ada", draft);
  expect([readDraft("ada"), readDraft("bob")]).toEqual([draft, null]);
});

test("an expired session takes only the drafts with a password with it", async () => {
  const withPassword = (value: string): string =>
    `mscs: { data: { fencing: { parameters: { password: "${value}" } } } }`;
  const kept = { ...draft, yaml: withPassword("${secret:ipmi}") };
  saveDraft("ada", kept);
  saveDraft("bob", { ...draft, yaml: withPassword("Invented") });
  saveDraft("eve", { ...draft, previous: withPassword("Invented") });
  saveDraft("joe", { ...draft, yaml: `${withPassword("Invented")} }` });
  await removeSecretDrafts();
  expect([...items.keys()]).toEqual(["bulkhead.draft.of.ada"]);
  expect(readDraft("ada")).toEqual(kept);
});

test("a draft that does not fit stays usable and is marked as unsaved", () => {
  saveDraft("ada", draft);
  isFull = true;
  saveDraft("ada", { ...draft, yaml: "c: 1\n" });
  expect(readDraft("ada")).toEqual({ ...draft, yaml: "c: 1\n", isUnsaved: true });
});

test("a draft of version 0.2 goes to one user", () => {
  items.set("bulkhead.draft", JSON.stringify({ yaml: draft.yaml, what: null, base: draft.base, at: 1 }));
  for (const user of ["ada", "bob"]) claimOwnerlessDraft(user);
  expect([readDraft("ada"), readDraft("bob")]).toEqual([
    { ...draft, changes: ["Edits from before the upgrade"] },
    null,
  ]);
});
