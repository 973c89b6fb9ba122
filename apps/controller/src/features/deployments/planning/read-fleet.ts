/** Parses fleet files. Planning and applying read the same few files repeatedly, so the latest results are cached. */
import type { parseFleet } from "@bulkhead/spec";
import { inThread } from "./thread.ts";

type Result = ReturnType<typeof parseFleet>;

/** Enough for the submitted file, the active file, and their combination by `--only`. */
const maxCached = 3;
const cache = new Map<string, Result>();

/** `deployed` has the files whose values stay valid, even if this version would refuse them. */
export async function readFleet(text: string, deployed: readonly string[]): Promise<Result> {
  const result = cache.get(text) ?? (await inThread("parseFleet", text));
  cache.delete(text);
  cache.set(text, result);
  for (const oldest of [...cache.keys()].slice(0, -maxCached)) cache.delete(oldest);
  return result.ok || deployed.length === 0 ? result : await inThread("parseFleet", text, deployed);
}
