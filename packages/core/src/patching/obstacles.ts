/** The safety check: why a machine cannot be taken out of service now. See docs/guides/operate.md. */

import { fixBy } from "../fixes/fix.ts";
import {
  createRefusal,
  defineMessages,
  formatList,
  type Message,
  type Refusal,
  type RefusalText,
  render,
  serviceId,
  withPeriod,
} from "../fleet/index.ts";
import { groupsStoppedByDrain, possibleOwnersOf, postgresResources } from "../mscs/index.ts";
import { lastHost, type Service, serviceSentence } from "../services/index.ts";
import { groupsOn, type Machine, type PairState, type PatchFleet, pairsOf, servicesOf } from "./fleet.ts";
import { keepalivedObstacle } from "./keepalived.ts";
import type { PatchSettings } from "./request.ts";

const operations = { evict: "the eviction of", rebuild: "the rebuild of" };
const becauseTaken = (job: string) => ({
  reason: `It is part of ${job}.`,
  fix: "Wait for that job, or finish it if it is maintenance: bulkhead jobs",
});

const say = defineMessages({
  taken: (node: string, job: string) => ({
    message: `${node} is already out of service`,
    ...becauseTaken(job),
  }),
  "peer-taken": (node: string, peer: string, job: string) => ({
    message: `${node} must wait for ${peer}`,
    ...becauseTaken(job),
  }),
  operation: (node: string, operation: NonNullable<Machine["operation"]>) => ({
    message: `${node} must wait for ${operation.verb === "switch" ? "the keepalived switch" : `${operations[operation.verb]} ${operation.node}`}`,
    reason: "That operation needs the machine.",
    fix: "Try again when it has finished.",
  }),
  silent: (node: string) => ({
    message: `${node} is not reporting`,
    reason: "Its state is unknown, and it cannot receive commands.",
    fix: `Check the power and network of ${node}, then its agent: systemctl status bulkhead-agent.`,
  }),
  "foreign-pair": (name: string) => ({
    message: `${name} belongs to a Pacemaker cluster that Bulkhead does not manage`,
    reason: "Bulkhead cannot move that cluster's services off the machine.",
    ...fixBy("Adopt the cluster first", { kind: "show", what: "adoption", name }),
  }),
  "not-joined": ({ name, clusters }: Machine) => ({
    message: `${name} has not joined ${clusters[0]}`,
    reason: "It does not run the cluster's policy yet.",
    fix: "Finish the deployment first.",
  }),
  "last-current": ({ name, clusters }: Machine, behind: string[]) => ({
    message: `${name} is the last healthy host with the current version of ${clusters[0]}`,
    reason: `Without it, ${formatList(behind)} would serve an older version.`,
    fix: "Try again when the other hosts have caught up.",
  }),
  unsettled: (service: Service, { node, detail }: Service["nodes"][number]) => ({
    message: `The hosts have not settled who serves ${service.id}`,
    reason: detail === null ? serviceSentence(service) : `${node}: ${detail}.`,
    fix: service.fix ?? "Try again in a moment.",
    ...(service.repair && { repair: service.repair }),
  }),
  "others-unchecked": (id: string) => ({
    message: `No other host is known to serve ${id}`,
    reason: "Nothing checks the rule, so an update that breaks it would go unnoticed.",
    fix: "Add a probe to the rule.",
  }),
  holding: (node: string, cluster: string) => ({
    message: `${node} is paused, but keeps its groups`,
    reason: "That pause could not be restored afterward.",
    ...fixBy("Resume it first", { kind: "node", verb: "resume", cluster, node }),
  }),
  unprotected: (node: string, { name, protection }: PairState, why: string[] | Message) => ({
    message: `Pair ${name} is not protected, so it cannot spare ${node}`,
    reason: Array.isArray(why) ? why.map(withPeriod).join(" ") : render(why),
    ...(protection.awaitsUpgrade
      ? fixBy("Finish the upgrade first", {
          kind: "show",
          what: "maintenance",
          name: protection.awaitsUpgrade,
        })
      : fixBy("Restore its protection first", { kind: "show", what: "pair", name })),
  }),
  "group-tied": (cluster: string, group: string, node: string) => ({
    message: `Group ${serviceId(cluster, group)} can run only on ${node}`,
    reason: "Its possibleOwners exclude the other node, so a drain would stop it.",
    ...fixBy("Allow both nodes, or take the group offline first", offline(cluster, group)),
  }),
  "group-apart": (cluster: string, group: string) => ({
    message: `Group ${serviceId(cluster, group)} cannot run while ${cluster} has only one node`,
    reason: "It must stay apart from another group, so a drain would stop it.",
    ...fixBy(
      "Use antiAffinity instead of apartFrom, or take the group offline first",
      offline(cluster, group),
    ),
  }),
  "group-moving": (service: Service) => ({
    message: `${service.id} is starting, stopping or moving`,
    reason: serviceSentence(service),
    fix: "Try again when it is online.",
  }),
  "no-quorum": (pair: string) => `Pair ${pair} has no quorum, or does not report it.`,
  "peer-down": (node: string) => `${node} is not up.`,
  "no-witness-vote": (pair: string) => `The witness of ${pair} is not voting.`,
});

