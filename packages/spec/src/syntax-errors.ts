/** Turns YAML syntax errors into readable messages with a fix. */
import { backslashFix } from "@bulkhead/core/fleet";
import { secretReference } from "@bulkhead/core/secrets";
import type { ErrorCode, YAMLError } from "yaml";
import { type ErrorText, lookalikeIn } from "./lookalike-characters.ts";
import type { Position } from "./positions.ts";
import type { Problem } from "./problem.ts";

export function syntaxProblem(text: string, error: YAMLError, place: Position): Problem {
  const rows = text.split("\n");
  // The parser reports an unclosed quote at the end of the file, so find the line where it opens.
  const [, quote] = /^Missing closing (["'])/.exec(error.message) ?? [];
  const open = quote === undefined ? -1 : rows.findIndex((row) => isOpen(row, quote));
  const [at, line] = open < 0 ? [place, place.line] : [{ line: open + 1, column: 1 }, open + 1];
  const row = rows[line - 1] ?? "";
  return { ...at, path: "", ...explainSyntaxError(error, row, row.charAt(place.column - 1)) };
}

function isOpen(row: string, quote: string): boolean {
  const [text = ""] = row.split(/(?:^|\s)#/, 1);
  return text.split(quote).length % 2 === 0;
}

/** `line` is the text of the line with the error, and `character` is where the parser noticed it. */
function explainSyntaxError({ code, message }: YAMLError, line: string, character: string): ErrorText {
  const [text = ""] = line.split(/(?:^|\s)#/, 1);
  if (/^\s*(`{3}|~{3})/.test(line)) return fence;
  if (/^ *\t/.test(line)) return tab;
  if (/(?<!["'])\$\{secret:[^}]*\}\s*[,}\]]/.test(text)) return bareReference;
  const lookalike = lookalikeIn(text);
  if (lookalike !== null) return lookalike;
  const [, key, value] = /^\s*(?:- )?([\w-]+):([^\s/:]\S*)\s*$/.exec(text) ?? [];
  if (key !== undefined && value !== undefined) return missingSpaceError(key, value);
  if (message.startsWith("Missing closing")) return openQuote;
  const [, bracket] = /end with an? ([\]}])/.exec(message) ?? [];
  if (bracket !== undefined) return openBracket(bracket);
  const known = errorsByCode[code];
  if (known !== undefined) return known;
  if (code === "UNEXPECTED_TOKEN" && /\S/.test(character)) return unexpectedToken(character);
  return { message: firstSentence(message), fix: "Correct the YAML syntax here." };
}

/** YAML reads `port:80` as a single string. */
export function missingSpaceError(key: string, value: string): ErrorText {
  return {
    message: `a space is missing after the colon in ${key}:${value}`,
    fix: `Write ${key}: ${value}.`,
  };
}

function unexpectedToken(character: string): ErrorText {
  return {
    message: `unexpected ${character}`,
    fix: "Remove it, or quote the whole value if it is part of a string.",
  };
}

const bareReference: ErrorText = {
  message: "a reference to a secret needs quotes inside braces or brackets",
  fix: `Put the whole value in quotes, for example "${secretReference("NAME")}".`,
};

const openQuote: ErrorText = {
  message: "a quote on this line is not closed",
  fix: "Add the closing quote.",
};

function openBracket(bracket: string): ErrorText {
  return {
    message: `a ${bracket === "]" ? "[" : "{"} before this point is not closed`,
    fix: `Add ${bracket} after its last value.`,
  };
}

const fence: ErrorText = {
  message: "this line is a code fence (```), probably copied from a web page or chat",
  fix: "Remove the lines that begin with ```.",
};

const tab: ErrorText = {
  message: "this line is indented with a tab, but YAML allows only spaces",
  fix: "Replace each tab with two spaces.",
};

const indent: ErrorText = {
  message: "this line is indented differently from the lines around it",
  fix: "Start all fields of an object in the same column.",
};

const noColon: ErrorText = {
  message: "a colon is missing on or after this line",
  fix: "Write the field as name: value.",
};

const errorsByCode: Partial<Record<ErrorCode, ErrorText>> = {
  TAB_AS_INDENT: tab,
  BAD_INDENT: indent,
  BAD_DQ_ESCAPE: {
    message: "in double quotes a backslash starts an escape sequence, and this one is invalid",
    fix: backslashFix,
  },
  KEY_OVER_1024_CHARS: noColon,
  MISSING_CHAR: noColon,
  MULTILINE_IMPLICIT_KEY: noColon,
  MULTIPLE_DOCS: {
    message: "a second YAML document starts here, but the file can contain only one",
    fix: "Remove the --- line, or split the file in two.",
  },
  BLOCK_AS_IMPLICIT_KEY: {
    message: "this line has two colons, or the previous line already has a value",
    fix: "Quote any value that contains a colon, and put each nested field on its own line.",
  },
  BLOCK_IN_FLOW: {
    message: "there is an extra colon or dash inside the brackets",
    fix: "Quote any value that contains a colon or a dash.",
  },
  BAD_SCALAR_START: {
    message: "an unquoted value cannot start with this character",
    fix: "Put the value in quotes.",
  },
  RESOURCE_EXHAUSTION: { message: "this is nested too deeply", fix: "Remove the extra brackets." },
};

function firstSentence(message: string): string {
  return message.split("\n")[0]?.replace(/ at line \d+, column \d+:?$/, "") ?? message;
}
