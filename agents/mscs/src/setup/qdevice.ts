/**
 * Supervises corosync-qdevice and raises its priority. It exits if the witness does not support TLS yet, and
 * nothing else restarts it, not even after an update of Corosync, so the pair would be one vote short indefinitely. It also reads its settings only
 * at startup, but restarting it on a lone node would lose quorum and stop the groups. A node without quorum
 * can restart it safely.
 */
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { type QuorumState, raiseDaemonPriority, runningDaemons } from "@bulkhead/pacemaker";
import type { SetupTools } from "./bring-up.ts";

const periodMs = 15_000;

interface QdeviceWatch {
  lastCheckMs: number;
  isRestartDue: boolean;
}
const watches = new WeakMap<SetupTools["runner"], QdeviceWatch>();

const livesOnVote = ({ quorate, members }: QuorumState): boolean => quorate && members.length < 2;

/** Corosync would expire the vote after the new timeout at once, while qdevice renews it at the old rate until its restart. */
export async function refuseExpiringVote({ runner }: SetupTools, policy: MscsPolicy): Promise<void> {
  const intervalMs = policy.witness && (await runner.qdevice())?.voteIntervalMs;
  if (!intervalMs || intervalMs < policy.tokenMs) return;
  const quorum = await runner.quorum();
  if (quorum === null || !livesOnVote(quorum)) return;
  throw new Error(
    `The shorter timing would stop the groups of pair ${policy.cluster}, because this node runs alone and would lose the witness's vote. Start the other node first, or keep the previous timing.`,
  );
}

/**
 * Restarts qdevice now if that cannot lose quorum. Otherwise waits until both nodes are members or this node
 * has no quorum.
 */
export async function restartQdevice(tools: SetupTools): Promise<void> {
  const state = stateOf(tools);
  const quorum = await tools.runner.quorum();
  state.isRestartDue = quorum === null || livesOnVote(quorum);
  if (state.isRestartDue) tools.log.info({}, "corosync-qdevice will be restarted when both nodes are up");
  else await tools.runner.units.restart("corosync-qdevice");
}

/**
 * Call this often; it limits its own check rate. Does nothing if no policy has been applied (`policy` is
 * null).
 */
export async function superviseQdevice(
  tools: SetupTools,
  policy: MscsPolicy | null,
  running = runningDaemons,
): Promise<void> {
  const now = tools.clock.monotonicMs();
  const state = stateOf(tools);
  if (policy === null || policy.witness === null) return;
  if (now - state.lastCheckMs < periodMs) return;
  state.lastCheckMs = now;
  const [corosync, device] = await running(["corosync", "corosync-qdevice"]);
  if (corosync?.running !== true) return;
  if (device?.running !== true) return startStoppedQdevice(tools);
  if (policy.engine === "adopted") return;
  raiseDaemonPriority(device);
  if (state.isRestartDue) await restartQdevice(tools);
}

async function startStoppedQdevice({ runner, log }: SetupTools): Promise<void> {
  // The quorum keeper starts it when a forced quorum ends.
  if ((await runner.forcedQuorum())?.isVoteSuspended) return;
  log.warn({}, "corosync-qdevice is not running; starting it");
  await runner.units.start("corosync-qdevice").catch((error: unknown) => {
    log.warn({ problem: String(error) }, "corosync-qdevice failed to start");
  });
}

function stateOf({ runner }: SetupTools): QdeviceWatch {
  const known = watches.get(runner);
  if (known !== undefined) return known;
  const fresh = { lastCheckMs: Number.NEGATIVE_INFINITY, isRestartDue: false };
  watches.set(runner, fresh);
  return fresh;
}
