/** Checks for a pair as a whole: its nodes (R21), its witness (R24), its fencing, and the resources that require both. */
import type { Refusal } from "../../fleet/index.ts";
import {
  allShareNodePower,
  fenceDevicesOf,
  holdsSharedDisk,
  isDrbdDevice,
  isFabricAgent,
  needsFencing,
  needsUnfencing,
  powerFencingFix,
  resourceType,
  sharedPowerReason,
  termObstacles,
  unfencingText,
  usesWitnessTerm,
} from "../../mscs/index.ts";
import { nodeRoles } from "../intent-queries.ts";
import { refs, refusal, warning } from "../refusals.ts";
import type { Intent, MscsIntent } from "../types.ts";
import { eachPair, eachResource, resourceObjects } from "./mscs-iteration.ts";

/** R21: a pair has exactly two nodes. */
export function checkR21(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { nodes }) =>
    nodes.length === 2 && nodes[0] !== nodes[1]
      ? []
      : [
          refusal("R21", [["mscs-cluster", cluster]], {
            about: [`${new Set(nodes).size}`],
            message: `MSCS pair ${cluster} needs 2 different nodes, but lists ${new Set(nodes).size}`,
            reason: "An MSCS cluster is a pair of two nodes and a witness (KB Q223157).",
            cure: `List two different nodes under mscs.${cluster}.nodes.`,
          }),
        ],
  );
}

/** R24: the witness runs on a dedicated node, which may serve several pairs. */
export function checkR24(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { nodes, witness }) => {
    if (witness === null) return [];
    const where = nodes.includes(witness) ? "a node of the pair itself" : otherRole(intent, cluster, witness);
    if (where === null) return [];
    return [
      refusal(
        "R24",
        [
          ["mscs-cluster", cluster],
          ["node", witness],
        ],
        {
          about: nodes.filter((node) => node === witness),
          message: `Witness ${witness} of ${cluster} is ${where}`,
          reason:
            "The witness breaks ties between the two nodes, so it must not fail with either of them. This version requires a dedicated node for it.",
          cure: "Use a third machine as the witness.",
          mentions: refs(
            "mscs-cluster",
            nodeRoles(intent).flatMap((at) =>
              at.node === witness && at.role !== "witness" ? at.cluster : [],
            ),
          ),
        },
      ),
    ];
  });
}

function otherRole(intent: Intent, cluster: string, witness: string): string | null {
  const parts = nodeRoles(intent).filter(({ node }) => node === witness);
  const host = parts.find(({ role }) => role === "wlbs");
  if (host !== undefined) return `a host of WLBS cluster ${host.cluster}`;
  const member = parts.find(({ role, cluster: at }) => role === "mscs" && at !== cluster);
  return member === undefined ? null : `a node of MSCS pair ${member.cluster}`;
}

/**
 * Without fencing or a witness, both nodes could use a disk at once, so shared disks are refused. For an adopted pair this is
 * only a warning, because the fleet file may not list everything that Pacemaker has configured.
 */
export function checkProtection(intent: Intent): Refusal[] {
  return eachResource(intent, (resource, at) => {
    const missing = missingProtection(at.pair).filter(
      (field) => field === "witness" || !usesWitnessTerm(resource),
    );
    const isReplicated = resourceType(resource.type).needsFencing === true;
    if (missing.length === 0 || !(isReplicated || holdsSharedDisk(resource))) return [];
    const report = at.pair.engine === "made" ? refusal : warning;
    return [
      report("B-protection", resourceObjects(at, resource.name), {
        about: missing,
        message: `Resource ${resource.name} of group ${at.name} ${isReplicated ? "replicates data" : "uses a shared disk"}, but pair ${at.cluster} has no ${missing.join(" and no ")}`,
        reason: isReplicated
          ? "If the nodes lose contact, only a witness and fencing stop both from accepting writes."
          : "If the nodes lose contact, only a witness and fencing stop both from using the disk at once and destroying its data.",
        cure: `Set ${missing.join(" and ")} under mscs.${at.cluster}.`,
      }),
    ];
  });
}

/** A guarantee that the other settings would silently cancel. */
export function checkReplication(intent: Intent): Refusal[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "replicatedPostgresql") return [];
    const lacks = (field: string, needed: string, reason: string): Refusal =>
      refusal("B-replication", resourceObjects(at, resource.name), {
        about: [field],
        message: `Resource ${resource.name} of group ${at.name} has ${field} without ${needed}`,
        reason,
        cure: `Set ${needed}, or omit ${field}.`,
      });
    return [
      ...(resource.strict && !resource.synchronous
        ? [lacks("strict", "synchronous", "Only a synchronous replica puts every commit on a second disk.")]
        : []),
      ...(resource.tlsName && !resource.tlsCaFile
        ? [lacks("tlsName", "tlsCaFile", "Without a CA certificate, the primary is not verified.")]
        : []),
    ];
  });
}

