/** What can end an outage, and what cannot. */
import { expect, it } from "vitest";
import type { Message } from "../fleet/index.ts";
import { sampleGroupView, sampleView } from "../mscs/testing/sample.ts";
import { say } from "./group-texts.ts";
import { nodeFinding } from "./pair-node.ts";
import type { Explanation, OutsideSummary, Status } from "./service.ts";
import { atRisk, down, off, partlyDown, unknown, up } from "./status.ts";
import { type TrackedService, track } from "./track.ts";

const identity = { id: "data/sql", tier: "mscs", cluster: "data", name: "sql", title: "sql" } as const;
const message: Message<Explanation> = say("unprobed");
type Step = [Status, OutsideSummary["state"]];

function statesAfter(...steps: Step[]): string[] {
  let tracked: TrackedService | null = null;
  return steps.map(([status, state], index) => {
    const verdict = { ...status, nodes: [], outside: { state, uncovered: [], hint: null } };
    ({ tracked } = track(tracked, { identity, verdict, now: index * 1_000, isNew: false }));
    return tracked.service.state;
  });
}

const unreported: Step = [down("no-report", message), "failing"];
const failed: Step = [down("resource-failed", message), "unchecked"];
const serving = up("serving", message);

it.each([
  ["has just joined", "joining", "down"],
  ["still serves in a demotion", "up", "degraded"],
] as const)("an outage, and then a served group whose owner %s", (_, state, expected) => {
  const member = { ...sampleView().nodes[0]!, state };
  const [health, detail] = nodeFinding(
    "data",
    member,
    sampleGroupView({ state: "pending", owner: member.name }),
  );
  const nodes = [{ node: member.name, health, detail, share: 1, lagMs: 0 }];
  let tracked: TrackedService | null = null;
  for (const [index, status] of [down("transition", message), atRisk("transition", message)].entries())
    ({ tracked } = track(tracked, {
      identity,
      verdict: { ...status, nodes },
      now: index * 1_000,
      isNew: false,
    }));
  expect(tracked?.service.state).toBe(expected);
});

it.each<[string, Step[], string[]]>([
  ["Pacemaker's first checks", [unreported, [unknown("pending", message), "unchecked"]], ["down", "down"]],
  [
    "silent nodes, until the observers pass",
    [failed, [unknown("no-report", message), "pending"], [unknown("no-report", message), "passing"]],
    ["down", "down", "unknown"],
  ],
  [
    "nodes that report again, until the observers agree",
    [unreported, [serving, "pending"], [serving, "pending"], [serving, "passing"]],
    ["down", "down", "down", "up"],
  ],
  [
    "a lost node's old state, which Pacemaker shows while the node rejoins",
    [
      [down("node-lost", message), "unchecked"],
      [serving, "pending"],
      [down("transition", message), "unchecked"],
    ],
    ["down", "down", "down"],
  ],
  [
    "the end of the hosts' evidence of unanswered clients, until the observers pass",
    [
      [partlyDown("no-replies", message), "pending"],
      [serving, "pending"],
      [serving, "passing"],
    ],
    ["degraded", "degraded", "up"],
  ],
])("an outage lasts through %s", (_, steps, states) => {
  expect(statesAfter(...steps)).toEqual(states);
});

it.each<[string, Step]>([
  ["up", [serving, "pending"]],
  ["off", [off("stopped", message), "unchecked"]],
  ["unknown", [unknown("no-report", message), "unchecked"]],
])("a failure that the nodes reported gives way to %s", (state, step) => {
  expect(statesAfter(failed, step)).toEqual(["down", state]);
});
