/** Shows a statement in the report. A value is shown only where it is known not to be a password. */
import { mask } from "../../fleet/index.ts";
import type { Statement } from "../parser/statements.ts";
import { isSecretKeyword, maskLine } from "./secrets.ts";

const scriptKeyword =
  /^(notify(?!_fifo$|_priority)|quorum_(up|down)|misc_path|process$|payload)|^script$|(startup|shutdown|fifo)_script$/;
const isAddress = (word: string): boolean =>
  /^(\d+\.\d+\.\d+\.\d+|[\da-f]*:[\da-f]*:[\da-f:.]*)([-/][\d.]+)?$/i.test(word);

export function quote(statement: Statement, parent: Statement | null, secrets: ReadonlySet<string>): string {
  const { kind, keyword, values } = statement;
  if (kind === "known" && isSecretKeyword(keyword)) return `${keyword} ${mask}`;
  const rest = values.length > 0 ? " ..." : "";
  if (/^(authentication|auth_hmac|SSL)$/.test(parent?.keyword ?? ""))
    return kind === "known"
      ? keyword + (/^(PASS|AH)$/.test(values.join()) ? ` ${values.join()}` : rest)
      : mask;
  if (kind === "unknown" && !isAddress(keyword))
    return (/^auth_?pass|^[a-z_-]+(?=$|[=:])/i.exec(keyword)?.[0] ?? "(not shown)") + rest;
  if (kind === "entry" && !isAddress(keyword) && values[0] !== "weight")
    return (/^auth_?pass/i.exec(keyword)?.[0] ?? keyword) + rest;
  if (scriptKeyword.test(keyword) && values.length > 0) {
    const [, program = "", args] = /^'?([\w./-]*)(.*)$/s.exec(values.join(" ")) ?? [];
    return `${keyword} ${program}${args ? " ..." : ""}`;
  }
  const end = values.findIndex(
    (word) => isSecretKeyword(word) || scriptKeyword.test(word) || /\s/.test(word),
  );
  const shown = [
    keyword,
    ...values.slice(0, end < 0 ? values.length : end),
    ...(end < 0 ? [] : ["..."]),
  ].join(" ");
  return /^(path|regex)$/.test(keyword) ? maskLine(shown, secrets) : shown;
}
