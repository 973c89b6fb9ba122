/** Reads and writes the syntax of postgresql.conf. */
import { present } from "../index.ts";

export const configValue = (value: string): string => `'${value.replaceAll(/['\\]/g, "$&$&")}'`;

export function settingLines(settings: readonly (readonly [string, string])[]): string {
  return settings
    .map(([name, value]) => {
      // The fleet file's parser has checked this, but one more line could set anything.
      if (!/^\w+(\.\w+)?$/.test(name) || /[\n\r\0]/.test(value))
        throw new Error(`The setting ${JSON.stringify(name)} cannot be written as one line.`);
      return `${name} = ${configValue(value)}\n`;
    })
    .join("");
}

const assignment =
  /^[ \t]*([\w$.]+)(?![\w$.])[ \t]*=?[ \t]*('(?:[^'\\\n]|\\.|'')*'|[^\s#'=]+)[ \t\r]*(?:#.*)?$/gm;

function unquoted(value: string): string {
  if (!value.startsWith("'")) return value;
  const escapes = new Map(Object.entries({ n: "\n", r: "\r", t: "\t" }));
  return value.slice(1, -1).replaceAll(/['\\](.)/g, (_, char: string) => escapes.get(char) ?? char);
}

/** The lowercase names and their values, in order. Lines that PostgreSQL would reject are skipped. */
export function assignmentsIn(text: string): [string, string][] {
  return [...text.matchAll(assignment)].map(([, name, value]) => [
    present(name, "the name").toLowerCase(),
    unquoted(present(value, "the value")),
  ]);
}
