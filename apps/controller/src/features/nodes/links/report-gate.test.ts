import { ReportShortener } from "@bulkhead/protocol";
import { expect, it } from "vitest";
import { wlbsStatus } from "../../../testing/statuses.ts";
import { ReportGate } from "./report-gate.ts";

type Change = Parameters<typeof wlbsStatus>[0];

const frame = (at: number, change: Change = {}) =>
  JSON.stringify({ type: "status", at, status: wlbsStatus(change) });

it("keeps the last report whole, whether it is longer or shorter than the one before", () => {
  const gate = new ReportGate();
  for (const text of ["short", "Zürich ".repeat(500), "é"]) {
    gate.keep(text);
    expect(gate.kept).toBe(text);
  }
});

it("gives a short report in full, and lets news of its agent through at once", () => {
  const [gate, agent] = [new ReportGate(), new ReportShortener()];
  expect(
    gate.take('{"type":"changes","at":1,"positions":[],"values":[]}'),
    "nothing came before it",
  ).toBeNull();
  expect(gate.take(agent.shorten(frame(1)))).toBeNull();
  expect(gate.take(agent.shorten(frame(2, { openConnections: 7 })))?.sentAt).toBe(2);
  expect(gate.kept).toBe(frame(2, { openConnections: 7 }));
  expect(gate.take(agent.shorten(frame(3, { leaseAlive: false })))).toBeNull();
  expect(gate.kept).toBe(frame(3, { leaseAlive: false }));
});
