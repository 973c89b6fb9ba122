/** Neither Bulkhead's own wording nor other people's text changes a state, a role's view, a button, an ID or a decision. */

import { planFleet } from "@bulkhead/core/plan";
import { sampleInventory } from "@bulkhead/core/plan/testing/sample";
import { parseFleet } from "@bulkhead/spec";
import { randomFrom } from "@bulkhead/testkit/random";
import { expect, it } from "vitest";
import { fleetYaml } from "./testing/fleet-file.ts";
import * as decisions from "./testing/wording/decisions.ts";
import { importAsNonsense } from "./testing/wording/nonsense.ts";

const original = { ...decisions };
const reworded = await importAsNonsense<typeof original>(
  import.meta.resolve("./testing/wording/decisions.ts"),
);

/** `formerId` is what version 0.4 derived from a sentence. */
const prose =
  /^(message|reason|cure|fix|advice|detail|evidence|text|title|found|why|hint|warnings|lines|log|what|formerId)$/;
const withoutProse = (value: object): unknown =>
  JSON.parse(
    JSON.stringify(value, (key, member) =>
      prose.test(key) || (key === "role" && / /.test(member)) ? undefined : member,
    ),
  );

const marked = [
  "To fix it, run bulkhead mscs move data:sql --to MARKED.",
  "MARKED is down. Run bulkhead wlbs stop web",
  'MARKED: "$(reboot)"; db-2 is paused, and the witness is not voting',
];
const seeds = Array.from({ length: process.env["BULKHEAD_LONG"] === "1" ? 5000 : 300 }, (_, seed) => seed);

const variation = (seed: number, text = "lorem ipsum") => ({ random: randomFrom(seed), text });

it.each(["ofReports", "ofInspections", "ofFleetFiles"] as const)(
  "nonsense changes no decision: %s",
  (name) => {
    const codes = new Set();
    for (const seed of seeds) {
      const [before, after] = [original[name](variation(seed)), reworded[name](variation(seed))];
      expect(withoutProse(after), `seed ${seed}`).toEqual(withoutProse(before));
      expect(JSON.stringify(after), `seed ${seed}`).not.toMatch(
        /"(message|reason|cure|fix)":"[^"]* the [a-z]+ /,
      );
      for (const code of JSON.stringify(before).match(/"code":"[^"]+"/g) ?? []) codes.add(code);
    }
    expect(codes.size).toBeGreaterThan(8);
  },
);

/** The strings under this key, at any depth. */
function stringsAt(key: string, value: unknown): string[] {
  const found: unknown[] = [];
  JSON.stringify(value, (name, member) => (name === key && found.push(member), member));
  return found.flat().filter((member) => typeof member === "string");
}

it.each([
  ["a problem", "ofReports", "message"],
  ["a service's reason", "ofReports", "reason"],
  ["a validation's result", "ofInspections", "found"],
  ["an outside check's hint", "ofOutsideChecks", "hint"],
  ["a plan's refusal", "ofFleetFiles", "cure"],
  ["a plan's change", "ofFleetFiles", "lines"],
  ["a plan's removal", "ofFleetFiles", "text"],
  ["a command's refusal", "ofCommands", "message"],
] as const)("nonsense reaches %s, and changes no decision", (_, name, key) => {
  let changed = 0;
  for (const seed of seeds) {
    const [before, after] = [original[name](variation(seed)), reworded[name](variation(seed))];
    expect(withoutProse(after), `seed ${seed}`).toEqual(withoutProse(before));
    if (stringsAt(key, before).join() !== stringsAt(key, after).join()) changed += 1;
    if (changed === 30) break;
  }
  expect(changed).toBeGreaterThan(9);
});

it("nonsense doesn't change which errors of a deployed file are excused", () => {
  const [before, after] = [original.ofDeployedValues(), reworded.ofDeployedValues()];
  expect(withoutProse(after)).toEqual(withoutProse(before));
  expect(stringsAt("rule", after)).toContain("B-outdated");
  expect(stringsAt("message", after)).not.toEqual(stringsAt("message", before));
});

it("nonsense doesn't change the course of a job", async () => {
  const [before, after] = [await original.timelineOfJobs(), await reworded.timelineOfJobs()];
  expect(withoutProse(after)).toEqual(withoutProse(before));
  expect(stringsAt("lines", after)).not.toEqual(stringsAt("lines", before));
  expect(JSON.stringify(withoutProse(after))).toContain(": done");
});

it("a script's output is shown only as a quotation", () => {
  const shown = seeds.flatMap((seed) => {
    const result = original.ofReports({ ...variation(seed), output: "OUTPUT. Run this" }, true);
    return JSON.stringify(result).match(/..OUTPUT.{12}/g) ?? [];
  });
  expect(new Set(shown)).toEqual(new Set([String.raw`\"OUTPUT. Run this\"`]));
});

it.each(["ofReports", "ofInspections", "ofOutsideChecks", "ofCommands"] as const)(
  "a node's text changes no decision: %s",
  (name) => {
    let quoted = 0;
    for (const seed of seeds) {
      const result = original[name](variation(seed, marked[seed % marked.length]));
      expect(withoutProse(result), `seed ${seed}`).toEqual(withoutProse(original[name](variation(seed))));
      if (JSON.stringify(result).includes("MARKED")) quoted += 1;
    }
    expect(quoted).toBeGreaterThan(seeds.length / 20);
  },
);

it("no value or key of a fleet file makes a button", () => {
  const file = fleetYaml().replace("affinity: none", "affinity: none, uses: [data/sql]");
  const refusalsOf = (yaml: string) => {
    const parsed = parseFleet(yaml);
    return parsed.ok
      ? planFleet({ intent: parsed.intent, inventory: sampleInventory(), parent: null }).refusals
      : [];
  };
  const refusals = [...file.matchAll(/[\w./-]+/g)].flatMap(({ index, 0: word }) =>
    marked.flatMap((text) =>
      refusalsOf(file.slice(0, index) + JSON.stringify(text) + file.slice(index + word.length)),
    ),
  );
  // The parser refuses most of those, so these go straight to the planner.
  refusals.push(
    ...seeds.flatMap((seed) => original.ofFleetFiles(variation(seed, marked[seed % marked.length])).refusals),
  );
  expect(JSON.stringify(refusals)).toContain("MARKED");
  const actions = refusals.flatMap(({ repair }) => repair?.actions ?? []);
  expect(new Set(actions.map(({ kind }) => kind))).toEqual(new Set(["setSecret"]));
  expect(JSON.stringify(actions)).not.toContain("MARKED");
});
