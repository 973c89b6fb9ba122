/** Keeps passwords and tokens out of the fleet file and the report. */
import { canonicalAddress, mask } from "../../fleet/index.ts";
import { maskLiterals, maskText, mayHoldSecret } from "../../secrets/index.ts";
import type { Config, Statement } from "../parser/statements.ts";

export const isSecretKeyword = (word: string): boolean => /^(auth_?pass|password|key$)/i.test(word);

/** The passwords that a configuration declares, which may also be passed to its scripts. */
export function declaredSecrets({ statements, parameters }: Config): string[] {
  const within = ({ keyword, values, children }: Statement): string[] => [
    ...(isSecretKeyword(keyword) ? values.slice(0, 1) : []),
    ...children.flatMap(within),
  ];
  return [
    // A plain word such as "haproxy" would also match an argument that is no secret.
    ...statements.flatMap(within).filter((value) => !/^([a-z]*|[A-Z]*)$/.test(value)),
    ...parameters.flatMap(([name, value]) => (mayHoldSecret(name) ? value.replace(/^"|"$/g, "") : [])),
  ].filter((value) => value.length >= 4);
}

/** Whether a word has the mix of characters that generated tokens and most passwords have. */
export function looksRandom(word: string): boolean {
  if (!/\d/.test(word) || !/[a-z]/i.test(word)) return false;
  // A capitalized word with a number, such as Oracle19, is more likely a name.
  if (/(^|[-_.])[A-Z][a-z]+\d\d?$/.test(word) && word.length < 20 && !/pass|secret/i.test(word)) return false;
  const longest = Math.max(...word.split(/[-_.]/).map(({ length }) => length));
  return longest >= 20 || (longest >= 8 && /[a-z]/.test(word) && /[A-Z]/.test(word));
}

/** Masks secrets in a shell command or a URL. */
export function maskLine(text: string, declared: ReadonlySet<string>): string {
  // After a user, -p is a password unless it is a port or a path.
  const masked = / (-u|--user)/.test(text)
    ? text.replace(/( -p ?)(?![-/ ]|\d{1,5}\b)('[^']*'|"[^"]*"|\S+)/g, `$1${mask}`)
    : text;
  return maskUnnamed(maskText(masked), declared);
}

/** Masks the words that no option marks as a secret. File names are left alone. */
function maskUnnamed(text: string, declared: ReadonlySet<string>): string {
  if (declared.has(text)) return mask;
  return text.replace(/[^\s"']+/g, (word) => {
    if (declared.has(word)) return mask;
    if (word.includes(mask) || canonicalAddress(word) !== null || /^(-[\w-]+=)?\.?\/[^?]*$/.test(word))
      return word;
    const separated = /:\/\/|^\/.*\?/.test(word) ? /[^/?&=:]+/g : /[^=:]+/g;
    return word.replace(separated, (part) => (declared.has(part) || looksRandom(part) ? mask : part));
  });
}

/** Characters that would end an argument in a joined command line, and stand-ins from the private use area. */
const [separators, standIns] = [" \t\"'\\", "\ue000\ue001\ue002\ue003\ue004"];
const translate = (text: string, from: string, to: string): string =>
  text.replace(/./gs, (character) => to[from.indexOf(character)] ?? character);

/** Masks secrets in a program's arguments. */
export function maskArguments(
  [command = "", ...given]: readonly string[],
  declared: ReadonlySet<string>,
): string[] {
  const { args } = maskLiterals({ command, args: given });
  const each = given.map((arg, at) => (given[at - 1] === "-c" ? maskText(arg) : (args[at] ?? mask)));
  // The program that gives an option its meaning can be far ahead, as in `sudo -u db mysql -h db -pSECRET`.
  const line = [command, ...each].map((arg) => translate(arg, separators, standIns)).join(" ");
  const [program = "", ...masked] = maskText(line)
    .split(" ")
    .map((arg) => translate(arg, standIns, separators));
  const hasUser = given.some((arg) => /^(-u|--user)/.test(arg));
  const isPassword = (value: string) => hasUser && !/^(\d{1,5}|[-/].*|)$/.test(value);
  return [
    program,
    ...masked.map((arg, at) => {
      if (masked[at - 1] === "-p" && isPassword(arg)) return mask;
      return arg.startsWith("-p") && isPassword(arg.slice(2)) ? `-p${mask}` : maskUnnamed(arg, declared);
    }),
  ];
}
