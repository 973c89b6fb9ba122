/**
 * Raises the pair's CIB to the latest revision once both agents support it, and finishes an upgrade that the other agent began
 * (docs/decisions/0016).
 */
import { errorText } from "@bulkhead/core/fleet";
import { type ClusterView, latestRevision, type MscsPolicy } from "@bulkhead/core/mscs";
import {
  agentUpdateUnit,
  inspectCib,
  isHeld,
  modelFor,
  type PacemakerRunner,
  revisionOf,
  supportedRevision,
  unprobed,
  withoutHold,
  withRevision,
  type XmlElement,
} from "@bulkhead/pacemaker";
import type { Clock, Logger } from "@bulkhead/runtime";
import { sleep } from "../wait.ts";

/** Pacemaker manages the resources again after this long, even if both agents have died. */
const holdMs = 300_000;
/** The agent that began an upgrade gets this long to finish it. */
const takeOverMs = 10_000;
/** A probe that takes longer has timed out, or is never run because its node is in maintenance. */
const probeLimitMs = 60_000;
const pollMs = 200;

export interface RevisionKeeperOptions {
  node: string;
  clock: Clock;
  log: Logger;
  runner: Pick<PacemakerRunner, "cib" | "edit" | "orders" | "units">;
}

/** Call it with every view. Never rejects: what failed is tried again with the next view. */
export function createRevisionKeeper(options: RevisionKeeperOptions) {
  const { clock, log, runner } = options;
  let isBusy = false;
  /** The CIB epoch at which there was nothing to do. */
  let idleAt = "";
  let heldSince: number | null = null;

  async function step(policy: MscsPolicy | null, view: ClusterView): Promise<void> {
    const live = await runner.cib();
    heldSince = isHeld(live) ? (heldSince ?? clock.monotonicMs()) : null;
    if (heldSince !== null) {
      const isAlone = view.nodes.some(({ state }) => state === "down" || state === "unclean");
      if (isAlone || clock.monotonicMs() - heldSince >= takeOverMs) await finish(options);
    } else if (revisionOf(live) === latestRevision) idleAt = configurationEpoch(view);
    else if (policy !== null && (await announce(options, live))) {
      if (!isSupported(live, policy)) idleAt = view.cibEpoch;
      else if (isCalm(view)) await upgrade(options, policy);
    }
  }

  return async (policy: MscsPolicy | null, view: ClusterView): Promise<void> => {
    if (isBusy || view.cibEpoch === null || [view.cibEpoch, configurationEpoch(view)].includes(idleAt))
      return;
    isBusy = true;
    await step(policy, view).catch((error: unknown) =>
      log.warn({ error: errorText(error) }, "cannot upgrade the pair's configuration; will retry"),
    );
    isBusy = false;
  };
}

function configurationEpoch({ cibEpoch }: ClusterView): string {
  return (cibEpoch ?? "").replace(/\.\d+$/, "");
}

/** True once the CIB shows this agent's support. An agent whose update can still be rolled back announces nothing. */
async function announce({ node, runner }: RevisionKeeperOptions, live: XmlElement): Promise<boolean> {
  if (supportedRevision(live, node) === latestRevision) return true;
  if (!(await runner.units.isActive(agentUpdateUnit))) await runner.orders.announceRevision(latestRevision);
  return false;
}

function isSupported(live: XmlElement, { nodes }: MscsPolicy): boolean {
  return nodes.every(({ node }) => supportedRevision(live, node) === latestRevision);
}

/** The hold would delay whatever Pacemaker is doing, and in maintenance it probes nothing. */
function isCalm({ isMaintenance, hasQuorum, groups }: ClusterView): boolean {
  const isMoving = groups.some(
    ({ state, isPinned }) => state === "pending" || state === "unknown" || isPinned,
  );
  return hasQuorum && !isMaintenance && !isMoving;
}

async function upgrade(options: RevisionKeeperOptions, policy: MscsPolicy): Promise<void> {
  const { clock, log, runner } = options;
  if ((await runner.orders.unfinished()).length > 0) return;
  let isWritten = false;
  await runner.edit((live) => {
    isWritten =
      revisionOf(live) < latestRevision &&
      isSupported(live, policy) &&
      inspectCib(live, modelFor(live, policy)).isSamePolicy;
    const untilMs = clock.nowMs() + holdMs;
    return isWritten ? withRevision(live, { policy, revision: latestRevision, untilMs }) : live;
  });
  if (!isWritten) return;
  await finish(options);
  log.info({ revision: latestRevision }, "upgraded the pair's configuration");
}

/** Probes the resources whose agent has changed, then lifts the hold. */
async function finish({ clock, runner }: RevisionKeeperOptions): Promise<void> {
  const live = await runner.cib();
  if (!isHeld(live)) return;
  for (const id of unprobed(live)) await runner.orders.reprobe(id);
  const endsAt = clock.monotonicMs() + probeLimitMs;
  while (unprobed(await runner.cib()).length > 0 && clock.monotonicMs() < endsAt) await sleep(clock, pollMs);
  await runner.edit(withoutHold);
}
