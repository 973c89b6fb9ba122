import type { Firewall, Tier } from "@bulkhead/core/firewall";
import { type Clock, createHealth, createLogger } from "@bulkhead/runtime";
import { expect, test, vi } from "vitest";
import { watchFirewall } from "./firewall-watch.ts";

test("warns with the fix while a required port is blocked, and checks less often otherwise", async () => {
  let nowMs = 0;
  let service: "none" | Tier = "none";
  let isOpen = false;
  let ports: number[] = [];
  const firewall: Firewall = {
    name: "ufw",
    isOpen: ({ first }) => isOpen && first !== 5433,
    changesFor: (closed) => ({ now: closed.map(({ first }) => `open ${first}`), boot: [] }),
  };
  const read = vi.fn(() => Promise.resolve(firewall));
  const clock: Clock = { nowMs: () => nowMs, monotonicMs: () => nowMs, after: () => () => undefined };
  const health = createHealth({ nowMs: () => nowMs, onChange: () => undefined });
  const log = createLogger({ name: "test", level: "silent" });
  const watch = watchFirewall({
    clock,
    log,
    health,
    service: () => service,
    replicationPorts: () => ports,
    read,
  });
  const warningsAfter = async (passedMs: number): Promise<string[]> => {
    nowMs += passedMs;
    watch.nudge();
    // Wait for the run that just started.
    await new Promise((resolve) => setTimeout(resolve, 5));
    return health.warnings().map(({ text }) => text);
  };
  expect(await warningsAfter(0)).toEqual([]);
  expect(read).not.toHaveBeenCalled();

  service = "witness";
  expect(await warningsAfter(30_000)).toEqual([
    "This machine's firewall, ufw, blocks TCP 5403, which a witness needs. Run as root: open 5403",
  ]);
  isOpen = true;
  expect(await warningsAfter(30_000)).toEqual([]);
  expect(await warningsAfter(30_000)).toEqual([]);
  expect(read).toHaveBeenCalledTimes(2);
  isOpen = false;
  expect(await warningsAfter(10 * 60_000)).toHaveLength(1);

  service = "mscs";
  isOpen = true;
  expect(await warningsAfter(30_000)).toEqual([]);
  ports = [5432, 5433];
  expect(await warningsAfter(30_000)).toEqual([
    "This machine's firewall, ufw, blocks TCP 5433, which a pair node needs. Run as root: open 5433",
  ]);
  await watch.stop();
});
