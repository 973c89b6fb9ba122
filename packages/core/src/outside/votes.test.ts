import { expect, it } from "vitest";
import type { CheckResult } from "./check.ts";
import { suspicionsOf } from "./votes.ts";

it.each<[Pick<CheckResult, "text" | "isTimeout">, boolean]>([
  [{ text: "no response from the database", isTimeout: false }, true],
  [{ text: "lorem", isTimeout: true }, false],
])("in the only observer's result %j, which confirms a failure: %s", (said, isConfirmed) => {
  const result = { outcome: "failed", source: null, ms: 1, isConnected: true, ...said } as const;
  const vote = { address: "10.0.0.1", port: 80, observer: "db-1", node: "web-1", at: 0, result };
  expect(suspicionsOf([vote])).toMatchObject([{ isConfirmed }]);
});
