/**
 * Measures the delay from Pacemaker's alert that an operation has finished until the controller's snapshot shows the change.
 * All lab nodes share one clock.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Row } from "@bulkhead/testkit/results/rows";
import { groupOwner, pairView, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, until } from "../system.ts";

const nodes = ["db-1", "db-2"];
const spool = "/var/lib/pacemaker/bulkhead/events";
/** Polling interval for the snapshot, in ms. This is the resolution of the measured delays. */
const pollIntervalMs = 40;
/** How long to keep polling after the move has finished, in ms. */
const afterMs = 3_000;

interface Sample {
  at: number;
  /** The owner of each online resource, by its Pacemaker ID. */
  owners: Map<string, string>;
}

/** Polls the snapshot until `isOver`, and returns the timestamped samples. */
async function watchPair(isOver: () => boolean): Promise<Sample[]> {
  const seen: Sample[] = [];
  while (!isOver()) {
    const view = await pairView();
    const online = (view?.groups ?? []).flatMap((group) =>
      group.resources.flatMap(({ name, state, owner }) =>
        state === "online" && owner !== null ? [[`${group.name}.${name}`, owner] as const] : [],
      ),
    );
    seen.push({ at: Date.now(), owners: new Map(online) });
    await delay(pollIntervalMs);
  }
  return seen;
}

interface Start {
  at: number;
  resource: string;
  node: string;
}

/** The resource starts that Pacemaker has reported since `from`. */
async function startsSince(from: number): Promise<Start[]> {
  const starts: Start[] = [];
  for (const node of nodes) {
    const { stdout } = await inNode(node, ["sh", "-c", `cat ${spool}.former ${spool} 2>/dev/null; true`]);
    for (const line of stdout.split("\n")) {
      const [, time, kind, , where = "", resource = "", task, rc] = line.split("\t");
      const at = Number(time) * 1000;
      // The console doesn't show gates.
      const isOurs = kind === "resource" && resource.startsWith("sql.") && !resource.endsWith(".gate");
      if (isOurs && task === "start" && rc === "0" && at >= from) starts.push({ at, resource, node: where });
    }
  }
  return starts;
}

async function moveOnce(): Promise<number[]> {
  await waitForHealthyPair();
  const owner = await until("the group to have an owner", () => groupOwner("sql"));
  const peer = nodes.find((node) => node !== owner) ?? owner;
  let isOver = false;
  const watching = watchPair(() => isOver);
  const from = Date.now();
  try {
    const { code, stderr, stdout } = await bulkhead("mscs", "move", "data:sql", "--to", peer);
    if (code !== 0) throw new Error(`The move failed: ${stderr || stdout}`);
    await delay(afterMs);
  } finally {
    isOver = true;
  }
  const seen = await watching;
  return (await startsSince(from)).map(({ at, resource, node }) => {
    const first = seen.find((look) => look.at >= at && look.owners.get(resource) === node);
    if (first === undefined) throw new Error(`No snapshot showed ${resource} online on ${node}.`);
    return (first.at - at) / 1000;
  });
}

/** Each round yields one value per resource of the group. */
export async function tracking(rounds: number, log: (text: string) => void): Promise<Row[]> {
  const delays: number[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    const found = await moveOnce();
    delays.push(...found);
    log(`round ${round}: ${found.map((seconds) => seconds.toFixed(2)).join(", ")} s`);
  }
  const row = {
    figure: "tracking",
    what: "delay from Pacemaker to the console",
    unit: "s",
    ours: delays,
    against: null,
    judged: "ours",
    bound: null,
  } as const;
  return [
    { ...row, statistic: "median", goal: null, note: "resource starts during a move" },
    { ...row, statistic: "p99", goal: { atMost: 1 }, note: "" },
  ];
}
