/** The ports of a port rule as people write them: `80`, `8080-8090`, `[21, 20000-20999]`, `80, 443`. */
import {
  commonPorts,
  type PortRange,
  portRangesMax,
  portsOf,
  portText,
  type RulePorts,
} from "@bulkhead/core/wlbs";
import { type Document, isPair, isScalar, visit } from "yaml";
import type { Words } from "./lookalike-characters.ts";

type Entry = string | number;

const examples = "Write a port from 0 to 65535, a range such as 8080-8090, or a list such as [80, 443].";

/** The ports in the order written, or what is wrong with them. */
export function readPorts(value: Entry | Entry[]): RulePorts | Words {
  const entries = [value].flat().flatMap(splitEntry);
  if (entries.length > portRangesMax) {
    return {
      message: `ports lists ${entries.length} ports and ranges; the limit is ${portRangesMax}`,
      cure: "Join neighboring ports into ranges, or use two rules.",
    };
  }
  const ranges: PortRange[] = [];
  for (const entry of entries) {
    const range = readRange(entry);
    if (range === null)
      return { message: `${entry.slice(0, 40)} is not a range of ports or a port`, cure: examples };
    // "20,000" must not become the ports 20 and 0.
    if (entries.length > 1 && /^0\d/.test(entry))
      return {
        message: `${entry} is not a port`,
        cure: "Write ports without thousands separators or leading zeros.",
      };
    const [twice] = ranges.flatMap((earlier) => commonPorts(earlier, range));
    if (twice) return { message: `ports lists ${portText(twice)} twice`, cure: "List each port once." };
    ranges.push(range);
  }
  const [first, ...morePorts] = ranges;
  return first ? portsOf({ ...first, morePorts }) : { message: "ports lists no port", cure: examples };
}

function splitEntry(entry: Entry): string[] {
  // "80 - 443" stays one entry and is refused: YAML makes that text of a list with a wrong indent.
  return String(entry)
    .split(/\s*[,;]\s*|(?<=\d)\s+(?=\d)/)
    .filter(Boolean);
}

function readRange(text: string): PortRange | null {
  const [, first = "", last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const [startPort, endPort] = [Number(first), Number(last)];
  return first !== "" && startPort <= endPort && endPort <= 65_535 ? { startPort, endPort } : null;
}

/** YAML reads `{ ports: 80,443 }` as `ports: 80` and a key 443 without a value. Moves such keys into the ports of their rule. */
export function joinPortLists(document: Document): void {
  visit(document, {
    Map(_key, { flow, items }, path) {
      const section = path.filter((step) => isPair(step)).at(-2)?.key;
      if (!flow || !isScalar(section) || section.value !== "rules") return;
      const index = items.findIndex(({ key }) => isScalar(key) && key.value === "ports");
      const ports = items[index]?.value;
      if (!isScalar(ports) || ports.value === null) return;
      const rest = items.slice(index + 1);
      const end = rest.findIndex(({ key, value }) => value !== null || !/^\d/.test(String(key)));
      const more = items.splice(index + 1, end < 0 ? rest.length : end).map(({ key }) => String(key));
      if (more.length > 0) ports.value = [ports.source, ...more].join(", ");
    },
  });
}
