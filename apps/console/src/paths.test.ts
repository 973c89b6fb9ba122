/** URLs must stay stable, because bookmarks and audit links depend on them. */
import { expect, test } from "vitest";
import {
  auditPath,
  deploymentPath,
  mscsPath,
  mscsViewPath,
  resourceFormPath,
  safeNext,
  signInPath,
  whatIfPath,
  wlbsPath,
  wlbsViewPath,
} from "./paths.ts";

test("names are escaped", () => {
  expect([
    wlbsPath("web"),
    mscsPath("a&b"),
    deploymentPath("1"),
    auditPath({ text: "web 1", person: "" }),
    signInPath("/machines?node=x"),
  ]).toEqual([
    "/services/wlbs?cluster=web",
    "/services/mscs?cluster=a%26b",
    "/changes?id=1",
    "/audit?text=web+1",
    "/sign-in?next=%2Fmachines%3Fnode%3Dx",
  ]);
});

test("each cluster tab has its own URL, and the first tab uses the plain one", () => {
  expect(wlbsViewPath("web", "hosts")).toBe("/services/wlbs?cluster=web");
  expect(wlbsViewPath("web", "rules", "a b")).toBe("/services/wlbs?cluster=web&view=rules&rule=a%20b");
});

test("pair tabs and forms have their own URLs", () => {
  expect(mscsViewPath("data", "groups")).toBe("/services/mscs?cluster=data");
  expect(mscsViewPath("data", "quorum")).toBe("/services/mscs?cluster=data&view=quorum");
  expect(resourceFormPath("data", "sql", "ip")).toBe(
    "/services/mscs/edit?what=resource&cluster=data&group=sql&resource=ip",
  );
  expect(whatIfPath({ plan: "p 1" })).toBe("/readiness/what-if?plan=p%201");
});

test.each([
  ["/machines", "/machines"],
  ["//elsewhere.example", "/"],
  ["/\\elsewhere.example", "/"],
  ["https://elsewhere.example", "/"],
  [null, "/"],
])("the redirect after sign-in stays on this origin: %s", (next, expected) => {
  expect(safeNext(next)).toBe(expected);
});
