/** Every field of the schema, with each wrong type of value: the error names the field and the mistake. */
import type { Field, Shape } from "@bulkhead/core/fleet";
import { fleetFields } from "@bulkhead/core/plan";
import { expect, it } from "vitest";
import { parseFleet } from "./parse.ts";

interface Place {
  path: string;
  field: Field;
  /** A file that has this value there, and nothing else. */
  fileWith(value: unknown): unknown;
}

function placesIn(shape: Shape, path: string, wrap: (value: unknown) => unknown): Place[] {
  const { kind, fields = [], options = [], item } = shape;
  if (kind === "never") return [];
  if (item && kind === "map") return placesIn(item, `${path}name.`, (value) => wrap({ name: value }));
  if (item) return placesIn(item, `${path}0.`, (value) => wrap([value]));
  if (kind === "variants")
    return options.flatMap(({ fields: [type, ...own] = [] }) =>
      placesIn({ kind: "object", fields: own }, path, (value) =>
        wrap({ type: type?.choices?.[0], ...(value as object) }),
      ),
    );
  return [
    ...options.flatMap((option) => placesIn(option, path, wrap)),
    ...fields.flatMap((field) => {
      const fileWith = (value: unknown) => wrap({ [field.name]: value });
      return [
        { path: path + field.name, field, fileWith },
        ...placesIn(field, `${path}${field.name}.`, fileWith),
      ];
    }),
  ];
}

const samples = {
  string: "some text",
  fraction: 1.5,
  flag: true,
  list: [{ a: 1 }, { b: 2 }, { c: 3 }],
  map: { a: { b: [1] } },
};
type Sample = keyof typeof samples;

/** The samples that have the shape's type, or that the parser converts to it. */
function fitting({ kind, options = [] }: Shape): Sample[] {
  if (kind === "either") return options.flatMap(fitting);
  if (["object", "map", "parameters", "variants"].includes(kind)) return ["map"];
  if (["list", "pair", "nodes", "names"].includes(kind)) return ["list", "string", "fraction", "flag"];
  if (kind === "flag") return ["flag"];
  return kind === "number" || kind === "port" ? [] : ["string", "fraction", "flag"];
}

const places = placesIn({ kind: "object", fields: fleetFields }, "", (value) => value).filter(
  ({ field }) => field.kind !== "never",
);

it("walks the whole schema", () => {
  expect(places.length).toBeGreaterThan(300);
  expect(places.map(({ path }) => path)).toContain("wlbs.name.rules.name.probe.tcp.send");
});

it("names the field and the wrong value", () => {
  const found = new Set<string>();
  for (const { path, field, fileWith } of places)
    for (const [sample, value] of Object.entries(samples)) {
      if (fitting(field).includes(sample as Sample)) continue;
      const result = parseFleet(JSON.stringify(fileWith(value)));
      const problem = result.ok ? undefined : result.problems.find((one) => one.path === path);
      const mistake = typeof value === "object" ? `a ${sample}` : String(value);
      const message = problem?.message ?? "no error";
      if (!message.includes(field.name) || !message.includes(mistake))
        found.add(`${path} as ${sample}: ${message}`);
    }
  expect([...found]).toEqual([]);
});

it("an error about another field is not blamed on this value's characters", () => {
  const result = parseFleet(
    String.raw`{ version: 1, wlbs: { web: { rules: { redis: { probe: { tcp: { send: "PING\r\n" } } } } } } }`,
  );
  expect(result.ok || result.problems.find(({ path }) => path.endsWith("send"))?.message).toBe(
    "the probe sends text, but expects none",
  );
});
