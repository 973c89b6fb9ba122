/** The safety check: why a machine cannot be taken out of service now. See docs/guides/jobs.md. */

import { cureBy } from "../fixes/fix.ts";
import {
  formatList,
  type Refusal,
  type RefusalText,
  sentence,
  serviceId,
  withPeriod,
} from "../fleet/index.ts";
import { groupsNeedingTwoNodes, possibleOwnersOf, postgresResources } from "../mscs/index.ts";
import { type Service, serviceSentence } from "../services/index.ts";
import { groupsOn, type Machine, type PairState, type PatchFleet, pairsOf, servicesOf } from "./fleet.ts";
import { keepalivedObstacle } from "./keepalived.ts";
import type { PatchSettings } from "./request.ts";

type Obstacle = RefusalText;

/** The part of a machine that the work interrupts. */
export type Disruption = keyof typeof checks;

const checks = {
  /** Everything on the machine: a patch run, a drill or a replacement. */
  machine: machineObstacles,
  /** The same, but it is also how an admin finishes an upgrade of the operating system. */
  maintenance: (fleet, machine) =>
    machineObstacles({ ...fleet, pairs: fleet.pairs.map((pair) => forUpgrade(pair, machine)) }, machine),
  /** A host hands its clients over while its agent restarts. Pacemaker and keepalived keep running. */
  agent: (fleet, machine) => [...operationObstacles(machine), ...lastHostObstacles(fleet, machine)],
  /** Evict and rebuild are repairs, so the pair need not be protected. A node that has already left takes nothing away. */
  membership: (fleet, machine) => (machine.standing === "unknown" ? [] : takenPeers(fleet, machine)),
  /** A switch from or to keepalived has both sides serve in turn, so it needs the machine in working order. */
  switch: takenItself,
} satisfies Record<string, (fleet: PatchFleet, machine: Machine) => Obstacle[]>;

