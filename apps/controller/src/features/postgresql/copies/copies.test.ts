import { recoveredName } from "@bulkhead/core/mscs/database-text";
import { expect, it } from "vitest";
import { admin, DatabaseRig, sql } from "../testing/database-rig.ts";

const request = { ...sql, at: null, hours: 2 };
const recovery = { ...sql, database: "app", table: "orders", as: "orders_recovered" };
const text = (answer: unknown) => JSON.stringify(answer);

it("starts one copy, shows its password only on an audited request, and removes it", async () => {
  const rig = await DatabaseRig.open();
  expect(text(await rig.api.recover(admin, recovery))).toContain("It has no copy");
  const started = await rig.api.copy(admin, request);
  expect(text(await rig.api.copy(admin, request))).toContain("It must wait for");
  await rig.pass(1);
  await rig.restart();
  expect((await rig.end(started)).message).toContain("The copy runs on witness-1 until");
  expect(text(await rig.api.copy(admin, request))).toContain("already has a copy");
  expect(await rig.api.copyLogin(admin, sql)).toMatchObject({
    uri: "postgresql://bulkhead_copy:c0ffee@192.0.2.3:5406/postgres?sslmode=require&channel_binding=require",
  });
  const recovering = await rig.api.recover(admin, recovery);
  expect(text(await rig.api.removeCopy(admin, sql))).toContain("It must wait for");
  expect((await rig.end(recovering)).state).toBe("done");
  expect(text([await rig.api.getCopy(sql), rig.events, rig.stored("database")])).not.toContain("c0ffee");
  expect([await rig.api.removeCopy(admin, sql), rig.pair.copy, rig.errors]).toEqual([null, null, []]);
  const done = rig.events.filter(({ outcome, actor }) => outcome === "done" && actor.name === admin.name);
  expect(done.map(({ action }) => action)).toEqual([
    "database.copy",
    "database.copy-login",
    "database.recover",
    "database.remove-copy",
  ]);
});

it("starts a copy while both nodes are down", async () => {
  const rig = await DatabaseRig.open();
  for (const node of ["db-1", "db-2"]) rig.pair.kill(node);
  expect((await rig.end(await rig.api.copy(admin, request))).state).toBe("done");
  expect(text(await rig.api.recover(admin, recovery))).toContain("no running primary");
});

it("removes a copy that has failed, and refuses a time in the future", async () => {
  const rig = await DatabaseRig.open();
  expect(text(await rig.api.copy(admin, { ...request, at: rig.clock.nowMs() + 1 }))).toContain(
    "is in the future",
  );
  rig.pair.failing.add("prepare-copy");
  expect((await rig.end(await rig.api.copy(admin, request))).state).not.toBe("done");
  expect(rig.pair.asked).toContain("removeCopy witness-1");
});

it.each([
  [null, "app_recovered"],
  ["Sales.Orders", "orders_recovered"],
  ['sales."Old.Orders"', "Old.Orders_recovered"],
])("names %s %s", (table, name) => expect(recoveredName("app", table)).toBe(name));
