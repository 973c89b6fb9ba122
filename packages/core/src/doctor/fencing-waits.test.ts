import { expect, it } from "vitest";
import type { MscsResource } from "../mscs/index.ts";
import { replicatedPostgresql } from "../mscs/resources/replicated-postgresql.ts";
import { sampleCommon, sampleGroup, samplePair } from "../mscs/testing/sample.ts";
import { fencingWaitRisks } from "./fencing-waits.ts";

const { type, example } = replicatedPostgresql;
const database = { ...sampleCommon("db"), type, ...example } as MscsResource;
const service = { ...sampleCommon("app"), type: "genericService", unit: "app" } as MscsResource;

it.each([
  { name: "waits", resources: [database], dependsOn: [], count: 1 },
  { name: "doesn't wait", resources: [{ ...database, waitForFencing: false }], dependsOn: [], count: 0 },
  { name: "has a service in its group", resources: [database, service], dependsOn: [], count: 0 },
  { name: "has a dependent group", resources: [database], dependsOn: ["sql"], count: 0 },
])(
  "suggests the field only where it is accepted: a database that $name",
  ({ resources, dependsOn, count }) => {
    const groups = [sampleGroup({ name: "sql", resources }), sampleGroup({ name: "web", dependsOn })];
    expect(fencingWaitRisks(samplePair({ groups }))).toHaveLength(count);
  },
);
