/** For any two sets of changes to different fields, merging keeps both, and `revertedChanges` lists what would otherwise be lost. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sampleIntent, sampleRuleIntent } from "./testing/sample.ts";
import { mergeIntents, revertedChanges } from "./three-way-merge.ts";
import type { Intent, MscsIntent, WlbsIntent } from "./types.ts";

type Change = (web: WlbsIntent, data: MscsIntent, intent: Intent) => unknown;

const changes: Record<string, Change> = {
  "wlbs.web.partition": (web) => (web.partition = "majority"),
  "wlbs.web.vips": (web) => web.vips.push("10.77.0.101/24"),
  "wlbs.web.hosts.web-3": (web) => delete web.hosts["web-3"],
  "wlbs.web.hosts.web-1.initialState": (web) =>
    Object.assign(web.hosts["web-1"] ?? {}, { initialState: "stopped" }),
  "wlbs.web.rules.shop": (web) => (web.rules["shop"] = sampleRuleIntent({ startPort: 81, endPort: 81 })),
  "wlbs.web.rules.http.affinity": (web) => Object.assign(web.rules["http"] ?? {}, { affinity: "network" }),
  "mscs.data.tokenMs": (_, data) => (data.tokenMs = 3000),
  "mscs.data.witness": (_, data) => (data.witness = null),
  "mscs.data.groups.sql.priority": (_, data) => Object.assign(data.groups["sql"] ?? {}, { priority: "high" }),
  "mscs.data.groups.sql.resources.db": (_, data) => {
    const sql = data.groups["sql"] ?? expect.fail("sql");
    sql.resources = sql.resources.filter(({ name }) => name !== "db");
  },
};

function changed(paths: readonly string[]): Intent {
  const intent = sampleIntent();
  const [web, data] = [intent.wlbs["web"] ?? expect.fail("web"), intent.mscs["data"] ?? expect.fail("data")];
  for (const changedPath of paths) changes[changedPath]?.(web, data, intent);
  return intent;
}

const paths = Object.keys(changes);

test("keeps both sets of changes", async () => {
  await fc.assert(
    fc.property(fc.subarray(paths), fc.subarray(paths), (theirs, wanted) => {
      const mine = wanted.filter((changedPath) => !theirs.includes(changedPath));
      const versions = { base: sampleIntent(), inForce: changed(theirs), wanted: changed(mine) };
      const undone = revertedChanges(versions);
      expect(undone.map(({ path }) => path).sort()).toEqual([...theirs].sort());
      expect(undone.every(({ isConflict }) => !isConflict)).toBe(true);
      expect(mergeIntents(versions)).toEqual(changed([...theirs, ...mine]));
    }),
  );
});
