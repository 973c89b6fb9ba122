/** Finds what a plan changes on a pair. */
import {
  type Field,
  fieldChanges,
  getOwn,
  isSameJson,
  onlyFields,
  policyFields,
  serviceId,
  valueText,
} from "../../fleet/index.ts";
import { needsFencing } from "../../mscs/fencing/needs.ts";
import {
  type DeclaredChange,
  declaredChanges,
  groupFields,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  networkFields,
  pairFields,
  resourceFields,
  resourceType,
  restartNeed,
  runsOf,
} from "../../mscs/index.ts";
import { type Change, change, inService, networkText, ownedBy, valueChange } from "./change.ts";
import { changedFields, missingFrom, withFormer } from "./compare.ts";
import { fencingChanges, fencingPause } from "./fencing-changes.ts";

/** First for the pair, then for each group. */
export function mscsChanges(before: MscsPolicy, after: MscsPolicy): Change[] {
  const idOf = ({ name }: MscsGroup): string => serviceId(after.cluster, name);
  return [
    ...pairChanges(before, after),
    ...networkChanges(before, after),
    ...fencingChanges(before.fencing, after.fencing, needsFencing(after.groups)),
    ...fencingPause(before, after),
    ...withFormer(before.groups, after.groups, "name").flatMap(([old, group]) =>
      old ? inService(idOf(group), groupChanges(old, group)) : change("group-added", idOf(group), group),
    ),
    ...declaredChanges(before, after).flatMap((one) => inService(idOf(one.group), settingChanges(one))),
    ...missingFrom(after.groups, before.groups, "name").map((group) =>
      change("group-removed", idOf(group), group),
    ),
  ];
}

function pairChanges(before: MscsPolicy, after: MscsPolicy): Change[] {
  return [
    ...changedFields(policyFields(pairFields, "engine", "fencing"), before, after),
    ...(before.engine === after.engine ? [] : [change(`engine-${after.engine}`)]),
    ...witnessChanges(before.witness, after.witness),
    ...withFormer(before.nodes, after.nodes, "node").flatMap(([old, node]) => {
      if (!old) return change("node-added", node.node);
      return ownedBy("node", node.node, [
        ...changed("heartbeat address", old.address, node.address),
        ...changed("second heartbeat address", old.secondAddress, node.secondAddress),
      ]);
    }),
    ...missingFrom(after.nodes, before.nodes, "node").map(({ node }) => change("node-removed", node)),
  ];
}

function witnessChanges(before: MscsPolicy["witness"], after: MscsPolicy["witness"]): Change[] {
  if (after === null) return before === null ? [] : [change("witness-removed", before.node)];
  if (before === null) return [change("witness-added", after.node)];
  return [
    ...changed("witness", before.node, after.node),
    ...changed("address of the witness", before.address, after.address),
  ];
}

function networkChanges({ networks: before }: MscsPolicy, { networks: after }: MscsPolicy): Change[] {
  return [
    ...withFormer(before, after, "name").flatMap(([old, network]) => {
      if (!old) return change("network-added", network);
      return ownedBy("network", network.name, [
        ...changed("settings", networkText(old), networkText(network)),
        ...changedFields(policyFields(networkFields, "subnet", "role"), old, network),
      ]);
    }),
    ...missingFrom(after, before, "name").map(({ name }) => change("network-removed", name)),
  ];
}

function groupChanges(before: MscsGroup, after: MscsGroup): Change[] {
  const names = (group: MscsGroup) => group.resources.map(({ name }) => name);
  const isSameSet = isSameJson(names(before).sort(), names(after).sort());
  return [
    ...changedFields(policyFields(groupFields, "backup"), before, after),
    ...backupChanges(before, after),
    ...withFormer(before.resources, after.resources, "name").flatMap(([old, resource]) =>
      old ? resourceChanges(old, resource) : change("resource-added", resource),
    ),
    ...missingFrom(after.resources, before.resources, "name").map((one) => change("resource-removed", one)),
    ...(isSameSet ? changed("start order", names(before), names(after)) : []),
  ];
}

function backupChanges(before: MscsGroup, after: MscsGroup): Change[] {
  const [values] = fieldChanges(onlyFields(groupFields, "backup"), { before, after });
  if (!values) return [];
  if (!after.backup) return [change("backups-end", Boolean(before.backup?.machine))];
  return [
    before.backup
      ? change("value", values)
      : change("backups-begin", values.to, Boolean(after.backup.machine)),
  ];
}

function resourceChanges(before: MscsResource, after: MscsResource): Change[] {
  const { name, type } = after;
  if (before.type !== type) return [change("resource-retyped", before, after)];
  const fields = [
    ...policyFields<Field, "settings">(resourceType(type).fields, "settings"),
    ...policyFields(resourceFields, "restart", "retryAfterS"),
  ];
  return ownedBy("resource", name, [
    ...changedFields(fields, before, after),
    ...(runsOf(before) === runsOf(after) ? [] : [change("resource-restarts", name)]),
    ...(before.type === "ipAddress" && after.type === "ipAddress"
      ? changed("prefix length", before.prefixLength, after.prefixLength)
      : []),
    ...changedFields(onlyFields(resourceFields, "restart", "retryAfterS"), before, after),
  ]);
}

/** One line for each of PostgreSQL's settings. */
function settingChanges({ before, settings, names, mayRestart }: DeclaredChange): Change[] {
  if (before === null) return [];
  const lines = names.map((name) =>
    change("setting", name, getOwn(before.settings, name), getOwn(settings, name)),
  );
  const isCertain = names.some((name) => restartNeed(name) === "yes");
  return mayRestart ? [...lines, change("database-restarts", isCertain)] : lines;
}

function changed(title: string, before: unknown, after: unknown): Change[] {
  return valueChange(title, valueText(before), valueText(after));
}
