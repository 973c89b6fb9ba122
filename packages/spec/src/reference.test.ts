/** Generates docs/reference/fields.md from the fleet file's schema: `npx vitest run packages/spec/src/reference.test.ts -u`. */
import { readdirSync, readFileSync } from "node:fs";
import { type Field, refusalCodes } from "@bulkhead/core/fleet";
import { type ResourceType, resourceFields, resourceTypes } from "@bulkhead/core/mscs";
import { fleetFields } from "@bulkhead/core/plan";
import { probeFields } from "@bulkhead/core/probes";
import { expect, it } from "vitest";
import { defaultText, valuesText } from "./field-help.ts";

function rows(fields: readonly Field[]): string[] {
  const lines = fields.map(
    (field) =>
      `| \`${field.name}\` | ${valuesText(field, "see below")} | ${defaultText(field, "see below")} | ${field.help} |`,
  );
  return ["| Field | Values | Default | Description |", "|---|---|---|---|", ...lines, ""];
}

/** The fields that all probe kinds share are listed only once. */
const isShared = (field: Field): boolean => probeFields.some((shared) => shared === field);

/** The objects that have a section. One that is the same in a port rule and in a group is listed only once. */
const listed = new Set<string>();

/** A section for each object in and below these fields. */
function sections(fields: readonly Field[], path: readonly string[] = []): string[] {
  return fields.flatMap((field) => {
    const shape = field.item ?? field.options?.find(({ kind }) => kind === "object") ?? field;
    const members = shape.kind === "variants" ? resourceFields : shape.fields;
    if (members === undefined || field.name === "probes") return [];
    if (field.name === "probe" && path[0] === "mscs")
      return [
        "A resource's `probe` has [the fields of a rule's](#probe), with [a few differences](mscs.md#probes).",
        "",
      ];
    const content = JSON.stringify([field.name, members]);
    if (path.at(-2) === "groups" && listed.has(content))
      return [`A group's \`${field.name}\` has [the fields of a rule's](#${anchorOf(field.title)}).`, ""];
    listed.add(content);
    const place = [...path, field.name, ...(field.kind === "map" ? ["NAME"] : [])];
    return [
      `${path.length === 0 ? "##" : "###"} ${field.title}`,
      "",
      `Under \`${place.join(".")}\`.${shape.kind === "variants" ? " Each resource also has a [`type`](#types-of-resources) and the fields of that type." : ""}`,
      "",
      ...rows(members.filter((member) => !isShared(member))),
      ...(field.name === "probe"
        ? ["Every kind of probe also accepts these fields:", "", ...rows(probeFields)]
        : []),
      ...sections(members, place),
    ];
  });
}

/** A resource type's defaults, requirements and resource agent. */
function typeRow({ type, title, agent, requires, defaults, ...data }: ResourceType): string {
  const { pendingTimeoutS, looksAliveS, isAliveS } = defaults;
  const unless = type === "replicatedPostgresql" ? ", or only a witness with `waitForFencing: false`" : "";
  const needs = [
    ...requires.map(({ anyOf }) => anyOf.map((other) => `\`${other}\``).join(" or ")),
    ...(data.holdsSharedDisk || data.needsFencing ? [`a witness and fencing${unless}`] : []),
  ];
  const runBy = agent === null ? "set in the resource" : `\`ocf:${agent.provider}:${agent.type}\``;
  const seconds = `${pendingTimeoutS} / ${looksAliveS} / ${isAliveS ?? "-"}`;
  return `| [\`${type}\`](#${anchorOf(`${type} ${title}`)}) | ${title} | ${seconds} | ${needs.join("; ")} | ${runBy} |`;
}

/** The anchor that GitHub generates for a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w\s-]/g, "")
    .replaceAll(" ", "-");

it("docs/reference/fields.md has every field", async () => {
  const page = [
    "# Fields",
    "",
    "Every field of a [fleet file](fleet-file.md), with its values and default. This page is generated from the schema that starts in",
    "`packages/core/src/plan/fleet-fields.ts`.",
    "",
    ...sections(fleetFields),
    "## Types of resources",
    "",
    "The defaults are the pending timeout, the LooksAlive interval and the IsAlive interval, in seconds.",
    "",
    "| Type | Name | Defaults | Requires | Resource agent |",
    "|---|---|---|---|---|",
    ...resourceTypes.map(typeRow),
    "",
    ...resourceTypes.flatMap(({ type, title, help, fields }) => [
      `### \`${type}\`: ${title}`,
      "",
      help,
      "",
      ...rows(fields),
      ...sections(fields, ["mscs", "NAME", "groups", "NAME", "resources", "NAME"]),
    ]),
  ].join("\n");
  await expect(page).toMatchFileSnapshot("../../../docs/reference/fields.md");
});

const codeTables = [
  ["Planning", refusalCodes.planCodes],
  ["Deployments and commands", refusalCodes.commandCodes],
  ["Access, enrollment and policy delivery", refusalCodes.accessCodes],
] as const;

it("docs/reference/refusals.md has every code", async () => {
  const page = [
    "# Refusal codes",
    "",
    "Every refusal and warning has a code, a message, a reason and a fix. Warnings do not block a plan. R1 to R32 come from the WLBS and MSCS",
    "documentation; the B-... codes are specific to Bulkhead. This page is generated from `packages/core/src/fleet/refusals/refusal-codes.ts`.",
    "",
    ...codeTables.flatMap(([title, codes]) => [
      `## ${title}`,
      "",
      "| Code | Requirement |",
      "|---|---|",
      ...Object.entries(codes).map(([code, holds]) => `| ${code} | ${holds} |`),
      "",
    ]),
    "These WLBS and MSCS rules do not apply to Bulkhead:",
    "",
    "- R17 (a second NIC for unicast hosts), because interfaces keep their own MAC.",
    "- R30 (no resources in the cluster's own group), because a pair has no such group.",
    "- R31 (no network changes during a failover).",
    "",
  ].join("\n");
  await expect(page).toMatchFileSnapshot("../../../docs/reference/refusals.md");
});

it("the list of codes matches the codes that the source uses", () => {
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
