/** Renders a report as a self-contained, printable HTML page. */
import { createHash } from "node:crypto";
import { howToFix } from "@bulkhead/core/fleet";

export interface ReportEntry {
  mark: { tone: "pass" | "warning" | "fail" | "skipped"; word: string };
  title: string;
  text: string;
  fix?: string | null;
}

interface Report extends Pick<ReportEntry, "mark" | "title"> {
  facts: [name: string, value: string][];
  sections: { title: string; entries: ReportEntry[] }[];
}

const style = `
:root { color-scheme: light; }
body { font: 15px/1.5 system-ui, sans-serif; color: #1a1d21; background: #fff; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
h1 { font-size: 1.6rem; margin: 0 0 .25rem; } h2 { font-size: 1.15rem; margin: 2rem 0 .5rem; border-bottom: 1px solid #c9ced6; padding-bottom: .25rem; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .15rem 1rem; margin: 1rem 0; } dt { color: #5a6270; } dd { margin: 0; overflow-wrap: anywhere; }
article { display: grid; grid-template-columns: 6rem 1fr; gap: 0 1rem; padding: .5rem 0; border-bottom: 1px solid #eceff3; break-inside: avoid; }
h3 { font-size: 1rem; font-weight: 600; margin: 0; } p { margin: .15rem 0 0; white-space: pre-line; overflow-wrap: anywhere; }
.mark { font-weight: 700; } .pass { color: #1a7f37; } .warning { color: #8a5a00; } .fail { color: #b3261e; } .skipped { color: #5a6270; }
.fix::before { content: "${howToFix} "; font-weight: 600; }
@media print { body { margin: 0; max-width: none; font-size: 11px; } a { color: inherit; } }
`;

/** The page may load nothing. Its inline style is allowed by hash. */
export const reportPagePolicy = `default-src 'none'; style-src 'sha256-${createHash("sha256").update(style).digest("base64")}'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'`;

export function reportPage({ title, mark, facts, sections }: Report): string {
  return [
    `<!doctype html><html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>${escaped(title)}</title><style>${style}</style></head><body><main>`,
    `<h1>${escaped(title)}: <span class="${mark.tone}">${mark.word}</span></h1>`,
    `<dl>${facts.map(([name, value]) => `<dt>${name}</dt><dd>${escaped(value)}</dd>`).join("")}</dl>`,
    ...sections.map(section),
    "</main></body></html>\n",
  ].join("\n");
}

function section({ title, entries }: Report["sections"][number]): string {
  return entries.length === 0
    ? ""
    : `<section><h2>${title}</h2>\n${entries.map(article).join("\n")}\n</section>`;
}

function article({ mark, title, text, fix }: ReportEntry): string {
  const help = fix ? `<p class="fix">${escaped(fix)}</p>` : "";
  return `<article><div class="mark ${mark.tone}">${mark.word}</div><div><h3>${escaped(title)}</h3><p>${escaped(text)}</p>${help}</div></article>`;
}

/** Text from nodes is untrusted. */
function escaped(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replaceAll("'", "&#39;");
}
