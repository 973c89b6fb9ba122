/** Parses and formats the ports of a port rule: `80`, `8080-8090`, `[21, 20000-20999]`, `80, 443`. */
import { defineMessages, type FieldError, type Message } from "../fleet/index.ts";
import {
  commonPorts,
  type PortRange,
  portRangesMax,
  portsOf,
  portText,
  type RulePorts,
  rangesOf,
} from "./rule-ports.ts";

type Entry = string | number;
export type WrittenPorts = Entry | Entry[];

/** Returns a list only if there are several ranges. */
export function writePorts(ports: RulePorts): WrittenPorts {
  const entry = (range: PortRange): Entry =>
    range.startPort === range.endPort ? range.startPort : portText(range);
  return ports.morePorts?.length ? rangesOf(ports).map(entry) : entry(ports);
}

const examples = "Write a port from 0 to 65535, a range such as 8080-8090, or a list such as [80, 443].";

const say = defineMessages({
  "too-many": (count: number) => ({
    message: `ports lists ${count} ports and ranges; the limit is ${portRangesMax}`,
    fix: "Combine adjacent ports into ranges, or use two rules.",
  }),
  malformed: (entry: string) => ({
    message: `${entry.slice(0, 40)} is not a port or port range`,
    fix: examples,
  }),
  "leading-zero": (entry: string) => ({
    message: `${entry} is not a port`,
    fix: "Write ports without thousands separators or leading zeros.",
  }),
  twice: (range: PortRange) => ({
    message: `ports lists ${portText(range)} twice`,
    fix: "List each port once.",
  }),
  empty: () => ({ message: "ports is empty", fix: examples }),
});

/** Returns the ports in the order written, or an error. */
export function readPorts(value: WrittenPorts): RulePorts | Message<FieldError> {
  const entries = [value].flat().flatMap(splitEntry);
  if (entries.length > portRangesMax) return say("too-many", entries.length);
  const ranges: PortRange[] = [];
  for (const entry of entries) {
    const range = readRange(entry);
    if (range === null) return say("malformed", entry);
    // "20,000" must not become the ports 20 and 0.
    if (entries.length > 1 && /^0\d/.test(entry)) return say("leading-zero", entry);
    const [twice] = ranges.flatMap((earlier) => commonPorts(earlier, range));
    if (twice) return say("twice", twice);
    ranges.push(range);
  }
  const [first, ...morePorts] = ranges;
  return first ? portsOf({ ...first, morePorts }) : say("empty");
}

function splitEntry(entry: Entry): string[] {
  // "80 - 443" stays one entry and is rejected: YAML produces that string from a wrongly indented list.
  return String(entry)
    .split(/\s*[,;]\s*|(?<=\d)\s+(?=\d)/)
    .filter(Boolean);
}

function readRange(text: string): PortRange | null {
  const [, first = "", last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const [startPort, endPort] = [Number(first), Number(last)];
  return first !== "" && startPort <= endPort && endPort <= 65_535 ? { startPort, endPort } : null;
}
