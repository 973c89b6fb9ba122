/** Consistency checks for the resource type descriptors. */
import { expect, it } from "vitest";
import { declaredFields } from "../databases/fields.ts";
import { sampleCommon } from "../testing/sample.ts";
import { holdsSharedDisk, resourceType, resourceTypes } from "./types.ts";

it("lists every type once, and maps every field to an agent parameter", () => {
  expect(new Set(resourceTypes.map(({ type }) => type)).size).toBe(resourceTypes.length);
  for (const { type, fields, agent, optionalAgent } of resourceTypes) {
    if (agent === null) continue;
    // A change of a parameter would restart the resource, so compile-arbiter.ts passes waitForFencing with each operation.
    // For the same reason, the node's agent writes the declared fields to files.
    const declared = type === "replicatedPostgresql" ? declaredFields.map(({ name }) => name) : [];
    const told = [...Object.keys(agent.parameters), optionalAgent?.flag, "waitForFencing", ...declared];
    const rest = fields.map(({ name }) => name).filter((name) => !told.includes(name));
    // The remaining parameters come from the type's `write` function.
    expect(rest.length === 0 || agent.write !== undefined, type).toBe(true);
  }
});

it("has defaults that satisfy their own choices, ranges and patterns", () => {
  for (const field of resourceTypes.flatMap((type) => type.fields)) {
    if (field.isRequired) expect(field.fallback, field.name).toBeNull();
    if (field.kind === "choice" && !field.isRequired) expect(field.choices).toContain(field.fallback);
    if (field.kind === "number" && !field.isRequired) {
      const [low, high] = field.range ?? [0, -1];
      expect(field.fallback).toBeGreaterThanOrEqual(low);
      expect(field.fallback).toBeLessThanOrEqual(high);
    }
    if (field.pattern !== undefined && typeof field.fallback === "string")
      expect(field.fallback).toMatch(new RegExp(field.pattern.source));
  }
});

it("has a thorough check wherever it has an interval for one", () => {
  for (const { defaults, isAliveLevel } of resourceTypes)
    if (defaults.isAliveS !== null) expect(isAliveLevel).not.toBeNull();
  expect(resourceType("ipAddress").isAliveLevel).toBeNull();
});

it("marks the types that need fencing", () => {
  const agent = { type: "ocf" as const, agent: "ocf:heartbeat:LVM-activate", parameters: {} };
  expect(holdsSharedDisk({ ...sampleCommon("vg"), ...agent, holdsSharedDisk: true })).toBe(true);
  expect(holdsSharedDisk({ ...sampleCommon("vg"), ...agent, holdsSharedDisk: false })).toBe(false);
  const { type } = resourceType("filesystem");
  expect(resourceTypes.filter((each) => each.holdsSharedDisk).map((each) => each.type)).toEqual([type]);
});
