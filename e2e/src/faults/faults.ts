/** The fault matrix (docs/internals/lab.md): each fault, its target and its expected outcome. */
import { pair, snapshot } from "../fleet.ts";
import { inNode, lab } from "../system.ts";

/** The nodes' roles when the fault is injected. */
export interface NodeRoles {
  /** The owner of the `sql` group. */
  owner: string;
  peer: string;
}

/**
 * `moves`: the node's groups fail over to the peer. `restarts`: the application restarts on the same node. `stays`: clients are not
 * affected. `heals`: the group recovers only once the fault is cleared. `serves`: the group either stays or fails over, depending
 * on a race.
 */
export type Expected = "moves" | "restarts" | "stays" | "heals" | "serves";

/** An observable effect of a fault, so that a fault that did nothing cannot pass. */
export interface Symptom {
  /** Completes the sentence "Timed out waiting for ...". */
  what: string;
  isPresent(scene: NodeRoles): Promise<boolean>;
}

export interface Fault {
  name: string;
  /** A one-line description for the results table. */
  what: string;
  expected: Expected;
  /** The group that must recover. */
  group: "sql" | "queue";
  inject(scene: NodeRoles): Promise<unknown>;
  /** Expected while the fault is active. */
  during?: Symptom;
  /** Expected after the fault is cleared, in addition to a healthy pair. */
  after?: Symptom;
}

const kill = (node: string, name: string) => lab({ verb: "kill-process", node, name });

const runsAgain = (name: string): Symptom => ({
  what: `${name} to run again`,
  isPresent: async ({ owner }) => (await inNode(owner, ["pidof", name])).code === 0,
});

const agentReconnects: Symptom = {
  what: "the agent to reconnect",
  isPresent: async ({ owner }) =>
    (await snapshot()).nodes.some(({ name, online }) => name === owner && online) &&
    (await runsAgain("bulkhead-agent").isPresent({ owner, peer: "" })),
};

/** The snapshot reports this protection state, with a reason that contains `word`. */
const reportedAs = (isProtected: boolean, word: string): Symptom => ({
  what: `the pair to be reported as ${isProtected ? "protected" : "not protected"}, with a reason that mentions the ${word}`,
  isPresent: async () => {
    const protection = (await pair())?.protection;
    return protection?.isProtected === isProtected && protection.why.some((line) => line.includes(word));
  },
});

/** The node that runs the message broker, or the owner of `sql` if neither does. */
async function brokerNode({ owner, peer }: NodeRoles): Promise<string> {
  const runs = await inNode(peer, ["pidof", "mosquitto"]);
  return runs.code === 0 ? peer : owner;
}

export const faults: readonly Fault[] = [
  {
    name: "power",
    what: "owner loses power",
    expected: "moves",
    group: "sql",
    inject: ({ owner }) => lab({ verb: "kill", node: owner }),
  },
  {
    name: "freeze",
    what: "owner freezes",
    expected: "moves",
    group: "sql",
    inject: ({ owner }) => lab({ verb: "freeze", node: owner }),
  },
  {
    name: "cut-all",
    what: "owner loses both networks",
    expected: "moves",
    group: "sql",
    inject: ({ owner }) => lab({ verb: "cut", node: owner, link: "all" }),
  },
  {
    name: "cut-eth0",
    what: "owner loses the client network",
    expected: "moves",
    group: "sql",
    inject: ({ owner }) => lab({ verb: "cut", node: owner, link: "eth0" }),
  },
  {
    name: "cut-hb0",
    what: "owner loses the second heartbeat network",
    expected: "stays",
    group: "sql",
    inject: ({ owner }) => lab({ verb: "cut", node: owner, link: "hb0" }),
    during: reportedAs(true, "heartbeat"),
  },
  {
    name: "postgres",
    what: "PostgreSQL killed",
    expected: "restarts",
    group: "sql",
    inject: ({ owner }) => kill(owner, "postgres"),
  },
  {
    name: "mosquitto",
    what: "message broker killed",
    expected: "restarts",
    group: "queue",
    inject: async (scene) => kill(await brokerNode(scene), "mosquitto"),
  },
  {
    name: "corosync",
    what: "corosync killed on the owner",
    // systemd restarts it along with qdevice, which requires it. If it is back before the peer has fenced the node, Pacemaker
    // rediscovers the running resources and nothing stops.
    expected: "serves",
    group: "sql",
    inject: ({ owner }) => kill(owner, "corosync"),
  },
  {
    name: "pacemaker-based",
    what: "pacemaker-based killed on the owner",
    // The same race: pacemakerd restarts it, and pacemaker-controld rejoins.
    expected: "serves",
    group: "sql",
    inject: ({ owner }) => kill(owner, "pacemaker-based"),
  },
  {
    name: "pacemaker-controld",
    what: "pacemaker-controld killed on the owner",
    expected: "stays",
    group: "sql",
    inject: ({ owner }) => kill(owner, "pacemaker-controld"),
    after: runsAgain("pacemaker-controld"),
  },
  {
    name: "pacemakerd",
    what: "pacemakerd killed on the owner",
    expected: "stays",
    group: "sql",
    inject: ({ owner }) => kill(owner, "pacemakerd"),
    after: runsAgain("pacemakerd"),
  },
  {
    name: "agent",
    what: "agent killed on the owner",
    expected: "stays",
    group: "sql",
    inject: ({ owner }) => kill(owner, "bulkhead-agent"),
    after: agentReconnects,
  },
  {
    name: "witness",
    what: "witness loses power",
    expected: "stays",
    group: "sql",
    inject: () => lab({ verb: "kill", node: "witness-1" }),
    during: reportedAs(false, "witness"),
  },
  {
    name: "disk-full",
    what: "database disk full",
    expected: "heals",
    group: "sql",
    inject: ({ owner }) => lab({ verb: "fill", node: owner, path: "/srv/sql" }),
  },
];
