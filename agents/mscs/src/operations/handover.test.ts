import { systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { Handover } from "./handover.ts";

const stops = [{ group: "sql", from: "db-1", to: "db-2" }];

it("holds each step until the controller answers, and keeps its notes", async () => {
  const handover = new Handover(systemClock, () => {});
  const asked = handover.hear({ say: "next" });
  const operation = (async () => [
    await handover.reach(stops),
    await handover.reach(stops),
    await handover.reach(null),
  ])();
  expect([
    await asked,
    await handover.hear({ say: "go" }),
    await handover.hear({ say: "stop", text: "busy" }),
  ]).toEqual([stops, stops, null]);
  void handover.hear({ say: "go", text: "Paused." });
  expect([await operation, handover.notes]).toEqual([[null, "busy", null], "Paused."]);
});

it("stops nothing if the controller goes silent", async () => {
  const handover = new Handover(systemClock, () => {});
  const objection = handover.reach(stops);
  await handover.hear({ say: "wait", limitMs: "1" });
  expect(await objection).toContain("Nothing was stopped");
});
