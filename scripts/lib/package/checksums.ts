/** Writes the packages' checksums in the format that `sha256sum -c` reads. */
import { hash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";

/** `files` must be in `directory`. Returns the path of the new file. */
export function writeChecksums(files: readonly string[], directory: string): string {
  const target = path.join(directory, "SHA256SUMS");
  const lines = files.map((file) => `${hash("sha256", fs.readFileSync(file))}  ${path.basename(file)}\n`);
  fs.writeFileSync(target, lines.join(""));
  return target;
}
