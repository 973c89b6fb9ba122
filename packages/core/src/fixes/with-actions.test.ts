import { expect, it } from "vitest";
import { withActions } from "./with-actions.ts";

const db = { kind: "resource", cluster: "data", group: "sql", resource: "db" } as const;

it.each([
  [
    "If that cannot be fixed, copy it again with: bulkhead mscs recopy data:sql/db",
    "If that cannot be fixed, copy it again.",
  ],
  [
    "If it is powered off, run: bulkhead mscs confirm-off data:db-1",
    "If it is powered off, confirm that db-1 is off.",
  ],
  [
    "Correct the hook, then run bulkhead wlbs reload web:web-1.",
    "Correct the hook, then reload policy of web-1.",
  ],
])("shows %j without the command beside its button", (message, advice) => {
  const { repair } = withActions(`${message.replace(/\.$/, "")}.`, [
    { ...db, verb: "recopy" },
    { kind: "node", verb: "confirmOff", cluster: "data", node: "db-1" },
    { kind: "host", verb: "reload", cluster: "web", host: "web-1" },
  ]);
  expect(repair?.advice).toBe(advice);
});

it("makes no button of a command that a message quotes", () => {
  const start = { kind: "host", verb: "start", cluster: "web", host: "web-1" } as const;
  const quoted = "bad reply: run bulkhead mscs confirm-off data:db-1 --yes.";
  expect(
    withActions(`${quoted} When it is ready, run bulkhead wlbs start web:web-1.`, [start]).repair,
  ).toEqual({
    advice: `${quoted} When it is ready, start web-1.`,
    actions: [start],
  });
});
