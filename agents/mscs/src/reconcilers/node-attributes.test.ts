import { sampleView } from "@bulkhead/core/mscs/testing/sample";
import { type Clock, silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { createAttributeRestorer } from "./node-attributes.ts";

it("rewrites the attributes once the node has rejoined, until that succeeds", async () => {
  let now = 0;
  const attempts: number[] = [];
  const rewriteAttributes = async () => {
    if (attempts.push(now) === 1) throw new Error("Not connected");
  };
  const clock = { monotonicMs: () => now } as Clock;
  const restorer = createAttributeRestorer({
    node: "db-1",
    clock,
    log: silentLogger,
    actions: { rewriteAttributes },
  });
  const rejoining = sampleView({ nodes: [{ name: "db-1", state: "down", pause: null }] });
  for (; now < 60_000; now += 1000) {
    if (now === 10_000) restorer.schedule();
    await restorer.restore(now > 11_000 && now < 20_000 ? rejoining : sampleView());
  }
  expect(attempts).toEqual([20_000, 23_000]);
});
