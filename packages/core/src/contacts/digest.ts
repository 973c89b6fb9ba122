/** Limits the messages that people get when many incidents change at once, as in the outage of a site. */
import { plural } from "../format/format.ts";
import type { Message } from "./message.ts";

/** This many messages per window are sent without delay. */
const burstMax = 5;
const windowMs = 60_000;
/** The time between further messages. */
const pauseMs = 10_000;

/** The times of a contact point's latest messages, oldest first, on a monotonic clock. */
export type MessageTimes = readonly number[];

export function withMessageAt(times: MessageTimes, nowMs: number): MessageTimes {
  return [...times, nowMs].slice(-burstMax);
}

function roomOf(times: MessageTimes, nowMs: number): number {
  return burstMax - times.filter((atMs) => nowMs - atMs < windowMs).length;
}

/** Whether notifications have to wait, so that the next message can combine them. */
export function isPaused(times: MessageTimes, nowMs: number): boolean {
  return roomOf(times, nowMs) <= 0 && times.some((atMs) => nowMs - atMs < pauseMs);
}

/** Whether the `due` notifications are too many to send one by one. */
export function needsDigest(due: number, times: MessageTimes, nowMs: number): boolean {
  return due > Math.max(1, roomOf(times, nowMs));
}

/** One message with the titles of `messages`, worst first. `url` is the console's list of incidents. */
export function digestOf(messages: readonly Message[], url: string | null): Message {
  const groups = (["error", "warn", "over"] as const)
    .map((state) => ({ state, titles: messages.flatMap((one) => (one.state === state ? one.title : [])) }))
    .filter(({ titles }) => titles.length > 0);
  const counts = groups.map(({ state, titles: { length } }) =>
    state === "over" ? `${length} resolved` : plural(length, state === "warn" ? "warning" : "error"),
  );
  return {
    state: groups[0]?.state ?? "over",
    title: `${plural(messages.length, "incident")}: ${counts.join(", ")}`,
    paragraphs: groups.flatMap(({ titles }) => titles),
    facts: ["For details and fixes, run bulkhead incidents."],
    url,
  };
}
