/** Draining a node of a strict database. */
import { expect, it } from "vitest";
import { render } from "../../fleet/index.ts";
import { sampleCommon, sampleGroup, samplePair, sampleView } from "../testing/sample.ts";
import { primary, replica, replicatedGroup } from "../testing/sample-replicas.ts";
import type { MscsResource } from "../types.ts";
import type { PairCommand } from "./command.ts";
import { checkStrictDrain } from "./takeover-guard.ts";

function pause({ strict = true, mode = "drain", name = "db-2", group = replicatedGroup(primary, replica) }) {
  const resources = [{ ...sampleCommon("db"), type: "replicatedPostgresql", strict }] as MscsResource[];
  const command = { verb: "pause", mode, object: { kind: "node", name } } as PairCommand;
  const refusal = checkStrictDrain({
    policy: samplePair({ groups: [sampleGroup({ resources })] }),
    view: sampleView({ groups: [group] }),
    order: command,
  });
  return refusal && render(refusal);
}

it.each(["db-1", "db-2"])("refuses to drain %s", (name) => {
  expect(pause({ name })?.message).toBe(`Commits to data/sql would wait for as long as ${name} is drained`);
});

it.each([
  ["the database is not strict", { strict: false }],
  ["the node keeps its groups", { mode: "keep" }],
  ["the group is offline", { group: replicatedGroup({ state: "offline" }, { state: "offline" }) }],
  ["the replica has stopped", { group: replicatedGroup(primary, { state: "offline" }) }],
  ["commits already wait", { group: replicatedGroup({ ...primary, outage: "Commits wait" }, replica) }],
])("allows a pause if %s", (_, change) => expect(pause(change)).toBeNull());
