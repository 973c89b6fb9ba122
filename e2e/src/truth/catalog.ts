/** All scenarios of `npm run bench:truth`. */
import { doubleFaults } from "./double-faults.ts";
import { outsideScenarios } from "./outside-scenarios.ts";
import { insideScenarios, type Scenario } from "./scenarios.ts";

export const scenarios: readonly Scenario[] = [...insideScenarios, ...outsideScenarios, ...doubleFaults];

export function scenarioNamed(name: string): Scenario {
  const scenario = scenarios.find((item) => item.name === name);
  if (scenario !== undefined) return scenario;
  throw new Error(
    `Unknown scenario "${name}". Choose from: ${scenarios.map((item) => item.name).join(", ")}.`,
  );
}
