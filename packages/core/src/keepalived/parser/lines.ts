/** keepalived's preprocessor: comments, `@host` conditions, `$NAME=` parameters, loops and `include`. */
import { parseLoop } from "./loops.ts";
import { folderOf, hasWildcard, isSimplePattern, resolvePath } from "./paths.ts";
import { type ConfigFile, ImportError, type IncludeFiles, importLimits, type Position } from "./source.ts";

export interface ReadOptions {
  /** The name that `@host` lines must match: the short host name, unless keepalived runs with `--config-id`. */
  hostId: string | null;
  include: IncludeFiles;
}

export interface Line extends Position {
  text: string;
}

/** A line that the preprocessor has consumed. `text` has no values, since those may be passwords. */
export interface Directive extends Line {
  kind:
    | "parameter"
    | "loop"
    | "invalid-loop"
    | "include"
    | "missing-include"
    | "circular-include"
    | "other-host"
    | "too-long";
}

export interface Preprocessed {
  /** Each brace is on a line of its own. */
  lines: Line[];
  directives: Directive[];
  /** The names in `@host` and `@^host`, and whether any line is for "all but" a host. */
  hostIds: Set<string>;
  hasNegation: boolean;
  parameters: [name: string, value: string][];
  /** The paths of all files that were read. */
  files: string[];
}

export function preprocess(file: ConfigFile, options: ReadOptions): Preprocessed {
  const reader = new Preprocessor(options);
  reader.readFile(file);
  return reader.result;
}

const nestingMax = 32;
/** Bounds the work on input that expands without producing statements. */
const stepsMax = 10 * importLimits.statements;
const expandedMax = 4 * importLimits.characters;

