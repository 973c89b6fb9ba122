import { expect, it } from "vitest";
import { render } from "../../fleet/index.ts";
import type { MscsPolicy, MscsResource } from "../index.ts";
import { replicatedPostgresql } from "../resources/replicated-postgresql.ts";
import { sampleCommon, sampleGroup, samplePair } from "../testing/sample.ts";
import { fencingChecks } from "./fencing.ts";

const suggestions = (policy: MscsPolicy) => fencingChecks.flatMap(({ suggest }) => suggest?.(policy) ?? []);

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
    expect(suggestions(samplePair({ groups }))).toHaveLength(count);
  },
);

it.each([
  { name: "is the only level", watchdog: false, parameters: {}, fixes: [] },
  { name: "has a limit", watchdog: true, parameters: { pcmk_reboot_timeout: "40s" }, fixes: [] },
  { name: "delays the watchdog", watchdog: true, parameters: {}, fixes: ["pcmk_reboot_timeout: 20s"] },
])(
  "suggests a time limit only where it helps: a fence device that $name",
  ({ watchdog, parameters, fixes }) => {
    const fencing = { agent: "fence_ipmilan", parameters, nodes: {}, watchdog };
    const risks = suggestions(samplePair({ fencing, groups: [], tokenMs: 10_000 }));
    expect(risks.map(({ text }) => render(text).fix)).toEqual(
      fixes.map((fix) => expect.stringContaining(fix)),
    );
  },
);
