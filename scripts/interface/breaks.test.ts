/** Each kind of break is found, and compatible changes are not reported. */
import { Command, Option } from "commander";
import { describe, expect, it } from "vitest";
import { findBreaks } from "./breaks.ts";
import { describeCommands } from "./commands.ts";
import { contractOf } from "./contract.ts";
import type { ApiOperation, PublicInterface } from "./describe.ts";
import type { Schema } from "./schema.ts";

type Part = Partial<PublicInterface>;

const text = { type: "string" };
const integer = { type: "integer" };
const choice = (...values: string[]): Schema => ({ type: "string", enum: values });
const either = (...anyOf: Schema[]): Schema => ({ anyOf });
const list = (items: Schema | Schema[]): Schema => ({ type: "array", items });
const map = (values: Schema, keys: Schema = text): Schema => ({
  type: "object",
  additionalProperties: values,
  propertyNames: keys,
});
const optional = (properties: Record<string, Schema>): Schema => ({ type: "object", properties });
const required = (properties: Record<string, Schema>): Schema => ({
  ...optional(properties),
  required: Object.keys(properties),
});
const nullable = either(text, { type: "null" });
const [disk, ip] = [required({ type: choice("disk"), a: text }), required({ type: choice("ip"), a: text })];
const body = (schema: Schema) => ({ content: { "application/json": { schema } } });

function api(operation: Partial<ApiOperation>, method = "get", schemas: Record<string, Schema> = {}) {
  const paths = { "/x": { [method]: { operationId: "x", responses: {}, ...operation } } };
  return { openapi: { servers: [{ url: "/v1" }], paths, components: { schemas, responses: {} } } };
}

function breaks(old: Part, now: Part): string[] {
  const rest = { ...api({}), fleet: {}, commands: {}, problems: [], metrics: {} };
  return findBreaks(contractOf({ ...rest, ...old }), contractOf({ ...rest, ...now }));
}

describe("inputs", () => {
  it.each<[string, Schema, Schema]>([
    [" > title: removed", optional({ title: text }), optional({})],
    [" > a: now required", optional({ a: text }), required({ a: text })],
    [" > a: no longer accepts any string", optional({ a: text }), optional({ a: { not: {} } })],
    [': no longer accepts "b"', choice("a", "b"), choice("a")],
    [": no longer accepts any string", text, choice("a")],
    [": no longer accepts any number", { type: "number" }, integer],
    [": no longer accepts null", nullable, text],
    [": minimum changed from 0 to 1", { ...integer, minimum: 0 }, { ...integer, minimum: 1 }],
    [": maximum changed from none to 9", integer, { ...integer, maximum: 9 }],
    [": exclusiveMinimum changed from none to 0", integer, { ...integer, exclusiveMinimum: 0 }],
    [": minLength changed from 0 to 1", text, { ...text, minLength: 1 }],
    [": maxItems changed from none to 2", list(text), { ...list(text), maxItems: 2 }],
    [": format changed from none to email", text, { ...text, format: "email" }],
    [": must now match ^a", text, { ...text, pattern: "^a" }],
    [
      ": must now match b",
      { ...text, pattern: "a" },
      { ...text, allOf: [{ pattern: "a" }, { pattern: "b" }] },
    ],
    ["[]: no longer accepts null", list(nullable), list(text)],
    ["[]: no longer accepts null", list([text, nullable]), list([text, text])],
    [" > *: no longer accepts null", map(nullable), map(text)],
    [" (keys): maxLength changed from none to 8", map(text), map(text, { ...text, maxLength: 8 })],
    ["(ip): no longer accepts any object", either(disk, ip), disk],
  ])("reports%s, but not the reverse", (change, wide, narrow) => {
    expect(breaks({ fleet: wide }, { fleet: narrow })).toEqual([`fleet file${change}`]);
    expect(breaks({ fleet: narrow }, { fleet: wide })).toEqual([]);
  });

  it.each<[string, Schema, Schema]>([
    [": no longer accepts any string", text, integer],
    [": default changed from 1 to 2", { default: 1 }, { default: 2 }],
    [": default changed from 1 to none", { default: 1 }, {}],
    [" > a: now required", required({}), required({ a: text })],
    ["(ip) > a: removed", either(disk, ip), either(disk, required({ type: choice("ip") }))],
  ])("reports%s", (change, old, now) => {
    const [before, after] = [api({ requestBody: body(old) }), api({ requestBody: body(now) })];
    expect(breaks(before, after)).toEqual([`input of x${change}`]);
  });
});

