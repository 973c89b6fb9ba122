import { expect, it, vi } from "vitest";
import { BackupMonitor } from "./monitor.ts";

const mscs = { cluster: "data", nodes: [], groups: [{ name: "sql", resources: [{ type: "postgresql" }] }] };
const service = { id: "data/sql", name: "sql", state: "up", nodes: [{ node: "db-1", share: 1 }] };

it("stops trusting the last result when the owner has not answered for 15 minutes", async () => {
  let now = 0;
  const command = vi.fn();
  const backups = new BackupMonitor({
    fleetCache: { applied: { plan: { policies: { "db-1": { service: "mscs", mscs } } } } },
    live: { get: () => ({ inventory: {} }) },
    clock: { monotonicMs: () => now, nowMs: () => now },
    feed: { notify() {} },
    hub: { command },
    monitor: { of: () => [service] },
  } as never);
  const good = { code: "ok", message: "", data: { result: "ok", at: 0, text: "" } };
  const bad = { code: "failed", message: "too many clients" };
  const states = [];
  for (const answer of [good, bad, bad, good, bad, bad, bad, good]) {
    now += 600_000;
    command.mockResolvedValue(answer);
    await backups.inspect("data");
    states.push(backups.withBackups([service as never])[0]?.backup?.state);
  }
  expect(states).toEqual(["ok", "ok", "ok", "ok", "ok", "ok", "unreadable", "ok"]);
});
