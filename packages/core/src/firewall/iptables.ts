/** Reads the format of `iptables-save`, and writes rules in it. nft can list these chains, but hides most of their matches. */
import { shellWord } from "../fleet/index.ts";
import type { StoredChange } from "./firewall.ts";
import { portsText, type RequiredPorts } from "./ports.ts";
import type { Chain, Entry } from "./trace.ts";

export interface IptablesFile {
  path: string;
  text: string;
}

/** The table `filter`, up to its last line. */
const filterTable = /^(\*filter\s[^]*?)^COMMIT/m;

export function iptablesChains(saved: string): Chain[] {
  const chains: Chain[] = [];
  for (const line of (filterTable.exec(saved)?.[1] ?? "").split("\n")) {
    const [first = "", second = "", ...words] = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
    const name = first.slice(1);
    if (first.startsWith(":"))
      chains.push({
        family: "ip",
        table: "filter",
        name,
        isInput: name === "INPUT",
        isDropping: second === "DROP",
        rules: [],
      });
    else if (first === "-A") chains.find((chain) => chain.name === second)?.rules.push(statementsOf(words));
  }
  return chains;
}

const verdicts = new Map([
  ["ACCEPT", "accept"],
  ["DROP", "drop"],
  ["REJECT", "reject"],
  ["RETURN", "return"],
]);

/** These select no packets. */
const neutralOptions = ["-m", "--comment"];

/** The rule in nft's format. iptables-save writes the target last, followed by its own options. */
function statementsOf(words: readonly string[]): Entry[] {
  const statements: Entry[] = [];
  for (const [at, option] of words.entries()) {
    const value = words[at + 1] ?? "";
    if (option === "-j" || option === "-g") {
      const verdict = verdicts.get(value);
      const jump = { [option === "-j" ? "jump" : "goto"]: { target: value } };
      return [...statements, verdict ? { [verdict]: null } : jump];
    }
    if (option.startsWith("-") && !neutralOptions.includes(option))
      statements.push({ match: { op: words[at - 1] === "!" ? "!=" : "==", ...matchOf(option, value) } });
  }
  return statements;
}

function matchOf(option: string, value: string): { left: Entry; right: unknown } {
  if (option === "-p") return { left: { meta: { key: "l4proto" } }, right: value };
  if (option === "-i") return { left: { meta: { key: "iifname" } }, right: value };
  if (option === "--state" || option === "--ctstate")
    return { left: { ct: { key: "state" } }, right: value.toLowerCase().split(",") };
  if (option !== "--dport" && option !== "--dports") return { left: {}, right: value };
  const ranges = value.split(",").map((part) => part.split(":").map(Number));
  return {
    left: { payload: { protocol: "th", field: "dport" } },
    right: ranges.map(([first, last = first]) => ({ range: [first, last] })),
  };
}

export function iptablesRule(opening: RequiredPorts): string {
  const ports = opening.protocol === "igmp" ? "" : ` --dport ${portsText(opening, ":")}`;
  return `-I INPUT -p ${opening.protocol}${ports} -j ACCEPT`;
}

export const hasFilterTable = ({ text }: IptablesFile): boolean => filterTable.test(text);

/** Saving the running rules instead would also store those of Docker or fail2ban, and lose the admin's comments. */
export function insertIntoIptables({ path, text }: IptablesFile, rules: readonly string[]): StoredChange {
  const script = `/^\\*filter/,/^COMMIT/s/^COMMIT/${rules.join("\\n")}\\n&/`;
  return {
    command: `sed -i --follow-symlinks ${shellWord(script)} ${shellWord(path)}`,
    edit: {
      path,
      text: text.replace(filterTable, (_, table: string) => `${table}${rules.join("\n")}\nCOMMIT`),
      check: ["iptables-restore", "--test"],
    },
  };
}
