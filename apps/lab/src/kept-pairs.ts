/** A data directory remembers its `--pairs`, because its disks and its deployed fleet fit no other kind of pair. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { diskImage, type LabPaths } from "./paths.ts";
import { isReplicated, type PairChoice, pairChoices } from "./topology.ts";

const fileOf = ({ data }: LabPaths): string => join(data, "lab/pairs");

/** Choices of one kind differ only in their second pair. */
const kindOf = (pairs: PairChoice): string =>
  pairs === "recommended" ? pairs : isReplicated(pairs) ? "replicated" : "shared";

/** Null if no lab has run here. Releases up to 0.6.0 left only their disks. */
function keptPairs(paths: LabPaths): PairChoice | null {
  const text = existsSync(fileOf(paths)) ? readFileSync(fileOf(paths), "utf8").trim() : "";
  const recorded = pairChoices.find((choice) => choice === text);
  if (recorded !== undefined) return recorded;
  if (!existsSync(join(paths.data, "lab/seed"))) return null;
  const has = (disk: string): boolean => existsSync(diskImage(paths, disk));
  if (has("db-1") && !has("sql")) return has("db-3") ? "replicated-and-by-hand" : "replicated";
  if (!has("sql-2")) return "one";
  return existsSync(join(paths.disks, "db-3/var/upper/lib/bulkhead/identity.json")) ? "two" : "by-hand";
}

/** Returns the pairs to run, and records them. Throws if `wanted` does not fit the lab that is kept here. */
export function choosePairs(paths: LabPaths, wanted: PairChoice | null): PairChoice {
  const kept = keptPairs(paths);
  const pairs = wanted ?? kept ?? "recommended";
  if (kept !== null && kindOf(kept) !== kindOf(pairs))
    throw new Error(
      `${paths.data} has the lab of --pairs ${kept}. To keep it, omit --pairs. To replace it, add --reset.`,
    );
  mkdirSync(dirname(fileOf(paths)), { recursive: true });
  writeFileSync(fileOf(paths), `${pairs}\n`);
  return pairs;
}
