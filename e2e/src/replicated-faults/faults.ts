/** The faults that are drawn at random for replicated PostgreSQL (docs/internals/lab.md). */
import { setTimeout as delay } from "node:timers/promises";
import { pauseNode } from "../fleet.ts";
import { disk } from "../replicated/one-disk.ts";
import { bulkhead, inNode, lab, outputOf } from "../system.ts";

export const pairNodes = ["db-1", "db-2"] as const;
export const witness = "witness-1";

export type Role = "primary" | "replica";

export interface Harm {
  /** Machines that take no part. */
  lost?: string[];
  /** Nodes that can vote, but cannot serve. */
  sick?: string[];
  /** Nodes that get no usable answer from the witness. */
  withoutWitness?: readonly string[];
  /** The nodes cannot hear each other. */
  isSplit?: true;
  /** One of the two heartbeat networks. */
  link?: string;
}

export interface Fault {
  name: string;
  /** How often it is drawn, relative to the others. */
  weight: number;
  /** Rejects if the fault cannot be injected, for example because the node is off. */
  inject(node: string): Promise<unknown>;
  /** Needed if the lab's `heal` doesn't clear the fault. */
  clear?(node: string): Promise<unknown>;
  /** What is missing while it lasts. By default, nothing. */
  harms?(node: string): Harm;
  /** It is a history of its own, which is always drawn for the primary or the replica of a protected pair. */
  isAlone?: true;
  /** No fault may follow it, because the lab cannot power off a node whose disk is frozen. */
  isLast?: true;
  /** If it hits the primary, the replica must take over. */
  needsTakeover?: true;
  /** The only role that it is drawn for. */
  target?: Role;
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
async function outdateReplica(primary: string): Promise<void> {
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

/** Not awaited, so that a fault can hit the switchover. A refusal is a valid result. */
export const startMove = (): Promise<void> =>
  Promise.resolve(void runningMoves.push(bulkhead("mscs", "move", "data:sql")));

const shell =
  (script: string) =>
  (node: string): Promise<string> =>
    outputOf(node, ["sh", "-ec", script]);
const power = (verb: "kill" | "heal", machines: readonly string[]): Promise<unknown> =>
  Promise.all(machines.map((node) => lab({ verb, node })));

/** All three machines lose power, and all but one return. */
async function cutPower(lost: string): Promise<void> {
  const machines = [...pairNodes, witness];
  await power("kill", machines);
  await power(
    "heal",
    machines.filter((machine) => machine !== lost),
  );
}

const takeSnapshot = shell(`cd ${disk}/[0-9]*; rm -rf snapshot; pkill -STOP -x postgres
  cp -a main snapshot || failed=1; pkill -CONT -x postgres; sync -f .; [ -z "$failed" ]`);

/** Both nodes lose power. One returns from a snapshot, and has time to start before the other returns. */
async function restoreSnapshot(node: string): Promise<void> {
  await takeSnapshot(node);
  await delay(10_000);
  await power("kill", pairNodes);
  await power("heal", [node]);
  // Corosync waits for two token timeouts after a boot.
  await shell(`cd ${disk}/[0-9]*; mv main main.old-restored; mv snapshot main`)(node);
  await shell("timeout 60 sh -c 'until pgrep -x postgres; do sleep 0.2; done'; sleep 5")(node);
  await power("heal", [peerOf(node)]);
}

const loss = { needsTakeover: true, harms: (node: string): Harm => ({ lost: [node] }) } as const;
const sickness = { harms: (node: string): Harm => ({ sick: [node] }) };
const witnessLoss = { harms: (): Harm => ({ withoutWitness: pairNodes }) };

export const faults: readonly Fault[] = [
  { name: "power", weight: 5, inject: (node) => power("kill", [node]), ...loss },
  {
    name: "power-both",
    weight: 1,
    inject: () => power("kill", pairNodes),
    harms: () => ({ lost: [...pairNodes] }),
  },
  { name: "power-cut", weight: 3, inject: cutPower, harms: loss.harms, isAlone: true, needsTerms: true },
  { name: "power-cut-witness", weight: 1, inject: () => cutPower(witness), ...witnessLoss, isAlone: true },
  { name: "snapshot", weight: 2, inject: restoreSnapshot, isAlone: true },
  { name: "freeze", weight: 2, inject: (node) => lab({ verb: "freeze", node }), ...loss },
  { name: "pause", weight: 2, inject: pauseNode, ...loss },
  {
    name: "outdated-replica",
    weight: 1,
    inject: outdateReplica,
    harms: loss.harms,
    isAlone: true,
    target: "primary",
  },
  {
    ...filtered("deaf-to-peer", (node) => fromNode(peerOf(node))),
    weight: 2,
    harms: () => ({ isSplit: true }),
  },
  { name: "reboot", weight: 2, inject: shell("systemctl reboot --no-block"), ...loss },
  { ...cut("all", 2), ...loss },
  {
    ...cut("eth0", 2),
    needsTakeover: true,
    harms: (node) => ({ sick: [node], withoutWitness: [node], link: "eth0" }),
  },
  { ...cut("hb0", 1), harms: () => ({ link: "hb0" }) },
  { ...filtered("cut-replication", replication), weight: 2 },
  killed("postgres", 4),
  { name: "backend", weight: 2, inject: shell("pkill -KILL -o -f '^postgres: .*shop shop'") },
  { name: "shared-memory", weight: 1, inject: shell("find /dev/shm -type f -user postgres -delete") },
  hung("postgres-hangs", "postgres"),
  killed("corosync", 1),
  killed("pacemaker-based", 1),
  killed("pacemaker-controld", 1),
  killed("pacemaker-attrd", 1),
  killed("bulkhead-agent", 1),
  hung("agent-hangs", "bulkhead-agent"),
  { name: "watchers-hang", weight: 1, inject: (node) => outputOf(node, ["pkill", "-STOP", "-f", watchers]) },
  { name: "witness", weight: 1, inject: () => power("kill", [witness]), ...witnessLoss },
  { name: "witness-paused", weight: 1, inject: () => pauseNode(witness), ...witnessLoss },
  {
    ...filtered("witness-deaf", fromNode, witness),
    weight: 1,
    harms: (node) => ({ withoutWitness: [node] }),
  },
  {
    name: "witness-emptied",
    weight: 2,
    inject: () => shell(emptyWitness)(witness),
    ...witnessLoss,
    needsTerms: true,
  },
  {
    name: "terms-killed",
    weight: 1,
    inject: () => shell("systemctl kill --signal=KILL bulkhead-terms")(witness),
    needsTerms: true,
  },
  { name: "disk-full", weight: 1, inject: (node) => lab({ verb: "fill", node, path: disk }), ...sickness },
  {
    name: "disk-stalls",
    weight: 2,
    inject: shell(`fsfreeze --freeze ${disk}`),
    clear: shell(`fsfreeze --unfreeze ${disk}`),
    harms: loss.harms,
    isLast: true,
    needsTerms: true,
  },
  { name: "move", weight: 1, inject: startMove },
];
