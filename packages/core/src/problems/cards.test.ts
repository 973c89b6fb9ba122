import { expect, test } from "vitest";
import { rootCauses } from "./cards.ts";
import { createProblem } from "./create.ts";
import type { ProblemCode } from "./registry.ts";

test("a service that is down comes before an older one that fails only some clients", () => {
  const codes = ["service-degraded", "service-down", "no-quorum"] as const;
  const problems = codes.map((code) =>
    createProblem<ProblemCode>(code, { kind: "mscs", name: code }, { key: code, message: code }),
  );
  expect(rootCauses(problems).map(({ root }) => root.code)).toEqual(codes.toReversed());
});
