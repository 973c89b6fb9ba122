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
  const sources = manualSources();
  for (const source of sources) {
    const name = nameOf(source);
    if (source.endsWith(".md")) write(`${name}.html`, layOut(render(source, sources)));
    else write(name, fs.readFileSync(path.join(root, source)));
  }
  write("manual.css", fs.readFileSync(path.join(root, "scripts/lib/manual/manual.css")));
}

const relativePath = /^(?!\w+:)[^#]+/;

/** A link to a file that is not served becomes a footnote that names the file. */
function render(source: string, served: readonly string[]): string {
  const fileOf = (target: string): string => path.join(path.dirname(source), target);
  const footnotes: string[] = [];
  const markdown = new Marked(gfmHeadingId(), {
    walkTokens(token) {
      if (token.type !== "link" && token.type !== "image") return;
      token.href = (token.href as string).replace(relativePath, (target) =>
        served.includes(fileOf(target)) ? `/manual/${nameOf(fileOf(target))}` : fileOf(target),
      );
    },
    renderer: {
      link({ href, tokens }) {
        const [file] = relativePath.exec(href) ?? [];
        if (file === undefined || file.startsWith("/manual/")) return false;
        if (!footnotes.includes(file)) footnotes.push(file);
        const number = footnotes.indexOf(file) + 1;
        return `${this.parser.parseInline(tokens)}<sup><a href="#footnotes">${number}</a></sup>`;
      },
    },
  });
  const content = markdown.parse(fs.readFileSync(path.join(root, source), "utf8"), { async: false });
  if (footnotes.length === 0) return content;
  const items = footnotes.map((file) => `<li><code>${file}</code></li>\n`).join("");
  return `${content}<hr>\n<p id="footnotes">In Bulkhead's repository:</p>\n<ol>\n${items}</ol>\n`;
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
