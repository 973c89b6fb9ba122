/** Lets the groups that do not wait for fencing start with quorum alone (docs/internals/decisions/0024). */
import { hasWitnessTerm, usesWitnessTerm, waitsForFencing } from "../fencing/needs.ts";
import { isCloned } from "../resources/runs.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { type CibModel, type CibPrimitive, resourceId } from "./cib-model.ts";
import { gateId } from "./compile-gates.ts";

export const arbiterMeta = "bulkhead-arbiter";

/** Only meta attributes and monitors change, so nothing restarts. */
export function withWitnessArbiter(model: CibModel, policy: MscsPolicy): CibModel {
  const groups = policy.groups.filter((group) => !waitsForFencing(group));
  if (groups.length === 0) return model;
  const changes = new Map(
    groups.flatMap((group) =>
      hasWitnessTerm(group) ? databaseChanges(group) : quorumChanges(group, policy),
    ),
  );
  const changed = (primitive: CibPrimitive): CibPrimitive =>
    changes.get(primitive.id)?.(primitive) ?? primitive;
  return {
    ...model,
    groups: model.groups.map((group) => ({ ...group, members: group.members.map(changed) })),
    clones: (model.clones ?? []).map((clone) => ({ ...clone, primitive: changed(clone.primitive) })),
    ...(model.gates && {
      gates: model.gates.map((gate) => ({ ...gate, primitive: changed(gate.primitive) })),
    }),
  };
}

type Change = (primitive: CibPrimitive) => CibPrimitive;

/** Pacemaker passes only an operation's meta attributes to the resource agent, and not those of its resource. */
function withMeta(own: Record<string, string>, passed: Record<string, string> = {}): Change {
  return (primitive) => ({
    ...primitive,
    meta: { ...primitive.meta, requires: "quorum", ...own },
    operations: primitive.operations.map((operation) => ({
      ...operation,
      meta: { ...operation.meta, [arbiterMeta]: "witness", ...passed },
    })),
  });
}

/** A node that was not fenced can return with the address. By default, Pacemaker would then stop it on both nodes. */
const onOneNodeMeta = { "multiple-active": "stop_unexpected" };
const onOneNode = withMeta(onOneNodeMeta);

/** An address outlives a late renewal on a busy node, but expires while the new owner still announces it. */
const leaseMsOf = (tokenMs: number): number => Math.max(tokenMs, 3_000) + 3_000;

/** A group without data. Its addresses answer only while their node has quorum (agents/mscs/ocf/.quorum-lease). */
function quorumChanges({ name: group, resources }: MscsGroup, { tokenMs }: MscsPolicy): [string, Change][] {
  const leaseMs = String(leaseMsOf(tokenMs));
  const address: Change = (primitive) =>
    withNewMonitors(
      withMeta(onOneNodeMeta, { "bulkhead-lease-ms": leaseMs })(primitive),
      `quorum ${leaseMs}`,
    );
  return resources.flatMap((resource): [string, Change][] => {
    const id = resourceId(group, resource.name);
    if (resource.type !== "ipAddress") return [[id, isCloned(resource) ? withMeta({}) : onOneNode]];
    return [
      [id, address],
      [gateId(id), onOneNode],
    ];
  });
}

/** A running monitor keeps its old meta attributes unless `scheduledFor` changes. */
function withNewMonitors(primitive: CibPrimitive, scheduledFor: string): CibPrimitive {
  const operations = primitive.operations.map((item) =>
    item.name === "monitor" ? { ...item, scheduledFor } : item,
  );
  return { ...primitive, operations };
}

function databaseChanges({ name: group, resources }: MscsGroup): [string, Change][] {
  const leased = resources.flatMap((item) => (item.type === "ipAddress" ? [item.address] : [])).join(" ");
  const database: Change = (primitive) => {
    const changed = withMeta({}, leased === "" ? {} : { "bulkhead-leased": leased })(primitive);
    return withNewMonitors(changed, `witness ${leased}`.trim());
  };
  return resources.flatMap((resource): [string, Change][] => {
    const id = resourceId(group, resource.name);
    return usesWitnessTerm(resource)
      ? [[id, database]]
      : [
          [id, onOneNode],
          [gateId(id), onOneNode],
        ];
  });
}
