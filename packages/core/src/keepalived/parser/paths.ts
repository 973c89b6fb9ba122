/** Resolves the patterns of `include` lines, and matches them against files that were uploaded without their folders. */
import type { ConfigFile, IncludeFiles } from "./source.ts";

export const hasWildcard = (pattern: string): boolean => /[*?[{]/.test(pattern);

/** More wildcards could make matching take exponential time. */
export const isSimplePattern = (pattern: string): boolean =>
  pattern.split("*").length <= 5 && pattern.split("{").length <= 5 && !/\{[^}]*\.\./.test(pattern);

export const folderOf = (path: string): string => path.slice(0, path.lastIndexOf("/") + 1);

/** A relative pattern starts in the folder of the including file. */
export function resolvePath(from: string, pattern: string): string {
  const whole = pattern.startsWith("/") ? pattern : folderOf(from) + pattern;
  const parts: string[] = [];
  for (const part of whole.split("/")) {
    if (part === ".." && (parts.at(-1) ?? "..") !== "..") parts.pop();
    else if (part !== "." && part !== "") parts.push(part);
  }
  return (whole.startsWith("/") ? "/" : "") + parts.join("/").replace(/\*+/g, "*");
}

/**
 * A file matches if its path and the pattern end alike. Since `a/*.conf` and `b/*.conf` then match the same bare names, a
 * wildcard skips the files that another pattern has taken or that an `include` names exactly.
 */
export function includeFrom(uploads: readonly ConfigFile[], main: ConfigFile): IncludeFiles {
  const sorted = uploads.toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const named = new Set(
    [main, ...uploads].flatMap(({ text }) =>
      [...text.matchAll(/\binclude[rmwba]?[ \t]+([^\s#!]+)/g)].map(([, path = ""]) => path.split("/").at(-1)),
    ),
  );
  const takenBy = new Map<ConfigFile, string>();
  return (pattern) => {
    const patterns = expandBraces(pattern).map((each) => each.split("/").reverse().map(segmentPattern));
    const matches = sorted.filter(({ path }) => {
      const parts = path.split("/").reverse();
      return patterns.some((each) => parts.every((part, at) => each[at]?.test(part) ?? true));
    });
    if (!hasWildcard(pattern.split("/").at(-1) ?? "")) return matches;
    const free = matches.filter(
      (file) => !named.has(file.path) && (takenBy.get(file) ?? pattern) === pattern,
    );
    for (const file of free) takenBy.set(file, pattern);
    return free;
  };
}

function expandBraces(pattern: string): string[] {
  const [, before = "", options, after = ""] = /^(.*)\{([^{}]*)\}(.*)$/s.exec(pattern) ?? [];
  if (options === undefined) return [pattern];
  const choices = options.split(",").slice(0, 12);
  return choices.flatMap((option) => expandBraces(before + option + after));
}

function segmentPattern(segment: string): RegExp {
  const source = segment.replace(
    /\[([!^]?)((?:0-9|a-z|A-Z|\w)+)\]|\W/g,
    (text, not: string, set?: string) => {
      if (set !== undefined) return `[${not ? "^" : ""}${set}]`;
      return text === "*" ? ".*" : text === "?" ? "." : `\\${text}`;
    },
  );
  // As in a shell, a wildcard does not match a leading dot.
  return new RegExp(`^${segment.startsWith(".") ? "" : "(?!\\..)"}${source}$`, "s");
}