const offline = (cluster: string, group: string) =>
  ({ kind: "group", verb: "offline", cluster, group }) as const;

type Obstacle = Message<RefusalText> | null;

const first = (obstacles: Obstacle[]): Obstacle => obstacles.find(Boolean) ?? null;

/** The part of a machine that the work interrupts. */
export type Disruption = keyof typeof checks;

const checks = {
  /** Everything on the machine: a patch run, a drill or a replacement. */
  machine: machineObstacle,
  /** The same, but it is also how an admin finishes an upgrade of the operating system. */
  maintenance: (fleet, machine) =>
    machineObstacle({ ...fleet, pairs: fleet.pairs.map((pair) => forUpgrade(pair, machine)) }, machine),
  /** A host hands its clients over while its agent restarts. Pacemaker and keepalived keep running. */
  agent: (fleet, machine) => operationObstacle(machine) ?? withCurrentHosts(fleet, machine, lastHostObstacle),
  /** Evict and rebuild are repairs, so the pair need not be protected. A node that has already left takes nothing away. */
  membership: (fleet, machine) => (machine.standing === "unknown" ? null : takenPeer(fleet, machine)),
  /** A switch from or to keepalived has both sides serve in turn, so it needs the machine in working order. */
  switch: takenItself,
} satisfies Record<string, (fleet: PatchFleet, machine: Machine) => Obstacle>;

/** Null if the machine can be taken. */
export function obstacleTo(fleet: PatchFleet, machine: Machine, disruption: Disruption): Obstacle {
  return checks[disruption](fleet, machine);
}

/** The same, for the API. */
export function refuseTaking(
  fleet: PatchFleet,
  machine: Machine,
  disruption: Disruption = "machine",
): Refusal | null {
  const obstacle = obstacleTo(fleet, machine, disruption);
  return obstacle && createRefusal("B-patch-unsafe", [["node", machine.name]], render(obstacle));
}

export function disruptionOf({ update }: Pick<PatchSettings, "update">): Disruption {
  return update === "manual" ? "maintenance" : "machine";
}

/** Databases may move to the newer library, but not back. The newer node can be taken while it has none, to undo its upgrade. */
function forUpgrade(pair: PairState, machine: Machine): PairState {
  const { awaitsUpgrade, warnings } = pair.protection;
  const hasDatabase = pair.view?.groups.some(
    ({ name, owner }) =>
      owner === machine.name && postgresResources(pair).some(({ group }) => group.name === name),
  );
  if (awaitsUpgrade === undefined || (awaitsUpgrade !== machine.name && hasDatabase)) return pair;
  return { ...pair, protection: { isProtected: true, why: warnings, warnings } };
}

function machineObstacle(fleet: PatchFleet, machine: Machine): Obstacle {
  return (
    takenItself(fleet, machine) ??
    operationObstacle(machine) ??
    roleObstacle(fleet, machine) ??
    keepalivedObstacle(fleet, machine)
  );
}

function takenItself({ taken }: PatchFleet, { name }: Machine): Obstacle {
  const job = taken.get(name);
  return job === undefined ? null : say("taken", name, job);
}

function takenPeer({ taken }: PatchFleet, { name, peers }: Machine): Obstacle {
  const peer = peers.find((each) => taken.has(each));
  return peer === undefined ? null : say("peer-taken", name, peer, taken.get(peer) ?? "");
}

const operationObstacle = ({ name, operation }: Machine): Obstacle =>
  operation && say("operation", name, operation);

/** Repeats a check without the hosts that have missed a release, because those would get the machine's clients. */
function withCurrentHosts(fleet: PatchFleet, machine: Machine, check: typeof hostObstacle): Obstacle {
  const obstacle = check(fleet, machine);
  const behind = machine.peers.filter((peer) => fleet.machine(peer)?.isBehind);
  if (obstacle || machine.isBehind || behind.length === 0) return obstacle;
  const services = fleet.services.map((service) => ({
    ...service,
    nodes: service.nodes.filter(({ node }) => !behind.includes(node)),
  }));
  return check({ ...fleet, services }, machine) && say("last-current", machine, behind);
}

