/** Generates docs/fields.md from the fleet file's schema: `npx vitest run packages/spec/src/reference.test.ts -u`. */
import { readdirSync, readFileSync } from "node:fs";
import { type Field, type FieldKind, refusalCodes, type Shape } from "@bulkhead/core/fleet";
import { type ResourceType, resourceFields, resourceTypes } from "@bulkhead/core/mscs";
import { fleetFields } from "@bulkhead/core/plan";
import { probeFields } from "@bulkhead/core/wlbs";
import { expect, it } from "vitest";

const kindTexts: Partial<Record<FieldKind, string>> = {
  text: "a string",
  hostName: "a host name",
  path: "an absolute path",
  cidr: "an address with prefix",
  interface: "the name of a network interface",
  port: "1 to 65535",
  flag: "true, false",
  node: "the name of a node",
  resource: "the name of a resource",
  parameters: "names and values",
  nodes: "names of nodes",
  names: "names",
  object: "see below",
  variants: "see below",
};

function valuesText(shape: Shape): string {
  const { kind, values, choices, range, unit, item, options = [] } = shape;
  if (values !== undefined) return values;
  if (choices) return choices.map((choice) => `\`${choice}\``).join(" ");
  if (range) return `${range.join(" to ")}${unit === undefined ? "" : ` ${unit}`}`;
  if (kind === "either") return options.map(valuesText).join(", or ");
  if (item)
    return `${kind === "map" ? `by ${shape.key === "node" ? "node" : "name"}:` : "a list, each"} ${valuesText(item)}`;
  const text = kindTexts[kind];
  if (text === undefined || shape.pattern) throw new Error(`Add \`values\` to ${JSON.stringify(shape)}`);
  return text;
}

function defaultText({ kind, isRequired, fallback, defaultText: text, empty = "none" }: Field): string {
  if (isRequired) return "required";
  if (text !== undefined) return text;
  if (fallback === null || fallback === "") return empty;
  if (typeof fallback !== "object") return String(fallback);
  return kind === "object" ? "see below" : empty;
}

function rows(fields: readonly Field[]): string[] {
  const lines = fields.map(
    (field) => `| \`${field.name}\` | ${valuesText(field)} | ${defaultText(field)} | ${field.help} |`,
  );
  return ["| field | values | default | meaning |", "|---|---|---|---|", ...lines, ""];
}

/** The fields that all kinds of probes have are listed once. */
const isShared = (field: Field): boolean => probeFields.some((shared) => shared === field);

/** A section for each object in and below these fields. */
function sections(fields: readonly Field[], path: readonly string[] = []): string[] {
  return fields.flatMap((field) => {
    const shape = field.item ?? field.options?.find(({ kind }) => kind === "object") ?? field;
    const members = shape.kind === "variants" ? resourceFields : shape.fields;
    if (members === undefined) return [];
    const place = [...path, field.name, ...(field.kind === "map" ? ["NAME"] : [])];
    return [
      `${path.length === 0 ? "##" : "###"} ${field.title}`,
      "",
      `In \`${place.join(".")}\`.${shape.kind === "variants" ? " Each also has a [`type`](#types-of-resources) and the fields of that type." : ""}`,
      "",
      ...rows(members.filter((member) => !isShared(member))),
      ...(field.name === "probe" ? ["Inside each of them, you can also set:", "", ...rows(probeFields)] : []),
      ...sections(members, place),
    ];
  });
}

/** Who runs a type, what it cannot be without, and its defaults. */
function typeRow({ type, title, agent, requires, holdsSharedDisk, defaults }: ResourceType): string {
  const { pendingTimeoutS, looksAliveS, isAliveS } = defaults;
  const needs = [
    ...requires.map(({ anyOf }) => anyOf.map((other) => `\`${other}\``).join(" or ")),
    ...(holdsSharedDisk ? ["witness and fencing of the pair"] : []),
  ];
  const runBy = agent === null ? "what you name" : `\`ocf:${agent.provider}:${agent.type}\``;
  const seconds = `${pendingTimeoutS} / ${looksAliveS} / ${isAliveS ?? "-"}`;
  return `| [\`${type}\`](#${anchorOf(type, title)}) | ${title} | ${seconds} | ${needs.join("; ")} | ${runBy} |`;
}

/** As GitHub names the heading of a type. */
const anchorOf = (type: string, title: string): string =>
  `${type}-${title}`
    .toLowerCase()
    .replace(/[^\w\s-]/g, "")
    .replaceAll(" ", "-");

it("docs/fields.md has every field", async () => {
  const page = [
    "# Fields of the fleet file",
    "",
    "Every field of a [fleet file](fleet-file.md), with its values and default. This page is generated from the schema that starts in",
    "`packages/core/src/plan/fleet-fields.ts`.",
    "",
    ...sections(fleetFields),
    "## Types of resources",
    "",
    "The defaults are the pending timeout and the time between two quick and two thorough checks, in seconds.",
    "",
    "| type | name | defaults | needs | run by |",
    "|---|---|---|---|---|",
    ...resourceTypes.map(typeRow),
    "",
    ...resourceTypes.flatMap(({ type, title, help, fields }) => [
      `### \`${type}\`: ${title}`,
      "",
      help,
      "",
      ...rows(fields),
    ]),
  ].join("\n");
  await expect(page).toMatchFileSnapshot("../../../docs/fields.md");
});

const codeTables = [
  ["When a plan is made", refusalCodes.ofPlans],
  ["When something is done", refusalCodes.ofActs],
  ["Access of machines and people, and policies on a node", refusalCodes.ofAccess],
] as const;

it("docs/refusals.md has every code", async () => {
  const page = [
    "# What is refused, and why",
    "",
    "Every refusal and warning names its code, what clashes, the reason, and how to fix it. Warnings do not stop a plan. R1 to R32 are rules of the",
    "field, B-... are Bulkhead's own. This page is generated from `packages/core/src/fleet/refusals/refusal-codes.ts`.",
    "",
    ...codeTables.flatMap(([title, codes]) => [
      `## ${title}`,
      "",
      "| code | what must hold |",
      "|---|---|",
      ...Object.entries(codes).map(([code, holds]) => `| ${code} | ${holds} |`),
      "",
    ]),
    "Rules of the field that do not apply here: R17 (a second card for unicast hosts), because cards keep their own MAC; R30 (nothing in the",
    "cluster's own group), because a pair has no such group; R31 (no change of networks during a failover).",
    "",
  ].join("\n");
  await expect(page).toMatchFileSnapshot("../../../docs/refusals.md");
});

it("each code that the source gives is among them, and each of them is given", () => {
  const root = new URL("../../../", import.meta.url);
  const sources = ["packages", "apps", "agents"].flatMap((folder) =>
    readdirSync(new URL(folder, root), { recursive: true, encoding: "utf8" })
      .filter(
        (name) =>
          /\/src\/.*\.tsx?$/.test(name) && !/node_modules|generated|refusal-codes|\.test\./.test(name),
      )
      .map((name) => readFileSync(new URL(`${folder}/${name}`, root), "utf8")),
  );
  const given = new Set(
    sources.flatMap((text) => [...text.matchAll(/"((?:R\d{1,2}|B-[a-z0-9-]+))"/g)].map(([, code]) => code)),
  );
  const known = codeTables.flatMap(([, codes]) => Object.keys(codes));
  expect([...given].filter((code) => !known.includes(code ?? ""))).toEqual([]);
  expect(known.filter((code) => !given.has(code))).toEqual([]);
});
