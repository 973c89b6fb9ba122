/**
 * Stops the resources that a new policy removes, before they are deleted from the CIB. Pacemaker stops
 * deleted resources all at once, such as a disk together with the database on it. While they are still
 * configured, it stops them in dependency order.
 */

import type { CibModel, ClusterView, ResourceView } from "@bulkhead/core/mscs";
import { resourceNameOf } from "@bulkhead/core/mscs";
import {
  failedStops,
  isSetOffline,
  linksToRemoved,
  memberIds,
  removedIds,
  withItems,
  withOffline,
  withoutProbes,
  type XmlElement,
} from "@bulkhead/pacemaker";
import { waitUntil } from "@bulkhead/runtime";
import type { SetupTools } from "./bring-up.ts";

/** Stopping a database may take its whole timeout. */
export const stopLimitMs = 300_000;
/** A failed stop does not recover unless the node is fenced, so give up after this time. */
const failedLimitMs = 60_000;

/**
 * Rejects if a resource does not stop. The policy is then not written, and the offline states are cleared so
 * that the remaining resources keep running.
 */
export async function stopRemovedResources(tools: SetupTools, model: CibModel): Promise<void> {
  const { runner, log, clock } = tools;
  const cib = await runner.cib();
  const going = removedIds(cib, model);
  if (going.length === 0) return;
  log.info({ going }, "stopping resources that the new policy removes");
  const links = linksToRemoved(cib, model);
  const isOther = (item: XmlElement) =>
    !links.some(({ attributes }) => attributes["id"] === item.attributes["id"]);
  const withLinks = (next: XmlElement, kept: XmlElement[]) =>
    withItems(next, "constraints", (items) => [...items.filter(isOther), ...kept]);
  await runner.edit((next) =>
    going.reduce((changed, id) => withOffline(changed, id, true), withLinks(next, [])),
  );
  let left = going;
  let failedSince: number | null = null;
  const isOver = async () => {
    const view = await runner.read();
    left = going.filter((id) => view.engineBlind !== null || resourcesWithId(view, id).some(isRunning));
    const isStuck = left.length > 0 && left.every((id) => resourcesWithId(view, id).some(isFailed));
    failedSince = isStuck ? (failedSince ?? clock.monotonicMs()) : null;
    return left.length === 0 || (failedSince !== null && clock.monotonicMs() - failedSince >= failedLimitMs);
  };
  await waitUntil(tools, stopLimitMs, isOver);
  if (left.length === 0) return forgetFailedStops(tools, going);
  const ordered = going.filter((id) => !isSetOffline(cib, id));
  await runner.edit((next) =>
    ordered.reduce((changed, id) => withOffline(changed, id, false), withLinks(next, links)),
  );
  throw new Error(
    `Could not stop ${left.join(", ")}, which the new policy removes, so the policy was not written. Check "crm_mon -1rf" on either node, stop it manually, then apply again`,
  );
}

/**
 * Pacemaker ignores the failed stop of a resource on trial only while that is configured, and would fence the
 * node once it is deleted. So its history is erased first. A probe would lead to another stop.
 */
async function forgetFailedStops(tools: SetupTools, going: readonly string[]): Promise<void> {
  const { runner } = tools;
  const failed = async () => {
    const cib = await runner.cib();
    return failedStops(cib).filter((id) =>
      going.some((gone) => gone === id || memberIds(cib, gone).includes(id)),
    );
  };
  const ids = await failed();
  if (ids.length === 0) return;
  await runner.edit((cib) => ids.reduce(withoutProbes, cib));
  for (const id of ids) await runner.actions.reprobe(id);
  if (await waitUntil(tools, failedLimitMs, async () => (await failed()).length === 0)) return;
  throw new Error(
    `Could not clear the failed stop of ${ids.join(", ")}, so the policy was not written. Apply it again`,
  );
}

/** `id` is a group ID or `group.resource`. */
function resourcesWithId(view: ClusterView, id: string): ResourceView[] {
  return view.groups.flatMap((group) =>
    group.resources.filter(({ name }) => group.name === id || resourceNameOf(group.name, id) === name),
  );
}

function isRunning({ owner, state, instances = [] }: ResourceView): boolean {
  if (instances.some((instance) => instance.role !== undefined)) return true;
  return owner !== null || state === "pending" || state === "unknown";
}

function isFailed({ owner, state, instances = [] }: ResourceView): boolean {
  if (instances.some((instance) => instance.role !== undefined && instance.state === "failed")) return true;
  return owner !== null && state === "failed";
}
