/** Joins a resource agent and the files that it includes into one script. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const includeLine: RegExp = /^\. "\$\{0%\/\*\}\/(.+)"$/gm;

export function joinScript(directory: string, name: string): string {
  return readFileSync(join(directory, name), "utf8").replace(includeLine, (_, part: string) =>
    joinScript(directory, part),
  );
}
