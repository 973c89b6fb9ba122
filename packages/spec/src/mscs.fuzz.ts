/** Round trip: for any valid pair, `parseFleet` returns the intent that `formatFleet` was given. */
import {
  defaultOf,
  type Field,
  fieldErrors,
  isSameJson,
  onlyFields,
  readFields,
  type Shape,
} from "@bulkhead/core/fleet";
import { groupFields, type MscsResource, type ResourceType, resourceTypes } from "@bulkhead/core/mscs";
import type { MscsIntent } from "@bulkhead/core/plan";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const word = fc.stringMatching(/^[a-z][a-z0-9]{0,8}$/);
const path = word.map((text) => `/srv/${text}`);
const texts = fc.dictionary(word, fc.string({ maxLength: 12 }), { maxKeys: 3 });
const maybe = (max: number) => fc.option(fc.integer({ min: 1, max }));

/** Generates a field's intent values. The `address` of an ipAddress resource is stored as two. */
function settings(field: Field): fc.Arbitrary<Record<string, unknown>> {
  if (field.kind === "cidr")
    return fc.nat(253).map((byte) => ({ address: `10.77.0.${byte + 1}`, prefixLength: 24 }));
  const value = valueOf(field);
  const mayBeNull =
    !field.isRequired && field.fallback === null && !["parameters", "port"].includes(field.kind);
  return (mayBeNull ? fc.option(value) : value).map((given) =>
    field.isSparse && isSameJson(given, defaultOf(field, {})) ? {} : { [field.name]: given },
  );
}

function objectOf(fields: readonly Field[]): fc.Arbitrary<Record<string, unknown>> {
  return fc
    .tuple(...fields.map(settings))
    .map((given): Record<string, unknown> => Object.assign({}, ...given));
}

const clientLine = fc
  .tuple(
    fc.constantFrom("host", "hostssl"),
    fc.constantFrom("all", "replication", "app,123"),
    word,
    fc.constantFrom("all", "samenet", "10.77.0.0/24", "fd77::/64"),
    fc.constantFrom("scram-sha-256", "trust", "reject"),
  )
  .map((words) => words.join(" "));

/** With values that YAML would read as numbers, booleans or comments. */
const serverSettings = fc.dictionary(
  fc.oneof(word, fc.constantFrom("max_connections", "DateStyle", "pg_stat_statements.max")),
  fc.oneof(fc.string({ maxLength: 12 }), fc.constantFrom("0640", "1.10", "on", "true", "", "%m # [%p] ")),
  { maxKeys: 3 },
);

function valueOf(field: Shape & { name?: string }): fc.Arbitrary<unknown> {
  if (field.name === "clients" && field.item) return fc.array(clientLine, { maxLength: 3 });
  if (field.name === "settings") return serverSettings.filter((all) => fieldErrors(field, all).length === 0);
  if (field.item) return fc.array(valueOf(field.item), { minLength: field.length?.[0] ?? 0, maxLength: 3 });
  switch (field.kind) {
    case "object":
      return objectOf(field.fields ?? []);
    case "path":
      return path;
    case "port":
      return fc.integer({ min: 1, max: 65_535 });
    case "number":
      return fc.integer({ min: field.range?.[0] ?? 0, max: field.range?.[1] ?? 0 });
    case "flag":
      return fc.boolean();
    case "choice":
      return fc.constantFrom(...(field.choices ?? []));
    case "parameters":
      return texts;
    case "text":
      return field.pattern === undefined ? word : fc.stringMatching(new RegExp(field.pattern.source));
    default:
      return word;
  }
}

function resource(type: ResourceType): fc.Arbitrary<Omit<MscsResource, "name">> {
  return fc
    .record({
      dependsOn: fc.array(word, { maxLength: 2 }),
      possibleOwners: fc.array(word, { maxLength: 2 }),
      restart: fc.record({
        action: fc.constantFrom("none" as const, "restart" as const, "failover" as const),
        threshold: fc.nat(1000),
        periodS: fc.integer({ min: 1, max: 1_000_000 }),
        delayMs: fc.constantFrom(0, 500, 600_000),
      }),
      pendingTimeoutS: maybe(86_400),
      looksAliveS: maybe(86_400),
      isAliveS: type.isAliveLevel === null ? fc.constant(null) : maybe(86_400),
      retryAfterS: maybe(10_000_000),
      settings: objectOf(type.fields),
    })
    .map(
      ({ settings: own, ...common }): Omit<MscsResource, "name"> => ({ ...common, ...own, type: type.type }),
    );
}

const backupFields = onlyFields(groupFields, "backup").flatMap(({ fields }): readonly Field[] => fields);
const ownTool = ["command", "args", "user"];

/** The backups that Bulkhead takes, which need a machine and a key. Their age is never null in an intent. */
const backup = objectOf(
  backupFields
    .filter(({ name }) => !ownTool.includes(name))
    .map((field) =>
      ["machine", "encryptionKey", "maxAgeHours"].includes(field.name)
        ? { ...field, isRequired: true }
        : field,
    ),
).map((own) => ({ ...readFields(onlyFields(backupFields, ...ownTool), {}), ...own }));

type Group = MscsIntent["groups"][string];

const plainGroup: fc.Arbitrary<Group> = fc.record({
  preferredOwners: fc.array(word, { maxLength: 2 }),
  failback: fc.record({ allow: fc.boolean(), windowHours: fc.option(fc.tuple(fc.nat(23), fc.nat(23))) }),
  failover: fc.record({ threshold: fc.nat(1000), periodHours: fc.nat(1193) }),
  priority: fc.constantFrom("high" as const, "medium" as const, "low" as const, "noAutoStart" as const),
  antiAffinity: fc.array(word, { maxLength: 2 }),
  persistentState: fc.boolean(),
  resources: fc
    .dictionary(word, fc.oneof(...resourceTypes.map(resource)), { maxKeys: 5 })
    .map((named) => Object.entries(named).map(([name, rest]) => ({ name, ...rest }) as MscsResource)),
});

const group = fc.oneof(
  plainGroup,
  fc.tuple(plainGroup, backup).map(([rest, own]) => ({ ...rest, backup: own }) as Group),
);

const pair: fc.Arbitrary<MscsIntent> = fc.record({
  nodes: fc.array(word, { maxLength: 3 }),
  engine: fc.constantFrom("made" as const, "adopted" as const),
  networks: fc.dictionary(
    word,
    fc.record({
      subnet: fc.constantFrom("10.77.0.0/24", "fd77::/64"),
      role: fc.constantFrom("internal" as const, "client" as const, "both" as const),
    }),
    { maxKeys: 3 },
  ),
  witness: fc.option(word),
  fencing: fc.option(
    fc.record({
      agent: word.map((text) => `fence_${text}`),
      parameters: texts,
      nodes: fc.dictionary(word, texts, { maxKeys: 2 }),
    }),
  ),
  tokenMs: fc.integer({ min: 1000, max: 30_000 }),
  groups: fc.dictionary(word, group, { maxKeys: 3 }),
});

it("parses its own output", async () => {
  await fc.assert(
    fc.property(pair, (data) => {
      const intent = { wlbs: {}, mscs: { data } };
      const text = formatFleet(intent);
      const result = parseFleet(text);
      expect(result, text).toEqual({ ok: true, intent: structuredClone(intent), problems: [] });
    }),
    { numRuns: process.env["BULKHEAD_LONG"] === "1" ? 2000 : 200 },
  );
});
