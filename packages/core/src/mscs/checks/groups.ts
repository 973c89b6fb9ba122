/** Checks whether the settings of each group let it fail over, and what a failover would lose. */
import { formatList, serviceId } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { passed, subjectsOf, warned } from "../validation/facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import { fault, type Gap, type PairCheck, type PairSetup, warning, withView } from "./check.ts";

const subject = subjectsOf("configuration");

export const groupChecks: readonly PairCheck[] = [
  {
    find: perGroup(fewOwners),
    test: ({ policy }) =>
      policy.groups.map(({ name }) => ({
        ...passed(
          subject(`owners.${name}`, `Group ${name} can run on both nodes`),
          nodesOf(policy).join(", "),
        ),
        group: name,
      })),
  },
  { find: perGroup(manualFailover) },
  { find: perGroup(acceptedOutages), watch: withView(asynchronousReplicas) },
  { test: ({ policy }) => [...policy.groups.map(failback), hasGroups(policy)] },
];

const nodesOf = ({ nodes }: MscsPolicy): string[] => nodes.map(({ node }) => node);

function perGroup(find: (group: MscsGroup, policy: MscsPolicy) => Gap[]): (pair: PairSetup) => Gap[] {
  return ({ policy }) =>
    policy.groups.flatMap((group) => find(group, policy).map((gap) => ({ ...gap, group: group.name })));
}

/** The groups whose settings allow an automatic failover. */
export function failoverGroups(policy: MscsPolicy): MscsGroup[] {
  return policy.groups.filter((group) =>
    [fewOwners, manualFailover].every((find) => find(group, policy).length === 0),
  );
}

function fewOwners(group: MscsGroup, policy: MscsPolicy): Gap[] {
  const [only, second] = possibleOwnersOf(group, nodesOf(policy));
  if (second !== undefined) return [];
  const cause = `${serviceId(policy.cluster, group.name)} cannot fail over: possibleOwners allows ${only ? `only ${only}` : "no node"}`;
  return [{ ...warning("owners", cause, "Allow both nodes there"), result: only ? "warning" : "fail" }];
}

function manualFailover(group: MscsGroup, policy: MscsPolicy): Gap[] {
  const manual = group.resources.find((item) => item.type === "replicatedPostgresql" && !item.synchronous);
  if (manual === undefined || fewOwners(group, policy).length > 0) return [];
  const cause = `${serviceId(policy.cluster, group.name)} does not fail over automatically, because ${manual.name} is replicated asynchronously`;
  return [fault(`asynchronous ${group.name}`, cause)];
}

function acceptedOutages({ name, resources, apartFrom = [] }: MscsGroup, { cluster }: MscsPolicy): Gap[] {
  const apart = `${serviceId(cluster, name)} goes offline if a node fails, because it never runs beside ${formatList(apartFrom)}`;
  return [
    ...resources
      .filter((item) => item.type === "replicatedPostgresql" && item.strict)
      .map((item) =>
        warning("strict", `${name}/${item.name} is strict: commits wait for as long as either node is down`),
      ),
    ...(apartFrom.length === 0 ? [] : [warning("apart", apart)]),
  ];
}

function asynchronousReplicas(view: ClusterView, { policy }: PairSetup): Gap[] {
  return failoverGroups(policy).flatMap(({ name: group }) =>
    (view.groups.find(({ name }) => name === group)?.resources ?? [])
      .filter(({ instances }) => instances?.some(({ replication }) => replication === "asynchronous"))
      .map(({ name }) => `${group}/${name} is replicated asynchronously: a failover can lose its last writes`)
      .map((cause) => ({ ...warning("asynchronous", cause), group })),
  );
}

function failback({ name, failback: rule, preferredOwners }: MscsGroup): ValidationTest {
  const test = subject(`failback.${name}`, `The failback settings of group ${name} are consistent`);
  if (!rule.allow) return passed(test, "It does not fail back.");
  if (preferredOwners.length > 0) return passed(test, `It fails back to ${preferredOwners[0]}.`);
  return warned(
    test,
    "Failback is allowed, but the group has no preferred owner.",
    "Set its preferredOwners.",
  );
}

function hasGroups({ groups }: MscsPolicy): ValidationTest {
  const test = subject("groups", "The pair has groups");
  if (groups.length > 0) return passed(test, groups.map(({ name }) => name).join(", "));
  return warned(test, "There is nothing to fail over.", "Add a group with resources to the fleet file.");
}
