import type { InventoryReport, StatusReport, ToController } from "@bulkhead/protocol";
import { silentLogger } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, it } from "vitest";
import { Reporter } from "./reporter.ts";

const settle = async (): Promise<void> => {
  for (let turn = 0; turn < 10; turn++) await Promise.resolve();
};

it("reports a state change promptly, and metrics once a second however often they change", async () => {
  const clock = new ManualClock();
  const sent: ToController[] = [];
  let status: StatusReport = { service: "witness", witness: { running: true, lastError: "0 votes" } };
  const reporter = new Reporter({
    clock,
    log: silentLogger,
    send: (frame) => sent.push(frame) > 0,
    inventoryPeriodMs: 1_000_000,
    readInventory: () => Promise.reject(new Error("unused in this test")),
    addresses: () => "",
    stamp: () => null,
    status: () => status,
  });
  await settle();
  const told = () => sent.splice(0).filter(({ type }) => type === "status").length;
  expect(told()).toBe(1);
  for (let tenth = 1; tenth <= 100; tenth++) {
    status = { service: "witness", witness: { running: true, lastError: `${tenth} votes` } };
    reporter.statusChanged();
    clock.turn(100);
    await settle();
  }
  const count = told();
  expect(count).toBeGreaterThanOrEqual(9);
  expect(count).toBeLessThanOrEqual(13);
  status = { service: "witness", witness: { running: false, lastError: null } };
  reporter.statusChanged();
  clock.turn(100);
  await settle();
  expect(told()).toBe(1);
  await reporter.stop();
});

it.each([100, 500, 750])("keeps its period if a metric changes %i ms after a report", async (changeMs) => {
  const clock = new ManualClock();
  const start = clock.nowMs();
  const sentAt: number[] = [];
  const reporter = new Reporter({
    clock,
    log: silentLogger,
    send: () => sentAt.push(clock.nowMs() - start) > 0,
    inventoryPeriodMs: 1_000_000,
    readInventory: () => Promise.reject(new Error("unused in this test")),
    addresses: () => "",
    stamp: () => null,
    status: () => ({ service: "witness", witness: { running: true, lastError: `${clock.nowMs()} votes` } }),
  });
  for (let ms = 0; ms < 2_000; ms += 50) {
    await settle();
    if (ms === changeMs) reporter.statusChanged();
    clock.turn(50);
  }
  expect(sentAt).toEqual([0, 1_000, 2_000]);
  await reporter.stop();
});

it("reports a new address within a second, and reads the inventory only then", async () => {
  const clock = new ManualClock();
  const read: string[] = [];
  let addresses = "10.0.0.1";
  const reporter = new Reporter({
    clock,
    log: silentLogger,
    send: () => true,
    inventoryPeriodMs: 1_000_000,
    readInventory: async () => {
      read.push(addresses);
      return {} as InventoryReport;
    },
    addresses: () => addresses,
    stamp: () => null,
    status: () => ({ service: "none" }),
  });
  for (const now of ["10.0.0.1", "10.0.0.1", "10.0.0.2"]) {
    await settle();
    addresses = now;
    clock.turn(1_000);
  }
  await settle();
  expect(read).toEqual(["10.0.0.1", "10.0.0.2"]);
  await reporter.stop();
});
