/**
 * Ends a forced quorum when the other node or the witness is back: restores the witness's vote and starts
 * corosync-qdevice. All state is read from Corosync, so a restarted agent continues.
 */

import { errorText } from "@bulkhead/core/fleet";
import type { ClusterView } from "@bulkhead/core/mscs";
import { tryConnect } from "@bulkhead/net";
import { waitUntil } from "@bulkhead/runtime";
import type { SetupTools } from "../setup/bring-up.ts";
import { preserveQuorumDuring } from "../setup/forced-quorum.ts";

const periodMs = 2_000;
const connectTimeoutMs = 1_000;
/** Maximum time from starting corosync-qdevice to receiving the vote. */
const voteMs = 10_000;
/** Delay after a witness accepted connections but did not vote, for example because of a bad certificate. */
const backoffMs = 60_000;

type Tools = Pick<SetupTools, "runner" | "clock" | "log" | "isStopped"> & {
  corosyncConf: Pick<SetupTools["corosyncConf"], "exclusively">;
};

/** Call the returned function on every view. It never rejects. */
export function createQuorumRestorer(tools: Tools, probe = tryConnect) {
  const { runner, clock, log } = tools;
  let mayBeForced = true;
  let wasIncomplete = false;
  let checkAt = 0;
  let askWitnessAt = 0;

  async function check(): Promise<void> {
    const forcing = await runner.forcedQuorum();
    mayBeForced = forcing?.isVoteSuspended ?? true;
    const quorum = forcing?.isVoteSuspended ? await runner.quorum() : null;
    // Forcing quorum takes two steps. If it is incomplete on two consecutive checks, the agent was killed
    // between them.
    const isAbandoned = wasIncomplete && quorum?.isForced === false;
    wasIncomplete = quorum?.isForced === false;
    if (forcing === null || quorum === null) return;
    const { witness } = forcing;
    if (quorum.members.length > 1 || isAbandoned) return restoreVotes(tools, witness !== null);
    if (!quorum.isForced || witness === null || clock.monotonicMs() < askWitnessAt) return;
    if ((await probe(witness, connectTimeoutMs)) !== "taken") return;
    askWitnessAt = clock.monotonicMs() + backoffMs;
    await preserveQuorumDuring(tools, async () => {
      await restoreVotes(tools, true);
      if (await waitUntil(tools, voteMs, async () => (await runner.quorum())?.quorate === true))
        askWitnessAt = 0;
    });
  }

  return async (view: ClusterView): Promise<void> => {
    mayBeForced ||= !view.hasQuorum || view.isQuorumForced === true;
    if (!mayBeForced || clock.monotonicMs() < checkAt) return;
    checkAt = Number.POSITIVE_INFINITY;
    await tools.corosyncConf
      .exclusively(check)
      .catch((error: unknown) => log.error({ error: errorText(error) }, "cannot end the forced quorum"));
    checkAt = clock.monotonicMs() + periodMs;
  };
}

async function restoreVotes({ runner, log }: Tools, hasWitness: boolean): Promise<void> {
  log.info({}, "ending the forced quorum");
  await runner.reloadCorosync();
  if (hasWitness) await runner.units.restart("corosync-qdevice");
}
