/** Commands, deployments, patch runs and drills on links that are late or drop. See docs/internals/simulation.md. */
import { errorText } from "@bulkhead/core/fleet";
import { expect, it } from "vitest";
import { ModelFleet, type Weather } from "./testing/late-reports/model-fleet.ts";
import { scenarios } from "./testing/late-reports/scenarios.ts";
import { World } from "./testing/late-reports/world.ts";

const entries = Object.entries(scenarios);
const weathers: Weather[] = ["late", "rough", "late", "rough", "released"];
const rounds = Number(
  process.env["ROUNDS"] ?? (process.env["BULKHEAD_LONG"] === "1" ? 100 : weathers.length),
);
const replayed = process.env["SEED"];
const seeds = replayed
  ? [Number(replayed)]
  : Array.from({ length: rounds * entries.length }, (_, seed) => seed);

function caseOf(seed: number) {
  const [name, scenario] = entries[seed % entries.length]!;
  return { seed, name, scenario, weather: weathers[Math.floor(seed / entries.length) % weathers.length]! };
}

async function simulate({ seed, scenario, weather }: ReturnType<typeof caseOf>): Promise<string[]> {
  const world = new World(seed);
  const fleet = new ModelFleet(world, weather);
  try {
    await world.run(fleet.start(), 30_000);
    await world.run(scenario(fleet), 600_000);
    expect(fleet.controller.errors).toEqual([]);
    return world.lines;
  } catch (cause) {
    const replay = `SEED=${seed} npx vitest run late-reports`;
    throw new Error(`${errorText(cause)}\nTo replay it with its log: ${replay}`, { cause });
  } finally {
    if (replayed) console.log([...world.lines, ...fleet.controller.errors].join("\n"));
  }
}

for (const one of seeds.map(caseOf))
  it(`seed ${one.seed}: ${one.name}, ${one.weather}`, async () => {
    await simulate(one);
  });

it.skipIf(replayed)("gives the same run for the same seed", async () => {
  const drill = caseOf(2 * entries.length - 1);
  expect(await simulate(drill)).toEqual(await simulate(drill));
});