describe("results", () => {
  const result = (schema: Schema, types = {}) => api({ responses: { 200: body(schema) } }, "get", types);

  it.each<[string, Schema, Schema]>([
    [" > a: removed", required({ a: text }), required({})],
    [" > a: now optional", required({ a: text }), optional({ a: text })],
    [": can now be null", text, nullable],
    [": can now be any value", text, {}],
    [": now always empty", list(text), { type: "array", maxItems: 0 }],
    ["[]: can now be number", list(integer), list({ type: "number" })],
    [': no longer returns "b"', choice("a", "b"), choice("a")],
    ["(ip): no longer returns any object", either(disk, ip), disk],
  ])("reports%s, but not the reverse", (change, old, now) => {
    expect(breaks(result(old), result(now))).toEqual([`result of x${change}`]);
    expect(breaks(result(now), result(old))).toEqual([]);
  });

  it("reports a new kind of object that lacks a common field", () => {
    const now = either(disk, required({ type: choice("ip") }));
    expect(breaks(result(disk), result(now))).toEqual(["result of x > a: now optional"]);
  });

  it("follows a recursive type, even if it is renamed", () => {
    const tree = (name: string, a: Schema) => {
      const reference = { $ref: `#/components/schemas/${name}` };
      return result(reference, { [name]: required({ a, children: list(reference) }) });
    };
    expect(breaks(tree("Tree", text), tree("Node", text))).toEqual([]);
    expect(breaks(tree("Tree", text), tree("Node", nullable))).toEqual(["Tree > a: can now be null"]);
  });
});

describe("commands", () => {
  type Define = (command: Command) => unknown;
  function program(define: Define): Part {
    const root = new Command("b");
    define(root.command("x"));
    return { commands: describeCommands(root) };
  }
  const mode = (...choices: string[]) => new Option("--mode <m>").choices(choices);

  it.each<[string, Define, Define]>([
    ["b x y: removed", (x) => x.command("y"), () => {}],
    ["b y: removed", (x) => x.alias("y"), () => {}],
    ["b x > --all: removed", (x) => x.option("--all"), () => {}],
    ["b x > -a: removed", (x) => x.option("-a, --all"), (x) => x.option("--all")],
    ["b x > --to: now required", (x) => x.option("--to <n>"), (x) => x.requiredOption("--to <n>")],
    ["b x > --to: no longer accepts any boolean", (x) => x.option("--to [n]"), (x) => x.option("--to <n>")],
    [
      'b x > --mode: no longer accepts "b"',
      (x) => x.addOption(mode("a", "b")),
      (x) => x.addOption(mode("a")),
    ],
    [
      'b x > --to: default changed from "a" to none',
      (x) => x.option("--to <n>", "", "a"),
      (x) => x.option("--to <n>"),
    ],
    ["b x > argument 1: removed", (x) => x.argument("[a]"), () => {}],
    ["b x > argument 1: now required", (x) => x.argument("[a]"), (x) => x.argument("<b>")],
    ["b x > argument 1: no longer accepts any array", (x) => x.argument("<a...>"), (x) => x.argument("<a>")],
  ])("reports %s, but not the reverse", (change, wide, narrow) => {
    expect(breaks(program(wide), program(narrow))).toEqual([change]);
    expect(breaks(program(narrow), program(wide))).toEqual([]);
  });

  it("allows a new name if the old one remains as an alias", () => {
    expect(
      breaks(
        program((x) => x.command("z")),
        program((x) => x.name("y").alias("x").command("z")),
      ),
    ).toEqual([]);
  });
});

const metric = (type: string, ...labels: string[]): Part => ({ metrics: { up: { type, labels } } });

it.each<[string, Part, Part]>([
  ["GET /v1/x: removed", api({}), api({}, "post")],
  [
    "input of x > id: now required",
    api({}),
    api({ parameters: [{ name: "id", required: true, schema: text }] }),
  ],
  ["problem a: removed", { problems: ["a"] }, { problems: ["b"] }],
  ["gauge up: removed", metric("gauge"), {}],
  ["gauge up: removed", metric("gauge"), metric("counter")],
  ["gauge up > node: removed", metric("gauge", "node"), metric("gauge", "host")],
])("reports %s", (change, old, now) => {
  expect(breaks(old, now)).toEqual([change]);
});
