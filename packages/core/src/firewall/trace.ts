/**
 * Traces a packet through chains whose rules are in nft's JSON format. Matches that cannot be evaluated here, such as addresses and
 * interfaces, are resolved in favor of accepting the packet.
 */
import type { RequiredPorts } from "./ports.ts";

export type Entry = Record<string, unknown>;

export interface Chain {
  family: string;
  table: string;
  name: string;
  isInput: boolean;
  isDropping: boolean;
  rules: Entry[][];
}

interface Packet {
  protocol: RequiredPorts["protocol"];
  port: number;
}

/** Null means that evaluation falls through. */
type Verdict = "accept" | "drop" | "return" | null;
type MatchResult = "yes" | "maybe" | "no";

/** Whether the input chain drops any of these ports. */
export function blocks(
  chain: Chain,
  chains: readonly Chain[],
  { protocol, first, last }: RequiredPorts,
): boolean {
  const ports = Array.from({ length: last - first + 1 }, (_, index) => first + index);
  return ports.some((port) => finalVerdict(chain, chains, { protocol, port }) === "drop");
}

function finalVerdict(chain: Chain, chains: readonly Chain[], packet: Packet): Verdict {
  const verdict = walk(chain, chains, packet);
  return verdict === "accept" || verdict === "drop" ? verdict : chain.isDropping ? "drop" : "accept";
}

function walk(chain: Chain, chains: readonly Chain[], packet: Packet): Verdict {
  const inTable = chains.filter(({ family, table }) => family === chain.family && table === chain.table);
  for (const rule of chain.rules) {
    const verdict = evaluateRule(rule, inTable, packet);
    if (verdict !== null) return verdict;
  }
  return null;
}

function evaluateRule(rule: readonly Entry[], chains: readonly Chain[], packet: Packet): Verdict {
  let holds: MatchResult = "yes";
  for (const statement of rule) {
    const [kind = "", value] = Object.entries(statement)[0] ?? [];
    if (kind === "match") holds = combineMatches(holds, matches(value as Match, packet));
    else if (kind === "limit" || (kind === "xt" && (value as Entry | null)?.["type"] !== "target"))
      holds = combineMatches(holds, "maybe");
    if (holds === "no") return null;
    const verdict =
      kind === "vmap"
        ? evaluateVerdictMap(value as Entry, chains, packet)
        : verdictOf(statement, chains, packet);
    // An uncertain match counts only if it accepts the packet.
    if (verdict === "accept" || (verdict !== null && holds === "yes")) return verdict;
  }
  return null;
}

function verdictOf(statement: Entry, chains: readonly Chain[], packet: Packet): Verdict {
  if ("accept" in statement) return "accept";
  if ("drop" in statement || "reject" in statement) return "drop";
  if ("return" in statement) return "return";
  const target = (statement["jump"] ?? statement["goto"]) as { target: string } | undefined;
  const chain = chains.find(({ name }) => name === target?.target);
  if (!chain) return null;
  const verdict = walk(chain, chains, packet);
  return verdict === "return" || verdict === null ? ("goto" in statement ? "return" : null) : verdict;
}

/** Evaluates a verdict map, such as `iifname vmap { "lo" : accept, "eth0" : jump wan }`. */
function evaluateVerdictMap({ key, data }: Entry, chains: readonly Chain[], packet: Packet): Verdict {
  const pairs = ((data as Entry)?.["set"] ?? []) as [unknown, Entry][];
  for (const [right, statement] of pairs) {
    const holds = matches({ op: "==", left: key as Entry, right }, packet);
    const verdict = holds === "no" ? null : verdictOf(statement, chains, packet);
    if (verdict === "accept" || (verdict !== null && holds === "yes")) return verdict;
  }
  return null;
}

interface Match {
  op: string;
  left: Entry;
  right: unknown;
}

/** Assumes that the packet opens a new connection from another machine to this port. */
function matches({ op, left, right }: Match, { protocol, port }: Packet): MatchResult {
  const { payload, meta, ct, concat } = left as Record<string, Entry | undefined>;
  if (Array.isArray(concat) && op === "==") return matchesTuple(concat as Entry[], right, { protocol, port });
  const is = (value: string | number): MatchResult => {
    const truth = matchesValue(right, value);
    return op !== "!=" || truth === "maybe" ? truth : truth === "yes" ? "no" : "yes";
  };
  if (ct?.["key"] === "state") return is("new");
  if (ct?.["key"] === "status") return is("none");
  if (meta?.["key"] === "l4proto" || payload?.["field"] === "nexthdr") return is(protocol);
  if (meta?.["key"] === "iif" || meta?.["key"] === "iifname")
    return membersOf(right).every((name) => name === "lo") ? is("another") : "maybe";
  const header = payload?.["protocol"];
  if (header === "ip" && payload?.["field"] === "protocol") return is(protocol);
  if (header === protocol || (header === "th" && protocol !== "igmp"))
    return payload?.["field"] === "dport" ? is(port) : "maybe";
  return ["tcp", "udp", "icmp", "icmpv6", "igmp", "th"].includes(String(header)) ? "no" : "maybe";
}

/** The elements of a set, or the one value. */
const membersOf = (right: unknown): unknown[] => (right as { set?: unknown[] } | null)?.set ?? [right];

/** Evaluates a match such as `meta l4proto . th dport { tcp . 22, udp . 53 }`. */
function matchesTuple(keys: readonly Entry[], right: unknown, packet: Packet): MatchResult {
  const results = membersOf(right).map((member) => {
    const values = (member as { concat?: unknown[] }).concat;
    if (!Array.isArray(values)) return "maybe";
    return keys
      .map((left, at) => matches({ op: "==", left, right: values[at] }, packet))
      .reduce(combineMatches);
  });
  return results.includes("yes") ? "yes" : results.includes("maybe") ? "maybe" : "no";
}

/** Without /etc/protocols, as on a minimal system, nft and iptables print these. */
const protocolNumbers = new Map<string | number, number>(Object.entries({ igmp: 2, tcp: 6, udp: 17 }));

/** `right` is a value, a list, a range, a set of these, or a named set whose contents are unknown. */
function matchesValue(right: unknown, value: string | number): MatchResult {
  if (typeof right === "string" && right.startsWith("@")) return "maybe";
  if (typeof right !== "object" || right === null)
    return right === value || protocolNumbers.get(value) === Number(right) ? "yes" : "no";
  if (Array.isArray(right)) return right.some((each) => matchesValue(each, value) !== "no") ? "yes" : "no";
  const { range, set } = right as { range?: [number, number]; set?: unknown[] };
  if (set) return matchesValue(set, value);
  if (range) return range[0] <= Number(value) && Number(value) <= range[1] ? "yes" : "no";
  return "maybe";
}

function combineMatches(a: MatchResult, b: MatchResult): MatchResult {
  if (a === "no" || b === "no") return "no";
  return a === "yes" && b === "yes" ? "yes" : "maybe";
}
