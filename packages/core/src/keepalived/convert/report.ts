/** Collects a verdict for every statement. One that the conversion has not mentioned is reported as having no equivalent. */
import { closestNames, didYouMean } from "../../fleet/index.ts";
import type { Position } from "../parser/source.ts";
import { type Config, numberOf, type Statement } from "../parser/statements.ts";
import { defaultNote, directiveNotes, type Note } from "./default-notes.ts";
import { quote } from "./quote.ts";
import { declaredSecrets, isSecretKeyword } from "./secrets.ts";
import { settingWarning } from "./setting-warnings.ts";
import type { ReportItem, Verdict } from "./types.ts";

const severity: readonly Verdict[] = ["taken-over", "behaves-differently", "no-equivalent"];
const numeric =
  /^(priority|interval|timeout|weight|rise|fall|preempt_delay|delay_loop|connect_(timeout|port)|retry|nb_get_retry|misc_timeout)$/;

export const placeOf = ({ file, line }: Position): string => `${file}:${line}`;

const braceWarnings = {
  "not-opened": "A block has no opening brace, so the next closing brace ends it.",
  "not-closed": "A block has no closing brace, so all lines after it count as part of it.",
  unexpected: "This line cannot start a block, so its closing brace ends the enclosing block early.",
};

export class Report {
  readonly warnings = new Set<string>();
  readonly missing = new Set<string>();
  readonly secrets: ReadonlySet<string>;
  readonly #configs: readonly Config[];
  readonly #notes = new Map<Statement, Note>();
  readonly #dropped = new Map<Statement, string>();

  constructor(configs: readonly Config[]) {
    this.#configs = configs;
    this.secrets = new Set(configs.flatMap(declaredSecrets));
  }

  taken(statement: Statement | undefined, note = ""): void {
    this.#note(statement, { verdict: "taken-over", note });
  }

  differs(statement: Statement | undefined, note: string): void {
    this.#note(statement, { verdict: "behaves-differently", note });
  }

  /** The statement and everything in it has no equivalent, whatever else is noted about them. */
  drop(statement: Statement | undefined, note: string): void {
    if (statement && !this.#dropped.has(statement)) this.#dropped.set(statement, note);
  }

  warn(at: Position, text: string): void {
    this.warnings.add(`${placeOf(at)}: ${text}`);
  }

  /** A difference in who serves, when, or which scripts run. The note says what to do about it. */
  warnDiffers(statement: Statement | undefined, note: string): void {
    this.differs(statement, note);
    if (statement) this.warn(statement, note);
  }

  /** Like `warnDiffers`, for a statement that has no equivalent. */
  warnDropped(statement: Statement | undefined, note: string): void {
    this.drop(statement, note);
    if (statement) this.warn(statement, note);
  }

  /** Keeps the notes of the worst verdict. */
  #note(statement: Statement | undefined, next: Note): void {
    if (statement === undefined) return;
    const last = this.#notes.get(statement) ?? next;
    const order = severity.indexOf(next.verdict) - severity.indexOf(last.verdict);
    if (order < 0) return;
    const notes =
      order > 0 ? [next.note] : last.note.includes(next.note) ? [last.note] : [last.note, next.note];
    this.#notes.set(statement, { verdict: next.verdict, note: notes.join(" ").trim() });
  }

  /** In the order of files and lines. A file that several hosts share is listed once. */
  items(): ReportItem[] {
    const all = this.#configs.flatMap((config) => [
      ...this.#directiveItems(config),
      ...this.#statementItems(config),
    ]);
    const isSkipped = ({ note }: ReportItem) => note === directiveNotes["other-host"].note;
    const applied = new Set(all.filter((item) => !isSkipped(item)).map(placeOf));
    const wanted = all.filter((item) => !isSkipped(item) || !applied.has(placeOf(item)));
    const files = [...new Set(this.#configs.flatMap((config) => config.files))];
    return [...new Map(wanted.map((item) => [JSON.stringify(item), item])).values()].sort(
      (a, b) => files.indexOf(a.file) - files.indexOf(b.file) || a.line - b.line,
    );
  }

  #directiveItems({ directives }: Config): ReportItem[] {
    return directives.map(({ file, line, kind, text }) => {
      if (kind === "missing-include")
        this.warn(
          { file, line },
          `No file was found for "${text}". If the host has one, add it and import again.`,
        );
      return { file, line, statement: text, ...directiveNotes[kind] };
    });
  }

  #statementItems({ statements }: Config): ReportItem[] {
    const items: ReportItem[] = [];
    let secretLine = "";
    const visit = (block: readonly Statement[], parent: Statement | null, inherited: Note | null): void => {
      const lastOf = new Map(block.map((statement) => [statement.keyword, statement]));
      for (const statement of block) {
        const { file, line, keyword, values, braces } = statement;
        const own = this.#noteFor(statement, inherited, lastOf.get(keyword) !== statement);
        // A brace in a password starts a new statement.
        const text = secretLine === placeOf(statement) ? "..." : quote(statement, parent, this.secrets);
        if ([keyword, ...values].some(isSecretKeyword)) secretLine = placeOf(statement);
        if (braces) this.warn(statement, `${braceWarnings[braces]} keepalived reads the file the same way.`);
        const isInUse =
          statement.kind === "known" &&
          inherited?.verdict !== "no-equivalent" &&
          !this.#dropped.has(statement);
        const warning = isInUse && settingWarning(statement, parent ?? undefined);
        if (warning) this.warn(statement, warning);
        items.push({ file, line, statement: text, ...own });
        visit(statement.children, statement, own);
      }
    };
    visit(statements, null, null);
    return items;
  }

  #noteFor(statement: Statement, parent: Note | null, isRepeated: boolean): Note {
    const none = (note: string): Note => ({ verdict: "no-equivalent", note });
    const { kind, keyword, children } = statement;
    if (kind === "unknown") return none(unknownNote(statement));
    if (parent?.verdict === "no-equivalent") return none("");
    const dropped = this.#dropped.get(statement);
    if (dropped !== undefined) return none(dropped);
    if (
      kind === "known" &&
      numeric.test(keyword) &&
      numberOf({ children: [statement] }, keyword) === undefined
    )
      return none("The value is not a number, so keepalived's default is used.");
    const noted = this.#notes.get(statement) ?? (kind === "known" ? defaultNote(keyword) : undefined);
    if (noted) return noted;
    if (kind === "entry")
      return parent?.verdict === "behaves-differently" ? { ...parent, note: "" } : none("It is not used.");
    if (
      children.length > 0 ||
      (/^(global_defs|track_|virtual_ipaddress|unicast_peer)/.test(keyword) && keyword !== "track_src_ip")
    )
      return { verdict: "taken-over", note: "" };
    return none(isRepeated ? "A later line overrides it." : "Bulkhead has no such setting.");
  }
}

function unknownNote({ keyword, expected }: Statement): string {
  if (keyword === "nb_get_retry")
    return "keepalived knows it only in HTTP checks, and ignores it here. Did you mean retry?";
  const hint = keyword.length > 40 ? null : didYouMean(closestNames([...(expected?.keys() ?? [])], keyword));
  return `keepalived does not know this keyword here, and ignores it.${hint ? ` ${hint}` : ""}`;
}
