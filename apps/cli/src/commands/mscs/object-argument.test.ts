import { expect, it } from "vitest";
import { parseObject } from "./object-argument.ts";

const any = (text: string) => parseObject(text, ["pair", "group", "resource"]);

it.each([
  ["data", "pair", "data"],
  ["data:sql", "group", "sql"],
  ["data/sql", "group", "sql"],
  ["data:sql/ip", "resource", "sql/ip"],
])("%s", (text, kind, name) => {
  expect(any(text)).toEqual({ cluster: "data", object: { kind, name } });
});

it("parses the name as a node for node commands", () => {
  expect(parseObject("data:db-1", ["node"]).object).toEqual({ kind: "node", name: "db-1" });
});

it.each(["", ":", "data:", ":sql", "data:sql/", "data:/ip", "data:sql/ip/x"])(
  "rejects %j and lists the valid forms",
  (text) => {
    expect(() => any(text)).toThrow(
      "Expected PAIR (data) or PAIR:GROUP (data:sql) or PAIR:GROUP/RESOURCE (data:sql/ip).",
    );
  },
);

it("rejects object kinds that the command does not accept", () => {
  expect(() => parseObject("data", ["group"])).toThrow("Expected PAIR:GROUP (data:sql).");
  expect(() => parseObject("data:sql/ip", ["node"])).toThrow("Expected PAIR:NODE (data:db-1).");
});
