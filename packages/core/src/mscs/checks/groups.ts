/** Checks whether the settings of each group let it fail over, and what a failover would lose. */

import { defineMessages, formatList, serviceId } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { nodesOf } from "../validation/facts.ts";
import { passed, warned } from "../validation/outcomes.ts";
import { passedWith, type Row, rowsOf } from "../validation/rows.ts";
import { fault, type PairCheck, type PairFinding, type PairSetup, warning, withView } from "./check.ts";

const row = rowsOf("configuration");

export const groupChecks: readonly PairCheck[] = [
  {
    find: perGroup(fewOwners),
    test: ({ policy }) =>
      policy.groups.map(({ name }) => ({
        ...row(`owners.${name}`, `Group ${name} can run on both nodes`, passedWith(nodesOf(policy))),
        group: name,
      })),
  },
  { find: perGroup(manualFailover) },
  { find: perGroup(acceptedOutages), watch: withView(asynchronousReplicas) },
  { test: ({ policy }) => [...policy.groups.map(failbackRow), groupsRow(policy)] },
];

const say = defineMessages({
  "few-owners": (id: string, only: string | undefined) => ({
    message: `${id} cannot fail over: possibleOwners allows ${only ? `only ${only}` : "no node"}`,
    fix: "Allow both nodes there",
  }),
  "manual-failover": (id: string, resource: string) =>
    `${id} does not fail over automatically, because ${resource} is replicated asynchronously`,
  strict: (group: string, resource: string) =>
    `${group}/${resource} is strict: commits wait for as long as either node is down`,
  apart: (id: string, others: readonly string[]) =>
    `${id} goes offline if a node fails, because it never runs beside ${formatList(others)}`,
  asynchronous: (group: string, resource: string) =>
    `${group}/${resource} is replicated asynchronously: a failover can lose its last writes`,

  "no-failback": () => passed("It does not fail back."),
  "fails-back": (node: string) => passed(`It fails back to ${node}.`),
  "no-preferred-owner": () =>
    warned("Failback is allowed, but the group has no preferred owner.", "Set its preferredOwners."),
  "no-groups": () =>
    warned("There is nothing to fail over.", "Add a group with resources to the fleet file."),
});

function perGroup(find: (group: MscsGroup, policy: MscsPolicy) => PairFinding[]) {
  return ({ policy }: PairSetup): PairFinding[] =>
    policy.groups.flatMap((group) => find(group, policy).map((gap) => ({ ...gap, group: group.name })));
}

/** The groups whose settings allow an automatic failover. */
export function failoverGroups(policy: MscsPolicy): MscsGroup[] {
  return policy.groups.filter((group) =>
    [fewOwners, manualFailover].every((find) => find(group, policy).length === 0),
  );
}

function fewOwners(group: MscsGroup, policy: MscsPolicy): PairFinding[] {
  const [only, second] = possibleOwnersOf(group, nodesOf(policy));
  if (second !== undefined) return [];
  const cause = say("few-owners", serviceId(policy.cluster, group.name), only);
  return [{ ...warning("owners", cause), result: only ? "warning" : "fail" }];
}

function manualFailover(group: MscsGroup, policy: MscsPolicy): PairFinding[] {
  const manual = group.resources.find((item) => item.type === "replicatedPostgresql" && !item.synchronous);
  if (manual === undefined || fewOwners(group, policy).length > 0) return [];
  const cause = say("manual-failover", serviceId(policy.cluster, group.name), manual.name);
  return [fault(`asynchronous ${group.name}`, cause)];
}

function acceptedOutages({ name, resources, apartFrom = [] }: MscsGroup, policy: MscsPolicy): PairFinding[] {
  const strict = resources
    .filter((item) => item.type === "replicatedPostgresql" && item.strict)
    .map((item) => warning("strict", say("strict", name, item.name)));
  if (apartFrom.length === 0) return strict;
  return [...strict, warning("apart", say("apart", serviceId(policy.cluster, name), apartFrom))];
}

function asynchronousReplicas(view: ClusterView, { policy }: PairSetup): PairFinding[] {
  return failoverGroups(policy).flatMap(({ name: group }) =>
    (view.groups.find(({ name }) => name === group)?.resources ?? [])
      .filter(({ instances }) => instances?.some(({ replication }) => replication === "asynchronous"))
      .map(({ name }) => ({ ...warning("asynchronous", say("asynchronous", group, name)), group })),
  );
}

function failbackRow({ name, failback, preferredOwners: [preferred] }: MscsGroup): Row {
  const title = `The failback settings of group ${name} are consistent`;
  const ifAllowed = preferred === undefined ? say("no-preferred-owner") : say("fails-back", preferred);
  return row(`failback.${name}`, title, failback.allow ? ifAllowed : say("no-failback"));
}

function groupsRow({ groups }: MscsPolicy): Row {
  const outcome = groups.length === 0 ? say("no-groups") : passedWith(groups.map(({ name }) => name));
  return row("groups", "The pair has groups", outcome);
}
