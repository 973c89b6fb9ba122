/** Keeps the links of earlier releases working: their URLs below `/manual`, and their paths in the packages. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { mergedPages, movedSections } from "./moved.ts";
import { manualSources, nameOf } from "./pages.ts";

/** The anchors of each page. */
export type ManualLinks = Record<string, string[]>;

export interface Redirect {
  /** The page's current name, which may be its old one. */
  page: string;
  /** Old anchors, with the page and anchor that replace them. */
  sections: Record<string, string>;
}

/** What `npm run freeze` recorded of each release. */
export function releasedLinks(): ManualLinks[] {
  return fs
    .globSync("scripts/interface/released/*/manual.json", { cwd: root })
    .map((file) => JSON.parse(fs.readFileSync(path.join(root, file), "utf8")) as ManualLinks);
}

/** The redirect of each released page, by its old name. */
export function redirects(): Map<string, Redirect> {
  const current = manualSources().map(nameOf);
  const released = releasedLinks().flatMap((links) => Object.keys(links));
  return new Map(
    released.map((name) => {
      const page =
        mergedPages[name] ??
        (current.includes(name) ? name : current.find((now) => now.endsWith(`/${name}`)));
      if (page === undefined) throw new Error(`The released page ${name} is gone. Add it to mergedPages.`);
      return [name, { page, sections: movedSections[name] ?? {} }];
    }),
  );
}

/** Only the browser knows a URL's anchor, so a script redirects. The controller allows inline scripts by their hash. */
export function redirectScript(name: string, { page, sections }: Redirect): string {
  if (page === name && Object.keys(sections).length === 0) return "";
  const fallback = page === name ? "" : ` ?? ${JSON.stringify(page)} + location.hash`;
  return `<script>
const target = new Map(${JSON.stringify(Object.entries(sections))}).get(location.hash.slice(1))${fallback};
if (target) location.replace("/manual/" + target);
</script>
`;
}

/** Leaves a pointer at each old path in a package's copy of `docs`, because released messages and settings files name these paths. */
export function writePointers(docs: string): void {
  const sources = new Map(manualSources().map((source) => [nameOf(source), source]));
  for (const [name, { page }] of redirects()) {
    if (page === name) continue;
    const file = path.join(docs, `${name.replace(/index$/, "README")}.md`);
    const link = path.relative(path.dirname(path.join("docs", name)), sources.get(page) ?? "docs/README.md");
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, `This page has moved to [${link}](${link}).\n`);
  }
}
