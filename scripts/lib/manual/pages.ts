/** The manual's source files, and their names below `/manual`. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";

/** The pages outside `docs` that the manual links to, with their names in the manual. */
const otherPages: Record<string, string> = { "README.md": "introduction.md", "CHANGELOG.md": "changelog.md" };

/** Paths from the repository's root. */
export function manualSources(): string[] {
  return [...fs.globSync("docs/**/*.*", { cwd: root }), ...Object.keys(otherPages)].sort();
}

/** `docs/reference/api.md` becomes `reference/api`, and `docs/README.md` becomes `index`. */
export function nameOf(source: string): string {
  const name = otherPages[source] ?? path.relative("docs", source);
  return name.replace(/README\.md$/, "index").replace(/\.md$/, "");
}
