/** The judge of `npm run bench:truth` must catch each kind of false report. Needs no lab. */
import { describe, expect, it } from "vitest";
import { judge } from "../truth/judge.ts";
import type { Attempt } from "../truth/observers.ts";
import type { Recording } from "../truth/round.ts";

const times = Array.from({ length: 200 }, (_, index) => index * 100);
const outage = { from: 2000, to: 10_000 };
const isDuring = (at: number) => at >= outage.from && at < outage.to;

interface Round extends Partial<Recording> {
  fails?: (at: number) => boolean;
  shown?: string;
  stored?: (typeof outage)[];
}

/** The measures missed by a round of 20 s. By default, it has one outage of 8 s that is reported correctly. */
function missed({ fails = isDuring, shown = "down", stored = [outage], ...rest }: Round): string[] {
  const attempts = times.map(
    (at): Attempt => ({ at, doneAt: at, result: fails(at) ? "refused" : "served", host: null }),
  );
  const samples = times.map((at) => ({
    at,
    services: [{ id: "sql", name: "sql", state: isDuring(at) ? shown : "up", reason: null }],
    failingNodes: [],
  }));
  const recording: Recording = {
    name: "test",
    kind: "fault",
    from: 0,
    to: 20_000,
    load: 0,
    samples,
    notifications: [],
    services: [{ name: "sql", attempts, stored }],
    status: null,
    deployment: null,
    error: null,
    ...rest,
  };
  return judge(recording).misses.map(({ measure }) => measure);
}

describe("the judge of bench:truth", () => {
  const output = { code: 0, stdout: "", stderr: "" };
  const rolledBack = { ...output, code: 1, stdout: "deployment 1: rolled back", isRestored: true };
  const double = { kind: "double", fails: (at: number) => at >= 2000, healedAt: 19_000 } as const;
  const shownFrom = (from: number, state: string, message: string) =>
    times.map((at) => ({
      at,
      services: [{ id: "sql", name: "sql", state: at < from ? "unknown" : state, reason: null }],
      failingNodes: [],
      problems: [{ key: "sql", message: at < from ? "db-1 failed" : message }],
    }));
  const story = { samples: shownFrom(9000, "down", "disk full") };
  const withCard = (message: string) =>
    times.map((at) => ({
      at,
      services: [
        {
          id: "data/sql",
          name: "sql",
          state: isDuring(at) ? "down" : "up",
          affectsClients: isDuring(at),
          reason: null,
        },
      ],
      failingNodes: [],
      card: isDuring(at) ? { code: "not-protected", message } : null,
    }));
  const recovering = {
    ...double,
    stored: [{ from: 2000, to: 20_000 }],
    samples: shownFrom(9000, "down", ""),
  };
  const page = { at: 3000, contact: "all", type: "incident.begin", title: "down" };

  it.each<[string, Round, string[]]>([
    ["a correct report", {}, []],
    ["an outage shown as up", { shown: "up" }, ["green"]],
    [
      "a partial outage shown as up",
      { fails: (at) => isDuring(at) && at % 300 === 0, shown: "up", stored: [] },
      ["green"],
    ],
    ["exit code 0 during an outage", { status: { ...output, from: 8000, to: 9000 } }, ["green"]],
    ["a double fault shown as unknown", { ...recovering, samples: shownFrom(0, "unknown", "") }, ["double"]],
    ["a double fault shown as down", recovering, []],
    [
      "a double fault shown as up during its recovery",
      {
        ...recovering,
        healedAt: 17_100,
        samples: [...recovering.samples.slice(0, 172), ...shownFrom(0, "up", "").slice(172)],
      },
      ["recovery"],
    ],
    ["an outage that the history splits", { ...recovering, stored: [outage] }, ["recovery"]],
    [
      "an outage that the timeline resolves early",
      { ...recovering, resolutions: [{ name: "sql", at: 12_000 }] },
      ["recovery"],
    ],
    [
      "a cause without the witness",
      { ...recovering, culprits: ["db-1", "witness-1"], cause: "db-1 was lost." },
      ["recovery"],
    ],
    ["a card that names the failover", { samples: withCard("data/sql is failing over to db-1.") }, []],
    ["a card that omits the outage", { samples: withCard("db-2 is down.") }, ["card"]],
    ["a card that denies the failover", { samples: withCard("data/sql: No node can take over.") }, ["card"]],
    [
      "a double fault shown as down too late",
      { ...recovering, samples: shownFrom(18_000, "down", "") },
      ["double"],
    ],
    [
      "an entry with later words",
      { ...story, entries: [{ at: 2000, key: "sql", text: "disk full" }] },
      ["timeline"],
    ],
    [
      "an entry with the words of its time",
      { ...story, entries: [{ at: 9000, key: "sql", text: "disk full" }] },
      [],
    ],
    ["too little downtime", { stored: [{ from: 5000, to: 10_000 }] }, ["downtime"]],
    ["downtime that no client saw", { fails: () => false }, ["downtime"]],
    ["a page for planned work", { kind: "planned", notifications: [page] }, ["pages"]],
    ["refusals in a move", { kind: "move" }, ["refused"]],
    ["a rollback in time", { kind: "harmful", deployment: rolledBack }, []],
    ["a missing rollback", { kind: "harmful", deployment: { ...output, isRestored: false } }, ["rollback"]],
    ["a fault on the path that is shown in time", { kind: "outside", shown: "up" }, []],
    [
      "a fault on the path that stays hidden",
      { kind: "outside", fails: (at) => at > 1000, shown: "up" },
      ["outside"],
    ],
    ["a fault on the path without an effect", { kind: "outside", fails: () => false }, ["finished"]],
    ["an observer's fault that is shown as an outage", { kind: "noise" }, ["alarms"]],
    ["a harmless deployment that fails", { kind: "harmless", deployment: rolledBack }, ["finished"]],
  ])("judges %s", (_, round, expected) => {
    expect(missed(round)).toEqual(expected);
  });
});
