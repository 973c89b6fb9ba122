import { expect, test } from "vitest";
import { sampleProblem } from "../states/testing/sample-fleet.ts";
import { rootCauses } from "./root-causes.ts";

test("a service that is down comes before an older one that fails only some clients", () => {
  const codes = ["service-degraded", "service-down", "no-quorum"] as const;
  const problems = codes.map((code) => sampleProblem(code, { kind: "mscs", name: code }));
  expect(rootCauses(problems).map(({ root }) => root.code)).toEqual(codes.toReversed());
});
