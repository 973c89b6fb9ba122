import type { Place, ProblemCode } from "@bulkhead/core/problems";
import { expect, test } from "vitest";
import { sampleProblem } from "../states/testing/sample-fleet.ts";
import { problemLink, problemRole } from "./problem-display.ts";

const web: Place = { kind: "wlbs", name: "web" };
const data: Place = { kind: "mscs", name: "data" };

test.each<[ProblemCode, Place, string, string]>([
  ["host-lost", web, "warn", "/services/wlbs?cluster=web"],
  ["host-not-reporting", web, "unknown", "/services/wlbs?cluster=web"],
  ["host-draining", web, "active", "/services/wlbs?cluster=web"],
  ["policy-refused", web, "bad", "/machines?node=db-1"],
  ["group-failed", data, "bad", "/services/mscs?cluster=data"],
  ["config-drift", data, "warn", "/services/mscs?cluster=data&view=setup"],
  ["node-unclean", data, "unknown", "/services/mscs?cluster=data&view=quorum"],
  ["fence-failed", data, "bad", "/services/mscs?cluster=data&view=quorum"],
  ["not-protected", data, "bad", "/services/mscs?cluster=data&view=quorum"],
  ["node-not-reporting", { kind: "node", name: "db-1" }, "unknown", "/machines?node=db-1"],
  ["wall-both-services", { kind: "wall", name: "wall" }, "bad", "/machines?node=db-1"],
  ["audit-log-altered", { kind: "audit", name: "audit" }, "bad", "/audit?show=targets"],
  ["contact-failing", { kind: "controller", name: "ctl" }, "bad", "/settings?page=contacts"],
])("%s has its color and link", (code, place, ...expected) => {
  const problem = sampleProblem(code, place, { nodes: ["db-1"] });
  expect([problemRole(problem), problemLink(problem).href]).toEqual(expected);
  expect(problemRole({ ...problem, isPlanned: true })).toBe("off");
});
