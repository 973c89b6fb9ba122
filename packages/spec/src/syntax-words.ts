/** What is wrong where a file is no YAML, in the words of the person who typed it. */
import { backslashCure } from "@bulkhead/core/fleet";
import { secretReference } from "@bulkhead/core/secrets";
import type { ErrorCode, YAMLError } from "yaml";
import { slipIn, type Words } from "./lookalike-characters.ts";
import type { Place } from "./places.ts";
import type { Problem } from "./problem.ts";

export function syntaxProblem(text: string, error: YAMLError, place: Place): Problem {
  const rows = text.split("\n");
  // A quote that is not closed is noticed at the end of the file.
  const [, quote] = /^Missing closing (["'])/.exec(error.message) ?? [];
  const open = quote === undefined ? -1 : rows.findIndex((row) => isOpen(row, quote));
  const [at, line] = open < 0 ? [place, place.line] : [{ line: open + 1, column: 1 }, open + 1];
  const row = rows[line - 1] ?? "";
  return { ...at, path: "", ...syntaxWords(error, row, row.charAt(place.column - 1)) };
}

function isOpen(row: string, quote: string): boolean {
  const [text = ""] = row.split(/(?:^|\s)#/, 1);
  return text.split(quote).length % 2 === 0;
}

/** @param line the text of the line in which the error is, and the character at which it was noticed */
function syntaxWords({ code, message }: YAMLError, line: string, character: string): Words {
  const [text = ""] = line.split(/(?:^|\s)#/, 1);
  if (/^\s*(`{3}|~{3})/.test(line)) return fence;
  if (/^ *\t/.test(line)) return tab;
  if (/(?<!["'])\$\{secret:[^}]*\}\s*[,}\]]/.test(text)) return bareReference;
  const slip = slipIn(text);
  if (slip !== null) return slip;
  const [, key, value] = /^\s*(?:- )?([\w-]+):([^\s/:]\S*)\s*$/.exec(text) ?? [];
  if (key !== undefined && value !== undefined) return joinedWords(key, value);
  if (message.startsWith("Missing closing")) return openQuote;
  const [, bracket] = /end with an? ([\]}])/.exec(message) ?? [];
  if (bracket !== undefined) return openBracket(bracket);
  const known = usual[code];
  if (known !== undefined) return known;
  if (code === "UNEXPECTED_TOKEN" && /\S/.test(character)) return tooMuch(character);
  return { message: firstSentence(message), cure: "Correct the YAML at this place." };
}

/** `port:80` is one word to YAML. */
export function joinedWords(key: string, value: string): Words {
  return {
    message: `a space is missing behind the colon of ${key}:${value}`,
    cure: `Write ${key}: ${value}.`,
  };
}

function tooMuch(character: string): Words {
  return {
    message: `what begins with ${character} here does not belong to what comes before it`,
    cure: "Remove it; or, if it is part of a text, put the whole text in quotes.",
  };
}

const bareReference: Words = {
  message: "a reference to a secret needs quotes inside braces or brackets",
  cure: `Put the whole value in quotes, for example "${secretReference("NAME")}".`,
};

const openQuote: Words = {
  message: "a quote that begins in this line is not closed",
  cure: "Write the same quote behind the text, too.",
};

function openBracket(bracket: string): Words {
  return {
    message: `a ${bracket === "]" ? "[" : "{"} before this place is not closed`,
    cure: `Write ${bracket} behind its last value.`,
  };
}

const fence: Words = {
  message: "this line is the frame (```) of the page or chat that the text was copied from",
  cure: "Remove the lines that begin with ```.",
};

const tab: Words = {
  message: "this line is indented with a tab, and YAML takes spaces only",
  cure: "Write two spaces for each tab.",
};

const indent: Words = {
  message: "this line is indented otherwise than the lines that it belongs to",
  cure: "Let fields of one thing begin in the same column.",
};

const noColon: Words = {
  message: "a colon is missing in this line or behind it",
  cure: "Write the name of the field, a colon, a space and the value.",
};

const usual: Partial<Record<ErrorCode, Words>> = {
  TAB_AS_INDENT: tab,
  BAD_INDENT: indent,
  BAD_DQ_ESCAPE: {
    message: "in double quotes a backslash starts an escape sequence, and this one is invalid",
    cure: backslashCure,
  },
  KEY_OVER_1024_CHARS: noColon,
  MISSING_CHAR: noColon,
  MULTILINE_IMPLICIT_KEY: noColon,
  MULTIPLE_DOCS: {
    message: "a second YAML document begins here, and this file can have only one",
    cure: "Remove the line ---, or make two files of it.",
  },
  BLOCK_AS_IMPLICIT_KEY: {
    message: "there are two colons in this line, or the one above ends with a value",
    cure: "Put a text that has a colon in quotes, and fields of their own on lines of their own.",
  },
  BLOCK_IN_FLOW: {
    message: "there is a colon or a dash too many inside the brackets",
    cure: "Put a text that has such in quotes.",
  },
  BAD_SCALAR_START: {
    message: "a text cannot begin with this character",
    cure: "Put the text in quotes.",
  },
  RESOURCE_EXHAUSTION: { message: "this is nested too deeply", cure: "Remove the superfluous brackets." },
};

function firstSentence(message: string): string {
  return message.split("\n")[0]?.replace(/ at line \d+, column \d+:?$/, "") ?? message;
}
