/** Detects and masks secrets that are written directly into a fleet file. This is a heuristic, based on the name next to a value. */
import { mask } from "../fleet/index.ts";
import { referencesIn } from "./references.ts";
import { forEachString, mapStrings, type StringLocation } from "./strings.ts";

const passwordName =
  /passw(or)?d|passphrase|passcode|(?<!by|com)pass($|[_.\d-])|pwd|secret|(^|[_.-])(pw|pin|psk|kg)$|community|(api|access|private|account)[_.-]?key/i;
/** These names are also used for methods and files. */
const keyName = /token|credential|cookie|bearer|(^|[_.-])(key|auth|authkey|authorization)$/i;
/** Names that describe where a secret is stored or how it is used, rather than the secret itself. */
const aboutSecret =
  /(script|file|path|dir|url|type|mode|prot|empty|stdin|timeout|ttl|ms|[_.-](id|name|env|fd))$|^-*(no|ask|use)[_-]/i;

export const isSecretName = (name: string) =>
  (passwordName.test(name) || keyName.test(name)) && !aboutSecret.test(name);

export function isSecretValue(name: string, value: string): boolean {
  if (!isSecretName(name) || value === "" || value === mask || referencesIn(value).length > 0) return false;
  return (
    passwordName.test(name) ||
    !/^(\/[\w.@-]+){2,}$|^(true|false|yes|no|on|off|none|[01]|md[25]|password)$/i.test(value)
  );
}

/** Every release has refused these. Other literal secrets only get a warning, so that existing files still deploy. */
export function isFencePassword(name: string): boolean {
  return (
    /pass|secret|token|community|api_?key|access_?key|private_?key|_kg$/i.test(name) &&
    !/(script|file|path)$/i.test(name)
  );
}

type Range = [start: number, end: number];

/** A shell word, including quotes and escapes. */
const word = String.raw`(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s\\])+`;
const gap = String.raw`[\s,"']+(?:- )?`;
/** Matches `=VALUE` or `: VALUE` after a name. After an option, a space also works. */
const assigned = new RegExp(String.raw`["']?[ \t]*[=:][ \t]*(?:(?:Bearer|Basic) +)?(${word})`, "dy");
const nextWord = new RegExp(String.raw`,?[ \t]+(?![-<>|&;])(${word})`, "dy");

const afterProgram = (program: string, option: string) =>
  new RegExp(String.raw`\b(?:${program})\b[^]{0,300}?[\s,"'\[]${option}(${word})`, "dg");

/** Patterns for secrets that have no name next to them. */
const unnamed = [
  /:\/\/[^\s:/@]{0,200}:([^\s/]{1,200})@/dg,
  new RegExp(String.raw`\bBearer +(${word})`, "dg"),
  /-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----([^]*)/dg,
  afterProgram(String.raw`mysql\w{0,10}|mariadb`, "-p"),
  afterProgram("sshpass|mongo|mongosh", `-p${gap}`),
  afterProgram("ipmitool|sqlcmd|isql|mosquitto_[ps]ub", `-P${gap}`),
  afterProgram("redis-cli", `-a${gap}`),
  afterProgram("ldapsearch|ldapwhoami", `-w${gap}`),
  afterProgram("curl", String.raw`(?:-u|--user)${gap}[^\s:]{0,200}:`),
];

