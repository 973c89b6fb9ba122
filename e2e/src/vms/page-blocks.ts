/** Reads the code blocks of a page of the manual, so that the tests run what the page says. */
import { readPage, withLabAddresses } from "../machines/manual.ts";

/** Returns a function that finds the page's first code block that contains `text`. */
export function blocksOf(file: string): (text: string) => string {
  const page = withLabAddresses(readPage(file));
  const blocks = [...page.matchAll(/^( *)```\w+\n(.*?)^ *```$/gms)].map(([, indent = "", code = ""]) =>
    code.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
  );
  return (text) => {
    const found = blocks.find((code) => code.includes(text));
    if (found === undefined) throw new Error(`${file} has no code block with "${text}".`);
    return found;
  };
}
