/** The resource agent of replicated PostgreSQL runs the rules of core, and defines every fact and step that they name. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Call,
  conditionsOf,
  decider,
  factVariable,
  firstSteps,
  type Observations,
  type Rule,
  rules,
  rulesAsShell,
  steps,
} from "@bulkhead/core/mscs/replication";
import * as fc from "fast-check";
import { expect, it } from "vitest";

const directory = join(import.meta.dirname, "../ocf/replicated");
const source = ["../replicated-postgresql", ...readdirSync(directory).filter((name) => name !== "rules.sh")]
  .map((name) => readFileSync(join(directory, name), "utf8"))
  .join("\n");
const conclusions = ["right", "peerGrant", "advice"];
const observed = (rule: Rule<string>) => conditionsOf(rule).filter(({ fact }) => !conclusions.includes(fact));
const conditions = Object.values<readonly Rule<string>[]>(rules).flat().flatMap(observed);
const facts = [...new Set(conditions.map(({ fact }) => fact))];

it("has the current rules", async () => {
  await expect(rulesAsShell()).toMatchFileSnapshot(join(directory, "rules.sh"));
});

it("defines every step and every fact", () => {
  expect(steps.filter((step) => !source.includes(`\n${step}() {`))).toEqual([]);
  expect(facts.map(factVariable).filter((name) => !new RegExp(`${name}=[^']`).test(source))).toEqual([]);
});

it("has a sentence for every advice", () => {
  const codes = Object.keys(firstSteps).filter((code) => code !== "none");
  expect(codes.filter((code) => !new RegExp(`${code}( |\\))`).test(source))).toEqual([]);
});

it.each(Object.keys(rules).filter((name) => !conclusions.includes(name)) as Call[])(
  "decides as core does in %s",
  async (call) => {
    const anyValue = (name: string) => [
      ...new Set(conditions.flatMap(({ fact, values }) => (fact === name ? values : []))),
    ];
    const ofRules = rules[call].map((rule) => {
      const valuesOf = (name: string) =>
        observed(rule).find(({ fact }) => fact === name)?.values ?? [...anyValue(name), "other"];
      return fc.sample(
        fc.record(Object.fromEntries(facts.map((name) => [name, fc.constantFrom(...valuesOf(name))]))),
        { numRuns: 50 },
      );
    });
    const samples = (await Promise.all(ofRules)).flat();
    const lines = samples.map(
      (sample) =>
        `${facts.map((name) => `${factVariable(name)}=${sample[name]}`).join(" ")}; decide ${call}; echo $decision`,
    );
    const output = execFileSync("sh", {
      cwd: directory,
      input: `. ./rules.sh\n${lines.join("\n")}`,
      encoding: "utf8",
    });
    expect(output.trim().split("\n")).toEqual((samples as unknown as Observations[]).map(decider(call)));
  },
);
