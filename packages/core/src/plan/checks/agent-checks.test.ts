/** Agents reject a policy with unknown fields, so the plan catches that before any node does. */
import { expect, test } from "vitest";
import { render } from "../../fleet/index.ts";
import { changedFleet, pairOf } from "../testing/mscs-change.ts";
import type { InventoryNode } from "../types.ts";
import { checkAgents } from "./agent-checks.ts";

function refusals(follow: object, second: Partial<InventoryNode>) {
  const { intent, inventory } = changedFleet((fleet, { nodes }) => {
    for (const { resources } of Object.values(pairOf(fleet).groups))
      resources.push({ ...resources[0], name: "pg", type: "replicatedPostgresql", follow } as never);
    for (const node of nodes) Object.assign(node, { agentLevel: 2 }, node.name === "db-2" && second);
  });
  return checkAgents(intent, inventory).map(render);
}

const newer = { leaveBehind: ["slot:old"] };

test("a field of a higher level is refused until the online nodes are updated", () => {
  expect(refusals(newer, {})).toEqual([]);
  expect(refusals(newer, { agentLevel: 1 })).toMatchObject([
    {
      rule: "B-agent",
      objects: [{ name: "db-2" }],
      cure: expect.stringContaining("bulkhead nodes update db-2"),
    },
  ]);
});

test("an older agent blocks no other plan", () => expect(refusals({}, { agentLevel: 1 })).toEqual([]));

test("an offline node does not count", () =>
  expect(refusals(newer, { agentLevel: 1, online: false })).toEqual([]));
