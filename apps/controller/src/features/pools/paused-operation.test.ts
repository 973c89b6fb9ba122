import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { PausedOperation } from "./paused-operation.ts";
import { PoolNotes } from "./pool-notes.ts";

const report = { databases: [{ name: "shop", state: "pausable" }], waitLimitMs: 0, transactions: [] };
const settled = () => new Promise((resolve) => void setImmediate(resolve));

/** A move of `sql` whose node is still checking the replica. Each group has a pool on a host of its own. */
function beginMove() {
  const clock = new ManualClock();
  const checked = Promise.withResolvers();
  const sent: Record<"id" | "node" | "step", string>[] = [];
  async function command({
    node,
    verb,
    args,
  }: {
    node: string;
    verb: string;
    args: Record<"say" | "request", string>;
  }) {
    if (verb === "mscs.handover")
      return { code: "ok", data: args.say === "next" ? await checked.promise : null };
    if (verb === "mscs.holdDemotion") return { code: "refused" };
    if (verb === "node.pools") sent.push({ node, ...JSON.parse(args.request) });
    return { code: "ok", data: report };
  }
  const settings = { finishS: 2, maxPauseS: 30, longTransactions: "wait", sockets: null } as const;
  const done = new PausedOperation({ clock, hub: { command, isOnline: () => true } } as never, {
    id: "move",
    node: "db-1",
    isRestart: false,
    isForJob: false,
    expectedGroups: ["sql"],
    choice: undefined,
    patienceMs: 60_000,
    notes: new PoolNotes("data", silentLogger),
    poolersOf: (groups) =>
      groups.map((group) => ({
        node: `${group}-user`,
        cluster: "web",
        socket: null,
        addresses: [],
        settings,
      })),
    setWaiting() {},
  }).run();
  /** The steps of each session, in the order in which the sessions began. */
  const sessions = () =>
    [...Map.groupBy(sent, ({ id }) => id).values()].map(
      (requests) => `${requests[0]?.node}: ${requests.map(({ step }) => step).join(" ")}`,
    );
  async function finish(groups: string[] | null) {
    checked.resolve(groups?.map((group) => ({ group, from: "db-1", to: "db-2" })));
    await done;
    await settled();
    return sessions();
  }
  return { clock, sessions, finish };
}

it("opens the sessions during the checks, keeps them open, and pauses only afterward", async () => {
  const { clock, sessions, finish } = beginMove();
  expect(sessions()).toEqual(["sql-user: open"]);
  clock.turn(15_000);
  await settled();
  expect(sessions()).toEqual(["sql-user: open watch"]);
  expect(await finish(["sql"])).toEqual(["sql-user: open watch pause resume close"]);
});

it("closes them without a pause if nothing stops", async () => {
  expect(await beginMove().finish(null)).toEqual(["sql-user: open close"]);
});

it("replaces them if other pools must pause too", async () => {
  expect(await beginMove().finish(["sql", "tied"])).toEqual([
    "sql-user: open close",
    "sql-user: open pause resume close",
    "tied-user: open pause resume close",
  ]);
});
