/** A recognized secret is masked in every field of the fleet file that can repeat it. It walks the schema, so a new field is covered. */
import { expect, it } from "vitest";
import type { Shape } from "../fleet/index.ts";
import { withoutLiteralsOf } from "../secrets/index.ts";
import { fleetFields } from "./fleet-fields.ts";

interface Slot {
  shape: Shape;
  name: string;
  /** The smallest file with this text in the field. */
  fill(text: string): unknown;
}

function slotsIn(shape: Shape, name: string, wrap: (value: unknown) => unknown): Slot[] {
  const { kind, item, options = [], fields = [] } = shape;
  if (kind === "text" || kind === "path") return [{ shape, name, fill: wrap }];
  if (kind === "parameters") return [{ shape, name, fill: (text) => wrap({ note: text }) }];
  return [
    ...(item ? slotsIn(item, name, (value) => wrap(kind === "map" ? { one: value } : [value])) : []),
    ...options.flatMap((option) => slotsIn(option, name, wrap)),
    ...fields.flatMap((field) => slotsIn(field, field.name, (value) => wrap({ [field.name]: value }))),
  ];
}

const slots = slotsIn({ kind: "object", fields: fleetFields }, "", (value) => value);
const source = { parameters: { password: "Marked-1" } };

function leaking(text: string, among: readonly Slot[] = slots): string[] {
  const names = among
    .filter(({ shape }) => new RegExp(shape.pattern?.source ?? "").test(text))
    .filter(({ shape }) => shape.kind !== "path" || text.startsWith("/"))
    .filter(({ fill }) => JSON.stringify(withoutLiteralsOf(source, fill(text))).includes("Marked"))
    .map(({ name }) => name);
  return [...new Set(names)].sort();
}

it.each(["it is Marked-1", "pw=Marked-1", "/in?as=Marked-1", "redis://:Marked-1@cache"])(
  "masks it inside %j",
  (text) => {
    expect(slots.length).toBeGreaterThan(100);
    expect(leaking(text)).toEqual([]);
  },
);

it("masks it as the whole value of any field that is not a name", () => {
  const freeText = slots.filter(({ shape }) => shape.pattern === undefined);
  const names = ["database", "gateways", "ports", "sources", "status", "unit", "units", "user", "vip"];
  expect(leaking("Marked-1", freeText)).toEqual(names);
});
