import { expect, test } from "vitest";
import { movedUrl } from "./console-redirects.ts";

test.each([
  ["/alerts?incident=a%20b", "/incidents?incident=a%20b"],
  ["/nodes/", "/machines"],
  ["/nodes/patch?job=1", "/changes?job=1"],
  ["/deployments?new", "/changes?new"],
  ["/readiness?drill=1", "/changes?drill=1"],
  ["/load-balancing", "/services"],
  ["/load-balancing?cluster=web&view=rules", "/services/wlbs?cluster=web&view=rules"],
  ["/failover?cluster=data&view=what-if", "/readiness/what-if?cluster=data&view=what-if"],
  ["/readiness?name=web", null],
  ["/services", null],
  ["//nodes", null],
])("%s leads to %s", (url, expected) => {
  expect(movedUrl(url)).toBe(expected);
});
