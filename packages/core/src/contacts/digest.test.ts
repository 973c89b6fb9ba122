import { expect, it } from "vitest";
import { digestOf, isPaused, type MessageTimes, needsDigest, withMessageAt } from "./digest.ts";
import type { Message } from "./message.ts";

it("sends five notifications per minute one by one, and never a digest of one", () => {
  expect([5, 6].map((due) => needsDigest(due, [], 0))).toEqual([false, true]);
  expect([2, 3].map((due) => needsDigest(due, [0, 1, 2], 59_000))).toEqual([false, true]);
  expect([1, 2].map((due) => needsDigest(due, [0, 1, 2, 3, 4], 59_000))).toEqual([false, true]);
  expect(needsDigest(5, [0, 1, 2, 3, 4], 60_004)).toBe(false);
});

it("sends five messages at once, and then one every 10 s for as long as there is news", () => {
  let times: MessageTimes = [];
  const sent: number[] = [];
  for (let second = 0; second < 60; second++) {
    if (isPaused(times, second * 1_000)) continue;
    times = withMessageAt(times, second * 1_000);
    sent.push(second);
  }
  expect(sent).toEqual([0, 1, 2, 3, 4, 14, 24, 34, 44, 54]);
});

it("lists errors first, and has the state of the worst", () => {
  const of = (state: Message["state"], title: string): Message => ({
    state,
    title,
    paragraphs: ["Details."],
    facts: [],
    url: null,
  });
  const messages = [of("over", "a"), of("warn", "b"), of("error", "c"), of("warn", "d")];
  expect(digestOf(messages, "https://bulkhead.example.org/alerts")).toMatchObject({
    state: "error",
    title: "4 incidents: 1 error, 2 warnings, 1 resolved",
    paragraphs: ["c", "b", "d", "a"],
    url: "https://bulkhead.example.org/alerts",
  });
  expect(digestOf([of("over", "a"), of("over", "b")], null).state).toBe("over");
});
