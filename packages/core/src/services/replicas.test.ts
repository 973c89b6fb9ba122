/** Protection, commands, service state, history and retries for groups with replicas, copies and links. */
import { describe, expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import type { PairCommand, PairOperation } from "../mscs/commands/command.ts";
import { followingMoves, groupsNeedingTwoNodes } from "../mscs/commands/group-links.ts";
import { refusePairCommand, resolvePairCommand } from "../mscs/commands/guard.ts";
import {
  drainProgress,
  moveProgress,
  offlineProgress,
  onlineProgress,
  renderProgress,
} from "../mscs/commands/progress.ts";
import { emptyHistory, failoversOf, type HistoryEvent, stepHistory } from "../mscs/history/history.ts";
import { protectionGaps, protectionOf } from "../mscs/live/protection.ts";
import type { ClusterView, GroupView } from "../mscs/live/view.ts";
import { noRetries, retrySubjects, stepRetry, withRetriedAsFailed } from "../mscs/retry/retry.ts";
import {
  sampleCommon,
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleResourceView,
  sampleView,
} from "../mscs/testing/sample.ts";
import {
  ownerlessGroup,
  primary,
  replica,
  replicatedGroup,
  runningCopy,
  staleReplica,
} from "../mscs/testing/sample-replicas.ts";
import type { MscsGroup, MscsResource } from "../mscs/types.ts";
import { judgeGroup } from "./group.ts";

const policy = samplePair({
  groups: [
    sampleGroup(),
    sampleGroup({ name: "web" }),
    sampleGroup({ name: "app", dependsOn: ["sql", "web"] }),
    sampleGroup({ name: "batch", apartFrom: ["app"] }),
  ],
});
const viewOf = (...groups: GroupView[]) => sampleView({ groups });
const plain = (name: string, owner: string | null) => {
  const place = { state: owner === null ? "offline" : "online", owner } as const;
  return sampleGroupView({ name, ...place, resources: [sampleResourceView(place)] });
};
const stopped = { state: "offline", canBePromoted: false } as const;
const needs = "Its data is from another server. Run the recopy command.";
const gateways = (first: boolean | null, second: boolean | null) => ({
  gateways: [
    { node: "db-1", isReachable: first },
    { node: "db-2", isReachable: second },
  ],
});

const command = (change: Partial<PairCommand> = {}): PairCommand => ({
  verb: "move",
  object: { kind: "group", name: "sql" },
  to: null,
  mode: null,
  deadlineS: null,
  ...change,
});
const refusal = (view: ClusterView, change: Partial<PairCommand> = {}) =>
  refusePairCommand({ policy, view, order: resolvePairCommand(policy, view, command(change)) })?.message ??
  null;
const protection = (view: ClusterView) =>
  protectionOf(
    protectionGaps(policy, {
      view,
      witnessOnline: true,
      reports: policy.nodes.map(({ node }) => ({ node, readiness: undefined })),
    }),
  );
function service(view: ClusterView, name = "sql") {
  const nodes = policy.nodes.map(({ node }) => ({ node, isFresh: true, ageMs: 0 }));
  const group = policy.groups.find((item) => item.name === name) ?? sampleGroup();
  const verdict = judgeGroup(policy, group, { view, nodes, failovers: [], isOperationRunning: false });
  return { ...verdict, ...render(verdict.message) };
}

it("a replica's address is down while that replica admits no clients, and the database is up", () => {
  const typed = (name: string, type: string) => [{ ...sampleCommon(name), type }] as MscsResource[];
  const reads = sampleGroup({
    name: "reads",
    waitForFencing: false,
    apartFrom: ["sql"],
    resources: typed("ip", "ipAddress"),
  });
  const database = sampleGroup({ resources: typed("db", "replicatedPostgresql") });
  const pair = samplePair({ groups: [database, reads] });
  const nodes = pair.nodes.map(({ node }) => ({ node, isFresh: true, ageMs: 0 }));
  const verdictOf = (group: MscsGroup, isClosed: boolean) => {
    const view = viewOf(replicatedGroup(primary, { ...replica, isClosed }), plain("reads", "db-2"));
    return judgeGroup(pair, group, { view, nodes, failovers: [], isOperationRunning: false });
  };
  expect(
    [verdictOf(reads, false), verdictOf(reads, true), verdictOf(database, true)].map(({ state }) => state),
  ).toEqual(["up", "down", "up"]);
});

describe("a running primary", () => {
  it("is down while its commits wait", () => {
    const view = viewOf(
      replicatedGroup({ ...primary, outage: "Commits are waiting.", outageFix: "Check db-2." }, replica),
    );
    expect(service(view)).toMatchObject({ state: "down", cause: "stalled", fix: "Check db-2." });
    expect(protection(view).isProtected).toBe(false);
  });

  it("is down with the whole message of a resource agent that gives no separate fix", () => {
    const outage = "Commits are waiting. Check db-2";
    expect(service(viewOf(replicatedGroup({ ...primary, outage: `${outage}.` }, replica)))).toMatchObject({
      state: "down",
      cause: "stalled",
      reason: expect.stringContaining(outage),
    });
  });

  it("without a free connection fails new clients, on a shared disk too, unlike a replica", () => {
    const refused = "FATAL: sorry, too many clients already";
    const shared = sampleGroupView({ resources: [sampleResourceView({ warning: refused })] });
    const full = { state: "degraded", cause: "no-connections", affectsClients: true };
    expect(service(viewOf(replicatedGroup({ ...primary, risk: refused }, replica)))).toMatchObject(full);
    expect(service(viewOf(shared))).toMatchObject(full);
    expect(service(viewOf(replicatedGroup(primary, { ...replica, risk: refused }))).affectsClients).toBe(
      false,
    );
  });

  it.each(["risk", "startError"])("with a %s is not protected, but can hand over", (kind) => {
    const view = viewOf(
      replicatedGroup({ ...primary, [kind]: "It has a fault.", [`${kind}Fix`]: "Fix it." }, replica),
    );
    expect(protection(view).isProtected).toBe(false);
    expect(protection(view).why[0]).toBe("sql/db: It has a fault. Fix it");
    expect([service(view).state, refusal(view)]).toEqual(["up", null]);
  });
});

describe("a replica", () => {
  it.each([
    [stopped, "is not running"],
    [{ ...stopped, state: "failed" }, "has failed"],
    [{ ...staleReplica, state: "pending" }, "is starting or stopping"],
    [staleReplica, "is not known to be up to date"],
    [{ ...staleReplica, replication: "copying" }, "is being copied from the primary"],
    [{ ...staleReplica, replication: "disconnected" }, "is not connected to the primary"],
    [{ ...staleReplica, replication: "catching-up" }, "is catching up"],
    [{ ...replica, replication: "asynchronous", lagS: 30 }, "is 30 s behind"],
    [{ ...replica, risk: "Replay is paused.", riskFix: "Resume it." }, "is not ready. Replay is paused"],
    [
      { ...replica, startError: "pg_hba.conf is invalid.", startErrorFix: "Correct it." },
      "is not ready. pg_hba.conf is invalid",
    ],
  ] as const)("like %j protects nothing, and takes no move or drain", (instance, predicate) => {
    const view = viewOf(replicatedGroup(primary, instance));
    const cause = `the replica of db on db-2 ${predicate}`;
    expect(protection(view).isProtected).toBe(false);
    expect(protection(view).why[0]).toContain(`db-2 cannot take over data/sql: ${cause}. `);
    expect(service(view)).toMatchObject({ state: "degraded", cause: "redundancy", affectsClients: false });
    expect(refusal(view)).toBe(`db-2 cannot take over data/sql now: ${cause}`);
    for (const change of [
      { verb: "pause", mode: "drain" },
      { verb: "evict" },
      { verb: "rebuild" },
    ] as const) {
      const on = (name: string) => refusal(view, { ...change, object: { kind: "node", name } });
      expect([on("db-1"), on("db-2")]).toEqual([
        `db-1 has the only working copy of data/sql: ${cause}`,
        null,
      ]);
    }
  });

  it("protects its group if it is synchronous, however slowly it applies changes", () => {
    const view = viewOf(replicatedGroup(primary, { ...replica, replication: "synchronous", lagS: 30 }));
    expect([protection(view).isProtected, refusal(view), service(view).state]).toEqual([true, null, "up"]);
  });

  it("is a warning if it is asynchronous", () => {
    const { isProtected, warnings } = protection(
      viewOf(replicatedGroup(primary, { ...replica, replication: "asynchronous" })),
    );
    expect(isProtected).toBe(true);
    expect(warnings).toContain("sql/db is replicated asynchronously: a failover can lose its last writes");
  });

  it("is retried on its node while the primary serves, and stays failed in reports meanwhile", () => {
    const group = replicatedGroup(primary, { ...stopped, state: "failed" });
    const failedOn = [{ node: "db-2", count: 1_000_000, hard: null, isAtStart: true }];
    const view = viewOf({ ...group, resources: group.resources.map((item) => ({ ...item, failedOn })) });
    const subject = retrySubjects(policy, view).find(({ resource }) => resource.name === "db");
    const actionAt = (now: number) =>
      subject &&
      stepRetry({ ...noRetries, restingSince: 0 }, { ...subject, view, node: "db-2", needs: {}, now }).action;
    expect([actionAt(6_000), actionAt(15_000)]).toEqual([null, "retry"]);

    const starting = replicatedGroup(primary, { ...staleReplica, state: "pending" });
    const resources = starting.resources.map((item) => ({ ...item, retriedOn: ["db-2"] }));
    const [shown] = withRetriedAsFailed(viewOf({ ...starting, resources }), view).groups;
    expect(shown?.state).toBe("online");
    expect(shown?.resources[0]?.instances?.map(({ state }) => state)).toEqual(["online", "failed"]);
  });
});

describe("replicated PostgreSQL", () => {
  const database = (waitForFencing: boolean) =>
    sampleGroup({
      resources: sampleGroup().resources.map((one) =>
        one.name === "db" ? ({ ...one, type: "replicatedPostgresql", waitForFencing } as MscsResource) : one,
      ),
    });

  function actionFor(group: MscsGroup, seen: GroupView) {
    const failedOn = [{ node: "db-1", count: 4, hard: null }];
    const view = viewOf({ ...seen, resources: seen.resources.map((item) => ({ ...item, failedOn })) });
    const subject = retrySubjects(samplePair({ groups: [group] }), view).find(
      ({ resource }) => resource.name === "db",
    )!;
    return stepRetry(
      { ...noRetries, restingSince: 0 },
      { ...subject, view, node: "db-1", needs: {}, now: 5_000 },
    ).action;
  }

  it("is retried beyond its restart threshold, unlike other resources", () => {
    const banned = replicatedGroup({ ...stopped, state: "failed" }, stopped);
    expect([actionFor(database(true), banned), actionFor(sampleGroup(), banned)]).toEqual(["retry", null]);
  });

  it("is retried after a failed stop, unless that is left to fencing", () => {
    const blocked = replicatedGroup({ ...staleReplica, state: "failed" }, stopped);
    expect([actionFor(database(false), blocked), actionFor(database(true), blocked)]).toEqual([
      "retry",
      null,
    ]);
  });

  it.each([{ isFresh: false }, { isBlind: true }])(
    "is not up on the word of the replica's node, if the primary's has %j",
    (change) => {
      const stateWith = (silent: string) => {
        const nodes = policy.nodes.map(({ node }) => ({
          node,
          isFresh: true,
          ageMs: 0,
          ...(node === silent && change),
        }));
        const view = viewOf(replicatedGroup(primary, replica));
        return judgeGroup(policy, database(false), { view, nodes, failovers: [], isOperationRunning: false })
          .state;
      };
      expect([stateWith("db-1"), stateWith("db-2")]).toEqual(["unknown", "up"]);
    },
  );
});

describe("a group without a primary", () => {
  it("is down, with what its resource agent needs as the fix", () => {
    const view = viewOf(replicatedGroup(stopped, { ...staleReplica, needs }));
    expect(service(view)).toMatchObject({ state: "down", cause: "no-primary", isPlanned: false, fix: needs });
    expect(renderProgress(onlineProgress(view, command({ verb: "online" })))).toEqual({
      state: "failed",
      message: `data/sql is not online: db has no primary. ${needs.slice(0, -1)}`,
    });
  });

  it("is down while it waits for a promotion score, and not yet offline while a replica runs", () => {
    const view = viewOf(replicatedGroup(stopped, staleReplica));
    expect(service(view)).toMatchObject({
      state: "down",
      reason: expect.stringContaining("db has no primary"),
    });
    expect(offlineProgress(view, command({ verb: "offline" })).state).toBe("waiting");
    expect(
      offlineProgress(viewOf(replicatedGroup(stopped, stopped)), command({ verb: "offline" })).state,
    ).toBe("done");
  });
});

describe("a switchover", () => {
  const progress = (group: GroupView) => renderProgress(moveProgress(viewOf(group), command({ to: "db-2" })));

  it("is done when the new primary serves, and then waits briefly for the new replica", () => {
    expect(progress(replicatedGroup(replica, replica))).toEqual({
      state: "waiting",
      message: expect.any(String),
    });
    expect(progress(replicatedGroup(replica, { ...primary, state: "pending" })).isAcceptable).toBeUndefined();
    expect(progress(replicatedGroup(staleReplica, primary))).toEqual({
      state: "waiting",
      isAcceptable: true,
      message: expect.stringMatching(/^data\/sql is online on db-2\. db-1 cannot take over yet: /),
    });
    expect(progress(replicatedGroup(replica, primary))).toEqual({
      state: "done",
      message: "data/sql is online on db-2",
    });
  });

  it("fails if the replica is lost before it begins", () => {
    expect(progress(replicatedGroup(primary, stopped)).state).toBe("failed");
  });

  it("completes a drain only when the other node serves", () => {
    const before = [replicatedGroup(primary, replica)];
    const states = [
      replicatedGroup(replica, primary),
      replicatedGroup(stopped, { ...primary, state: "pending" }),
      replicatedGroup(stopped, primary),
    ].map((group) => drainProgress(viewOf(group), "db-1", before).state);
    expect(states).toEqual(["waiting", "waiting", "done"]);
  });
});

describe("a group that runs on both nodes", () => {
  it("is up without an owner, and cannot be moved", () => {
    const view = viewOf(ownerlessGroup(runningCopy, runningCopy));
    expect(service(view, "web")).toMatchObject({ state: "up", reason: "running on db-1 and db-2" });
    expect(refusal(view, { object: { kind: "group", name: "web" } })).toBe(
      "Group data/web runs on both nodes",
    );
  });

  it("keeps the groups that need it off a node where it is missing", () => {
    const view = viewOf(ownerlessGroup(runningCopy, { state: "offline" }), plain("app", "db-1"));
    expect(service(view, "web")).toMatchObject({ state: "degraded", nodes: [{ share: 1 }, { share: 0 }] });
    expect(protection(view).isProtected).toBe(false);
    expect(refusal(view, { object: { kind: "group", name: "app" } })).toBe(
      "db-2 cannot take over data/app now: nginx on db-2 is not running",
    );
  });
});

it("needs a standby that reaches a gateway, and refuses only a move that would be undone", () => {
  const outcome = (first: boolean | null, second: boolean | null) => {
    const view = viewOf({ ...plain("sql", "db-1"), ...gateways(first, second) });
    const { isProtected, isUnknown } = protection(view);
    return [isUnknown ? "unknown" : isProtected, refusal(view) !== null];
  };
  expect([outcome(true, true), outcome(true, false), outcome(false, false), outcome(true, null)]).toEqual([
    [true, false],
    [false, true],
    [false, false],
    ["unknown", false],
  ]);
});

describe("linked groups", () => {
  const others = [ownerlessGroup(runningCopy, runningCopy), plain("app", "db-1"), plain("batch", "db-2")];

  it("move together or swap, whichever of them is named", () => {
    const view = viewOf(replicatedGroup(primary, replica), ...others);
    expect(followingMoves(policy, view, { group: "sql", to: "db-2" })).toEqual([
      { group: "app", to: "db-2" },
      { group: "batch", to: "db-1" },
    ]);
    expect(followingMoves(policy, view, { group: "batch", to: "db-1" }).map(({ to }) => to)).toEqual([
      "db-2",
      "db-2",
    ]);
  });

  it("need both nodes only while they must stay apart from a running group", () => {
    expect(groupsNeedingTwoNodes(policy, viewOf(...others))).toEqual(["batch"]);
    expect(groupsNeedingTwoNodes(policy, viewOf(plain("app", null), plain("batch", "db-2")))).toEqual([]);
  });

  it("don't move if one of them cannot", () => {
    const view = viewOf(replicatedGroup(primary, stopped), ...others);
    expect(refusal(view, { object: { kind: "group", name: "batch" } })).toMatch(
      /^Moving data\/batch also moves data\/app\. db-2 cannot take over data\/app now: the replica/,
    );
  });

  it("are off while an admin has stopped what they need, and down while it has failed", () => {
    const status = (change: Partial<GroupView>) =>
      service(viewOf({ ...plain("sql", null), ...change }, plain("app", null)), "app");
    expect(status({ isOrderedOffline: true })).toMatchObject({
      state: "off",
      reason: "it needs data/sql, which an admin took offline",
    });
    expect(status({ state: "failed" })).toMatchObject({ state: "down", cause: "dependency" });
  });
});

describe("the history", () => {
  const seen = (at: number, view: ClusterView, acts: PairOperation[] = []): HistoryEvent => ({
    kind: "view",
    at,
    view,
    policy,
    acts,
  });
  const alert = (at: number, task: string, rc: number): HistoryEvent => ({
    kind: "alert",
    alert: {
      at,
      kind: "resource",
      sequence: at,
      node: "db-2",
      resource: "sql.db",
      task,
      rc,
      status: 0,
      text: "",
    },
  });
  const recordsOf = (...events: HistoryEvent[]) => failoversOf(events.reduce(stepHistory, emptyHistory));

  it("lists the demotion and the promotion, and doesn't take a primary's check for a failure", () => {
    const [record, ...rest] = recordsOf(
      seen(10_000, viewOf(replicatedGroup(primary, replica), ownerlessGroup(runningCopy, runningCopy))),
      seen(
        11_000,
        viewOf(replicatedGroup(replica, replica), ownerlessGroup({ state: "offline" }, { state: "offline" })),
      ),
      alert(11_200, "promote", 0),
      alert(11_300, "monitor", 8),
      seen(12_000, viewOf(replicatedGroup(replica, primary), ownerlessGroup(runningCopy, runningCopy))),
    );
    expect(rest).toEqual([]);
    expect(record).toMatchObject({ from: "db-1", to: "db-2", outcome: "online", cause: "unknown" });
    expect(record?.steps.map(({ node, text }) => `${node}: ${text}`)).toEqual([
      "db-1: db was demoted",
      "db-1: ip is offline",
      "db-2: db was promoted to primary",
      "db-2: ip is online",
    ]);
  });

  it("names the group that another one followed", () => {
    const move: PairOperation = {
      id: "1",
      order: command(),
      by: "anna",
      state: "running",
      startedAt: 10_500,
      deadlineAt: 99_000,
      endedAt: null,
      steps: [],
      message: "",
    };
    const on = (node: string) => viewOf(plain("sql", node), plain("app", node));
    const records = recordsOf(seen(10_000, on("db-1")), seen(11_000, on("db-2"), [move]));
    expect(records.find(({ group }) => group === "app")).toMatchObject({
      cause: "move",
      detail: "It followed group sql, requested by anna",
    });
  });

  it("names the reason why a primary stepped down", () => {
    const full = { ...staleReplica, needs: "The disk is full." };
    const [before, after] = [replicatedGroup(primary, replica), replicatedGroup(full, primary)];
    expect(recordsOf(seen(10_000, viewOf(before)), seen(11_000, viewOf(after)))).toMatchObject([
      { cause: "resource-failed", detail: "The disk is full" },
    ]);
  });

  it("names a lost gateway", () => {
    const on = (node: string) => viewOf({ ...plain("sql", node), ...gateways(false, true) });
    expect(recordsOf(seen(10_000, on("db-1")), seen(11_000, on("db-2")))).toMatchObject([
      { cause: "resource-failed", detail: "db-1 reached no gateway of the group" },
    ]);
  });
});
