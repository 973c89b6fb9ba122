import { expect, test } from "vitest";
import { sampleRule } from "../wlbs/testing/sample.ts";
import { probedUnitOf } from "./units.ts";

const timing = { periodMs: 1000, timeoutMs: 500, rise: 1, fall: 1, whenAllFail: "serve" } as const;

test("a failing probe is blamed on the rule's unit only if the rule probes no mount", () => {
  const rule = sampleRule(2, { unit: "nginx", probe: { ...timing, check: { kind: "tcp", port: 80 } } });
  expect(probedUnitOf(rule)).toBe("nginx.service");
  const mount = { ...timing, check: { kind: "mount", path: "/srv/uploads" } } as const;
  expect(probedUnitOf({ ...rule, moreProbes: [mount] })).toBeNull();
});
