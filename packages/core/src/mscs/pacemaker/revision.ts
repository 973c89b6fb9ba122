/**
 * Recognizes a CIB of an earlier revision. A CIB stores only the digest of its model, so the agent rebuilds the model
 * that a release wrote for a policy. With it, the agent knows whether the CIB has that policy, and which values an admin
 * has changed, and can then raise the CIB to the latest revision (docs/internals/decisions/0016).
 *
 * Each function here undoes one revision. The digest depends on the order of the keys, so they keep that order.
 */
import { present } from "../../fleet/index.ts";
import { fenceOrder } from "../fencing/devices.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import type { CibModel } from "./cib-model.ts";
import { withWitnessArbiter } from "./compile-arbiter.ts";
import { compileBase, compileCib, latestRevision, revisionProperty } from "./compile-cib.ts";
import { deviceAttributes, eachDevice, fenceLevels } from "./compile-fencing.ts";
import { noTrials, readTrials } from "./trial.ts";

type PropertyReader = (name: string) => string | null | undefined;

/** A CIB without the property has revision 0. A revision that this agent doesn't know counts as its latest one. */
export function readRevision(text: string | null | undefined): number {
  return Math.min(Number(text) || 0, latestRevision);
}

/** The model that a CIB with these properties contains if it has this policy. */
export function recordedModel(policy: MscsPolicy, propertyOf: PropertyReader): CibModel {
  const revision = readRevision(propertyOf(revisionProperty));
  if (revision === 0) return stockModel(policy);
  // Revision 2 added the gates and trials.
  const model =
    revision === 1
      ? withWitnessArbiter(compileBase(policy, { trials: noTrials }), policy)
      : compileCib(policy, readTrials(propertyOf));
  if (revision === latestRevision) return model;
  const properties = { ...model.properties, [revisionProperty]: String(revision) };
  return withoutRepeatedLevels({ ...model, properties }, policy);
}

/** Revision 0, in which disks and NFS shares have their stock agents. A cluster that is being adopted starts there too. */
export function stockModel(policy: MscsPolicy): CibModel {
  const groups = policy.groups.map(withSlowDiskChecks);
  const model = compileBase({ ...policy, groups }, { trials: noTrials, keepsStockAgents: true });
  const added = [revisionProperty, "fencing-enabled", "fencing-timeout"];
  const properties = Object.fromEntries(
    Object.entries(model.properties).filter(([name]) => !added.includes(name)),
  );
  const attributes = new Map(
    eachDevice(policy).map(({ id, node, device }) => [id, deviceAttributes(device, node)]),
  );
  const fencing = model.fencing.map((device) => ({
    ...device,
    attributes: present(attributes.get(device.id), device.id),
    operations: [{ name: "monitor" as const, intervalS: 60, timeoutS: 30 }],
  }));
  return withWitnessArbiter(withoutRepeatedLevels({ ...model, properties, fencing }, policy), policy);
}

function withSlowDiskChecks(group: MscsGroup): MscsGroup {
  const resources = group.resources.map((item) =>
    item.type === "filesystem" ? { ...item, looksAliveS: item.looksAliveS ?? 10 } : item,
  );
  return { ...group, resources };
}

/** Revision 3 added the levels that repeat a fence device. */
function withoutRepeatedLevels(model: CibModel, policy: MscsPolicy): CibModel {
  if (model.fenceLevels === undefined) return model;
  return { ...model, fenceLevels: fenceLevels(policy, ({ fencing }, node) => fenceOrder(fencing, node)) };
}
