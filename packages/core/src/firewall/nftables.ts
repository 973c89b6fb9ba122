/**
 * Evaluates a plain nftables ruleset from the output of `nft -j list ruleset` by tracing a packet through the input chains. Matches
 * that cannot be evaluated here (addresses, interfaces, named sets) are resolved in favor of accepting the packet.
 */
import { appendCommand } from "../fleet/index.ts";
import type { Firewall } from "./firewall.ts";
import { portsText, type RequiredPorts } from "./ports.ts";

type Entry = Record<string, unknown>;

interface Chain {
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

/** `configuration` is the file that the machine loads its rules from, if any. Returns null if incoming traffic is not filtered. */
export function readNftables(
  ruleset: string,
  configuration: { path: string; text: string } | null,
): Firewall | null {
  const chains = readChains(ruleset);
  // A front host's own input chains filter nothing.
  const inputs = chains.filter(({ isInput, table }) => isInput && table !== "bulkhead");
  const blockingChain = (opening: RequiredPorts): Chain | undefined =>
    inputs.find((chain) =>
      packetsOf(opening).some((packet) => finalVerdict(chain, chains, packet) === "drop"),
    );
  const [first] = inputs;
  if (!first || chains.some(isManagedByFrontend)) return null;
  const place = inputs.find(({ isDropping }) => isDropping) ?? first;
  return {
    name: `nftables (table ${place.family} ${place.table}, chain ${place.name})`,
    isOpen: (opening) => blockingChain(opening) === undefined,
    commandsFor: (closed) => {
      const chain = closed.map(blockingChain).find((found) => found !== undefined) ?? place;
      return isManagedByIptables(chain)
        ? iptablesCommands(closed)
        : nftCommands(chain, closed, configuration);
    },
  };
}

function nftCommands(
  { family, table, name }: Chain,
  closed: readonly RequiredPorts[],
  configuration: { path: string; text: string } | null,
): string[] {
  const rules = closed.map(
    (opening) => `insert rule ${family} ${table} ${name} ${matchText(opening)} accept`,
  );
  const isThere = new RegExp(`^\\s*table\\s+${family}\\s+${table}\\b`, "m").test(configuration?.text ?? "");
  return [
    ...rules.map((rule) => `nft ${rule}`),
    // Appended lines run after the table definitions. If the table is defined elsewhere, they would make the file fail to load.
    configuration && isThere
      ? appendCommand(rules, configuration.path)
      : "# also add these rules to the file that this machine loads its rules from",
  ];
}

function matchText(opening: RequiredPorts): string {
  if (opening.protocol === "igmp") return "ip protocol igmp";
  return `${opening.protocol} dport ${portsText(opening, "-")}`;
}

/** firewalld and ufw have their own readers. */
const isManagedByFrontend = ({ table, name }: Chain): boolean =>
  table === "firewalld" || name.startsWith("ufw-");

/** nft can read a chain that iptables manages, but only iptables should change it. */
function isManagedByIptables({ family, table, name }: Chain): boolean {
  return family === "ip" && table === "filter" && name === "INPUT";
}

function iptablesCommands(closed: readonly RequiredPorts[]): string[] {
  const rules = closed.map((opening) => {
    const ports = opening.protocol === "igmp" ? "" : ` --dport ${portsText(opening, ":")}`;
    return `iptables -I INPUT -p ${opening.protocol}${ports} -j ACCEPT`;
  });
  return [...rules, "netfilter-persistent save || service iptables save"];
}

function packetsOf({ protocol, first, last }: RequiredPorts): Packet[] {
  return Array.from({ length: last - first + 1 }, (_, index) => ({ protocol, port: first + index }));
}

function readChains(text: string): Chain[] {
  const document = JSON.parse(text) as { nftables: Record<string, Entry>[] };
  const chains = document.nftables.flatMap(({ chain }) => (chain ? [chain] : []));
  const rules = document.nftables.flatMap(({ rule }) => (rule ? [rule] : []));
  return chains.map((chain) => ({
    family: String(chain["family"]),
    table: String(chain["table"]),
    name: String(chain["name"]),
    isInput: chain["hook"] === "input" && ["ip", "inet"].includes(String(chain["family"])),
    isDropping: chain["policy"] === "drop",
    rules: rules
      .filter(
        (rule) =>
          rule["family"] === chain["family"] &&
          rule["table"] === chain["table"] &&
          rule["chain"] === chain["name"],
      )
      .map((rule) => rule["expr"] as Entry[]),
  }));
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
    else if (kind === "limit" || (kind === "xt" && (value as Entry)["type"] === "match"))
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
  const { payload, meta, ct } = left as Record<string, Entry | undefined>;
  const is = (value: string | number): MatchResult => {
    const truth = matchesValue(right, value);
    return op !== "!=" || truth === "maybe" ? truth : truth === "yes" ? "no" : "yes";
  };
  if (ct?.["key"] === "state") return is("new");
  if (meta?.["key"] === "l4proto") return is(protocol);
  if (meta?.["key"] === "iif" || meta?.["key"] === "iifname") return right === "lo" ? is("another") : "maybe";
  const header = payload?.["protocol"];
  if (header === "ip" && payload?.["field"] === "protocol") return is(protocol);
  if (header === protocol || (header === "th" && protocol !== "igmp"))
    return payload?.["field"] === "dport" ? is(port) : "maybe";
  return ["tcp", "udp", "icmp", "icmpv6", "igmp", "th"].includes(String(header)) ? "no" : "maybe";
}

/** `right` is a value, a list, a range, a set of these, or a named set, whose contents are unknown. */
function matchesValue(right: unknown, value: string | number): MatchResult {
  if (typeof right === "string" && right.startsWith("@")) return "maybe";
  if (typeof right !== "object" || right === null) return right === value ? "yes" : "no";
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
