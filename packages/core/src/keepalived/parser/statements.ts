/** Builds the tree of statements as keepalived does, also where braces are missing or a keyword is unknown. */
import { type Grammar, rootGrammar } from "./grammar.ts";
import { type Line, type Preprocessed, preprocess, type ReadOptions } from "./lines.ts";
import type { ConfigFile } from "./source.ts";
import { splitWords } from "./words.ts";

export interface Statement extends Line {
  /** `entry` is a line in a list. keepalived ignores an `unknown` keyword. */
  kind: "known" | "entry" | "unknown";
  /** The first word, and the others. */
  keyword: string;
  values: string[];
  children: Statement[];
  /** For an unknown keyword: the keywords that are valid in its place. */
  expected?: Grammar;
  /** A mistake in the braces, which changes the block that the following lines belong to. */
  braces?: "not-opened" | "not-closed" | "unexpected";
}

export interface Config extends Omit<Preprocessed, "lines"> {
  statements: Statement[];
}

export function parseConfig(file: ConfigFile, options: ReadOptions): Config {
  const { lines, ...rest } = preprocess(file, options);
  const statements: Statement[] = [];
  readBlock(lines.toReversed(), rootGrammar, statements);
  return { ...rest, statements };
}

function statementOf(line: Line, kind: Statement["kind"]): Statement {
  const [keyword = "", ...values] = splitWords(line.text);
  return { ...line, kind, keyword, values, children: [] };
}

/** Pops lines up to the closing brace, and returns whether there was one. */
function readBlock(pending: Line[], grammar: Grammar | "list", into: Statement[]): boolean {
  for (let line = pending.pop(); line !== undefined; line = pending.pop()) {
    if (line.text === "}" && grammar !== rootGrammar) return true;
    if (line.text === "{" || line.text === "}") {
      const last = into.at(-1);
      if (last && line.text === "{") last.braces ??= "unexpected";
      continue;
    }
    const statement = statementOf(line, grammar === "list" ? "entry" : "known");
    into.push(statement);
    if (grammar === "list") continue;
    const keyword = grammar.get(statement.keyword);
    if (keyword === undefined) Object.assign(statement, { kind: "unknown", expected: grammar });
    if (keyword === undefined || keyword === "setting") continue;
    if (pending.at(-1)?.text === "{") pending.pop();
    else statement.braces = "not-opened";
    if (!readBlock(pending, keyword, statement.children)) statement.braces ??= "not-closed";
  }
  return false;
}

type Block = Pick<Statement, "children"> | undefined;

/** The statements of a block with any of these keywords. */
export function findAll(block: Block, ...keywords: string[]): Statement[] {
  return (block?.children ?? []).filter(
    ({ kind, keyword }) => kind === "known" && keywords.includes(keyword),
  );
}

/** The last statement with any of these keywords, which overrides earlier ones. */
export const findLast = (block: Block, ...keywords: string[]): Statement | undefined =>
  findAll(block, ...keywords).at(-1);

export const settingOf = (block: Block, ...keywords: string[]): string | undefined =>
  findLast(block, ...keywords)?.values[0];

export function numberOf(block: Block, ...keywords: string[]): number | undefined {
  const value = settingOf(block, ...keywords) ?? "";
  return /^[-+]?(\d{1,10}(\.\d*)?|\.\d+)$/.test(value) ? Number(value) : undefined;
}

/** The entries of all lists with any of these keywords. */
export const entriesOf = (block: Block, ...keywords: string[]): Statement[] =>
  findAll(block, ...keywords).flatMap(({ children }) => children);

/** The word after an option, as in `dev eth0`. */
export function optionOf({ values }: Statement, option: string): string | undefined {
  return values.includes(option) ? values[values.indexOf(option) + 1] : undefined;
}
