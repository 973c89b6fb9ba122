/**
 * Collects the facts about this machine that a pair's validation needs (`mscs.inspect`). Core evaluates them.
 */

import { withPostgresPrograms } from "@bulkhead/agent-postgresql/programs";
import {
  compileCib,
  type MscsPolicy,
  type NodeFacts,
  resourceType,
  type WitnessFacts,
} from "@bulkhead/core/mscs";
import { holdTcpPort } from "@bulkhead/net/port-test";
import { isExampleCluster, runningDaemons } from "@bulkhead/pacemaker";
import { readTextOrEmpty, thisDistribution, unsandboxed } from "@bulkhead/runtime";
import {
  agentFacts,
  bootUnits,
  firstOutputLine,
  type Inspector,
  pairPrograms,
  programFacts,
  systemFacts,
  versionOf,
} from "../machine.ts";
import { readinessOf } from "../prerequisites/readiness.ts";
import {
  addressFacts,
  interfaceFacts,
  nameFacts,
  peerFacts,
  portFact,
  portFacts,
  portTestMs,
  witnessFact,
} from "./network.ts";
import { diskFacts, fencingFacts } from "./storage.ts";

const qnetdPort = 5403;

export interface InspectOptions {
  node: string;
  policy: MscsPolicy;
  /** The witness's TLS state as seen by this node's Corosync, if that is running. */
  witness: { isTls: boolean | null; why: string | null };
}

export async function inspectNode(inspector: Inspector, options: InspectOptions): Promise<NodeFacts> {
  const { node, policy } = options;
  const { run } = inspector;
  const interfaces = await interfaceFacts(run);
  // Run this first, because the port tests briefly bind the ports.
  const ports = await portFacts(run, policy);
  const names = [...policy.nodes.map((item) => item.node), ...(policy.witness ? [policy.witness.node] : [])];
  // These have short time limits, which the load of the other tests would exceed on a slow machine.
  const [peers, witness] = await Promise.all([
    peerFacts(run, { policy, node, interfaces }),
    witnessFact(policy, options.witness),
  ]);
  const [network, machine, storage] = await Promise.all([
    Promise.all([addressFacts(run, policy, interfaces), nameFacts(names)]),
    Promise.all([
      programFacts(run, pairPrograms),
      agentFacts(run, compileCib(policy)),
      postgresFacts(inspector, policy),
      bootUnits(run, unitsOf(policy)),
      runningPair(inspector),
    ]),
    Promise.all([diskFacts(run, policy), fencingFacts(run, policy), watchdog(run)]),
  ]);
  const [groupAddresses, resolved] = network;
  const [programs, agents, postgres, units, pair] = machine;
  const [disks, fencing, watchdogDevice] = storage;
  return {
    node,
    programs,
    agents,
    postgres,
    interfaces,
    peers,
    groupAddresses,
    names: resolved,
    ports,
    disks,
    fencing,
    watchdog: watchdogDevice,
    witness,
    bootUnits: units,
    runningPair: pair,
    isExampleCluster: pair !== null && isExampleCluster(await readTextOrEmpty("/etc/corosync/corosync.conf")),
    readiness: await readinessOf(policy, run),
    system: await systemFacts(inspector),
  };
}

export async function inspectWitness(
  inspector: Inspector,
  { node, policy }: Pick<InspectOptions, "node" | "policy">,
): Promise<WitnessFacts> {
  const { run } = inspector;
  const [programs, port, daemons, line] = await Promise.all([
    programFacts(run, ["corosync-qnetd"]),
    portFact(run, { protocol: "tcp", port: qnetdPort }),
    runningDaemons(["corosync-qnetd"]),
    firstOutputLine(run, "corosync-qnetd-tool", ["-s"]),
  ]);
  const status = line === "" ? "" : await run("corosync-qnetd-tool", ["-s"]).then(({ stdout }) => stdout);
  // Listen on the port, because the pair's nodes are testing their connection to it at the same time.
  if (port.heldBy === null) await holdTcpPort(qnetdPort, portTestMs(policy));
  const tls = /^TLS:\s+(.*)$/m.exec(status)?.[1];
  return {
    node,
    programs,
    portHeldBy: port.heldBy,
    isRunning: daemons.some(({ running }) => running),
    isTls: tls === undefined ? null : tls.startsWith("Required"),
    system: await systemFacts(inspector),
  };
}

/**
 * The systemd units that would run a resource's service outside Pacemaker's control if they started at boot.
 */
function unitsOf(policy: MscsPolicy): string[] {
  const { units } = thisDistribution();
  const rivals = policy.groups
    .flatMap(({ resources }) => resources)
    .flatMap((resource) => resourceType(resource.type).conflictingUnits?.(resource, units) ?? []);
  return [...new Set(rivals.map((unit) => (unit.includes(".") ? unit : `${unit}.service`)))];
}

async function postgresFacts({ run }: Inspector, given: MscsPolicy): Promise<NodeFacts["postgres"]> {
  // If the PostgreSQL version is ambiguous, report the server as missing.
  const policy = await withPostgresPrograms(given).catch(() => given);
  const servers = policy.groups.flatMap((group) =>
    group.resources.flatMap((item) =>
      item.type === "postgresql" ? [{ resource: `${group.name}/${item.name}`, binDir: item.binDir }] : [],
    ),
  );
  return Promise.all(
    servers.map(async ({ resource, binDir }) => {
      const program = `${binDir ?? "/usr/bin"}/pg_ctl`;
      const exists = (await unsandboxed(run)("test", ["-x", program])).code === 0;
      return { resource, version: exists ? await versionOf(unsandboxed(run), program) : null };
    }),
  );
}

async function watchdog(run: Inspector["run"]): Promise<string | null> {
  return (await firstOutputLine(unsandboxed(run), "ls", ["/dev/watchdog0", "/dev/watchdog"])) || null;
}

async function runningPair({ run }: Inspector): Promise<string | null> {
  const [corosync] = await runningDaemons(["corosync"]);
  if (corosync?.running !== true) return null;
  const line = await firstOutputLine(run, "corosync-cmapctl", ["-g", "totem.cluster_name"]);
  return /= (.+)$/.exec(line)?.[1] ?? "unnamed";
}
