/** The manual's output blocks: code blocks that follow a marker such as `<!-- output: site, first 12 -->`. See docs/contributing.md. */

export interface OutputBlock {
  /** The state of the fleet in which the command runs. */
  state: string;
  /** The nearest shell block above the marker. */
  command: string;
  exitCode: number;
  /** The lines to show, as the arguments of `slice`. */
  range: [start: number, end?: number];
  shown: string;
}

const marked = /^( *)<!-- output: (.*?) -->\n+ *```(\w+)\n(.*?)^ *```$/gms;

const unindented = (text: string, indent: string): string =>
  text.replaceAll(new RegExp(`^${indent}`, "gm"), "");

export const withoutOutputs = (page: string): string => page.replaceAll(marked, "");

export function outputBlocksOf(page: string): OutputBlock[] {
  return [...page.matchAll(marked)].map(({ 1: indent = "", 2: marker = "", 4: shown = "", index }) => {
    const [state = "", ...options] = marker.split(", ");
    const above = [...page.slice(0, index).matchAll(/^( *)```sh\n(.*?)^ *```$/gms)];
    const [, commandIndent = "", command = ""] = above.at(-1) ?? [];
    const block: OutputBlock = {
      state,
      command: unindented(command, commandIndent).trim(),
      exitCode: 0,
      range: [0],
      shown: unindented(shown, indent),
    };
    for (const option of options) {
      const [, name, number] = /^(first|last|exit) (\d+)$/.exec(option) ?? [];
      if (name === undefined) throw new Error(`Unknown option "${option}" in the marker "${marker}".`);
      if (name === "exit") block.exitCode = Number(number);
      else block.range = name === "first" ? [0, Number(number)] : [-Number(number)];
    }
    return block;
  });
}

/** Returns the page with new text in its output block number `at`. Omitted lines become "...". */
export function withOutput(page: string, at: number, output: string): string {
  const [start = 0, end] = outputBlocksOf(page)[at]?.range ?? [];
  const all = output.replaceAll(/^\n+|\s+$/g, "").split("\n");
  const lines = all.slice(start, end);
  if (lines.length < all.length) lines.splice(start < 0 ? 0 : lines.length, 0, "...");
  const found = [...page.matchAll(marked)][at];
  if (!found) throw new Error(`The page has no output block number ${at}.`);
  const [old, indent = "", marker, language] = found;
  const block = [`<!-- output: ${marker} -->`, `\`\`\`${language}`, ...lines, "```"]
    .map((line) => (line === "" ? line : indent + line))
    .join("\n");
  return page.slice(0, found.index) + block + page.slice(found.index + old.length);
}
