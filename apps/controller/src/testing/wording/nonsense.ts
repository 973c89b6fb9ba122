/** Loads a second copy of the source, in which every sentence is nonsense. */
import { registerHooks } from "node:module";
import { fnv1a } from "@bulkhead/core/fleet";
import { parseAst } from "vitest/node";

interface Node {
  type?: string;
  start: number;
  end: number;
  value?: unknown;
  quasis?: Node[];
}

/** Three words, or two with a capital letter or a function word. Shorter strings are keys and commands. */
const isSentence = (text: string): boolean =>
  /\b[A-Z][a-z]+ +[a-z]|[a-z][,.:]? +[a-z]+[,.:]? +[a-z]|\b(the|is|has|are|no|not|cannot) /.test(text);

/** Equal sentences in two places become different, so that comparing them fails too. */
function scrambled(source: string, salt: string): string {
  const letters = source.split("");
  const visit = (node: Node): void => {
    const parts = node.quasis ?? (node.type === "Literal" && typeof node.value === "string" ? [node] : []);
    if (
      isSentence(
        parts
          .map(({ start, end }) => source.slice(start, end))
          .join("")
          .replaceAll(/\$\{|\}/g, ""),
      )
    )
      for (const { start, end } of parts)
        for (const { index, 0: match } of source.slice(start, end).matchAll(/\\(?:u\w{4}|.)|[a-z]/gi))
          if (match.length === 1)
            letters[start + index] = "bdgjkqvwxz".charAt(fnv1a(`${start + index}${salt}`) % 10);
    for (const child of Object.values(node))
      if (typeof child === "object" && child !== null) visit(child as Node);
  };
  visit(parseAst(source, { lang: "ts" }));
  return letters.join("");
}

const mark = "?nonsense";

export async function importAsNonsense<T>(url: string): Promise<T> {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      const isOurs =
        context.parentURL?.endsWith(mark) && found.url.endsWith(".ts") && !found.url.includes("/generated/");
      return isOurs ? { ...found, url: found.url + mark } : found;
    },
    load(file, context, next) {
      const loaded = next(file, context);
      // The releases' wording never changes, and fixtures are input.
      if (!file.endsWith(mark) || /\/src\/(.*\/)?(released|testing)\//.test(file)) return loaded;
      const source = Buffer.from(loaded.source as string).toString();
      return { ...loaded, source: scrambled(source, `${source.length}`) };
    },
  });
  return (await import(url + mark).finally(() => hooks.deregister())) as T;
}
