/**
 * Raises a CIB of an earlier revision, or of a cluster that was just adopted, to the latest revision
 * (docs/internals/decisions/0016). Each agent announces in a node attribute that its node has the resource agents
 * for that revision. Once both have, and Pacemaker is idle, the first agent to notice does the upgrade.
 *
 * An upgrade that replaces a resource agent needs a hold, during which Pacemaker recovers nothing. So each agent
 * also finishes an upgrade that the other one began, at once if the other node is lost.
 */
import { errorText } from "@bulkhead/core/fleet";
import { type ClusterView, latestRevision, type MscsPolicy } from "@bulkhead/core/mscs";
import {
  agentUpdateUnit,
  changesAgents,
  inspectCib,
  isHeld,
  isProbed,
  isQuiet,
  modelFor,
  outdatedMembers,
  type PacemakerRunner,
  revisionOf,
  supportedRevision,
  withHold,
  withLatestRevision,
  withoutHold,
  type XmlElement,
} from "@bulkhead/pacemaker";
import { type Clock, type Logger, sleep } from "@bulkhead/runtime";

/** Pacemaker manages the resources again after this long, even if both agents have died. */
const holdMs = 300_000;
/** The agent that began an upgrade gets this long to finish it. */
const takeOverMs = 30_000;
/** A probe that takes longer has timed out, or is never run because its node is in maintenance. */
const waitLimitMs = 60_000;
/** Delay after a failed upgrade, so that retries do not keep the pair on hold most of the time. */
const retryMs = 600_000;
const pollMs = 200;

export interface CibUpgraderOptions {
  node: string;
  clock: Clock;
  log: Logger;
  runner: Pick<PacemakerRunner, "cib" | "edit" | "actions" | "units">;
}

/** Call the returned function on every view. It never rejects; a failed step is retried on the next view. */
export function createCibUpgrader(options: CibUpgraderOptions) {
  const { clock, log, runner } = options;
  let isBusy = false;
  /** The CIB epoch at which there was nothing to do. */
  let idleAt = "";
  let heldSince: number | null = null;
  let retryAt = Number.NEGATIVE_INFINITY;

  async function step(policy: MscsPolicy | null, view: ClusterView): Promise<void> {
    const live = await runner.cib();
    heldSince = isHeld(live) ? (heldSince ?? clock.monotonicMs()) : null;
    if (heldSince !== null) {
      const isAlone = view.nodes.some(({ state }) => state === "down" || state === "unclean");
      if (isAlone || clock.monotonicMs() - heldSince >= takeOverMs) await finish(options);
    } else if (revisionOf(live) === latestRevision) idleAt = configurationEpoch(view);
    else if (policy !== null && (await announce(options, live))) {
      if (!isSupported(live, policy)) idleAt = view.cibEpoch ?? "";
      else if (isIdle(view) && clock.monotonicMs() >= retryAt && (await upgrade(options, policy, view)))
        retryAt = clock.monotonicMs() + retryMs;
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

/**
 * Returns true once the CIB shows this agent's support. An agent does not announce it while its update can
 * still be rolled back.
 */
async function announce({ node, runner }: CibUpgraderOptions, live: XmlElement): Promise<boolean> {
  if (supportedRevision(live, node) === latestRevision) return true;
  if (!(await runner.units.isActive(agentUpdateUnit))) await runner.actions.announceRevision(latestRevision);
  return false;
}

function isSupported(live: XmlElement, { nodes }: MscsPolicy): boolean {
  return nodes.every(({ node }) => supportedRevision(live, node) === latestRevision);
}

/** A hold would delay any transition in progress, and Pacemaker does not probe during maintenance. */
function isIdle({ isMaintenance, hasQuorum, groups }: ClusterView): boolean {
  const isMoving = groups.some(
    ({ state, isPinned }) => state === "pending" || state === "unknown" || isPinned,
  );
  return hasQuorum && !isMaintenance && !isMoving;
}

/** Returns true if this agent attempted the upgrade. */
async function upgrade(options: CibUpgraderOptions, policy: MscsPolicy, view: ClusterView): Promise<boolean> {
  const { clock, log, runner } = options;
  // In revision 0 a failing fence device restarts forever. Only the upgrade stops that, so ignore pending
  // device actions.
  const devices = view.fencing.map(({ device }) => device);
  if ((await runner.actions.changing()).some((id) => !devices.includes(id))) return false;
  const isDue = (live: XmlElement) =>
    revisionOf(live) < latestRevision &&
    isSupported(live, policy) &&
    inspectCib(live, modelFor(live, policy)).isSamePolicy;
  const raised = (live: XmlElement) => withLatestRevision(live, policy);
  let isMine = false;
  await runner.edit((live) => {
    isMine = isDue(live) && !isHeld(live);
    if (!isMine) return live;
    return changesAgents(live, policy) ? withHold(live, clock.nowMs() + holdMs) : raised(live);
  });
  if (!isMine) return false;
  await waitInHold(options, isQuiet);
  await runner.edit((live) => (isHeld(live) && isQuiet(live) && isDue(live) ? raised(live) : live));
  await finish(options);
  const revision = revisionOf(await runner.cib());
  if (revision === latestRevision) log.info({ revision }, "upgraded the pair's configuration");
  else log.warn({ revision }, "could not upgrade the pair's configuration; will retry");
  return true;
}

/** Probes the members whose agent has changed, then removes the hold. */
async function finish(options: CibUpgraderOptions): Promise<void> {
  for (const id of outdatedMembers(await options.runner.cib())) await options.runner.actions.reprobe(id);
  await waitInHold(options, isProbed);
  await options.runner.edit(withoutHold);
}

async function waitInHold(
  { clock, runner }: CibUpgraderOptions,
  isReached: (live: XmlElement) => boolean,
): Promise<void> {
  const endsAt = clock.monotonicMs() + waitLimitMs;
  for (let live = await runner.cib(); isHeld(live) && !isReached(live); live = await runner.cib()) {
    if (clock.monotonicMs() >= endsAt) return;
    await sleep(clock, pollMs);
  }
}
