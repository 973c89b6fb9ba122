import { ReportShortener } from "@bulkhead/protocol";
import { expect, it } from "vitest";
import { ruleView, wlbsStatus } from "../../../testing/statuses.ts";
import { ReportGate } from "./report-gate.ts";

type Change = Parameters<typeof wlbsStatus>[0];

const frame = (at: number, change: Change = {}) =>
  JSON.stringify({ type: "status", at, status: wlbsStatus(change) });

it("lets a report through when it says something new, and not when only figures differ", () => {
  const gate = new ReportGate();
  expect(gate.sameSince(frame(1), 0)).toBeNull();
  expect(gate.sameSince(frame(2, { openConnections: 7 }), 1_000)).toBe(2);
  // Its state is seen at once, the rest within a second.
  expect(gate.sameSince(frame(3, { leaseAlive: false }), 1_100)).toBe(3);
  expect(gate.sameSince(frame(4, { leaseAlive: false, state: "draining" }), 1_200)).toBeNull();
  expect(gate.sameSince(frame(5, { state: "draining" }), 1_300)).toBe(5);
  expect(gate.sameSince(frame(6, { state: "draining" }), 2_200)).toBeNull();
  expect(gate.sameSince(JSON.stringify({ type: "event" }), 2_300)).toBeNull();
});

it("lets every change of a probe's verdict through", () => {
  const gate = new ReportGate();
  for (const [at, health] of (["healthy", "failing", "healthy"] as const).entries())
    expect(gate.sameSince(frame(at, { rules: [ruleView({ health })] }), at)).toBeNull();
});

it("keeps the last report whole, whether it is longer or shorter than the one before", () => {
  const gate = new ReportGate();
  for (const text of ["short", "Zürich ".repeat(500), "é"]) {
    gate.keep(text);
    expect(gate.kept).toBe(text);
  }
});

it("gives a short report in full, and lets news of its agent through at once", () => {
  const [gate, agent] = [new ReportGate(), new ReportShortener()];
  gate.expectShortReports();
  expect(gate.take('{"type":"figures","at":1,"changed":""}', 0), "nothing came before it").toBeNull();
  expect(gate.take(agent.shorten(frame(1)), 0)).toBeNull();
  expect(gate.take(agent.shorten(frame(2, { openConnections: 7 })), 10)?.sentAt).toBe(2);
  expect(gate.kept).toBe(frame(2, { openConnections: 7 }));
  expect(gate.take(agent.shorten(frame(3, { leaseAlive: false })), 20)).toBeNull();
  expect(gate.kept).toBe(frame(3, { leaseAlive: false }));
});

it("expands the short report of a released agent, whose positions count runs of digits", () => {
  const gate = new ReportGate();
  gate.take('{"type":"status","at":1,"node":"web-1","open":5,"load":0.25}', 0);
  expect(gate.take('{"type":"figures","at":2,"changed":"0=2 2=70 3=1.5"}', 10)?.sentAt).toBe(2);
  expect(gate.kept).toBe('{"type":"status","at":2,"node":"web-1","open":70,"load":1.5}');
});
