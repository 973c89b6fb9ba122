/** The one state of a machine, as every page and command shows it. It follows from the machine's part in its services. */
import { formatList, withPeriod } from "@bulkhead/core/fleet";
import { count } from "@bulkhead/core/format";
import { hasReplicaOn } from "@bulkhead/core/mscs/instances";
import type { ProblemCode } from "@bulkhead/core/problems";
import {
  missedReportsMs,
  type Service,
  type ServiceCause,
  type ServiceNode,
  serviceSentence,
  setupStepOf,
} from "@bulkhead/core/services";
import type { FleetSnapshot, NodeSnapshot } from "../snapshot.ts";
import { type Condition, windowText } from "./condition.ts";
import { mscsNodeCondition } from "./mscs.ts";
import { setupLabel } from "./services.ts";
import { awaitsSwitch, wlbsHostCondition } from "./wlbs.ts";

/** Worst first. */
const machineLabels = {
  failing: { role: "bad", word: "Failing" },
  unreachable: { role: "bad", word: "Unreachable" },
  maintenance: { role: "off", word: "In maintenance" },
  serving: { role: "ok", word: "Serving" },
  // A healthy machine without clients is named for the reason why it has none.
  replica: { role: "ok", word: "Replica" },
  ready: { role: "ok", word: "Ready to take over" },
  witness: { role: "ok", word: "Witness" },
  idle: { role: "ok", word: "Idle" },
  unused: { role: "ok", word: "Unused" },
} as const satisfies Record<string, Omit<Condition, "why">>;

export interface MachineState extends Condition {
  state: keyof typeof machineLabels;
  /** Present if `word` also says that the machine is silenced. */
  plainWord?: string;
}

type Part = ServiceNode & { service: Service };

const is = (state: MachineState["state"], why: string | null): MachineState => ({
  state,
  ...machineLabels[state],
  why,
});

/** A list asks for every machine of the same snapshot. */
const partsByNode = new WeakMap<readonly Service[], ReadonlyMap<string, Part[]>>();

function partsOf({ services }: FleetSnapshot, name: string): Part[] {
  const all =
    partsByNode.get(services) ??
    Map.groupBy(
      services.flatMap((service) => service.nodes.map((part) => ({ ...part, service }))),
      ({ node }) => node,
    );
  partsByNode.set(services, all);
  return all.get(name) ?? [];
}

export function machineState(fleet: FleetSnapshot, name: string): MachineState {
  const node = fleet.nodes.find((one) => one.name === name);
  if (!node) return is("unreachable", `${name} is not enrolled.`);
  if (node.isUninstalled) return uninstalled(node);
  if (!node.online && node.cluster === null && !hasConnected(node))
    return { ...is("unused", `${name} is enrolled, and its agent has not connected yet.`), ...setupLabel };
  const parts = partsOf(fleet, name);
  const found =
    whileSetUp(fleet, node, parts) ??
    asHost(fleet, node, parts) ??
    asPairNode(fleet, node, parts) ??
    (node.online ? (failure(fleet, name, parts) ?? duty(fleet, node, parts)) : silent(name));
  const window = node.plannedWork;
  // A window on a whole cluster leaves its healthy machines as they are.
  if (!window || (window.name !== name && found.role === "ok")) return found;
  const why = `${windowText(window)} ${found.why ?? ""}`.trim();
  // An automatic window belongs to work on the machine, whereas an admin's window changes nothing on it.
  if (found.state === "maintenance" || (window.isAutomatic && found.state !== "serving"))
    return is("maintenance", why);
  const { role, word } = found;
  return { ...found, role: role === "ok" ? role : "off", word: `${word}, silenced`, plainWord: word, why };
}

export const hasConnected = ({ lastSeenAt, enrolledAt }: NodeSnapshot): boolean =>
  (lastSeenAt ?? 0) > enrolledAt;

const silent = (name: string) => is("unreachable", `${name} is not reporting to the controller.`);
const has = (parts: readonly Part[], wanted: Part["health"]) => parts.some(({ health }) => health === wanted);
const idsOf = (parts: readonly Part[]): string => formatList(parts.map(({ service }) => service.id));

function uninstalled({ name, cluster }: NodeSnapshot): MachineState {
  const why = `The agent was removed from ${name}`;
  const found =
    cluster === null
      ? is("maintenance", `${why}.`)
      : is("failing", `${why}, which still belongs to ${cluster}.`);
  return { ...found, word: "Uninstalled" };
}

/** A connected machine of a new cluster or pair has nothing to report yet. */
function whileSetUp(
  fleet: FleetSnapshot,
  { name, online, cluster }: NodeSnapshot,
  parts: readonly Part[],
): MachineState | null {
  // A witness has no parts.
  const isNew = online && cluster !== null && parts.every(({ service }) => service.isNew);
  const step = isNew ? setupStepOf(fleet.services, cluster) : undefined;
  return step === undefined ? null : (diskFailure(fleet, name) ?? { ...is("idle", step), ...setupLabel });
}

