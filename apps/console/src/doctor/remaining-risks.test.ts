import type { Risk } from "@bulkhead/core/doctor/risk";
import { expect, test } from "vitest";
import { readyStamp, remainingRisks } from "./remaining-risks.ts";

const risk = (id: string, change: object = {}) =>
  ({ id, severity: "serious", source: "check", acceptance: null, ...change }) as Risk;

test("the steps are the serious risks that are neither accepted nor live problems, with buttons first", () => {
  const risks = [
    risk("manual"),
    risk("accepted", { acceptance: {} }),
    risk("problem", { source: "problem" }),
    risk("warning", { severity: "warning" }),
    risk("button", { repair: { advice: null, actions: [] } }),
  ];
  expect(remainingRisks({ risks }).map(({ id }) => id)).toEqual(["button", "manual"]);
});

test("a green report is not reused on another day, by another user, or with another service", () => {
  const [web, sql] = [{ id: "web/http" }, { id: "data/sql" }];
  const stamp = readyStamp("ada", [web, sql], 0);
  expect(readyStamp("ada", [sql, web], 60_000)).toBe(stamp);
  const others = [
    readyStamp("ada", [web, sql], 86_400_000),
    readyStamp("bob", [web, sql], 0),
    readyStamp("ada", [web], 0),
  ];
  expect(others).not.toContain(stamp);
});
