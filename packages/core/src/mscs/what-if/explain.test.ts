/** The explanations for the scheduler's placements. The scheduler itself is tested in packages/pacemaker. */
import { expect, it } from "vitest";
import type { NodeReadiness } from "../checks/check.ts";
import {
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleResourceView,
  sampleRestart,
  sampleView,
} from "../testing/sample.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { explain } from "./explain.ts";
import type { PairState, WhatIfEvent } from "./prediction.ts";
import { plannedState, stateOf } from "./state.ts";

interface Told {
  event: WhatIfEvent;
  from?: string | null;
  to: string | null;
  stopped?: string[];
  state?: Partial<PairState>;
  group?: Partial<MscsGroup>;
  pair?: Partial<MscsPolicy>;
  reports?: NodeReadiness[];
}

function explained({ event, from = "db-1", to, stopped = [], state, group, pair, reports }: Told) {
  const policy = samplePair({ groups: [sampleGroup(group)], ...pair });
  const outcome = { group: "sql", from, to, verdict: "moves" as const, stopped, why: "" };
  const told = { hasQuorum: true, fenced: [], groups: [outcome], steps: [], warnings: [] };
  return explain({ policy, state: { ...plannedState(policy), ...state }, event }, told, reports);
}
const why = (told: Told) => explained(told).groups[0]?.why;

const lost: WhatIfEvent = { kind: "nodeLoss", node: "db-1" };
const back: WhatIfEvent = { kind: "nodeReturn", node: "db-1" };
const drain: WhatIfEvent = { kind: "nodePause", node: "db-1", mode: "drain" };
const move: WhatIfEvent = { kind: "move", group: "sql", to: "db-2" };
const down: Partial<PairState> = {
  nodes: [
    { name: "db-1", state: "down" },
    { name: "db-2", state: "up" },
  ],
};

it("distinguishes failback, an offline command and lost quorum", () => {
  expect(why({ event: back, from: "db-2", to: "db-1", state: down })).toBe(
    "data/sql fails back to db-1, its preferred owner.",
  );
  expect(why({ event: back, from: null, to: null, state: { ...down, orderedOffline: ["sql"] } })).toBe(
    "data/sql stays offline, because it was taken offline.",
  );
  expect(why({ event: lost, to: null, state: { hasWitness: false } })).toBe(
    "data/sql goes offline: the pair loses quorum.",
  );
});

it("names the failure that keeps a group from a node", () => {
  const hardFailures = [{ node: "db-2", resource: "sql/db", isEverywhere: false }];
  expect(why({ event: move, to: "db-1", state: { hardFailures } })).toBe(
    "data/sql stays on db-1: db cannot be retried on db-2 until its failure is cleared.",
  );
  const failCounts = [{ node: "db-2", resource: "sql/ip", count: 4 }];
  expect(why({ event: lost, to: null, state: { failCounts } })).toBe(
    "data/sql goes offline: db-1 is lost, and ip has failed too often on db-2.",
  );
});

it("explains why a resource with restart action none blocks a move", () => {
  const resources = sampleGroup().resources.map((item) =>
    item.name === "db" ? { ...item, restart: { ...sampleRestart, action: "none" as const } } : item,
  );
  const state = { failCounts: [{ node: "db-1", resource: "sql/db", count: 1 }] };
  const held = { event: drain, state, group: { resources }, stopped: ["sql/db"] };
  expect(why({ ...held, to: "db-1" })).toMatch(
    /^data\/sql cannot leave db-1: .*Clear the failure first\. Offline resources: db\.$/,
  );
  expect(why({ ...held, to: "db-2" })).toMatch(/^data\/sql only partially moves to db-2: /);
});

it("says that nothing is taken over in maintenance", () => {
  const { groups, warnings } = explained({ event: lost, to: null, state: { isMaintenance: true } });
  expect(groups[0]?.why).toContain("nothing takes it over");
  expect(warnings).toEqual([expect.stringContaining("Turn maintenance off")]);
});

it("warns about the consequences of losing a witness or a network", () => {
  const warnings = (told: Partial<Told> & Pick<Told, "event">) =>
    explained({ to: "db-1", ...told }).warnings[0];
  expect(warnings({ event: { kind: "witnessLoss" } })).toContain("if a node fails now");
  expect(warnings({ event: { kind: "witnessLoss" }, state: down })).toContain("one vote of three");
  expect(warnings({ event: lost, pair: { fencing: null } })).toContain("may run on both nodes");
  expect(warnings({ event: { kind: "linkLoss", network: "none" } })).toBe("The pair has no network none.");
});

it("treats unknown states in a live view as down", () => {
  const view = sampleView({
    nodes: [
      { name: "db-1", state: "up", pause: null },
      { name: "db-2", state: "unclean", pause: null },
    ],
    groups: [
      sampleGroupView({
        failovers: { count: 2, isHalted: false },
        resources: [
          sampleResourceView({ failCount: 2 }),
          sampleResourceView({ name: "db", isOrderedOffline: true }),
          sampleResourceView({
            name: "app",
            failCount: 5,
            failedOn: [
              { node: "db-1", count: 1, hard: null },
              { node: "db-2", count: 4, hard: "here" },
            ],
          }),
        ],
      }),
    ],
    networks: [{ name: "service", role: "both", state: "partitioned", interfaces: [] }],
    fencing: [{ device: "fence-db-2", working: false, why: "no answer" }],
  });
  expect(stateOf(samplePair(), view)).toMatchObject({
    nodes: [
      { name: "db-1", state: "up" },
      { name: "db-2", state: "down" },
    ],
    hasWitness: true,
    owners: { sql: "db-1" },
    failCounts: [
      { node: "db-1", resource: "sql/ip", count: 2 },
      { node: "db-1", resource: "sql/app", count: 1 },
      { node: "db-2", resource: "sql/app", count: 4 },
    ],
    hardFailures: [{ node: "db-2", resource: "sql/app", isEverywhere: false }],
    orderedOffline: ["sql/db"],
    deadNetworks: ["service"],
    failovers: { sql: 2 },
    coordinator: "db-1",
    brokenFencing: ["db-2"],
  });
});

it("does not predict a start on a node that cannot run the group", () => {
  const lacks = [{ group: "sql", text: "UID 1999", fix: "Change it" }];
  const reports = [{ node: "db-2", readiness: { lacks, services: [], mentions: [] } }];
  const cause = "db-2 cannot start sql: UID 1999. Change it.";
  expect(explained({ event: lost, to: "db-2", reports }).groups).toMatchObject([
    { to: null, verdict: "stops", why: `data/sql is left offline. ${cause}` },
  ]);
  expect(explained({ event: move, to: "db-2", reports }).groups).toMatchObject([
    { to: "db-1", verdict: "restarts", why: `data/sql is interrupted and returns to db-1. ${cause}` },
  ]);
  expect(explained({ event: { kind: "witnessLoss" }, to: "db-1", reports }).warnings).toContain(cause);
});