/** Counts a host that nothing checks as working. */
function lastHostObstacle(fleet: PatchFleet, machine: Machine): Obstacle {
  if (machine.role !== "wlbs") return null;
  const services = servicesOf(fleet, machine).filter(({ nodes }) =>
    nodes.every(({ node, health }) =>
      node === machine.name
        ? health !== "off" && health !== "fails"
        : health !== "works" && health !== "unchecked",
    ),
  );
  return first(services.map((service) => ruleObstacle(service, machine.name)));
}

function roleObstacle(fleet: PatchFleet, machine: Machine): Obstacle {
  const { name, role } = machine;
  if (!machine.isReporting) return say("silent", name);
  if (role === "wlbs") return withCurrentHosts(fleet, machine, hostObstacle);
  if (role !== null) return first(pairsOf(fleet, machine).map((pair) => pairObstacle(fleet, machine, pair)));
  return machine.hasForeignPair ? say("foreign-pair", name) : null;
}

function hostObstacle(fleet: PatchFleet, machine: Machine): Obstacle {
  const { name, standing, peers, clusters } = machine;
  if (standing === "unknown") return say("not-joined", machine);
  if (standing !== "serving") return null;
  if (!peers.some((peer) => fleet.machine(peer)?.standing === "serving"))
    return lastHost("last-serving", name, clusters.join(), peers.length > 0);
  return first(servicesOf(fleet, machine).map((service) => ruleObstacle(service, name, fleet.taken)));
}

/** `taken` hosts count as off. A host in maintenance can go down at any time, even if it was started in the meantime. */
function ruleObstacle(service: Service, host: string, taken?: PatchFleet["taken"]): Obstacle {
  const nodes = service.nodes.filter(({ node }) => !taken?.has(node));
  const own = nodes.find(({ node }) => node === host);
  const has = (health: string): boolean => nodes.some((node) => node !== own && node.health === health);
  if (!own || own.health === "off") return null;
  if (service.cause === "split" || own.health === "pending") return say("unsettled", service, own);
  // A host that fails the rule takes nothing away, unless it is the only one that is left to try.
  if (has("works") || (own.health === "fails" && (own.share === 0 || has("fails")))) return null;
  if (has("unchecked")) return say("others-unchecked", service.id);
  const others = service.nodes.filter((one) => one !== own);
  const states = others.map(({ node, detail }) => lastHost("host-state", node, detail, taken?.get(node)));
  return lastHost("last-healthy", host, service, states);
}

function pairObstacle(fleet: PatchFleet, machine: Machine, pair: PairState): Obstacle {
  const { name, standing } = machine;
  const taken = takenPeer(fleet, machine);
  if (taken) return taken;
  if (standing === "holding") return say("holding", name, pair.name);
  const { why, warnings } = pair.protection;
  const gaps = why.slice(0, why.length - warnings.length);
  // A paused node is itself one gap, which taking it does not widen.
  const isPaused = standing === "out" || standing === "draining";
  if (gaps.length > (isPaused ? 1 : 0)) return say("unprotected", name, pair, gaps);
  const hazard = voteHazard(pair, name);
  if (hazard) return say("unprotected", name, pair, gaps.length > 0 ? gaps : hazard);
  const running = groupsOn(fleet, machine);
  const others = pair.nodes.map((node) => node.name).filter((node) => node !== name);
  const tied = pair.groups.find(
    (group) => running.includes(group.name) && possibleOwnersOf(group, others).length === 0,
  );
  if (tied) return say("group-tied", pair.name, tied.name, name);
  const [apart] = groupsStoppedByDrain(pair, pair.view);
  if (apart !== undefined) return say("group-apart", pair.name, apart);
  const moving = servicesOf(fleet, machine).find(({ cause }) => cause === "transition");
  return moving ? say("group-moving", moving) : null;
}

/** Why the pair would lose quorum or its last running node if `leaving` rebooted now. Null if it would not. */
export function voteHazard({ name, nodes, witness, view }: PairState, leaving: string): Message | null {
  if (!view?.hasQuorum) return say("no-quorum", name);
  const missing = nodes.find((node) => {
    const member = view.nodes.find((each) => each.name === node.name);
    return node.name !== leaving && (member?.state !== "up" || member.isShuttingDown);
  });
  if (missing) return say("peer-down", missing.name);
  return witness?.node === leaving || view.witness.votes === true ? null : say("no-witness-vote", name);
}
