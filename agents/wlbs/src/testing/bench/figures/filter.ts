/** The cost of dropping other hosts' frames: the ingress filter, a plain drop at the same hook, xt_cluster. */

import { fileURLToPath } from "node:url";
import type { Row } from "@bulkhead/testkit/figures/rows";
import { inside } from "../../tree.ts";
import { backlogDrops } from "../facts.ts";
import type { Context, Figure } from "../figure.ts";
import { filterMac, filterRuleset, filterVip, foreignClients } from "../ruleset.ts";
import { addPlace, buildSwitch, type Place, type Program, startReady } from "../wires.ts";

const hostCount = 16;
const frameCount = 4096;
const sender = fileURLToPath(new URL("../flood.py", import.meta.url));

const plainDrop =
  'table netdev plain { chain in { type filter hook ingress device "eth0" priority 0; drop; }; }';
/** Split like the others into 32 parts. The last rule drops this host's part too, so that all cost the same way. */
const cluster = [
  "-m cluster --cluster-total-nodes 32 --cluster-local-node 5 --cluster-hash-seed 0x5eed -j MARK --set-mark 1",
  "-m mark ! --mark 1 -j DROP",
  "-j DROP",
];

interface Contender {
  name: string;
  install(host: Place): void;
}

const byNft = (name: string, script: string): Contender => ({
  name,
  install: (host) => void inside(host, "nft -f -", script),
});

/** Where the kernel still has them, the older iptables are the faster ones; xt_cluster shall have the better of both. */
function iptablesOf(host: Place): string {
  return inside(host, "iptables-legacy -S >/dev/null 2>&1 && echo iptables-legacy || echo iptables").trim();
}

function contenders(): Contender[] {
  const commands = (iptables: string): string =>
    cluster.map((rule) => `${iptables} -w -t mangle -A PREROUTING -i eth0 ${rule}`).join(" && ");
  return [
    byNft("plain", plainDrop),
    byNft("single", filterRuleset("single")),
    byNft("none", filterRuleset("none")),
    {
      name: "xt_cluster",
      install: (host) => void inside(host, commands(iptablesOf(host))),
    },
  ];
}

/** Thousand copies per second of processor time: others on this machine take time, but none of this. */
async function measure(flood: Program, seconds: number): Promise<number> {
  const before = backlogDrops();
  const { sent, cpuS } = (await flood.ask({ seconds })) as { sent: number; cpuS: number };
  const lost = backlogDrops() - before;
  if (lost > (sent * hostCount) / 1000)
    throw new Error(
      `The kernel lost ${lost} frames before the filter saw them; too much else runs on this machine.`,
    );
  return (sent * hostCount) / cpuS / 1000;
}

/** A switch with its hosts and its sender. They end with the figure's namespaces. */
async function startSegment({ install }: Contender, number: number): Promise<Program> {
  const bridge = `br-filter-${number}`;
  buildSwitch(bridge);
  for (let host = 1; host <= hostCount; host += 1)
    install(await addPlace(`f${number}-host-${host}`, [], bridge));
  const clients = foreignClients(frameCount).map(({ address, port }) => `${address} ${port}`);
  const words = ["eth0", filterMac, filterVip, "80", clients.join(",")];
  return startReady(await addPlace(`f${number}-sender`, [], bridge), [
    "taskset",
    "-c",
    "0",
    "python3",
    sender,
    ...words,
  ]);
}

/** Many short rounds: the speed of a shared machine changes from one second to the next. */
async function rounds(context: Context): Promise<Map<string, number[]>> {
  const segments = [];
  for (const [number, contender] of contenders().entries())
    segments.push({
      name: contender.name,
      flood: await startSegment(contender, number),
      speeds: [] as number[],
    });
  const count = context.isQuick ? 40 : 120;
  for (let round = 1; round <= count; round += 1) {
    for (const { flood, speeds } of segments) speeds.push(await measure(flood, 0.05));
    const last = segments.map(({ name, speeds }) => `${name} ${Math.round(speeds.at(-1) ?? 0)}`);
    if (round % 20 === 0) context.tell(`round ${round} of ${count}: ${last.join(", ")}`);
  }
  return new Map(segments.map(({ name, speeds }) => [name, speeds]));
}

const note =
  "a switch floods SYN frames of 4,096 clients to 16 hosts, foreign to all of them; sender: Python with the kernel's transmit ring";

function rowsOf(results: Map<string, number[]>): Row[] {
  const sample = (name: string): number[] => results.get(name) ?? [];
  const plain = { name: "plain drop", values: sample("plain") };
  const common = {
    figure: "filter",
    unit: "k copies/s of processor time",
    statistic: "median" as const,
    judged: "ratio" as const,
    note,
  };
  const [single, none] = [
    { ...common, ours: sample("single") },
    { ...common, ours: sample("none") },
  ];
  return [
    {
      ...single,
      what: "foreign frames dropped, affinity single",
      against: plain,
      goal: { atLeast: 0.85 },
      bound: { atLeast: 0.82 },
    },
    {
      ...none,
      what: "foreign frames dropped, affinity none",
      against: plain,
      goal: { atLeast: 0.85 },
      bound: { atLeast: 0.82 },
    },
    {
      ...single,
      what: "the same split, affinity single",
      against: { name: "xt_cluster", values: sample("xt_cluster") },
      goal: { atLeast: 1.3 },
      bound: { atLeast: 1.2 },
    },
  ];
}

export const filter: Figure = {
  name: "filter",
  title: "foreign packets dropped per second at ingress, against a plain drop and xt_cluster",
  needs: [
    { program: "python3", package: "python3" },
    { program: "iptables", package: "iptables" },
  ],
  run: async (context) => rowsOf(await rounds(context)),
};