const unquoted = (text: string) => text.replace(/^["']+|["']+$/g, "");

/** Whether the shell takes the value from a variable or a command substitution. */
const isIndirect = (text: string) => /^"?(\$\{?\w+\}?"?$|\$\(|`)/.test(text);

/** The ranges of secrets in a command line, URL or option list, in no particular order. */
export function* secretRanges(text: string): Generator<Range> {
  let end = 0;
  for (const { 0: name, index } of text.matchAll(/[\w.-]{1,80}/g)) {
    if (index < end || !isSecretName(name)) continue;
    for (const form of name.startsWith("-") ? [assigned, nextWord] : [assigned]) {
      form.lastIndex = index + name.length;
      const range = text.endsWith("${", index) ? undefined : form.exec(text)?.indices?.[1];
      const value = range ? text.slice(...range) : "";
      if (!range || isIndirect(value) || !isSecretValue(name, unquoted(value))) continue;
      [, end] = range;
      yield range;
    }
  }
  for (const form of unnamed)
    for (const { 1: value = "", indices } of text.matchAll(form))
      if (indices?.[1] && !isIndirect(value) && referencesIn(value).length === 0) yield indices[1];
}

/** The logins of Redis, of FTP, POP3 and IRC, of SMTP, and of IMAP. */
const login = /^(?:AUTH|PASS|\w{1,10} LOGIN) +(?:[^\s]{1,200} +)?(\S+)/dgim;

function loginRanges(dialog: string): Range[] {
  return [...dialog.matchAll(login)].flatMap(({ 1: value = "", indices }) =>
    indices?.[1] && referencesIn(value).length === 0 && !/^(TLS|SSL|LOGIN|PLAIN)$/i.test(value)
      ? [indices[1]]
      : [],
  );
}

/** The secrets that a value is known to contain, in order. */
function knownRanges(text: string, { key, kind, parents }: StringLocation): Range[] {
  if (kind === "other") return [];
  if (kind === "parameter" && isSecretValue(key, text)) return [[0, text.length]];
  if (kind !== "argument") return inOrder(secretRanges(text));
  if (isLogin(text, key)) return inOrder([...loginRanges(text), ...secretRanges(text)]);
  // The option may be in the previous argument.
  const { command = "", args = [] } = parents.at(-2) as { command?: string; args?: string[] };
  const before = `${[command, ...args.slice(0, Number(key)).slice(-4)].join(" ")} `;
  return inOrder(secretRanges(before + text))
    .map(([start, end]): Range => [start - before.length, end - before.length])
    .filter(([start]) => start >= 0);
}

const isLogin = (text: string, key: string): boolean => key === "send" && loginRanges(text).length > 0;

const inOrder = (ranges: Iterable<Range>): Range[] => [...ranges].sort(([a], [b]) => a - b);

/** What a value hides. No shell splits an argument, so its secret may continue after a space. */
function rangesAt(text: string, place: StringLocation): Range[] {
  const known = knownRanges(text, place);
  const [first] = known;
  return first && place.kind === "argument" && !isLogin(text, place.key) ? [[first[0], text.length]] : known;
}

export const holdsLiteral = (text: string, place: StringLocation): boolean =>
  rangesAt(text, place).length > 0;

/** Whether the value has a mask where a secret belongs. Asterisks anywhere else may be decoration. */
export function holdsMask(text: string, place: StringLocation): boolean {
  if (!text.includes(mask)) return false;
  const filled = text.replaceAll(mask, "x".repeat(mask.length));
  return rangesAt(filled, place).some((range) => text.slice(...range).includes(mask));
}

/** The values in an intent or policy that look like secrets. */
export function literalsIn(part: unknown): string[] {
  const values = new Set<string>();
  forEachString(part, (text, place) => {
    for (const range of [...rangesAt(text, place), ...knownRanges(text, place)])
      values.add(unquoted(text.slice(...range)));
  });
  return [...values];
}

/** The next setting in a list of mount options, a connection string or a URL's query. */
const nextSetting = /[,;&] ?[\w .-]{1,40}=.*/s;

/** What a program can extract from a secret value and repeat alone, such as the decoded password of a URL. */
export function secretParts(value: string): string[] {
  const inner = [...secretRanges(value)].map((range) => unquoted(value.slice(...range)));
  const parts = [value, ...inner].flatMap((part) => [part, part.replace(nextSetting, "")]);
  const decoded = parts.flatMap((part) => [part.replaceAll(/\\(.)/g, "$1"), percentDecoded(part)]);
  return [...new Set([...parts, ...decoded])].filter((part) => part !== value);
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns the same object if it contains no secrets. */
export function maskLiterals<T>(part: T): T {
  return mapStrings(part, maskLiteral);
}

export const maskLiteral = (text: string, place: StringLocation): string =>
  maskRanges(text, rangesAt(text, place));

/** Masks what looks like a secret in a program's output. */
export function maskText(text: string): string {
  return maskRanges(text, inOrder(secretRanges(text)));
}

function maskRanges(text: string, sorted: readonly Range[]): string {
  let [masked, from] = ["", 0];
  for (const [start, end] of sorted) {
    if (start >= from) masked += text.slice(from, start) + mask;
    from = Math.max(from, end);
  }
  return masked + text.slice(from);
}

/** For comments and unparsable text, where any mention of a password counts. */
export function mayHoldSecret(text: string): boolean {
  for (const { 0: name, index } of text.matchAll(/[\w.-]{1,80}/g)) {
    if (!isSecretName(name) || text.endsWith("${", index)) continue;
    const isReference = /^[\s:="']*\$\{secret:/.test(
      text.slice(index + name.length, index + name.length + 20),
    );
    if (!isReference && !text.endsWith("${secret:", index)) return true;
  }
  return / LOGIN /i.test(text) || unnamed.some((form) => text.search(form) >= 0);
}

/** Whether a CIB value may be a secret. `object` has the form `primitive sql.db: passwd (ID)`. */
export function isSecretFact(object: string, values: readonly (string | null)[]): boolean {
  const name = /: (\S+) \(/.exec(object)?.[1] ?? "";
  return values.some(
    (value) => value !== null && (isSecretValue(name, value) || !secretRanges(value).next().done),
  );
}

export const hiddenFile = "# This file is hidden, because it has errors and may contain a secret.\n";

/** A fleet file error can quote any part of its line, so only the position is kept. */
export function maskProblem({ line, column }: { line: number; column: number }) {
  const message = "the error is hidden because the file may contain a secret";
  return { line, column, path: "", message, cure: "Plan the file again to see it." };
}
