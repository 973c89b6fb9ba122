/** Lets the groups whose witness decides start without waiting for fencing (docs/internals/decisions/0024). */
import { usesWitnessTerm, waitsForFencing } from "../fencing/needs.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { type CibModel, type CibPrimitive, resourceId } from "./cib-model.ts";
import { gateId } from "./compile-gates.ts";

export const arbiterMeta = "bulkhead-arbiter";

/** Only meta attributes and monitors change, so nothing restarts. */
export function withWitnessArbiter(model: CibModel, policy: MscsPolicy): CibModel {
  const groups = policy.groups.filter((group) => !waitsForFencing(group));
  if (groups.length === 0) return model;
  const changes = new Map(groups.flatMap(changesOf));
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
const onOneNode = withMeta({ "multiple-active": "stop_unexpected" });

function changesOf({ name: group, resources }: MscsGroup): [string, Change][] {
  const leased = resources.flatMap((item) => (item.type === "ipAddress" ? [item.address] : [])).join(" ");
  const database: Change = (primitive) => {
    const changed = withMeta({}, leased === "" ? {} : { "bulkhead-leased": leased })(primitive);
    const operations = changed.operations.map((item) =>
      item.name === "monitor" ? { ...item, scheduledFor: `witness ${leased}`.trim() } : item,
    );
    return { ...changed, operations };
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
