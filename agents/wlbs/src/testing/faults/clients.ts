/** The scene's clients: they open and check connections, and detect resets and SYNs that two kernels answered. */

import { inside, monotonicNowMs, type Program, start, until } from "../namespaces.ts";
import { ownedBy } from "../reports.ts";
import { vip } from "../scenario-policy.ts";
import { count } from "../tally.ts";
import { clientNamespace, file, type Host, sources4, sources6, vip6 } from "./fixture.ts";

const clients: Record<"4" | "6", Program> = {
  4: start(clientNamespace, [file("../client-program.ts"), vip, sources4.join(",")]),
  6: start(clientNamespace, [file("../client-program.ts"), vip6, sources6.join(",")]),
};
const both = [clients[4], clients[6]];

// Records every SYN-ACK with the SYN that it answers. Two different sequence numbers would mean that two kernels accepted one SYN.
// Also counts resets of open connections (`socket mark` matches only those). A socket in TIME-WAIT can get a harmless reset from any
// TCP server, when the server's delayed ACK and its FIN cross.
inside(
  clientNamespace,
  `nft -f - <<'END'
table inet watching {
  counter refused { }
  set answers4 { typeof ip daddr . tcp dport . tcp ackseq . tcp sequence; flags dynamic; size 65535; }
  set answers6 { typeof ip6 daddr . tcp dport . tcp ackseq . tcp sequence; flags dynamic; size 65535; }
  chain prompts { type filter hook input priority -1; }
  chain in {
    type filter hook input priority 0;
    tcp flags rst socket mark 0 counter name refused
    tcp flags & (syn|ack) == syn|ack update @answers4 { ip daddr . tcp dport . tcp ackseq . tcp sequence }
    tcp flags & (syn|ack) == syn|ack update @answers6 { ip6 daddr . tcp dport . tcp ackseq . tcp sequence }
  }
}
END`,
);

/** Totals for the whole run: answered SYNs, those answered by two hosts, and resets of open connections. */
export function answers(): { connections: number; twice: number; refused: number } {
  const sets = ["answers4", "answers6"].map((set) =>
    inside(clientNamespace, `nft -n list set inet watching ${set}`),
  );
  const numbers = new Map<string, Set<string>>();
  for (const [, syn = "", number = ""] of sets.join().matchAll(/([\da-f.:]+ \. \d+ \. \d+) \. (\d+)/g)) {
    numbers.set(syn, (numbers.get(syn) ?? new Set()).add(number));
  }
  const refused = /packets (\d+)/.exec(
    inside(clientNamespace, "nft list counter inet watching refused"),
  )?.[1];
  const twice = [...numbers.values()].filter((set) => set.size > 1).length;
  return { connections: numbers.size, twice, refused: Number(refused) };
}

export interface HeldConnections {
  address: string;
  port: number;
  host: string;
}

/** Opens a named set of connections, half of them over IPv6. */
export async function hold(name: string, port: number, many: number): Promise<HeldConnections[]> {
  const opened = await Promise.all(
    both.map((client) => client.ask({ verb: "hold", name, port, count: many / 2 })),
  );
  return opened.flatMap(({ connections }) => connections as HeldConnections[]);
}

export interface CheckResult {
  alive: number;
  same: number;
  of: number;
}

/** Counts the held connections that still work, and those that are still on their original host. */
export async function check(name: string): Promise<CheckResult> {
  const [a, b] = (await Promise.all(
    both.map((client) => client.ask({ verb: "check", name })),
  )) as unknown as [CheckResult, CheckResult];
  return { alive: a.alive + b.alive, same: a.same + b.same, of: a.of + b.of };
}

/** Counts each host's held connections that have been reset. Sends nothing. */
export async function broken(name: string): Promise<Record<string, number>> {
  const answers = await Promise.all(both.map((client) => client.ask({ verb: "broken", name })));
  return count(answers.flatMap(({ hosts }) => hosts as string[]));
}

export async function drop(name: string, host?: string): Promise<void> {
  await Promise.all(both.map((client) => client.ask({ verb: "drop", name, host })));
}

/**
 * The other hosts take an unreachable host for dead, and prompt the clients of its lasting connections, which ends those. Without the
 * prompts the clients stay silent, so every connection must survive the host's absence, whatever its age.
 */
export async function ignoringPrompts<T>(run: () => Promise<T>): Promise<T> {
  const prompt = "tcp flags syn,ack / syn,ack tcp ackseq 0 tcp sequence 0";
  inside(clientNamespace, `nft add rule inet watching prompts ${prompt} drop`);
  try {
    return await run();
  } finally {
    inside(clientNamespace, "nft flush chain inet watching prompts");
  }
}

/** Opens and closes new connections, and counts how many each host accepted. */
export async function acceptCounts(port = 80, many = 60): Promise<Record<string, number>> {
  const connections = await hold("takers", port, many);
  await drop("takers");
  return count(connections.map(({ host }) => host));
}

function repeatedSyns(): number {
  return Number(/SynRetrans +(\d+)/.exec(inside(clientNamespace, "nstat -asz TcpExtTCPSynRetrans"))?.[1]);
}
let repeatedBefore = 0;

/** Starts opening short connections at a steady rate. */
export async function beginProbing(port = 80): Promise<void> {
  repeatedBefore = repeatedSyns();
  await Promise.all(both.map((client) => client.ask({ verb: "probe", port })));
}

/** Keeps the named connections busy, and opens short ones that wait for TCP's retransmissions like a real client. */
export async function beginTraffic(name: string): Promise<void> {
  await Promise.all(both.map((client) => client.ask({ verb: "traffic", name, port: 80 })));
}

/** Returns the number of short connections that failed. */
export async function endTraffic(): Promise<number> {
  return (await stopProbes()).filter(({ host }) => host === null).length;
}

interface Probe {
  at: number;
  host: string | null;
}

async function stopProbes(): Promise<Probe[]> {
  const stopped = await Promise.all(both.map((client) => client.ask({ verb: "stop-probing" })));
  return stopped.flatMap((answer) => answer["probes"] as Probe[]);
}

export interface Probed {
  probes: number;
  /** The number of probes that timed out, or whose SYN was repeated because a stalled client gave up too late. */
  lost: number;
  /** When the last lost probe started, in ms after `since`. */
  lastLostMs: number;
}

export async function endProbing(since: number): Promise<Probed> {
  const probes = await stopProbes();
  const lost = probes.filter(({ host }) => host === null);
  const last = Math.max(since, ...lost.map(({ at }) => at));
  const lostCount = Math.max(lost.length, repeatedSyns() - repeatedBefore);
  return { probes: probes.length, lost: lostCount, lastLostMs: Math.round(last - since) };
}

/** Waits until the surviving hosts own all buckets. Returns the time elapsed since `since`. */
export async function takenOver(survivors: readonly Host[], since: number): Promise<number> {
  await until("the others to own everything", () => {
    return survivors.reduce((sum, host) => sum + (ownedBy(host) ?? 0), 0) === 4096;
  });
  return Math.round(monotonicNowMs() - since);
}
