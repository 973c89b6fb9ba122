/** The database's node loses power under a writer, while a watcher outside the nodes looks for a second owner. */
import { expect, it } from "vitest";
import { faults } from "../faults/faults.ts";
import { runRound } from "../faults/round.ts";
import { hasBroker } from "../fleet.ts";
import { tiers } from "../system.ts";

it.skipIf(!tiers.includes("back"))(
  "fails over after a power loss, with every commit and one writer",
  async () => {
    const power = faults.find(({ name }) => name === "power")!;
    const result = await runRound(power, { round: 1, hasQueue: await hasBroker() });
    expect(result.problems).toEqual([]);
    expect(result.after).not.toBe(result.owner);
    expect(result.writes).toBeGreaterThan(0);
  },
);