/** Null if the machine can be taken. */
export function refuseTaking(
  fleet: PatchFleet,
  machine: Machine,
  disruption: Disruption = "machine",
): Refusal | null {
  const [obstacle] = checks[disruption](fleet, machine);
  const objects = [{ kind: "node", name: machine.name } as const];
  return obstacle ? { rule: "B-patch-unsafe", severity: "error", objects, ...obstacle } : null;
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

function machineObstacles(fleet: PatchFleet, machine: Machine): Obstacle[] {
  return [
    takenItself(fleet, machine),
    operationObstacles(machine),
    roleObstacles(fleet, machine),
    keepalivedObstacle(fleet, machine) ?? [],
  ].flat();
}

function takenItself({ taken }: PatchFleet, { name }: Machine): Obstacle[] {
  const job = taken.get(name);
  return job === undefined ? [] : [takenObstacle(`${name} is already out of service`, job)];
}

function takenPeers({ taken }: PatchFleet, { name, peers }: Machine): Obstacle[] {
  return peers.flatMap((peer) => {
    const job = taken.get(peer);
    return job === undefined ? [] : [takenObstacle(`${name} must wait for ${peer}`, job)];
  });
}

function operationObstacles({ name, operation }: Machine): Obstacle[] {
  if (operation === null) return [];
  return [
    {
      message: `${name} must wait for ${operation}`,
      reason: "That operation needs the machine.",
      cure: "Try again when it has finished.",
    },
  ];
}

/** Counts a host that nothing checks as working. */
function lastHostObstacles(fleet: PatchFleet, machine: Machine): Obstacle[] {
  if (machine.role !== "wlbs") return [];
  return servicesOf(fleet, machine).flatMap((service) => {
    const isLast = service.nodes.every(({ node, health }) =>
      node === machine.name
        ? health !== "off" && health !== "fails"
        : health !== "works" && health !== "unchecked",
    );
    return isLast ? (ruleObstacle(service, machine.name) ?? []) : [];
  });
}

function roleObstacles(fleet: PatchFleet, machine: Machine): Obstacle[] {
  const { name, role } = machine;
  if (!machine.isReporting)
    return [
      {
        message: `${name} is not reporting`,
        reason: "Its state is unknown, and it cannot receive commands.",
        cure: `Check the power and network of ${name}, then its agent: systemctl status bulkhead-agent.`,
      },
    ];
  if (role === "wlbs") return hostObstacles(fleet, machine);
  if (role !== null) return pairsOf(fleet, machine).flatMap((pair) => pairObstacles(fleet, machine, pair));
  if (!machine.hasForeignPair) return [];
  return [
    {
      message: `${name} belongs to a Pacemaker cluster that Bulkhead does not manage`,
      reason: "Bulkhead cannot move that cluster's services off the machine.",
      ...cureBy("Adopt the cluster first", { kind: "show", what: "adoption", name }),
    },
  ];
}

function takenObstacle(message: string, job: string): Obstacle {
  return {
    message,
    reason: `It is part of ${job}.`,
    cure: "Wait for that job, or finish it if it is maintenance: bulkhead jobs",
  };
}

function hostObstacles(fleet: PatchFleet, machine: Machine): Obstacle[] {
  const { name, standing, peers, clusters } = machine;
  if (standing === "unknown")
    return [
      {
        message: `${name} has not joined ${clusters[0]}`,
        reason: "It does not run the cluster's policy yet.",
        cure: "Finish the deployment first.",
      },
    ];
  if (standing !== "serving") return [];
  if (!peers.some((peer) => fleet.machine(peer)?.standing === "serving"))
    return [
      {
        message: `${name} is the last serving host of ${clusters[0]}`,
        reason: "Without it, no host would answer clients.",
        cure:
          peers.length === 0 ? "Add a second host to the cluster." : "Start or repair another host first.",
      },
    ];
  return servicesOf(fleet, machine).flatMap(
    (service) => ruleObstacle(withoutTaken(fleet, service), name) ?? [],
  );
}

/** A host in maintenance can go down at any time, even if it was started in the meantime. */
function withoutTaken({ taken }: PatchFleet, service: Service): Service {
  const nodes = service.nodes.map((one) =>
    taken.has(one.node) ? { ...one, health: "off" as const, detail: `part of ${taken.get(one.node)}` } : one,
  );
  return { ...service, nodes };
}

function ruleObstacle(service: Service, host: string): Obstacle | null {
  const { id, nodes, cause, fix, repair } = service;
  const own = nodes.find(({ node }) => node === host);
  const others = nodes.filter((node) => node !== own);
  const has = (health: string): boolean => others.some((node) => node.health === health);
  if (!own || own.health === "off") return null;
  if (cause === "split" || own.health === "pending")
    return {
      message: `The hosts have not settled who serves ${id}`,
      reason: own.detail === null ? serviceSentence(service) : `${host}: ${own.detail}.`,
      cure: fix ?? "Try again in a moment.",
      ...(repair && { repair }),
    };
  // A host that fails the rule takes nothing away, unless it is the only one that is left to try.
  if (has("works") || (own.health === "fails" && (own.share === 0 || has("fails")))) return null;
  if (has("unchecked"))
    return {
      message: `No other host is known to serve ${id}`,
      reason: "Nothing checks the rule, so an update that breaks it would go unnoticed.",
      cure: "Add a probe to the rule.",
    };
  return {
    message: `${host} is the last healthy host of ${id}`,
    reason: `Without it, new clients would fail (${formatList(others.map(({ node, detail }) => `${node}: ${detail}`))}).`,
    cure: "Start or repair another host first.",
  };
}

function pairObstacles(fleet: PatchFleet, machine: Machine, pair: PairState): Obstacle[] {
  const { name, standing } = machine;
  const taken = takenPeers(fleet, machine);
  if (taken.length > 0) return taken;
  if (standing === "holding")
    return [
      {
        message: `${name} is paused, but keeps its groups`,
        reason: "That pause could not be restored afterward.",
        ...cureBy("Resume it first", { kind: "node", verb: "resume", cluster: pair.name, node: name }),
      },
    ];
  const { why, warnings, awaitsUpgrade } = pair.protection;
  const gaps = why.slice(0, why.length - warnings.length);
  // A paused node is itself one gap, which taking it does not widen.
  const isPaused = standing === "out" || standing === "draining";
  const hazard = voteHazard(pair, name);
  if (gaps.length > (isPaused ? 1 : 0) || hazard !== null)
    return [
      {
        message: `Pair ${pair.name} is not protected, so it cannot spare ${name}`,
        reason: gaps.length > 0 ? gaps.map(withPeriod).join(" ") : (hazard ?? ""),
        ...(awaitsUpgrade
          ? cureBy("Finish the upgrade first", { kind: "show", what: "maintenance", name: awaitsUpgrade })
          : cureBy("Restore its protection first", { kind: "show", what: "pair", name: pair.name })),
      },
    ];
  return [
    ...tiedGroups(pair, groupsOn(fleet, machine), name),
    ...separatedGroups(pair),
    ...movingGroups(servicesOf(fleet, machine)),
  ];
}

function tiedGroups({ name: pair, groups, nodes }: PairState, running: string[], node: string): Obstacle[] {
  const others = nodes.map(({ name }) => name).filter((name) => name !== node);
  return groups
    .filter((group) => running.includes(group.name) && possibleOwnersOf(group, others).length === 0)
    .map(({ name }) => ({
      message: `Group ${serviceId(pair, name)} can run only on ${node}`,
      reason: "Its possibleOwners exclude the other node, so a drain would stop it.",
      ...cureBy("Allow both nodes, or take the group offline first", {
        kind: "group",
        verb: "offline",
        cluster: pair,
        group: name,
      }),
    }));
}

function separatedGroups(pair: PairState): Obstacle[] {
  return groupsNeedingTwoNodes(pair, pair.view).map((name) => ({
    message: `Group ${serviceId(pair.name, name)} cannot run while ${pair.name} has only one node`,
    reason: "It must stay apart from another group, so a drain would stop it.",
    ...cureBy("Use antiAffinity instead of apartFrom, or take the group offline first", {
      kind: "group",
      verb: "offline",
      cluster: pair.name,
      group: name,
    }),
  }));
}

function movingGroups(services: readonly Service[]): Obstacle[] {
  return services
    .filter(({ cause }) => cause === "transition")
    .map((service) => ({
      message: `${service.id} is starting, stopping or moving`,
      reason: serviceSentence(service),
      cure: "Try again when it is online.",
    }));
}

/** Why the pair would lose quorum or its last running node if `leaving` rebooted now. Null if it would not. */
export function voteHazard({ name, nodes, witness, view }: PairState, leaving: string): string | null {
  if (!view?.hasQuorum) return `Pair ${name} has no quorum, or does not report it.`;
  const missing = nodes.find((node) => {
    const member = view.nodes.find((each) => each.name === node.name);
    return node.name !== leaving && (member?.state !== "up" || member.isShuttingDown);
  });
  if (missing) return `${missing.name} is not up.`;
  if (witness?.node === leaving || view.witness.votes === true) return null;
  return sentence(`the witness of ${name} is not voting`);
}
