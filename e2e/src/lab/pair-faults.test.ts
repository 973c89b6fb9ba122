/**
 * Runs faults of the matrix (docs/internals/lab.md). No resource may be active on both nodes, no acknowledged write may be lost, and the
 * groups must recover. `npm run faults:mscs` runs all faults, several times each.
 */
import { beforeEach, describe, expect, it } from "vitest";
import { faults } from "../faults/faults.ts";
import { runRound } from "../faults/round.ts";
import { hasBroker } from "../fleet.ts";
import { resetLab } from "../reset.ts";
import { tiers } from "../system.ts";

/** Longer than all waits of a round together, so that a failed round lists its problems. */
const timeout = 720_000;

async function survive(name: string): Promise<void> {
  const fault = faults.find((item) => item.name === name);
  if (fault === undefined) throw new Error(`Unknown fault '${name}'.`);
  const result = await runRound(fault, { round: 1, hasQueue: await hasBroker() });
  const { owner, after, outageMs, writes, messages, looks } = result;
  console.log(
    `${fault.what}: ${owner} -> ${after}, ${outageMs} ms without a committed row; ${writes} rows, ${messages} messages, ${looks} polls`,
  );
  expect(result.problems).toEqual([]);
}

describe.skipIf(!tiers.includes("back"))("pair faults", { timeout }, () => {
  beforeEach(resetLab);

  it.each(["cut-all", "freeze"])("%s", survive);
  it.each(["postgres"])("%s", { tags: "long" }, survive);
});
