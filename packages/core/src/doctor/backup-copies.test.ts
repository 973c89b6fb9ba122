import { expect, it } from "vitest";
import {
  type CopyHolder,
  chooseHolders,
  copyProblems,
  isCopyDue,
  lacksCopy,
  replacedCopy,
} from "./backup-copies.ts";

const hourMs = 3_600_000;
const holder = (node: string, change: Partial<CopyHolder> = {}): CopyHolder => ({
  node,
  agentLevel: 2,
  failure: null,
  newestAt: null,
  ...change,
});
const unable = [
  holder("a", { agentLevel: null }),
  holder("b", { agentLevel: 1 }),
  holder("c", { failure: "Full." }),
];

it("chooses four working nodes, and keeps trying a failing one", () => {
  const chosen = chooseHolders([...unable, ...["d", "e", "f", "g", "h"].map((node) => holder(node))]);
  expect(chosen.map(({ node }) => node)).toEqual(["c", "d", "e", "f", "g"]);
});

it("renews a copy after a change and on each day, and replaces only one of the same day", () => {
  const sent = { at: 25 * hourMs, revision: "1" };
  expect(isCopyDue(sent, { at: 47 * hourMs, revision: "1" })).toBe(false);
  expect(isCopyDue(sent, { at: 26 * hourMs, revision: "2" })).toBe(true);
  expect(isCopyDue(sent, { at: 48 * hourMs, revision: "1" })).toBe(true);
  expect([47, 48].map((hour) => replacedCopy(sent, hour * hourMs))).toEqual([sent.at, null]);
});

it("reports a lack of copies after an hour, with each node's obstacle", () => {
  const now = 100 * hourMs;
  const lacksAfter = (hours: number) => lacksCopy([holder("a", { newestAt: now - hours * hourMs })], now);
  expect([lacksAfter(48), lacksAfter(49), lacksCopy([], now)]).toEqual([false, true, false]);
  const problems = (lackingMs: number) =>
    copyProblems({ kind: "controller", name: "x" }, unable, { lackingMs, cannotBackUp: false });
  expect(problems(hourMs - 1)).toEqual([]);
  expect(problems(hourMs)).toMatchObject([
    { evidence: ["a is offline.", "b needs a newer agent.", "c: Full."] },
  ]);
});
