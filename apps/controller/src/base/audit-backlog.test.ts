import type { AuditEvent } from "@bulkhead/core/audit";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it, vi } from "vitest";
import { ManualClock } from "../testing/manual-clock.ts";
import { AuditBacklog } from "./audit-backlog.ts";

function setUp() {
  const written: string[] = [];
  let isAway = false;
  const append = async (...events: AuditEvent[]) => {
    if (isAway) throw new Error("no answer");
    written.push(...events.map(({ action }) => action));
  };
  const clock = new ManualClock();
  // Only `append` is used.
  const db = { audit: { append } } as unknown as ConstructorParameters<typeof AuditBacklog>[0]["db"];
  const lost = vi.fn();
  const backlog = new AuditBacklog({ db, clock, log: { ...silentLogger, error: lost } });
  const add = (action: string) =>
    backlog.add({
      at: 1,
      actor: { kind: "node", id: "web-1", name: "web-1" },
      action,
      object: { kind: "node", name: "web-1" },
      outcome: "done",
      detail: {},
    });
  return { backlog, clock, add, written, lost, setAway: (value: boolean) => void (isAway = value) };
}

it("keeps events while the database does not take them, and their order", async () => {
  const { backlog, clock, add, written, lost, setAway } = setUp();
  setAway(true);
  add("first");
  add("second");
  await expect.poll(() => clock.turn(1_000)).toBeUndefined();
  expect(written).toEqual([]);
  setAway(false);
  add("third");
  await vi.waitFor(() => {
    clock.turn(1_000);
    expect(written).toEqual(["first", "second", "third"]);
  }, 20_000);
  await backlog.settled();
  expect(lost).not.toHaveBeenCalled();
});

it("ends without a database, and says what it has lost", async () => {
  const { backlog, clock, add, lost, setAway } = setUp();
  setAway(true);
  add("first");
  const end = backlog.settled();
  await vi.waitFor(() => {
    clock.turn(1_000);
    expect(lost).toHaveBeenCalledOnce();
  }, 20_000);
  clock.turn(1_000);
  await end;
});
