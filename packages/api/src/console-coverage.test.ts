/** What the command line can do, the console can: it calls every procedure, or this file says what it does instead. */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { operations } from "./json/operations.ts";
import { appRouter } from "./router.ts";

/** The procedure that the console calls for the same purpose. */
const substitutes: Record<string, string> = {
  "fleet.snapshot": "fleet.changes",
  "fleet.names": "fleet.changes",
  "fleet.live": "fleet.changes",
  "nodes.list": "fleet.changes",
  "wlbs.waitForDrain": "fleet.changes",
  "mscs.waitForOperation": "fleet.changes",
  "mscs.move": "mscs.command",
  "mscs.validation": "mscs.validations",
  "deployments.cancel": "jobs.cancel",
};

/** Source text that offers the procedure without naming it. */
const indirectCalls: Record<string, string> = {
  "wlbs.ip2mac": "ip2mac(",
  "patch.pause": ".patch[verb",
  "patch.resume": ".patch[verb",
  "databases.restart": "databases[verb].mutate",
  "databases.enableChecksums": "databases[verb].mutate",
  "databases.follow": "databases[verb].mutate",
};

/** Inputs that the console has no use for. */
const unusedInputs: Record<string, string> = {
  only: "A draft has only its author's changes.",
  reviewed: "It comes from the plan, whose request is passed on as a whole.",
};

const files = globSync(join(import.meta.dirname, "../../../apps/console/src/**/*.{ts,tsx}")).filter(
  (file) => !file.endsWith(".test.ts"),
);
const textOf = (some: readonly string[]): string =>
  some.map((file) => readFileSync(file, "utf8").replace(/\s+\./g, ".")).join("\n");
const source = textOf(files);
/** A form's fields are in the folder that sends it, or among those that all jobs share. */
const folders = [...Map.groupBy(files, dirname).values()].map(textOf);
const jobFields = textOf(files.filter((file) => file.endsWith("jobs/timeouts.tsx")));

const isCalled = (name: string, text = source): boolean =>
  new RegExp(`\\b${name.replace(".", "\\.")}\\.(query|mutat|subscri|infinite)`).test(text);

const procedures = Object.keys(appRouter._def.procedures);

it("the console offers every procedure", () => {
  const isOffered = (name: string): boolean =>
    isCalled(substitutes[name] ?? name) ||
    (name in indirectCalls && source.includes(indirectCalls[name] ?? name));
  expect(procedures.filter((name) => !isOffered(name))).toEqual([]);
});

it("the console names every input of the mutations that it calls", () => {
  const missing = operations.flatMap(({ name, type, inputSchema }) => {
    const callers = folders.filter((text) => type === "mutation" && isCalled(name, text));
    const words = new Set([...callers, jobFields].join().split(/\W+/));
    const inputs = callers.length > 0 ? Object.keys(inputSchema().properties ?? {}) : [];
    return inputs
      .filter((input) => !words.has(input) && !(input in unusedInputs))
      .map((input) => `${name} ${input}`);
  });
  expect(missing).toEqual([]);
});

it("no exception is outdated", () => {
  const exceptions = Object.keys({ ...substitutes, ...indirectCalls });
  expect(exceptions.filter((name) => !procedures.includes(name) || isCalled(name))).toEqual([]);
});
