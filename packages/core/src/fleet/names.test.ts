/** Name validation, its error messages, and name lookup. */
import { expect, it } from "vitest";
import { compareNames, duplicateNames, findName, type NameKind, nameProblem, similarName } from "./index.ts";

it.each<[NameKind, string]>([
  ["node", "web-1"],
  ["node", "WEB-2"],
  ["node", "3par-1"],
  ["node", "db-3.example.com"],
  ["node", "ip-10-0-0-1.eu-central-1.compute.internal"],
  ["node", "12"],
  ["cluster", "Web"],
  ["cluster", "my_cluster"],
  ["cluster", "3rd-floor"],
  ["object", "vip_sql"],
])("%s %s is a valid name", (kind, name) => {
  expect(nameProblem(kind, name)).toBeNull();
});

const refused: [NameKind, string, RegExp, string][] = [
  ["node", "web_2", /an underscore/, "Use web-2."],
  ["node", "Wäb 1", /the character ä/, "Use Wab-1."],
  ["node", "10.77.0.1", /looks like an IP address/, "Use a name such as web-1."],
  ["node", "db-1.example.com.", /begin and end/, "Use db-1.example.com."],
  ["node", "-web", /begin and end/, "Use web."],
  ["node", "", /an empty string/, "Use a name such as web-1."],
  ["node", `${"a".repeat(64)}.example.com`, /at most 63/, `Use ${"a".repeat(63)}.example.com.`],
  ["cluster", "Web Farm", /a space/, "Use Web-Farm."],
  ["cluster", "web:1", /the character :/, "Use web-1."],
  ["cluster", "a".repeat(64), /64 characters, and the limit is 63/, `Use ${"a".repeat(63)}.`],
  ["object", "3par", /ID in Pacemaker/, "Use n3par."],
  ["object", "sql.ip", /the character \./, "Use sql-ip."],
  ["object", "sql\u200b", /an invisible character/, "Use sql."],
];

it.each(refused)("%s %j is not a valid name", (...[kind, name, message, fix]) => {
  expect(nameProblem(kind, name)?.message).toMatch(message);
  expect(nameProblem(kind, name)?.fix).toBe(fix);
});

it("finds a name case-insensitively, preferring an exact match", () => {
  expect(findName(["web-1", "WEB-2"], "web-2")).toBe("WEB-2");
  expect(findName(["Web", "web"], "web")).toBe("web");
  expect(findName(["Web", "web"], "WEB")).toBeNull();
  expect(findName(["web-1"], "web-2")).toBeNull();
});

it("suggests a similar name", () => {
  const names = ["web-1", "db-3.example.com"];
  expect(similarName(names, "web_1")).toBe("web-1");
  expect(similarName(names, "DB-3")).toBe("db-3.example.com");
  expect(similarName(names, "mail-1")).toBeNull();
});

it("reports the second of two names that differ only in case", () => {
  expect(duplicateNames(["web", "db", "Web", "WEB"])).toEqual([
    { name: "Web", earlier: "web" },
    { name: "WEB", earlier: "web" },
  ]);
});

it("sorts names as people expect", () => {
  const names = ["db-2.dc9", "db-2.dc10", "Mail", "shop", "shop-2", "SHOP-3", "shop-10"];
  expect(names.toReversed().sort(compareNames)).toEqual(names);
});
