import { expect, test } from "vitest";
import { connectionsToClose } from "./shorten-drains.ts";
import { sampleRule } from "./testing/sample.ts";
import type { RuleView, WlbsStatus } from "./types.ts";

const rules = [
  sampleRule(2, { name: "events", startPort: 80, endPort: 80, drainIdleS: 5 }),
  sampleRule(2, { name: "shell", startPort: 22, endPort: 22 }),
];
const idle = [80, 22, 9000].flatMap((localPort) =>
  [4999, 5000].map((idleMs) => ({
    vip: "10.0.0.100",
    localPort,
    address: "192.0.2.1",
    port: 40_000,
    idleMs,
  })),
);

function closed(state: WlbsStatus["state"], change: Partial<RuleView> = {}) {
  const view = { state: "enabled", health: "healthy", ownedCount: 0, openConnections: 2, ...change };
  const status = { state, rules: rules.map(({ name }) => ({ name, ...view }) as RuleView) };
  return connectionsToClose(rules, status, idle).map(({ localPort, idleMs }) => [localPort, idleMs]);
}

test.each([
  ["draining", {}],
  ["converged", { state: "draining" }],
  ["converged", { health: "failing" }],
] as const)("a %s host with %j closes only what has reached its own rule's limit", (state, change) => {
  expect(closed(state, change)).toEqual([[80, 5000]]);
});

test.each([
  ["converged", {}],
  ["draining", { ownedCount: 1 }],
  ["converged", { health: "failing", ownedCount: 2048 }],
] as const)("a %s host with %j closes nothing", (state, change) => {
  expect(closed(state, change)).toEqual([]);
});
