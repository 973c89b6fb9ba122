/** Deletes the contents of a data directory, and its database even if that is stored elsewhere. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";

/** Only these entries are deleted, so that a mistyped --data cannot destroy other files. */
const dataEntries = [
  "postgres",
  "secrets",
  "audit-seen.json",
  "cli-token",
  "controller.sock",
  "compile-cache",
  "controller.json",
  "lab.sock",
  "lab.json",
  "lab",
  "logs",
];

/** Whether this entry marks its directory as a Bulkhead data directory. */
export function isDataEntry(name: string): boolean {
  return name === "start.json" || dataEntries.includes(name);
}

export function removeData(dataDir: string): void {
  // Mirrors chooseDataDir in packages/db: under root, the database is in /var/lib if the server account cannot reach dataDir.
  const mark = createHash("sha256")
    .update(path.join(fs.realpathSync(dataDir), "postgres"))
    .digest("hex")
    .slice(0, 12);
  const elsewhere = `/var/lib/bulkhead-pg-${mark}`;
  // Overlayfs leaves its work directories with mode 000, which only root can delete.
  if (process.getuid?.() !== 0) spawnSync("chmod", ["-R", "u+rwX", path.join(dataDir, "lab")]);
  for (const target of [
    ...dataEntries.map((name) => path.join(dataDir, name)),
    elsewhere,
    `${elsewhere}.old`,
  ]) {
    fs.rmSync(target, { recursive: true, force: true });
  }
}
