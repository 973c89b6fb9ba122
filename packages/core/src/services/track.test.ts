import { expect, it } from "vitest";
import { say } from "./rule-texts.ts";
import type { Status, Verdict } from "./service.ts";
import { down, unknown, up } from "./status.ts";
import { type TrackedService, track } from "./track.ts";

const identity = { id: "data/sql", tier: "mscs", cluster: "data", name: "sql", title: "sql" } as const;
const message = say("no-weight");
const [serving, failing, unsure] = [
  up("serving", message),
  down("node-lost", message),
  unknown("no-report", message),
];

function lastOutageAfter(...steps: [now: number, status: Status, more?: Partial<Verdict>][]) {
  let tracked: TrackedService | null = null;
  for (const [now, status, more] of steps)
    ({ tracked } = track(tracked, {
      identity,
      verdict: { ...status, nodes: [], ...more },
      now,
      isNew: false,
    }));
  return tracked?.service.lastOutage;
}

it("continues an outage whose evidence was missing only for a time that is backdated away", () => {
  expect(
    lastOutageAfter(
      [0, serving],
      [1000, failing],
      [9000, unsure],
      [9300, failing, { lagMs: 500 }],
      [9700, serving],
    ),
  ).toEqual({ startedAt: 1000, endedAt: 9700 });
});

it.each([unsure, serving])("begins a new outage after a time in the state $state", (between) => {
  expect(
    lastOutageAfter(
      [0, serving],
      [1000, failing],
      [5000, between],
      [9300, failing, { lagMs: 500 }],
      [9700, serving],
    ),
  ).toEqual({ startedAt: 8800, endedAt: 9700 });
});
