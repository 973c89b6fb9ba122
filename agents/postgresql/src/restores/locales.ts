/** Builds the locales that a restored database needs, and that the backup machine lacks. */
import { join } from "node:path";
import { asOwner } from "../backups/programs.ts";
import { asPostgres } from "../server/access.ts";
import type { ReplayCopy } from "./replay.ts";

export const localePathIn = (directory: string): string => `${join(directory, "locales")}:/usr/lib/locale`;

/** A database refuses connections without its locale. Resolves with the environment in which the server finds all of them. */
export async function provideLocales(
  { run, directory }: ReplayCopy,
  locales: readonly string[],
): Promise<string[]> {
  const named = locales.filter((name) => !/^(C|POSIX|C\.utf-?8)$/i.test(name));
  const normalized = (name: string): string => name.toLowerCase().replaceAll("-", "");
  const present = (await asOwner(run, ["locale", "-a"])).split("\n").map(normalized);
  if (named.every((name) => present.includes(normalized(name)))) return [];
  const path = join(directory, "locales");
  await asOwner(run, ["mkdir", path]);
  // With LOCPATH, glibc ignores the system's archive of locales. So those that it has are built too.
  for (const name of named) {
    const [, language, charset, modifier = ""] = /^(\w+)(?:\.([\w-]+))?(@\w+)?$/.exec(name) ?? [];
    const charmap = (charset ?? (modifier === "@euro" ? "ISO-8859-15" : "ISO-8859-1"))
      .toUpperCase()
      .replace(/^(UTF|EUC)(?!-)/, "$1-")
      .replace(/^ISO-?8859-?/, "ISO-8859-");
    const args = ["-i", `${language}${modifier}`, "-f", charmap, join(path, name)];
    const built =
      language === undefined ? null : await asPostgres(run)("localedef", args, { timeoutMs: 300_000 });
    if (built?.code !== 0)
      throw new Error(
        `The database needs the locale ${name}, which the backup machine lacks and cannot build. Install it there.`,
      );
  }
  return [`LOCPATH=${localePathIn(directory)}`];
}
