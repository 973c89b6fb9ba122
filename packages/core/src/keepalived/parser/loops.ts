/** Parses keepalived's loops, `~SEQ(NAME, FROM, STEP, TO) TEXT` and `~LST(NAME, A, B) TEXT`. */

interface Loop {
  count: number;
  /** The parameters of one round. */
  round: (index: number) => [name: string, value: string][];
  body: string;
}

/** Returns null if the loop is invalid. */
export function parseLoop(text: string, substitute: (text: string) => string): Loop | null {
  const [, kind, list = "", body = ""] = /^~(SEQx?|LST)[ \t]*\(([^)]*)\)[ \t]*(.*)$/s.exec(text) ?? [];
  if (kind === undefined) return null;
  const rounds = kind === "LST" ? listRounds(list) : sequenceRounds(list, kind === "SEQx", substitute);
  return rounds && { ...rounds, body };
}

type Rounds = Omit<Loop, "body">;

const itemsOf = (list: string): string[] => list.split(",").map((item) => item.trim());

function sequenceRounds(list: string, isHex: boolean, substitute: (text: string) => string): Rounds | null {
  const [name = "", ...written] = itemsOf(list);
  const numbers = written.map((item) => integerOf(substitute(item)));
  const [first, last] = [numbers[0], numbers.at(-1)];
  if (first === undefined || last === undefined || numbers.length > 3) return null;
  const start = numbers.length > 1 ? first : last < 0 ? -1 : 1;
  const step = numbers.length === 3 ? (numbers[1] ?? 0) : start <= last ? 1 : -1;
  const count = Math.floor((last - start) / step) + 1;
  if (!Number.isFinite(count) || count < 1) return null;
  return { count, round: (index) => [[name, (start + index * step).toString(isHex ? 16 : 10)]] };
}

/** Like strtol with base 0. */
function integerOf(text: string): number {
  if (/^0[0-7]+$/.test(text)) return Number.parseInt(text, 8);
  return /^(-?\d+|0x[\da-f]+)$/i.test(text) ? Number(text) : Number.NaN;
}

function listRounds(list: string): Rounds | null {
  const [names = [], ...rows] = list.trim().startsWith("{")
    ? [...list.matchAll(/\{([^{}]*)\}/g)].map(([, items = ""]) => itemsOf(items))
    : itemsOf(list).map((item) => [item]);
  if (rows.length === 0) return null;
  return { count: rows.length, round: (index) => names.map((name, at) => [name, rows[index]?.[at] ?? ""]) };
}
