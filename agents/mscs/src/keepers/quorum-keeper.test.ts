/** A forced quorum yields to a node that has the vote of the witness. */
import { sampleView } from "@bulkhead/core/mscs/testing/sample";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { createQuorumKeeper } from "./quorum-keeper.ts";

/** Reloads of Corosync during some seconds without the vote of the witness. */
async function reloads(seconds: number, { isQuorumForced = true, isConnected = true }): Promise<number> {
  const view = sampleView({ isQuorumForced, witness: { votes: false, isTls: isConnected || null, why: null } });
  let [now, count] = [0, 0];
  const keep = createQuorumKeeper({
    clock: { monotonicMs: () => now },
    log: silentLogger,
    runner: { readAll: async () => view, reloadCorosync: async () => void (count += 1) },
  });
  for (; now <= seconds * 1000; now += 1000) await keep(view);
  return count;
}

it("ends it when the witness has withheld its vote for five seconds", async () => {
  expect(await reloads(4, {})).toBe(0);
  expect(await reloads(5, {})).toBe(1);
  expect(await reloads(60, { isConnected: false })).toBe(0);
  expect(await reloads(60, { isQuorumForced: false })).toBe(0);
});
