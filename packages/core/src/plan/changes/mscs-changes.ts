/** Describes what a plan changes on a pair. A stored plan keeps its wording (`wordedLike`). */

import {
  changedValue,
  fieldChanges,
  isSameJson,
  onlyFields,
  policyFields,
  serviceId,
  valueText,
} from "../../fleet/index.ts";
import { needsFencing } from "../../mscs/fencing/needs.ts";
import {
  groupFields,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  networkFields,
  pairFields,
  resourceFields,
  resourceTitle,
  resourceType,
  runsOf,
} from "../../mscs/index.ts";
import { fencingChanges, fencingPause } from "./fencing-changes.ts";

/** Returns one sentence per difference: first for the pair, then for each group. */
export function mscsChanges(before: MscsPolicy, after: MscsPolicy): string[] {
  return [
    ...pairChanges(before, after),
    ...networkChanges(before, after),
    ...fencingChanges(before.fencing, after.fencing, needsFencing(after.groups)),
    ...fencingPause(before, after),
    ...diffByName(before.groups, after.groups, {
      added: (group) => `group ${serviceId(after.cluster, group.name)} is added with ${resourceList(group)}`,
      removed: (group) =>
        `group ${serviceId(after.cluster, group.name)} is removed: ${resourceList(group)} stop`,
      changed: (old, group) => groupChanges(after.cluster, old, group),
    }),
  ];
}

function pairChanges(before: MscsPolicy, after: MscsPolicy): string[] {
  return [
    ...fieldChanges(policyFields(pairFields, "engine", "fencing"), { before, after }),
    ...(before.engine === after.engine
      ? []
      : [
          after.engine === "made"
            ? "Bulkhead sets up Pacemaker and Corosync from now on"
            : "Bulkhead no longer sets up Pacemaker and Corosync",
        ]),
    ...witnessChanges(before.witness, after.witness),
    ...after.nodes.flatMap((node) => {
      const old = before.nodes.find((other) => other.node === node.node);
      if (old === undefined) return [`node ${node.node} joins the pair`];
      return [
        ...describeChange(`heartbeat address of ${node.node}`, old.address, node.address),
        ...describeChange(`second heartbeat address of ${node.node}`, old.secondAddress, node.secondAddress),
      ];
    }),
    ...before.nodes
      .filter((old) => !after.nodes.some(({ node }) => node === old.node))
      .map(({ node }) => `node ${node} leaves the pair`),
  ];
}

function witnessChanges(before: MscsPolicy["witness"], after: MscsPolicy["witness"]): string[] {
  if (after === null)
    return before === null ? [] : [`witness ${before.node} is removed: the pair is not protected`];
  if (before === null) return [`witness ${after.node} is added`];
  return [
    ...describeChange("witness", before.node, after.node),
    ...describeChange("address of the witness", before.address, after.address),
  ];
}

function networkChanges(before: MscsPolicy, after: MscsPolicy): string[] {
  const text = ({ subnet, role, link }: MscsPolicy["networks"][number]) =>
    `${subnet}, ${role}, ${link === null ? "no heartbeats" : `link ${link}`}`;
  return diffByName(before.networks, after.networks, {
    added: (network) => `network ${network.name} is added (${text(network)})`,
    removed: (network) => `network ${network.name} is removed`,
    changed: (old, network) => [
      ...describeChange(`settings of network ${network.name}`, text(old), text(network)),
      ...fieldChanges(
        policyFields(networkFields, "subnet", "role"),
        { before: old, after: network },
        (title) => `${title} of network ${network.name}`,
      ),
    ],
  });
}

const runsTexts = { one: "", both: " on both nodes", replicated: " with a primary and a replica" };

function groupChanges(pair: string, before: MscsGroup, after: MscsGroup): string[] {
  const of = (what: string) => `${serviceId(pair, after.name)}: ${what}`;
  return [
    ...fieldChanges(groupFields, { before, after }, of),
    ...diffByName(before.resources, after.resources, {
      added: (resource) =>
        of(`${resourceTitle(resource.type)} ${resource.name} is added${runsTexts[runsOf(resource)]}`),
      removed: (resource) => of(`${resourceTitle(resource.type)} ${resource.name} is removed and stops`),
      changed: (old, resource) => resourceChanges(of, old, resource),
    }),
    ...orderChange(of, before, after),
  ];
}

function orderChange(of: (what: string) => string, before: MscsGroup, after: MscsGroup): string[] {
  const names = (group: MscsGroup) => group.resources.map(({ name }) => name);
  const isSameSet = isSameJson(names(before).sort(), names(after).sort());
  return isSameSet ? describeChange(of("start order"), names(before), names(after)) : [];
}

function resourceChanges(of: (what: string) => string, before: MscsResource, after: MscsResource): string[] {
  const { name, type } = after;
  if (before.type !== type)
    return [of(`${name} becomes a ${resourceTitle(type)}; it was a ${resourceTitle(before.type)}`)];
  const ofName = (what: string) => of(`${what} of ${name}`);
  return [
    ...fieldChanges(
      [...resourceType(type).fields, ...policyFields(resourceFields, "restart", "retryAfterS")],
      { before, after },
      ofName,
    ),
    ...(runsOf(before) === runsOf(after)
      ? []
      : [of(`${name} stops and starts again, which interrupts the group`)]),
    ...(before.type === "ipAddress" && after.type === "ipAddress"
      ? describeChange(ofName("prefix length"), before.prefixLength, after.prefixLength)
      : []),
    ...fieldChanges(onlyFields(resourceFields, "restart", "retryAfterS"), { before, after }, ofName),
  ];
}

function resourceList({ resources }: MscsGroup): string {
  return resources.length === 0 ? "no resources" : resources.map(({ name }) => name).join(", ");
}

/** Compares two lists by name and describes the added, changed and removed items. */
function diffByName<T extends { name: string }>(
  before: readonly T[],
  after: readonly T[],
  describe: {
    added: (item: T) => string;
    removed: (item: T) => string;
    changed: (old: T, item: T) => string[];
  },
): string[] {
  const old = new Map(before.map((item) => [item.name, item]));
  const present = new Set(after.map(({ name }) => name));
  return [
    ...after.flatMap((item) => {
      const was = old.get(item.name);
      return was === undefined ? [describe.added(item)] : describe.changed(was, item);
    }),
    ...before.filter(({ name }) => !present.has(name)).map(describe.removed),
  ];
}

/** Returns no sentence if both values have the same text. */
function describeChange(what: string, before: unknown, after: unknown): string[] {
  return changedValue(what, valueText(before), valueText(after));
}