class Preprocessor {
  readonly result: Preprocessed = {
    lines: [],
    directives: [],
    hostIds: new Set(),
    hasNegation: false,
    parameters: [],
    files: [],
  };
  readonly #options: ReadOptions;
  readonly #parameters = new Map([
    ["_HASH", "#"],
    ["_BANG", "!"],
    ["_INSTANCE", ""],
  ]);
  readonly #openFiles: string[] = [];
  #characters = 0;
  #includes = 0;
  #steps = 0;
  #expanded = 0;
  /** The multi-line parameter that the next line continues. */
  #continued: string | null = null;

  constructor(options: ReadOptions) {
    this.#options = options;
  }

  readFile({ path, text }: ConfigFile): void {
    this.#characters += text.length;
    if (this.#characters > importLimits.characters)
      throw new ImportError(path, "the configuration is larger than 1 MB, with its included files.");
    if (text.includes("\0")) throw new ImportError(path, "the file is binary. Save it as UTF-8.");
    this.result.files.push(path);
    this.#openFiles.push(path);
    // Text that is copied from a web page has invisible characters and no-break spaces.
    const plain = text.replace(/[\ufeff\u200b]/g, "").replace(/[\u00a0\u202f\u3000]/g, " ");
    for (const [index, raw] of plain.split(/\r?\r?\n|\r/).entries())
      this.#readLine(raw, { file: path, line: index + 1 });
    this.#openFiles.pop();
  }

  #readLine(raw: string, at: Position): void {
    const text = withoutComment(raw);
    if (raw === "") this.#continued = null;
    if (text === "") return;
    if (text.length > importLimits.lineLength) this.#consume("too-long", "...", at);
    else if (this.#continued !== null) this.#continueParameter(this.#continued, text, at);
    else this.#expand(text, at, 0);
  }

  #consume(kind: Directive["kind"], text: string, at: Position): void {
    this.result.directives.push({ ...at, kind, text });
    this.#checkSize(at);
  }

  #checkSize(at: Position): void {
    const { lines, directives } = this.result;
    if (++this.#steps > stepsMax || lines.length + directives.length > importLimits.statements)
      throw new ImportError(at, `the configuration expands to more than ${importLimits.statements} lines.`);
  }

  #expand(text: string, at: Position, depth: number): void {
    this.#checkSize(at);
    this.#expanded += text.length;
    if (this.#expanded > expandedMax)
      throw new ImportError(at, "the configuration expands to more than 4 MB.");
    if (depth > nestingMax)
      throw new ImportError(at, `parameters or loops are nested more than ${nestingMax} levels deep.`);
    if (text === "") return;
    if (text.startsWith("@")) return this.#condition(text, at, depth);
    const [, name, value = ""] = /^\$([A-Za-z_]\w*)=[ \t]*(.*)$/s.exec(text) ?? [];
    if (name !== undefined) return this.#define(name, value, at);
    if (/^~(SEQ|LST)/.test(text)) return this.#loop(text, at, depth);
    const substituted = this.#substitute(text, at);
    if (substituted !== text) {
      for (const line of substituted.split("\n"))
        this.#expand(substituted.includes("\n") ? line : line.trim(), at, depth + 1);
      return;
    }
    const [, pattern] = /^include[rmwba]?[ \t]+(.*)$/s.exec(text) ?? [];
    if (pattern !== undefined) return this.#include(pattern, at);
    if (/\{\{.*\}\}|\{%.*%\}|<%.*%>/.test(text.replace(/"[^"]*"/g, "")))
      throw new ImportError(at, "this is a template. Import the file that it produces on the host.");
    for (const part of text.match(/[{}]|(?:"[^"]*(?:"|$)|[^{}"])+/g) ?? [])
      if (part.trim() !== "") this.result.lines.push({ ...at, text: part.trim() });
  }

  #condition(text: string, at: Position, depth: number): void {
    const [, not = "", id = "", rest = ""] = /^@(\^?)(\S*)\s*(.*)$/s.exec(text) ?? [];
    if (id !== "" && rest !== "") this.result.hostIds.add(id);
    if (not) this.result.hasNegation = true;
    if (rest !== "" && (id === this.#options.hostId) === (not === "")) this.#expand(rest, at, depth + 1);
    else this.#consume("other-host", `@${not}${id} ...`, at);
  }

  #define(name: string, value: string, at: Position): void {
    this.#parameters.set(name, "");
    this.#continueParameter(name, value, at);
  }

  #continueParameter(name: string, text: string, at: Position): void {
    this.#continued = text.endsWith("\\") ? name : null;
    const line = text.replace(/\\$/, "").trim();
    const earlier = this.#parameters.get(name) ?? "";
    this.#parameters.set(name, earlier && line ? `${earlier}\n${line}` : earlier + line);
    this.result.parameters.push([name, line]);
    this.#consume("parameter", `$${name}=...`, at);
  }

  /** A multi-line parameter is replaced alone and at the end of a line, since its lines may define others. */
  #substitute(text: string, at: Position): string {
    const parameter = /\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*)(?=[ \t,)]|$))/g;
    let [result, end] = ["", 0];
    for (const { 0: written, 1: braced, 2: bare, index } of text.matchAll(parameter)) {
      const name = braced ?? bare ?? "";
      const value = name === "_PWD" ? folderOf(at.file).slice(0, -1) || "." : this.#parameters.get(name);
      if (value === undefined || (value.includes("\n") && index + written.length < text.length)) continue;
      result += text.slice(end, index) + value;
      end = index + written.length;
      if (value.includes("\n")) return result;
      if (result.length > importLimits.lineLength)
        throw new ImportError(
          at,
          `parameters expand this line to more than ${importLimits.lineLength} characters.`,
        );
    }
    return result + text.slice(end);
  }

  #loop(text: string, at: Position, depth: number): void {
    const loop = parseLoop(text, (item) => this.#substitute(item, at));
    this.#consume(loop ? "loop" : "invalid-loop", `${text.slice(0, 4)}(...)`, at);
    for (let index = 0; loop !== null && index < loop.count; index++) {
      for (const [name, value] of loop.round(index)) this.#parameters.set(name, value);
      this.#expand(loop.body, at, depth + 1);
    }
  }

  #include(written: string, at: Position): void {
    const pattern = resolvePath(at.file, written.replace(/^"(.*)"$/, "$1"));
    if (this.#openFiles.length > importLimits.includeDepth)
      throw new ImportError(at, `includes are nested more than ${importLimits.includeDepth} levels deep.`);
    if (hasWildcard(pattern) && !isSimplePattern(pattern))
      throw new ImportError(at, "the pattern has more than 4 wildcards or brace expressions.");
    const files = this.#options.include(pattern);
    this.#includes += Math.max(1, files.length);
    if (this.#includes > importLimits.includes)
      throw new ImportError(at, `the configuration includes more than ${importLimits.includes} files.`);
    const closed = files.filter(({ path }) => !this.#openFiles.includes(path));
    const kind =
      files.length === 0 ? "missing-include" : closed.length < files.length ? "circular-include" : "include";
    this.#consume(kind, `include ${written}`, at);
    for (const file of closed) this.readFile(file);
  }
}

/** `!` and `#` start a comment anywhere outside double quotes, unless they are escaped. */
function withoutComment(line: string): string {
  let [text, isQuoted] = ["", false];
  for (const [token] of line.matchAll(/\\.?|["!#]|[^\\"!#]+/gs)) {
    if (token === '"') isQuoted = !isQuoted;
    if (!isQuoted && (token === "!" || token === "#")) break;
    text += !isQuoted && (token === "\\!" || token === "\\#") ? token.slice(1) : token;
  }
  return text.trim();
}
