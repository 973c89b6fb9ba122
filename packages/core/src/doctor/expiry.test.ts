import { expect, it } from "vitest";
import { type Credential, expiryProblems, isTokenRelied } from "./expiry.ts";

const day = 86_400_000;
const now = Date.UTC(2030, 0, 1);

it.each<[Credential["kind"], number, number, string[]]>([
  ["witness", 3650, 181, []],
  ["witness", 3650, 179, ["warn"]],
  ["authority", 3650, -1, ["error"]],
  ["certificate", 90, 20, ["warn"]],
  ["certificate", 6, 2, []],
  ["certificate", 6, 1, ["warn"]],
  ["token", 365, 15, []],
  ["token", 365, 13, ["warn"]],
])("a %s that is valid for %i days and has %i left gives %j", (...[kind, days, left, severities]) => {
  const times = { issuedAt: now + (left - days) * day, expiresAt: now + left * day };
  const problems = expiryProblems(
    [{ kind, id: "", name: "a", place: { kind: "mscs", name: "a" }, ...times }],
    now,
  );
  expect(problems.map(({ severity }) => severity)).toEqual(severities);
});

it("announces only a long-lived token that is in use", () => {
  const token = { createdAt: now - 80 * day, lastUsedAt: now - day, expiresAt: now + day };
  const changes = [
    {},
    { createdAt: now - day },
    { lastUsedAt: null },
    { lastUsedAt: now - 8 * day },
    { expiresAt: now },
  ];
  expect(changes.map((change) => isTokenRelied({ ...token, ...change }, now))).toEqual([
    true,
    false,
    false,
    false,
    false,
  ]);
});
