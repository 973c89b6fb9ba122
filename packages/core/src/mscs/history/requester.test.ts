/** A node's guess gives way to the command that its peer ran. */
import { expect, it } from "vitest";
import type { PairCommand, PairOperation } from "../commands/command.ts";
import { samplePair, sampleView } from "../testing/sample.ts";
import type { FailoverRecord } from "./failovers.ts";
import { requestedCause } from "./requester.ts";

const pause = { verb: "pause", mode: "drain", object: { kind: "node", name: "db-1" } } as const;
const move = { verb: "move", object: { kind: "group", name: "sql" } } as const;

function detailOf(
  guess: Partial<FailoverRecord>,
  order: Partial<PairCommand>,
  change: Partial<PairOperation> = {},
) {
  const record: FailoverRecord = {
    id: "1",
    group: "sql",
    cause: "move",
    detail: "",
    from: "db-1",
    to: "db-2",
    startedAt: 100_000,
    endedAt: null,
    outcome: "running",
    steps: [],
    ...guess,
  };
  const operation: PairOperation = {
    id: "a",
    order: { ...move, to: null, mode: null, deadlineS: null, ...order },
    by: "Ada",
    state: "running",
    // Long transactions can delay the stop by a minute.
    startedAt: 40_000,
    deadlineAt: 200_000,
    endedAt: null,
    steps: [],
    message: "",
    ...change,
  };
  return requestedCause(record, { policy: samplePair(), view: sampleView(), operations: [operation] })
    ?.detail;
}

it("names the admin of a pause, a move and a stop", () => {
  expect(detailOf({ cause: "pause" }, pause)).toBe("db-1 was paused, requested by Ada");
  expect(detailOf({ cause: "unknown" }, pause)).toBe("db-1 was paused, requested by Ada");
  expect(detailOf({}, { to: "db-2" })).toBe("It was moved to db-2, requested by Ada");
  expect(detailOf({ cause: "offline-ordered", to: null }, { verb: "offline" })).toBe(
    "It was taken offline, requested by Ada",
  );
});

it.each<[string, ...Parameters<typeof detailOf>]>([
  ["a fault during a move", { cause: "node-lost" }, move, {}],
  ["a move that was over", {}, move, { state: "done", endedAt: 90_000 }],
  ["a refused move", {}, move, { state: "refused" }],
  ["a move of a node that died before its deadline", {}, move, { deadlineAt: 60_000 }],
  ["a move in the other direction", {}, { to: "db-1" }, {}],
  ["a move of another group", {}, { object: { kind: "group", name: "queue" } }, {}],
  ["a pause of the other node", { cause: "pause", from: "db-2", to: "db-1" }, pause, {}],
])("blames nobody for %s", (_, ...given) => {
  expect(detailOf(...given)).toBeUndefined();
});