export function checkWitnessTerms(intent: Intent): Refusal[] {
  return eachResource(intent, (resource, at) => {
    if (!usesWitnessTerm(resource)) return [];
    const refuse = (problem: string, reason: string, cure: string): Refusal =>
      refusal("B-replication", resourceObjects(at, resource.name), {
        message: `Resource ${resource.name} of group ${at.name} does not wait for fencing, but ${problem}`,
        reason,
        cure: `${cure}, or omit waitForFencing.`,
      });
    if (at.pair.engine === "adopted")
      return [
        refuse(
          "its pair is adopted",
          "Bulkhead does not manage the witness of an adopted pair.",
          "Use a pair that Bulkhead sets up",
        ),
      ];
    const groups = Object.entries(at.pair.groups).map(([name, group]) => ({ ...group, name }));
    const reason = "Only the database and its addresses are safe on a lost node that is not fenced.";
    return termObstacles(resource.name, { ...at.group, name: at.name }, groups).map(({ kind, name }) => {
      const found =
        kind === "resource"
          ? refuse(`the group also has ${name}`, reason, `Move ${name} to another group`)
          : kind === "dependent"
            ? refuse(`group ${name} depends on it`, reason, `Use startsAfter and runsWith in ${name}`)
            : refuse(`the group is tied to ${name}`, reason, "Remove that link");
      return { ...found, about: [kind, name] };
    });
  });
}

/** Returns the names of the missing fleet file fields. */
function missingProtection({ witness, fencing }: MscsIntent): ("witness" | "fencing")[] {
  return [
    ...(witness === null ? ["witness" as const] : []),
    ...(fencing === null ? ["fencing" as const] : []),
  ];
}

/** Fencing may only list the pair's nodes. Otherwise the parameters of a misspelled node would be ignored silently. */
export function checkFencing(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { nodes, fencing }) =>
    [...new Set(fenceDevicesOf(fencing).flatMap((device) => Object.keys(device.nodes)))]
      .filter((node) => !nodes.includes(node))
      .map((node) =>
        refusal(
          "B-fencing",
          [
            ["mscs-cluster", cluster],
            ["node", node],
          ],
          {
            message: `Fencing of ${cluster} has parameters for ${node}, which is not a node of the pair`,
            reason: "Each node of the pair is fenced with the parameters listed under its own name.",
            cure: `Move them under ${nodes.join(" or ")}.`,
          },
        ),
      ),
  );
}

/** Without a witness, both sides of a split pair keep quorum, so neither would reset itself. */
export function checkWatchdog(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { engine, fencing, witness }) =>
    engine === "made" && fencing?.watchdog && witness === null
      ? [
          refusal("B-fencing", [["mscs-cluster", cluster]], {
            message: `Pair ${cluster} has watchdog fencing but no witness`,
            reason:
              "If the nodes lose contact, only the witness can decide which of them resets itself and which continues.",
            cure: `Set witness under mscs.${cluster}.`,
          }),
        ]
      : [],
  );
}

/** A power loss must leave a way to fence the node. */
export function checkFenceFallback(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { engine, fencing, witness, groups }) => {
    const agents = [...new Set(fenceDevicesOf(fencing).map(({ agent }) => agent))];
    if (fencing?.watchdog || !allShareNodePower(agents) || !needsFencing(Object.values(groups))) return [];
    return [
      warning("B-fence-fallback", [["mscs-cluster", cluster]], {
        about: agents,
        message: `Pair ${cluster} does not fail over if a server loses power: it is fenced only by ${agents.join(" and ")}`,
        reason: sharedPowerReason,
        cure:
          engine === "adopted"
            ? "Add sbd or a switched PDU as a second fencing level in Pacemaker, unless the pair already has one."
            : `${witness === null ? "Add a witness and set" : "Set"} watchdog: true under mscs.${cluster}.fencing, or add a switched PDU to its fallbacks.`,
      }),
    ];
  });
}

/** Bulkhead never unfences a node, though an adopted pair may be configured to. */
export function checkUnfencing(intent: Intent): Refusal[] {
  return eachPair(intent, (cluster, { engine, fencing }) =>
    engine === "adopted"
      ? []
      : fenceDevicesOf(fencing).flatMap(({ agent }) => checkFenceAgent(cluster, agent)),
  );
}

function checkFenceAgent(cluster: string, agent: string): Refusal[] {
  const cure = `${powerFencingFix}.`;
  if (needsUnfencing(agent))
    return [
      refusal("B-fencing", [["mscs-cluster", cluster]], {
        about: [agent],
        message: `Pair ${cluster} cannot be fenced with ${agent}`,
        reason: `${unfencingText(agent)}. A fenced node could keep writing to the disk.`,
        cure,
      }),
    ];
  if (!isFabricAgent(agent)) return [];
  return [
    warning("B-fencing", [["mscs-cluster", cluster]], {
      about: [agent],
      message: `A node of ${cluster} that is fenced with ${agent} stays cut off until you enable its switch port`,
      reason: "The agent disables a port instead of rebooting the node, and Bulkhead does not unfence.",
      cure,
    }),
  ];
}

/** A file system that does not wait for its mirror would be mounted before that is writable. */
export function checkMirroredDisks(intent: Intent): Refusal[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "filesystem" || !isDrbdDevice(resource.device)) return [];
    const mirrors = at.group.resources.filter(({ type }) => type === "drbd").map(({ name }) => name);
    if (mirrors.length === 0 || resource.dependsOn.some((name) => mirrors.includes(name))) return [];
    return [
      refusal("R26", resourceObjects(at, resource.name), {
        about: [resource.device],
        message: `Resource ${resource.name} of group ${at.name} is on ${resource.device}, but does not depend on a DRBD resource`,
        reason: "A DRBD device can be mounted only after it has become the primary.",
        cure: `Add ${mirrors.join(" or ")} to its dependsOn.`,
      }),
    ];
  });
}
