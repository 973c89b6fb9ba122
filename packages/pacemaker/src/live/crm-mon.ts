/**
 * Parses `crm_mon -1 -r -f -o -A -m3 --output-as=xml` (Pacemaker API schema 2.x), run with TZ=UTC. Unknown
 * elements and attributes are ignored, for compatibility with newer Pacemaker versions.
 */

import { getOwn } from "@bulkhead/core/fleet";
import type {
  CrmMonData,
  CrmMonFailure,
  CrmMonFenceEvent,
  CrmMonNode,
  CrmMonOperation,
  CrmMonResource,
} from "@bulkhead/core/mscs";
import { gateAgent } from "@bulkhead/core/mscs";
import { child, childrenNamed, parseXml, type XmlElement } from "../xml.ts";
import { parseTimestamp } from "./timestamps.ts";

/** Fetches everything that `readCrmMon` needs in one call (12 ms of CPU time). */
export const crmMonArguments = ["-1", "-r", "-f", "-o", "-A", "-m3", "--output-as=xml"] as const;

/** Maps the ID of a clone to its group, which only the CIB records. */
type CloneGroups = Readonly<Record<string, string>>;

/** Throws if the text is not crm_mon output, or if it reports an error. `dualPrimaries` holds IDs of clones. */
export function readCrmMon(
  text: string,
  cloneGroups: CloneGroups = {},
  dualPrimaries: readonly string[] = [],
): CrmMonData {
  const root = parseXml(text, "pacemaker-result");
  const summary = child(root, "summary");
  if (summary === undefined) throw new Error(statusMessage(root));
  const dc = child(summary, "current_dc");
  const options = child(summary, "cluster_options")?.attributes;
  const ungrouped = childrenNamed(child(root, "resources"), "resource").map(readResource);
  const gates = ungrouped.filter(({ agent }) => agent === gateAgent);
  const alone = ungrouped.filter(({ agent }) => agent !== gateAgent);
  const cloned = childrenNamed(child(root, "resources"), "clone").flatMap((clone) =>
    readClone(clone, dualPrimaries),
  );
  const isFencing = (resource: CrmMonResource) => resource.agent.startsWith("stonith:");
  const attributes = readNodeAttributes(root);
  return {
    dc: dc?.attributes["present"] === "true" ? (dc.attributes["name"] ?? null) : null,
    withQuorum: dc?.attributes["with_quorum"] === "true",
    // Pacemaker 3.0.2 renamed it.
    stonithEnabled: (options?.["fencing-enabled"] ?? options?.["stonith-enabled"]) === "true",
    isMaintenance: options?.["maintenance-mode"] === "true",
    nodes: childrenNamed(child(root, "nodes"), "node").map((node) => readNode(node, attributes)),
    groups: withClones(
      [
        ...childrenNamed(child(root, "resources"), "group").map(readGroup),
        ...alone.filter((resource) => !isFencing(resource)).map(groupOfOne),
      ],
      cloned.filter((resource) => !isFencing(resource)),
      cloneGroups,
    ),
    fenceDevices: [...alone, ...cloned].filter(isFencing),
    ...(gates.length === 0 ? {} : { gates }),
    failCounts: historyNodes(root).flatMap(readFailCounts),
    failures: failuresOf(root, false),
    warnings: failuresOf(root, true),
    operations: historyNodes(root).flatMap(readOperations),
    fenceEvents: childrenNamed(child(root, "fence_history"), "fence_event").map(readFenceEvent),
    bans: childrenNamed(child(root, "bans"), "ban").flatMap(readBan),
  };
}

function statusMessage(root: XmlElement): string {
  const status = child(root, "status")?.attributes;
  return `crm_mon: ${status?.["message"] ?? "no message"} (code ${status?.["code"] ?? "?"})`;
}

function historyNodes(root: XmlElement): XmlElement[] {
  return childrenNamed(child(root, "node_history"), "node");
}

