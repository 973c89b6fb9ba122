/** Reloading Corosync ends a forced quorum. This module keeps the groups running across the reload. */

import { isOutvoted } from "@bulkhead/core/mscs";
import type { PacemakerRunner } from "@bulkhead/pacemaker";
import { sleep, type WaitContext, waitUntil } from "@bulkhead/runtime";

/** Pacemaker notices a quorum change within milliseconds. */
const noticeMs = 500;
const limitMs = 10_000;

type Tools = WaitContext & { runner: PacemakerRunner };

/**
 * Runs `reload` in maintenance mode, in which Pacemaker stops nothing. Then forces quorum again, unless a
 * second vote has arrived or the witness votes for the other node.
 */
export async function preserveQuorumDuring(tools: Tools, reload: () => Promise<void>): Promise<void> {
  const { runner } = tools;
  const { isMaintenance } = await runner.read();
  await runner.actions.setMaintenance(true);
  try {
    await reload();
  } finally {
    await regainQuorum(tools);
    if (!isMaintenance) await runner.actions.setMaintenance(false);
  }
}

async function regainQuorum(tools: Tools): Promise<void> {
  const { runner, clock } = tools;
  const quorum = await runner.quorum();
  const isAlone = quorum?.members.length === 1 && quorum.witnessVotes !== true;
  if (isAlone && isOutvoted(await runner.readAll())) return;
  if (isAlone) await runner.actions.forceQuorum();
  await sleep(clock, noticeMs);
  await waitUntil(tools, limitMs, async () => (await runner.read()).hasQuorum);
}
