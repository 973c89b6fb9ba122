/** Neither Bulkhead's own wording nor other people's text changes a state, a role's view, a button, an ID or a decision. */

import { planFleet } from "@bulkhead/core/plan";
import { sampleInventory } from "@bulkhead/core/plan/testing/sample";
import { parseFleet } from "@bulkhead/spec";
import { randomFrom } from "@bulkhead/testkit/random";
import { expect, it } from "vitest";
import { fleetYaml } from "./testing/fleet-file.ts";
import { ofFleetFiles, ofInspections, ofReports, timelineOfJobs } from "./testing/wording/decisions.ts";
import { importAsNonsense } from "./testing/wording/nonsense.ts";

const original = { ofFleetFiles, ofInspections, ofReports, timelineOfJobs };
const reworded = await importAsNonsense<typeof original>(
  import.meta.resolve("./testing/wording/decisions.ts"),
);

/** `formerId` is what version 0.4 derived from a sentence. */
const prose =
  /^(message|reason|cure|fix|advice|detail|evidence|text|title|found|why|warnings|lines|log|what|formerId)$/;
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

it("nonsense doesn't change the course of a job", async () => {
  expect(await reworded.timelineOfJobs()).toEqual(await original.timelineOfJobs());
});

it.each(["ofReports", "ofInspections"] as const)("a node's text changes no decision: %s", (name) => {
  let quoted = 0;
  for (const seed of seeds) {
    const result = original[name](variation(seed, marked[seed % marked.length]));
    expect(withoutProse(result), `seed ${seed}`).toEqual(withoutProse(original[name](variation(seed))));
    if (JSON.stringify(result).includes("MARKED")) quoted += 1;
  }
  expect(quoted).toBeGreaterThan(seeds.length / 20);
});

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
