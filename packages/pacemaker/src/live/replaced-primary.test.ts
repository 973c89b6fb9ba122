/** The output of Pacemaker 2.1.5 after a takeover with the witness's term, while it still tries to fence the former primary. */
import { readFileSync } from "node:fs";
import { toClusterView } from "@bulkhead/core/mscs";
import { expect, it } from "vitest";
import { readCrmMon } from "./crm-mon.ts";

const output = readFileSync(new URL("../testdata/crm-mon-replaced-primary.xml", import.meta.url), "utf8");

it.each([
  ["with a term", output, { state: "online", owner: "db-2" }],
  ["without one", output.replace("bulkhead-witness-", "other-"), { state: "unknown", owner: null }],
])("shows the group %s", (_, text, expected) => {
  const data = readCrmMon(text, { "sql.db.clone": "sql" });
  const { groups } = toClusterView(data, { cluster: "data", witnessVotes: true, cibEpoch: null, halted: [] });
  expect(groups).toMatchObject([{ name: "sql", ...expected }]);
});
