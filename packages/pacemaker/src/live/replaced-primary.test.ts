/** The output of Pacemaker 2.1.5 after db-2 has taken over with the witness's term. */
import { readFileSync } from "node:fs";
import { toClusterView } from "@bulkhead/core/mscs";
import { expect, it } from "vitest";
import { readCrmMon } from "./crm-mon.ts";

function groupIn(text: string) {
  const data = readCrmMon(text, { "sql.db.clone": "sql" });
  return toClusterView(data, { cluster: "data", witnessVotes: true, cibEpoch: null, halted: [] }).groups[0];
}

it.each([
  ["is not fenced yet", "replaced-primary", "unknown"],
  ["has returned", "returned-primary", "failed"],
  ["is being demoted", "demoting-returned", "failed"],
])("shows the group on the new primary while the former one %s", (_, name, withoutTerm) => {
  const output = readFileSync(new URL(`../testdata/crm-mon-${name}.xml`, import.meta.url), "utf8");
  expect(groupIn(output)).toMatchObject({ state: "online", owner: "db-2" });
  expect(groupIn(output)?.resources.map(({ owner }) => owner)).toEqual(["db-2", "db-2"]);
  expect(groupIn(output.replaceAll("bulkhead-witness-", "other-"))?.state).toBe(withoutTerm);
});