/** Null unless the state of the whole host decides. */
function asHost(fleet: FleetSnapshot, node: NodeSnapshot, parts: readonly Part[]): MachineState | null {
  const cluster = fleet.wlbs.find(({ name }) => name === node.cluster);
  const entry = cluster?.hosts.find((one) => one.node === node.name);
  if (!cluster || !entry) return null;
  const { plannedWork: _window, ...host } = entry;
  const { role, why } = wlbsHostCondition(cluster, host, fleet.at);
  if (!host.online || !host.isFresh || !host.status) return is("unreachable", why);
  if (role === "bad") return is("failing", why);
  // Its peers miss a dead host before its last report is too old.
  if (has(parts, "lost")) return host.status.state === "converging" ? is("failing", why) : silent(node.name);
  if (host.status.state === "converged" || host.status.state === "converging") return null;
  return is(awaitsSwitch(cluster) ? "idle" : "maintenance", why);
}

/** Null unless the node's membership decides. */
function asPairNode(fleet: FleetSnapshot, node: NodeSnapshot, parts: readonly Part[]): MachineState | null {
  const pair = fleet.mscs.find(({ name }) => name === node.cluster);
  const member = pair?.nodes.find(({ name }) => name === node.name);
  if (!pair || !member) return null;
  const seen = pair.view?.nodes.find(({ name }) => name === node.name);
  const isOut = has(parts, "lost") || has(parts, "silent");
  // A node that has lost power looks connected until its link times out.
  if (!member.online || (isOut && fleet.at - (member.statusAt ?? 0) > missedReportsMs))
    return silent(node.name);
  // Without `nodes`, the explanation omits the maintenance window.
  const { why } = mscsNodeCondition({ ...pair, nodes: [] }, node.name);
  if (seen?.state === "paused" || (seen?.state === "down" && seen.pause)) return is("maintenance", why);
  if (has(parts, "lost") || pair.view?.engineBlind) return is("failing", why);
  return isOut ? silent(node.name) : null;
}

/** With these causes, a group fails although Pacemaker finds nothing wrong with its owner. */
const ownerFaults: readonly ServiceCause[] = [
  "stalled",
  "impaired",
  "probe-failing",
  "no-connections",
  "resource-failed",
  "failover-limit",
];
const diskFaults: readonly ProblemCode[] = ["disk-stalled", "disk-nearly-full"];

function diskFailure({ problems }: FleetSnapshot, name: string): MachineState | null {
  const disk = problems.find(
    ({ code, severity, nodes }) => severity === "error" && diskFaults.includes(code) && nodes.includes(name),
  );
  return disk ? is("failing", disk.message) : null;
}

function failure(fleet: FleetSnapshot, name: string, parts: readonly Part[]): MachineState | null {
  const disk = diskFailure(fleet, name);
  if (disk) return disk;
  const failing = parts.filter(({ health }) => health === "fails");
  const [first] = failing;
  if (first) {
    const detail = first.service.tier === "mscs" && first.share === 0 ? `it ${first.detail}` : first.detail;
    return is("failing", withPeriod(`Cannot serve ${idsOf(failing)}: ${detail}`));
  }
  const owned = parts.find(
    ({ share, service: { cause, affectsClients } }) =>
      affectsClients && (cause === "no-quorum" || (share > 0 && ownerFaults.includes(cause))),
  );
  return owned ? is("failing", serviceSentence(owned.service)) : null;
}

function duty({ mscs }: FleetSnapshot, node: NodeSnapshot, parts: readonly Part[]): MachineState {
  const { name, role, cluster } = node;
  if (role === null) return is("unused", "Not in any cluster or pair.");
  if (role === "witness") {
    const missed = mscs.find(({ witness, view }) => witness?.node === name && view?.witnessVotes === false);
    return missed ? is("failing", `${missed.name} does not get its vote.`) : is("witness", null);
  }
  if (parts.some(({ share, service }) => share > 0 && service.state !== "off")) return is("serving", null);
  const waiting = parts.filter(({ health }) => health === "pending");
  const why = waiting.length > 0 ? `Not ready for ${idsOf(waiting)} yet.` : null;
  const groups = mscs.find((pair) => pair.name === cluster)?.view?.groups ?? [];
  if (groups.some((group) => hasReplicaOn(group, name))) return is("replica", why);
  const isReady =
    why === null && parts.some(({ health, service }) => health === "works" && service.state !== "off");
  return is(isReady ? "ready" : "idle", why);
}

/** The other words are adjectives, which have no plural. */
const pluralWords: Partial<Record<MachineState["state"], string>> = {
  replica: "replicas",
  witness: "witnesses",
};

/** For example "4 serving, 2 replicas, 1 witness". */
export function machineCounts(states: readonly MachineState[]): string {
  return [...Map.groupBy(states, ({ plainWord, word }) => (plainWord ?? word).toLowerCase())]
    .map(([word, same]) => {
      const [, second] = same;
      return `${count(same.length)} ${(second && pluralWords[second.state]) ?? word}`;
    })
    .join(", ");
}
