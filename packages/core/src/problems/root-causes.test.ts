import { expect, it } from "vitest";
import { createProblem } from "./create.ts";
import type { Problem } from "./problem.ts";
import type { ProblemCode } from "./registry.ts";
import { byRootCause, withRootCauses } from "./root-causes.ts";

const problem = (code: ProblemCode, details: Partial<Problem>, name = "data") =>
  createProblem(code, { kind: "mscs", name }, { key: code, message: "", ...details });

const standby = problem("standby-not-ready", { concerns: "db-2" });
const disk = (details: Partial<Problem>, name?: string) =>
  problem("disk-nearly-full", { nodes: ["db-2"], severity: "error", ...details }, name);

it("lists a replica that is not ready under its full disk, in the replica's position", () => {
  const trees = byRootCause(withRootCauses([standby, problem("config-drift", {}), disk({})]));
  expect(trees.map(({ root, effects }) => [root, ...effects].map(({ code }) => code))).toEqual([
    ["disk-nearly-full", "standby-not-ready"],
    ["config-drift"],
  ]);
});

it.each([
  ["has space left", disk({ severity: "warn" })],
  ["is the other node's", disk({ nodes: ["db-1"] })],
  ["is in another pair", disk({}, "mail")],
  ["alerts nobody", { ...disk({}), isPlanned: true as const }],
])("doesn't blame a disk that %s", (_, other) => {
  expect(withRootCauses([standby, other]).map(({ rootCause }) => rootCause)).toEqual([undefined, undefined]);
});

it.each([
  [["web-1"], ["host-lost"]],
  [
    ["web-1", "web-3"],
    ["alone", "host-lost"],
  ],
])("a lost host explains the silence around %j only if no other host is left", (nodes, roots) => {
  const problems = [problem("alone", { nodes }), problem("host-lost", { nodes: ["web-2"] })];
  expect(byRootCause(withRootCauses(problems)).map(({ root }) => root.code)).toEqual(roots);
});

it("shows an effect whose cause is not in the list", () => {
  expect(byRootCause(withRootCauses([standby, disk({})]).slice(0, 1))).toMatchObject([
    { root: standby, effects: [] },
  ]);
});
