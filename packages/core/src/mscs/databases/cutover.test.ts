import { expect, it } from "vitest";
import { type Follower, judgeCutover } from "./cutover.ts";

type State = Follower["hosts"][number]["state"];
const nodes = ["db-1", "db-2"];

function follower(node: string, states: State[], change: Partial<Follower> = {}): Follower {
  const hosts = states.map((state, index) => ({ host: `old-${index}`, state }));
  return { node, hosts, position: 100, hasShutdown: true, lastCommitAt: null, ...change };
}

const both = (states: State[], change: Partial<Follower> = {}) =>
  nodes.map((node) => follower(node, states, change));

function judge(followers: Follower[], isSourceLost: boolean): string {
  const verdict = judgeCutover(followers, { nodes, isSourceLost });
  return "objection" in verdict ? verdict.objection.code : verdict.follower.node;
}

it.each<[string, Follower[], string, string]>([
  ["a stopped source", both(["refused", "refused"]), "db-1", "db-1"],
  ["a writable source", both(["refused", "writable"]), "source-writable", "source-writable"],
  [
    "a source that only one node reaches",
    [follower("db-1", ["silent"]), follower("db-2", ["writable"])],
    "source-writable",
    "source-writable",
  ],
  ["a replica of the source", both(["refused", "listening"]), "source-listening", "db-1"],
  ["an unreachable source", both(["silent"]), "source-silent", "db-1"],
  ["a crashed source", both(["refused"], { hasShutdown: false }), "wal-missing", "db-1"],
  ["one follower", [follower("db-2", ["refused"])], "node-missing", "db-2"],
  ["no follower", [], "no-follower", "no-follower"],
  [
    "a preferred node that is behind",
    [follower("db-1", ["refused"], { position: 99, hasShutdown: false }), follower("db-2", ["refused"])],
    "db-2",
    "db-2",
  ],
  [
    "an old shutdown on the node that is behind",
    [follower("db-1", ["refused"]), follower("db-2", ["refused"], { position: 101, hasShutdown: false })],
    "wal-missing",
    "db-2",
  ],
  ["answers in another order", both(["refused"]).toReversed(), "db-1", "db-1"],
])("judges %s, and the same when it is declared lost", (_, followers, ...expected) => {
  expect([judge(followers, false), judge(followers, true)]).toEqual(expected);
});
