/** Runs the scheduler on a CIB from a running lab pair, with real operation history. */

import { readFile } from "node:fs/promises";
import { decompile, plannedState, type WhatIfEvent } from "@bulkhead/core/mscs";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { execute, MissingToolError, missingPrograms } from "@bulkhead/runtime/machine";
import { expect, it } from "vitest";
import { readCib } from "../cib/read.ts";
import { parseXml } from "../xml.ts";
import { simulate } from "./simulate.ts";

const hasTools = (await missingPrograms(["crm_simulate"])).length === 0;
const live = parseXml(
  await readFile(new URL("../testdata/live-pair.cib.xml", import.meta.url), "utf8"),
  "cib",
);
const { groups } = decompile(readCib(live).model, { nodes: ["db-1", "db-2"], engine: "made" });
const policy = samplePair({ groups });
const state = { ...plannedState(policy), owners: { sql: "db-1", queue: "db-2" } };
const failed = (times: number): WhatIfEvent => ({
  kind: "resourceFailure",
  group: "sql",
  resource: "db",
  times,
});

const toPeer = [
  "stop sql/db",
  "stop sql/ip",
  "stop sql/disk",
  "start sql/disk",
  "start sql/ip",
  "start sql/db",
];

it.skipIf(!hasTools).each<[WhatIfEvent, string, string[]]>([
  [{ kind: "nodeLoss", node: "db-1" }, "moves", ["fence db-1", ...toPeer.slice(3)]],
  [{ kind: "nodePause", node: "db-1", mode: "drain" }, "moves", toPeer],
  [{ kind: "move", group: "sql", to: "db-2" }, "moves", toPeer],
  [failed(1), "restarts", ["stop sql/db", "start sql/db"]],
  // A probe left a last-failure record, which must not make Pacemaker forget the three earlier failures.
  [failed(4), "moves", toPeer],
])("predicts the outcome for the running group: %o", async (event, verdict, expected) => {
  const { groups: told, steps } = await simulate(execute, { policy, state, event, live });
  // The broker was being started at that moment.
  const ofSql = steps.filter(({ object }) => !object.startsWith("queue/"));
  expect(ofSql.map(({ action, object }) => `${action} ${object}`)).toEqual(expected);
  expect(told[0]).toMatchObject({ group: "sql", from: "db-1", verdict });
});

it("names the program that is missing", async () => {
  const run = () =>
    Promise.resolve({ code: 127, stdout: "", stderr: "env: 'crm_simulate': No such file or directory" });
  const asked = simulate(run, { policy, state, event: { kind: "witnessLoss" }, live: null });
  await expect(asked).rejects.toThrow(MissingToolError);
});