function readNodeAttributes(root: XmlElement): Map<string, Record<string, string>> {
  const nodes = childrenNamed(child(root, "node_attributes"), "node");
  return new Map(
    nodes.map((node) => [
      node.attributes["name"] ?? "",
      Object.fromEntries(
        childrenNamed(node, "attribute").map(({ attributes }) => [
          attributes["name"] ?? "",
          attributes["value"] ?? "",
        ]),
      ),
    ]),
  );
}

function readNode(node: XmlElement, attributes: Map<string, Record<string, string>>): CrmMonNode {
  const name = node.attributes["name"] ?? "";
  return {
    name,
    online: isTrue(node, "online"),
    standby: isTrue(node, "standby") || isTrue(node, "standby_onfail"),
    maintenance: isTrue(node, "maintenance"),
    pending: isTrue(node, "pending"),
    unclean: isTrue(node, "unclean"),
    ...(isTrue(node, "shutdown") ? { isShuttingDown: true } : {}),
    attributes: attributes.get(name) ?? {},
  };
}

function readGroup(group: XmlElement): CrmMonData["groups"][number] {
  return { id: group.attributes["id"] ?? "", resources: childrenNamed(group, "resource").map(readResource) };
}

function groupOfOne(resource: CrmMonResource): CrmMonData["groups"][number] {
  return { id: resource.id, resources: [resource] };
}

/** One resource for each primitive of the clone. A cloned group has several. */
function readClone(clone: XmlElement, dualPrimaries: readonly string[]): CrmMonResource[] {
  const cloneId = clone.attributes["id"] ?? "";
  const all = [clone, ...childrenNamed(clone, "group")]
    .flatMap((parent) => childrenNamed(parent, "resource"))
    .map(readResource);
  const firsts = all.filter(({ id }, index) => all.findIndex((item) => item.id === id) === index);
  return firsts.map((first) => {
    const instances = all.filter(({ id, nodes }) => id === first.id && nodes.length > 0);
    return {
      ...first,
      targetRole: first.targetRole ?? clone.attributes["target_role"] ?? null,
      active: instances.length > 0,
      failed: instances.some(({ failed }) => failed),
      nodes: instances.flatMap(({ nodes }) => nodes),
      clone: {
        id: cloneId,
        isPromotable: isTrue(clone, "multi_state"),
        ...(dualPrimaries.includes(cloneId) && { hasTwoPrimaries: true }),
        instances,
      },
    };
  });
}

function withClones(
  groups: CrmMonData["groups"],
  cloned: readonly CrmMonResource[],
  cloneGroups: CloneGroups,
): CrmMonData["groups"] {
  const groupOf = ({ clone }: CrmMonResource) => getOwn(cloneGroups, clone?.id ?? "") ?? clone?.id ?? "";
  return [...new Set([...groups.map(({ id }) => id), ...cloned.map(groupOf)])].map((id) => ({
    id,
    resources: [
      ...cloned.filter((resource) => groupOf(resource) === id),
      ...(groups.find((group) => group.id === id)?.resources ?? []),
    ],
  }));
}

/** Pacemaker numbers the instances of some clones, as in `db:0`. */
export function withoutInstance(id = ""): string {
  return id.replace(/:\d+$/, "");
}

function readResource(resource: XmlElement): CrmMonResource {
  return {
    id: withoutInstance(resource.attributes["id"]),
    agent: resource.attributes["resource_agent"] ?? "",
    role: resource.attributes["role"] ?? "Unknown",
    targetRole: resource.attributes["target_role"] ?? null,
    active: isTrue(resource, "active"),
    failed: isTrue(resource, "failed"),
    blocked: isTrue(resource, "blocked"),
    pending: resource.attributes["pending"] ?? null,
    nodes: childrenNamed(resource, "node").map((node) => node.attributes["name"] ?? ""),
  };
}

