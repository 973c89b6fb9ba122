/** The ways in which keepalived splits a line into words. */

/** For most statements: only double quotes group words, and an unmatched one ends the line. */
export function splitWords(text: string): string[] {
  const words: string[] = [];
  for (const { 0: word, 1: quoted } of text.matchAll(/"([^"]*)"|"|[^\s"]+/g)) {
    if (word === '"') break;
    words.push(quoted ?? word);
  }
  return words;
}

/** For statements that name a script: both kinds of quotes, as in a shell. Returns null if one is unmatched. */
export function splitQuoted(text: string, escapes: "keep" | "resolve"): string[] | null {
  const words: string[] = [];
  let word: string | null = null;
  let quote = "";
  for (const [token] of text.matchAll(/\\(?:x[\da-fA-F]{1,2}|[0-7]{1,3}|.)|./gs)) {
    if (quote === "" && /^\s$/.test(token)) {
      if (word !== null) words.push(word);
      word = null;
      continue;
    }
    word ??= "";
    if (token === quote) quote = "";
    else if (quote === "" && (token === '"' || token === "'")) quote = token;
    else word += token.length > 1 && escapes === "resolve" ? unescaped(token.slice(1)) : token;
  }
  if (quote !== "") return null;
  return word === null ? words : [...words, word];
}

const controls: Record<string, string> = {
  a: "\x07",
  b: "\b",
  E: "\x1b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

function unescaped(code: string): string {
  if (/^x./.test(code)) return String.fromCharCode(Number.parseInt(code.slice(1), 16));
  if (/^[0-7]/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
  return controls[code] ?? code;
}
