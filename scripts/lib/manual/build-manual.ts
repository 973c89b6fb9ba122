/** Renders the manual to static HTML, which the controller serves with the console at `/manual`. */
import fs from "node:fs";
import path from "node:path";
import { Marked } from "marked";
import { gfmHeadingId } from "marked-gfm-heading-id";
import { root } from "../../bootstrap.mjs";
import { manualSources, nameOf } from "./pages.ts";

export function buildManual(directory: string): void {
  fs.rmSync(directory, { recursive: true, force: true });
  const write = (name: string, content: string | Buffer): void => {
    fs.mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    fs.writeFileSync(path.join(directory, name), content);
  };
  for (const source of manualSources()) {
    const name = nameOf(source);
    if (source.endsWith(".md")) write(`${name}.html`, layOut(render(source)));
    else write(name, fs.readFileSync(path.join(root, source)));
  }
  write("manual.css", fs.readFileSync(path.join(root, "scripts/lib/manual/manual.css")));
}

function render(source: string): string {
  const markdown = new Marked(gfmHeadingId(), {
    walkTokens(token) {
      if (token.type !== "link" && token.type !== "image") return;
      token.href = (token.href as string).replace(
        /^(?!\w+:)[^#]+/,
        (target) => `/manual/${nameOf(path.join(path.dirname(source), target))}`,
      );
    },
  });
  return markdown.parse(fs.readFileSync(path.join(root, source), "utf8"), { async: false });
}

function layOut(content: string): string {
  const title = /<h1.*?>(.*?)<\/h1>/.exec(content)?.[1]?.replace(/<.*?>/g, "") ?? "Manual";
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · Bulkhead</title>
<link rel="icon" href="/icon.svg">
<link rel="stylesheet" href="/manual/manual.css">
<nav aria-label="Manual"><a href="/manual">Contents</a> <a href="/">Console</a></nav>
<main>
${content}</main>
</html>
`;
}
