import { expect, it } from "vitest";
import type { PairOperation } from "../mscs/index.ts";
import { sampleGroupView, samplePair, sampleView } from "../mscs/testing/sample.ts";
import { pairNodeState } from "./fleet.ts";

it.each([
  ["running", "db-1", "draining"],
  ["running", "db-2", "out"],
  ["done", "db-1", "out"],
  ["timeout", "db-1", "out"],
] as const)("with a %s pause of %s, the empty node db-1 is %s", (state, name, standing) => {
  const view = sampleView({
    groups: [sampleGroupView({ owner: "db-2", resources: [] })],
    nodes: sampleView().nodes.map((one) =>
      one.name === "db-1" ? { ...one, state: "paused", pause: "drain" } : one,
    ),
  });
  const order = { verb: "pause", mode: "drain", object: { kind: "node", name } } as PairOperation["order"];
  const evidence = { view, reports: [{ node: "db-1" }], operations: [{ state, order }] };
  expect(pairNodeState(samplePair(), "db-1", evidence).standing).toBe(standing);
});
