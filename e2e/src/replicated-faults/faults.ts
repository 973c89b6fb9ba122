/** The faults that are drawn at random for replicated PostgreSQL (docs/internals/lab.md). */
import { setTimeout as delay } from "node:timers/promises";
import { groupOwner, pauseNode } from "../fleet.ts";
import { bulkhead, inNode, lab, outputOf } from "../system.ts";

export const pairNodes = ["db-1", "db-2"] as const;
export const witness = "witness-1";

export type Role = "primary" | "replica";

export interface Fault {
  name: string;
  /** How often it is drawn, relative to the others. */
  weight: number;
  /** Rejects if the fault cannot be injected, for example because the node is off. */
  inject(node: string): Promise<unknown>;
  /** Needed if the lab's `heal` doesn't clear the fault. */
  clear?(node: string): Promise<unknown>;
  /** Writes may stop until the fault is cleared. */
  mayStopWrites?: true;
  /** If it hits the primary, the replica must take over. */
  needsTakeover?: true;
  /** Writes must resume even if the pair is not protected. */
  sparesServer?: true;
  /** It is left out if the pair waits for fencing. */
  needsTerms?: true;
}

export const peerOf = (node: string): string => (node === "db-1" ? "db-2" : "db-1");

const killed = (name: string, weight: number): Fault => ({
  name,
  weight,
  inject: (node) => lab({ verb: "kill-process", node, name }),
});

const hung = (name: string, program: string): Fault => ({
  name,
  weight: 1,
  inject: (node) => lab({ verb: "kill-process", node, name: program, signal: "SIGSTOP" }),
  clear: (node) => lab({ verb: "kill-process", node, name: program, signal: "SIGCONT" }),
});

/** The programs that spare the checks their work at rest. Bulkhead replaces them. */
const watchers = "psql .*--set=ON_ERROR_STOP=1$|^ip .* monitor |^nft -i$";

const cut = (link: string, weight: number): Fault => ({
  name: `cut-${link}`,
  weight,
  inject: (node) => lab({ verb: "cut", node, link }),
});

/** Drops the incoming packets that match. Each fault has its own table, because two can hit one node. */
function filtered(name: string, match: (node: string) => string, machine?: string): Omit<Fault, "weight"> {
  const table = `table inet lab_${name.replaceAll("-", "_")}`;
  const rules = (node: string): string =>
    `${table} { chain input { type filter hook input priority -10; iif lo accept; ${match(node)} drop; }; }`;
  return {
    name,
    inject: (node) => outputOf(machine ?? node, ["nft", rules(node)]),
    clear: (node) => inNode(machine ?? node, ["nft", `delete ${table}`]),
  };
}

const fromNode = (node: string): string => `ip saddr { 10.77.0.1${node.at(-1)}, 10.78.0.1${node.at(-1)} }`;

/** PostgreSQL's packets between the nodes. Heartbeats and clients pass. */
const replication = (node: string): string =>
  `${fromNode(peerOf(node))} tcp dport 5432 drop; ${fromNode(peerOf(node))} tcp sport 5432`;

/** The replica is paused, the primary commits alone and dies, and the replica resumes. It lacks that commit. */
async function outdateReplica(): Promise<void> {
  const primary = await groupOwner("sql");
  if (primary === null) throw new Error("There is no primary.");
  await pauseNode(peerOf(primary));
  // After another fault, the primary may be unable to commit.
  const commit = "INSERT INTO visits VALUES ('alone', 1) ON CONFLICT (host) DO UPDATE SET count = 1";
  await inNode(primary, [
    "timeout",
    "20",
    "psql",
    "-XqU",
    "shop",
    "-c",
    commit,
    "-c",
    "SELECT pg_sleep(0.5)",
  ]);
  await lab({ verb: "kill", node: primary });
  await lab({ verb: "heal", node: peerOf(primary) });
  // Time for the replica to get the witness's vote.
  await delay(10_000);
}

const emptyWitness = `systemctl stop bulkhead-terms
rm -f /var/lib/bulkhead/witness/terms/terms
systemctl start bulkhead-terms`;

const runningMoves: Promise<unknown>[] = [];

/** Until then, Bulkhead refuses other commands for the group. */
export const movesEnded = (): Promise<unknown> => Promise.all(runningMoves.splice(0));

export const faults: readonly Fault[] = [
  { name: "power", weight: 5, inject: (node) => lab({ verb: "kill", node }), needsTakeover: true },
  {
    name: "power-both",
    weight: 2,
    inject: (node) => Promise.all([node, peerOf(node)].map((one) => lab({ verb: "kill", node: one }))),
    mayStopWrites: true,
  },
  { name: "freeze", weight: 2, inject: (node) => lab({ verb: "freeze", node }), needsTakeover: true },
  { name: "pause", weight: 2, inject: pauseNode, needsTakeover: true },
  { name: "outdated-replica", weight: 2, inject: outdateReplica, mayStopWrites: true },
  { ...filtered("deaf-to-peer", (node) => fromNode(peerOf(node))), weight: 2 },
  {
    name: "reboot",
    weight: 2,
    inject: (node) => outputOf(node, ["systemctl", "reboot", "--no-block"]),
    needsTakeover: true,
  },
  { ...cut("all", 2), needsTakeover: true },
  { ...cut("eth0", 2), needsTakeover: true },
  { ...cut("hb0", 1), sparesServer: true },
  { ...filtered("cut-replication", replication), weight: 2, sparesServer: true },
  killed("postgres", 4),
  hung("postgres-hangs", "postgres"),
  killed("corosync", 1),
  killed("pacemaker-based", 1),
  killed("pacemaker-controld", 1),
  killed("pacemaker-attrd", 1),
  { ...killed("bulkhead-agent", 1), sparesServer: true },
  { ...hung("agent-hangs", "bulkhead-agent"), sparesServer: true },
  {
    name: "watchers-hang",
    weight: 1,
    inject: (node) => outputOf(node, ["pkill", "-STOP", "-f", watchers]),
    sparesServer: true,
  },
  { name: "witness", weight: 1, inject: () => lab({ verb: "kill", node: witness }), sparesServer: true },
  { name: "witness-paused", weight: 1, inject: () => pauseNode(witness), sparesServer: true },
  { ...filtered("witness-deaf", fromNode, witness), weight: 1, sparesServer: true },
  {
    name: "witness-emptied",
    weight: 2,
    inject: () => outputOf(witness, ["sh", "-ec", emptyWitness]),
    sparesServer: true,
    needsTerms: true,
  },
  {
    name: "terms-killed",
    weight: 1,
    inject: () => outputOf(witness, ["systemctl", "kill", "--signal=KILL", "bulkhead-terms"]),
    sparesServer: true,
    needsTerms: true,
  },
  {
    name: "disk-full",
    weight: 1,
    inject: (node) => lab({ verb: "fill", node, path: "/var/lib/postgresql" }),
    mayStopWrites: true,
  },
  {
    name: "move",
    sparesServer: true,
    weight: 2,
    // Not awaited, so that a second fault can hit the switchover. A refusal is a valid result.
    inject: () => Promise.resolve(void runningMoves.push(bulkhead("mscs", "move", "data:sql"))),
  },
];
