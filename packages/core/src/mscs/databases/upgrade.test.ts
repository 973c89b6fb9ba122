import { expect, it } from "vitest";
import { sampleView } from "../testing/sample.ts";
import { replicatedGroup, staleReplica } from "../testing/sample-replicas.ts";
import { type Database, liveDatabase } from "./database.ts";
import { judgeStartAfterUpgrade } from "./upgrade.ts";

const database = { id: "data/sql", target: { group: "sql", resource: "db" } } as Database;

it.each([
  [0, "waiting"],
  [1, "failed"],
])("a new version without a primary, and with %i recorded failures, is %s", (failCount, state) => {
  const group = replicatedGroup({ ...staleReplica, needs: "It waits for its peer." }, staleReplica);
  const resources = group.resources.map((one) => ({ ...one, failCount }));
  const live = liveDatabase(database, sampleView({ groups: [{ ...group, state: "failed", resources }] }));
  expect(judgeStartAfterUpgrade({ database, live, elapsedMs: 1_000 }).state).toBe(state);
});
