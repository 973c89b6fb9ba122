/** The API and the editor get text that another program has decoded. A NUL or a replacement character shows that it did so incorrectly. */
import type { Problem } from "./problem.ts";

/** Matches a YAML comment: from a # that starts a word, outside quotes, to the end of the line. */
const comments = /^((?:[^"'#\n]|"[^"\n]*"|'[^'\n]*'|(?<=\S)#)*)(?<!\S)#.*$/gm;

export function findLostCharacter(text: string): Problem | null {
  const found = /\0|\p{Surrogate}/u.exec(text) ?? findReplacement(text);
  if (found === null) return null;
  const before = found.input.slice(0, found.index);
  return {
    line: before.split("\n").length,
    column: before.length - before.lastIndexOf("\n"),
    path: "",
    message: "a character was lost here because the file is not UTF-8",
    fix: "Save the file as UTF-8. Most editors let you choose the encoding under Save As.",
  };
}

/** Ignores comments, where a lost character is harmless. */
function findReplacement(text: string): RegExpExecArray | null {
  if (!text.includes("\ufffd")) return null;
  return /\ufffd/.exec(text.replace(comments, (_, before: string) => before));
}
