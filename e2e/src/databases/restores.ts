/** A mistake in the database, and the checks of the restore that undoes it. */
import { expect } from "vitest";
import { commits, rows } from "../replicated/admin.ts";
import { home, nodes, protectedPair, sh } from "../replicated/pair.ts";

export interface Mistake {
  /** A time between two commits, in whole seconds. */
  at: number;
  kept: string;
  lost: string;
}

/** Resolves with the next whole second, once it has passed. */
export async function nextSecond(): Promise<number> {
  const at = Math.ceil(Date.now() / 1000) * 1000;
  await expect.poll(Date.now, { timeout: 5_000 }).toBeGreaterThan(at);
  return at;
}

export async function makeMistake(): Promise<Mistake> {
  const [kept, lost] = [`kept ${Date.now()}`, `lost ${Date.now()}`];
  expect(await commits(kept)).toBe(true);
  const at = await nextSecond();
  expect(await commits(lost)).toBe(true);
  return { at, kept, lost };
}

/** The pair is protected with the restored data, and both nodes still have the later commit in their previous data. */
export async function expectRestored({ kept, lost }: Mistake): Promise<void> {
  await protectedPair();
  for (const node of nodes) {
    expect([await rows(node, kept), await rows(node, lost)], node).toEqual(["1", "0"]);
    await sh(node, `grep -rqF '${lost}' ${home}/main.old-*; rm -r ${home}/main.old-*`);
  }
}
