/** Checks for a pair as a whole: its nodes (R21), its witness (R24), its fencing, and the resources that require both. */
import { defineMessages } from "../../fleet/index.ts";
import {
  allShareNodePower,
  fenceDevicesOf,
  holdsSharedDisk,
  isDrbdDevice,
  isFabricAgent,
  type MscsResource,
  needsFencing,
  needsUnfencing,
  powerFencingFix,
  resourceType,
  sharedPowerReason,
  type TermObstacle,
  termObstacles,
  unfencingText,
  usesWitnessTerm,
} from "../../mscs/index.ts";
import { type NodeRole, nodeRoles } from "../intent-queries.ts";
import { type RefusalMessage, refs, refusal, warnIf, warning } from "../refusals.ts";
import type { Intent, MscsIntent } from "../types.ts";
import { eachPair, eachResource, type GroupContext, pairObjects, resourceObjects } from "./iteration.ts";

/** The settings of a replicated database that have no effect without another one. */
const companions = {
  strict: { needs: "synchronous", reason: "Only a synchronous replica puts every commit on a second disk." },
  tlsName: { needs: "tlsCaFile", reason: "Without a CA certificate, the primary is not verified." },
} as const;

const say = defineMessages({
  "not-two-nodes": (cluster: string, count: number) =>
    refusal("R21", pairObjects(cluster), {
      about: [`${count}`],
      message: `MSCS pair ${cluster} needs 2 different nodes, but lists ${count}`,
      reason: "An MSCS cluster is a pair of two nodes and a witness (KB Q223157).",
      fix: `List two different nodes under mscs.${cluster}.nodes.`,
    }),
  "witness-not-dedicated": (cluster: string, witness: string, roles: NodeRole[]) => {
    const own = roles.filter((at) => at.role === "mscs" && at.cluster === cluster);
    const other =
      roles[0]?.role === "wlbs"
        ? `a host of WLBS cluster ${roles[0].cluster}`
        : `a node of MSCS pair ${roles[0]?.cluster}`;
    const clusters = roles.map((at) => at.cluster);
    return refusal("R24", pairObjects(cluster, witness), {
      about: own.map(({ node }) => node),
      message: `Witness ${witness} of ${cluster} is ${own.length > 0 ? "a node of the pair itself" : other}`,
      reason:
        "The witness breaks ties between the two nodes, so it must not fail with either of them. This version requires a dedicated node for it.",
      fix: "Use a third machine as the witness.",
      mentions: refs("mscs-cluster", clusters),
    });
  },
  unprotected: (at: GroupContext, { name, type }: MscsResource, missing: ("witness" | "fencing")[]) => {
    const isReplicated = resourceType(type).needsFencing;
    return refusal("B-protection", resourceObjects(at, name), {
      about: missing,
      message: `Resource ${name} of group ${at.name} ${isReplicated ? "replicates data" : "uses a shared disk"}, but pair ${at.cluster} has no ${missing.join(" and no ")}`,
      reason: isReplicated
        ? "If the nodes lose contact, only a witness and fencing stop both from accepting writes."
        : "If the nodes lose contact, only a witness and fencing stop both from using the disk at once and destroying its data.",
      fix: `Set ${missing.join(" and ")} under mscs.${at.cluster}.`,
    });
  },
  "missing-companion": (at: GroupContext, resource: string, field: keyof typeof companions) =>
    refusal("B-replication", resourceObjects(at, resource), {
      about: [field],
      message: `Resource ${resource} of group ${at.name} has ${field} without ${companions[field].needs}`,
      reason: companions[field].reason,
      fix: `Set ${companions[field].needs}, or omit ${field}.`,
    }),
  "terms-in-adopted-pair": (at: GroupContext, resource: string) =>
    refusal("B-replication", resourceObjects(at, resource), {
      message: `Resource ${resource} of group ${at.name} does not wait for fencing, but its pair is adopted`,
      reason: "Bulkhead does not manage the witness of an adopted pair.",
      fix: "Use a pair that Bulkhead sets up, or omit waitForFencing.",
    }),
  "term-obstacle": (at: GroupContext, resource: string, { kind, name }: TermObstacle) => {
    const [obstacle, fix] = {
      resource: [`the group also has ${name}`, `Move ${name} to another group`],
      dependent: [`group ${name} depends on it`, `Use startsAfter and runsWith in ${name}`],
      link: [`the group is tied to ${name}`, "Remove that link"],
    }[kind];
    return refusal("B-replication", resourceObjects(at, resource), {
      message: `Resource ${resource} of group ${at.name} does not wait for fencing, but ${obstacle}`,
      reason: "Only the database and its addresses are safe on a lost node that is not fenced.",
      fix: `${fix}, or omit waitForFencing.`,
      about: [kind, name],
    });
  },
  "unknown-fence-node": (cluster: string, node: string, nodes: string[]) =>
    refusal("B-fencing", pairObjects(cluster, node), {
      message: `Fencing of ${cluster} has parameters for ${node}, which is not a node of the pair`,
      reason: "Each node of the pair is fenced with the parameters listed under its own name.",
      fix: `Move them under ${nodes.join(" or ")}.`,
    }),
  "watchdog-without-witness": (cluster: string) =>
    refusal("B-fencing", pairObjects(cluster), {
      message: `Pair ${cluster} has watchdog fencing but no witness`,
      reason:
        "If the nodes lose contact, only the witness can decide which of them resets itself and which continues.",
      fix: `Set witness under mscs.${cluster}.`,
    }),
  "no-fence-fallback": (cluster: string, { engine, witness }: MscsIntent, agents: string[]) =>
    warning("B-fence-fallback", pairObjects(cluster), {
      about: agents,
      message: `Pair ${cluster} does not fail over if a server loses power: it is fenced only by ${agents.join(" and ")}`,
      reason: sharedPowerReason,
      fix:
        engine === "adopted"
          ? "Add sbd or a switched PDU as a second fencing level in Pacemaker, unless the pair already has one."
          : `${witness === null ? "Add a witness and set" : "Set"} watchdog: true under mscs.${cluster}.fencing, or add a switched PDU to its fallbacks.`,
    }),
  "needs-unfencing": (cluster: string, agent: string) =>
    refusal("B-fencing", pairObjects(cluster), {
      about: [agent],
      message: `Pair ${cluster} cannot be fenced with ${agent}`,
      reason: `${unfencingText(agent)}. A fenced node could keep writing to the disk.`,
      fix: `${powerFencingFix}.`,
    }),
  "stays-cut-off": (cluster: string, agent: string) =>
    warning("B-fencing", pairObjects(cluster), {
      about: [agent],
      message: `A node of ${cluster} that is fenced with ${agent} stays cut off until you enable its switch port`,
      reason: "The agent disables a port instead of rebooting the node, and Bulkhead does not unfence.",
      fix: `${powerFencingFix}.`,
    }),
  "no-mirror-dependency": (at: GroupContext, disk: { name: string; device: string }, mirrors: string[]) =>
    refusal("R26", resourceObjects(at, disk.name), {
      about: [disk.device],
      message: `Resource ${disk.name} of group ${at.name} is on ${disk.device}, but does not depend on a DRBD resource`,
      reason: "A DRBD device can be mounted only after it has become the primary.",
      fix: `Add ${mirrors.join(" or ")} to its dependsOn.`,
    }),
});

