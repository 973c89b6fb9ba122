/**
 * Remembers which revision this user exported last. A file that removes what was just added equals an earlier revision, so its content
 * cannot show what it is based on. The export itself has no mark, because scripts compare it with their own copy.
 */
import fs from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { readLimited } from "@bulkhead/runtime/user-input";

const recordPath = (): string =>
  path.join(process.env.XDG_STATE_HOME || path.join(homedir(), ".local/state"), "bulkhead/last-export");

/** Call it before the export is written. */
export function recordExport(planHash: string): void {
  try {
    fs.mkdirSync(path.dirname(recordPath()), { recursive: true, mode: 0o700 });
    fs.writeFileSync(recordPath(), planHash);
  } catch {
    // Without the record, the controller judges by the content.
  }
}

/** The exported revision, if the file was written after that export. `-` is standard input, whose age is known only if it is a file. */
export function exportBefore(file: string): string | null {
  try {
    const written = file === "-" ? fs.fstatSync(0) : fs.statSync(file);
    return !written.isFile() || written.mtimeMs >= fs.statSync(recordPath()).mtimeMs
      ? readLimited(recordPath())
      : null;
  } catch {
    return null;
  }
}