/** `fail-count` is a number or INFINITY, and defaults to 0. A threshold of 0 means unlimited. */
function readFailCounts(node: XmlElement): CrmMonData["failCounts"] {
  return childrenNamed(node, "resource_history").map((history) => ({
    node: node.attributes["name"] ?? "",
    resource: withoutInstance(history.attributes["id"]),
    failCount: readScore(history.attributes["fail-count"] ?? "0"),
    migrationThreshold: readScore(history.attributes["migration-threshold"] ?? "0") || infinity,
  }));
}

function readOperations(node: XmlElement): CrmMonOperation[] {
  return childrenNamed(node, "resource_history").flatMap((history) =>
    childrenNamed(history, "operation_history").map(({ attributes }) => ({
      node: node.attributes["name"] ?? "",
      resource: withoutInstance(history.attributes["id"]),
      task: attributes["task"] ?? "",
      ...(readScore(attributes["interval"] ?? "0") > 0 ? { isRecurring: true as const } : {}),
      rc: readScore(attributes["rc"] ?? "-1"),
      at: parseTimestamp(attributes["last-rc-change"]),
      execMs: attributes["exec-time"] === undefined ? null : readScore(attributes["exec-time"]),
    })),
  );
}

/**
 * The OCF "degraded" codes: the resource is running, but its agent reports a warning. Pacemaker lists these
 * as failures.
 */
const degradedCodes: ReadonlySet<string | undefined> = new Set(["190", "191"]);

function failuresOf(root: XmlElement, isDegraded: boolean): CrmMonFailure[] {
  return childrenNamed(child(root, "failures"), "failure")
    .filter(({ attributes }) => degradedCodes.has(attributes["exitcode"]) === isDegraded)
    .map(readFailure);
}

/** crm_mon escapes this text twice. */
function plainText(text: string): string {
  const names: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };
  return text.replace(/&(amp|lt|gt|quot|apos);/g, (entity, name: string) => getOwn(names, name) ?? entity);
}

/** `op_key` has the form RESOURCE_TASK_INTERVAL. Resource names can contain underscores, but tasks cannot. */
function readFailure({ attributes }: XmlElement): CrmMonFailure {
  const [, resource = "", task = ""] = /^(.*)_([^_]+)_\d+$/.exec(attributes["op_key"] ?? "") ?? [];
  return {
    node: attributes["node"] ?? "",
    resource: withoutInstance(resource || attributes["id"]),
    task: attributes["task"] ?? task,
    result: attributes["exitstatus"] ?? "",
    reason: plainText(attributes["exitreason"] ?? ""),
    at: parseTimestamp(attributes["last-rc-change"]),
  };
}

/** Pacemaker's INFINITY is one million. A finite number can be serialized as JSON. */
const infinity = 1_000_000;

function readScore(text: string): number {
  if (text.toUpperCase() === "INFINITY") return infinity;
  const value = Number.parseInt(text, 10);
  return Number.isNaN(value) ? 0 : value;
}

function readFenceEvent({ attributes }: XmlElement): CrmMonFenceEvent {
  return {
    target: attributes["target"] ?? "",
    action: attributes["action"] ?? "",
    status: attributes["status"] ?? "",
    completed: attributes["completed"] ?? "",
    delegate: attributes["delegate"] ?? null,
    reason: plainText(attributes["exit-reason"] ?? ""),
    at: parseTimestamp(attributes["completed"]),
  };
}

/** The tool also lists negative scores that only discourage a node. */
function readBan({ attributes }: XmlElement): NonNullable<CrmMonData["bans"]> {
  const { id = "", resource = "", node = "", weight = "0" } = attributes;
  return weight === "-INFINITY" || readScore(weight) <= -infinity ? [{ id, resource, node }] : [];
}

function isTrue(item: XmlElement, attribute: string): boolean {
  return getOwn(item.attributes, attribute) === "true";
}
