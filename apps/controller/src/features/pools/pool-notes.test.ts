import type { PairOperation } from "@bulkhead/core/mscs";
import { longTransactions, type PoolAnswer, resumedNotes, unpausedNotes } from "@bulkhead/core/pools";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { PoolNotes } from "./pool-notes.ts";

const poolerOn = (node: string, cluster: string) => ({
  node,
  cluster,
  socket: "/run/MARKED",
  addresses: ["10.77.0.50"],
  settings: { finishS: 2, maxPauseS: 30, longTransactions: "wait" },
});
const report = {
  databases: ["pausable", "session-mode", "held"].map((state) => ({ name: "MARKED", state })),
  waitLimitMs: 0,
  transactions: [{ backend: "MARKED 7", text: "backend 7, application MARKED" }],
  pause: { ms: 1_200, isExpired: true },
};

function notesAbout(cluster: string) {
  const answers = [
    { pooler: poolerOn("MARKED-1", cluster), report },
    { pooler: poolerOn("MARKED-2", cluster), error: "MARKED" },
  ] as PoolAnswer[];
  const describers = [
    unpausedNotes,
    resumedNotes,
    (all: readonly PoolAnswer[]) => [longTransactions(all, undefined)!.text],
  ];
  const notes = new PoolNotes("data", silentLogger);
  for (const describe of describers) notes.add(answers, describe);
  return { notes, named: describers.flatMap((describe) => describe(answers)).join(" ") };
}

it("gives the pair nothing of another cluster, and restores the names for the whole fleet", () => {
  const { notes, named } = notesAbout("shop");
  const message = notes.results.join(" ");
  expect(message).toContain("PgBouncer was paused for 1.2 s on application hosts.");
  expect(message).not.toContain("MARKED");
  const steps = [{ at: 1, text: message }];
  expect(notes.withNames({ message, steps } as PairOperation)).toEqual({
    message: named,
    steps: [{ at: 1, text: named }],
    withoutNames: { message, steps },
  });
});

it("names the pair's own nodes", () => {
  const { notes, named } = notesAbout("data");
  expect(notes.results.join(" ")).toBe(named);
});
