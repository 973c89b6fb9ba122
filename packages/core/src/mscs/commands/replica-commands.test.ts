import { expect, it } from "vitest";
import type { ClusterView, InstanceView } from "../live/view.ts";
import { replicatedPostgresql } from "../resources/replicated-postgresql.ts";
import { sampleCommon, sampleGroup, samplePair, sampleView } from "../testing/sample.ts";
import { primary, replica, replicatedGroup, staleReplica } from "../testing/sample-replicas.ts";
import type { PairCommand } from "./command.ts";
import { pairCommandConsequence, refusePairCommand, resolvePairCommand } from "./guard.ts";
import { promotionProgress, recopyProgress } from "./replica-commands.ts";

type Instance = Omit<InstanceView, "node">;

const db = { ...sampleCommon("db"), type: "replicatedPostgresql", ...replicatedPostgresql.example } as const;
const policy = samplePair({ groups: [sampleGroup({ resources: [db] })] });
const viewOf = (first: Instance, second: Instance) =>
  sampleView({ groups: [replicatedGroup(first, second)] });
const behind: Instance = { ...staleReplica, loss: "Commits after 12:00 are lost." };
const off: Instance = { state: "offline" };

function resolve(view: ClusterView, verb: PairCommand["verb"], to: string | null = null): PairCommand {
  const object = { kind: "resource", name: "sql/db" } as const;
  return resolvePairCommand(policy, view, { verb, object, to, mode: null, deadlineS: null });
}

it.each([
  ["promote", null, off, behind, undefined],
  ["promote", "db-1", behind, behind, undefined],
  ["promote", null, behind, behind, "Cannot determine which node to promote for sql/db"],
  ["promote", "db-2", primary, behind, "sql/db already has a primary, on db-1"],
  ["promote", "db-2", off, replica, "db-2 has every commit of sql/db"],
  ["promote", "db-1", off, behind, "db-1 has no copy of sql/db that could be promoted"],
  ["recopy", null, primary, staleReplica, undefined],
  ["recopy", "db-1", primary, replica, "db-1 is the primary of sql/db"],
  ["recopy", null, off, behind, "sql/db has no primary to copy"],
] as const)("checks %s to %s (%#)", (...row) => {
  const [verb, to, first, second, message] = row;
  const view = viewOf(first, second);
  expect(refusePairCommand({ policy, view, order: resolve(view, verb, to) })?.message).toBe(message);
});

it("refuses a promotion while the other node may still be the primary, and for other types", () => {
  const view = viewOf(off, behind);
  const order = resolve(view, "promote");
  const nodes = view.nodes.map((node) =>
    node.name === "db-1" ? { ...node, state: "unclean" as const } : node,
  );
  expect(refusePairCommand({ policy, view: { ...view, nodes }, order })?.message).toBe(
    "db-1 has not been fenced",
  );
  expect(refusePairCommand({ policy: samplePair(), view, order })?.message).toBe(
    "promote does not apply to sql/db",
  );
});

it("quotes the loss, and is done only if the chosen node is the primary", () => {
  const view = viewOf(off, behind);
  const order = resolve(view, "promote");
  expect(pairCommandConsequence({ policy, view, order })).toMatch(/^Commits after 12:00 are lost\. /);
  const views = [view, viewOf(off, primary), viewOf(primary, staleReplica)];
  expect(views.map((each) => promotionProgress(each, order).state)).toEqual(["waiting", "done", "failed"]);
});

it("does not take the replica from before for the new copy", () => {
  const current: Instance = { ...replica, replication: "synchronous", note: "Kept in old-1." };
  const before = viewOf(primary, current);
  const states = [
    current,
    { ...staleReplica, replication: "catching-up", note: "Kept in old-2." } as const,
    { ...current, note: "Kept in old-2." },
    { ...staleReplica, needs: "The disk is full." },
  ].map((now) => recopyProgress(before, viewOf(primary, now), resolve(before, "recopy")).state);
  expect(states).toEqual(["waiting", "waiting", "done", "failed"]);
});