/** R21: a pair has exactly two nodes. */
export function checkR21(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { nodes }) =>
    nodes.length === 2 && nodes[0] !== nodes[1] ? [] : say("not-two-nodes", cluster, new Set(nodes).size),
  );
}

/** R24: the witness runs on a dedicated node, which may serve several pairs. */
export function checkR24(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { witness }) => {
    const roles = nodeRoles(intent).filter(({ node, role }) => node === witness && role !== "witness");
    return witness === null || roles.length === 0
      ? []
      : say("witness-not-dedicated", cluster, witness, roles);
  });
}

/**
 * Without fencing or a witness, both nodes could use a disk at once, so shared disks are refused. For an adopted pair this is
 * only a warning, because the fleet file may not list everything that Pacemaker has configured.
 */
export function checkProtection(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    const missing = (["witness", "fencing"] as const).filter(
      (field) => at.pair[field] === null && (field === "witness" || !usesWitnessTerm(resource)),
    );
    const holdsData = resourceType(resource.type).needsFencing || holdsSharedDisk(resource);
    if (missing.length === 0 || !holdsData) return [];
    return warnIf(at.pair.engine !== "made", say("unprotected", at, resource, missing));
  });
}

/** A guarantee that the other settings would silently cancel. */
export function checkReplication(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "replicatedPostgresql") return [];
    return (["strict", "tlsName"] as const)
      .filter((field) => resource[field] && !resource[companions[field].needs])
      .map((field) => say("missing-companion", at, resource.name, field));
  });
}

export function checkWitnessTerms(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (!usesWitnessTerm(resource)) return [];
    if (at.pair.engine === "adopted") return say("terms-in-adopted-pair", at, resource.name);
    const groups = Object.entries(at.pair.groups).map(([name, group]) => ({ ...group, name }));
    const obstacles = termObstacles(resource.name, { ...at.group, name: at.name }, groups);
    return obstacles.map((obstacle) => say("term-obstacle", at, resource.name, obstacle));
  });
}

/** Fencing may only list the pair's nodes. Otherwise the parameters of a misspelled node would be ignored silently. */
export function checkFencing(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { nodes, fencing }) =>
    [...new Set(fenceDevicesOf(fencing).flatMap((device) => Object.keys(device.nodes)))]
      .filter((node) => !nodes.includes(node))
      .map((node) => say("unknown-fence-node", cluster, node, nodes)),
  );
}

/** Without a witness, both sides of a split pair keep quorum, so neither would reset itself. */
export function checkWatchdog(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { engine, fencing, witness }) =>
    engine === "made" && fencing?.watchdog && witness === null
      ? say("watchdog-without-witness", cluster)
      : [],
  );
}

/** A power loss must leave a way to fence the node. */
export function checkFenceFallback(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, pair) => {
    const { fencing, groups } = pair;
    const agents = [...new Set(fenceDevicesOf(fencing).map(({ agent }) => agent))];
    if (fencing?.watchdog || !allShareNodePower(agents) || !needsFencing(Object.values(groups))) return [];
    return say("no-fence-fallback", cluster, pair, agents);
  });
}

/** Bulkhead never unfences a node, though an adopted pair may be configured to. */
export function checkUnfencing(intent: Intent): RefusalMessage[] {
  return eachPair(intent, (cluster, { engine, fencing }) => {
    if (engine === "adopted") return [];
    return fenceDevicesOf(fencing).flatMap(({ agent }) => {
      if (needsUnfencing(agent)) return say("needs-unfencing", cluster, agent);
      return isFabricAgent(agent) ? say("stays-cut-off", cluster, agent) : [];
    });
  });
}

/** A file system that does not wait for its mirror would be mounted before that is writable. */
export function checkMirroredDisks(intent: Intent): RefusalMessage[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "filesystem" || !isDrbdDevice(resource.device)) return [];
    const mirrors = at.group.resources.filter(({ type }) => type === "drbd").map(({ name }) => name);
    if (mirrors.length === 0 || resource.dependsOn.some((name) => mirrors.includes(name))) return [];
    return say("no-mirror-dependency", at, resource, mirrors);
  });
}
