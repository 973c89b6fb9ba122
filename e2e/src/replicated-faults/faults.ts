/** The faults that are drawn at random for replicated PostgreSQL (docs/internals/lab.md). */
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
}

export const peerOf = (node: string): string => (node === "db-1" ? "db-2" : "db-1");

const killed = (name: string, weight: number): Fault => ({
  name,
  weight,
  inject: (node) => lab({ verb: "kill-process", node, name }),
});

const cut = (link: string, weight: number): Fault => ({
  name: `cut-${link}`,
  weight,
  inject: (node) => lab({ verb: "cut", node, link }),
});

/** Drops PostgreSQL's packets between the nodes, while heartbeats and clients pass. */
const replicationFilter = `table inet lab_fault {
  chain input {
    type filter hook input priority -10
    iif lo accept
    ip saddr { 10.77.0.11, 10.77.0.12, 10.78.0.11, 10.78.0.12 } tcp dport 5432 drop
    ip saddr { 10.77.0.11, 10.77.0.12, 10.78.0.11, 10.78.0.12 } tcp sport 5432 drop
  }
}`;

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
  {
    name: "reboot",
    weight: 2,
    inject: (node) => outputOf(node, ["systemctl", "reboot", "--no-block"]),
    needsTakeover: true,
  },
  { ...cut("all", 2), needsTakeover: true },
  { ...cut("eth0", 2), needsTakeover: true },
  { ...cut("hb0", 1), sparesServer: true },
  {
    name: "cut-replication",
    sparesServer: true,
    weight: 2,
    inject: (node) => outputOf(node, ["nft", "-f", "-"], replicationFilter),
    clear: (node) => inNode(node, ["nft", "delete", "table", "inet", "lab_fault"]),
  },
  killed("postgres", 4),
  {
    name: "postgres-hangs",
    weight: 1,
    inject: (node) => lab({ verb: "kill-process", node, name: "postgres", signal: "SIGSTOP" }),
    clear: (node) => lab({ verb: "kill-process", node, name: "postgres", signal: "SIGCONT" }),
  },
  killed("corosync", 1),
  killed("pacemaker-based", 1),
  killed("pacemaker-controld", 1),
  killed("pacemaker-attrd", 1),
  { ...killed("bulkhead-agent", 1), sparesServer: true },
  { name: "witness", weight: 1, inject: () => lab({ verb: "kill", node: witness }), sparesServer: true },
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
