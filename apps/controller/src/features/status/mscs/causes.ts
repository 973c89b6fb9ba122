/** A pair's `causes` and `why`: its problems in the form that the API has had since version 0.1. */
import type { MscsSnapshot, PairCause } from "@bulkhead/api";
import { isPairCode, type PairCode, type Problem, problemsOf } from "@bulkhead/core/problems";
import { messageWithAge, summaryOf } from "../summary.ts";

/** The values are also part of the keys in stored incidents. */
export const causeCodes: Record<PairCode, PairCause["code"]> = {
  "pair-not-reporting": "unseen",
  "member-not-reporting": "silence",
  "pacemaker-not-responding": "blind",
  "no-quorum": "quorum",
  "quorum-forced": "quorum",
  "node-unclean": "node",
  "fence-failed": "node",
  "group-failed": "group",
  "group-halted": "group",
  "group-not-online": "group",
  "resource-warning": "group",
  "archiving-failing": "group",
  "backup-missing": "group",
  "backup-old": "group",
  "backup-unusable": "group",
  "backup-unreadable": "group",
  "backup-failed": "group",
  "backup-disk-full": "group",
  "backup-versions": "group",
  "restore-test-failed": "group",
  "restart-pending": "group",
  "setting-overridden": "group",
  "following-interrupted": "group",
  "indexes-outdated": "group",
  "replication-slot": "group",
  "unlogged-tables": "group",
  "commits-not-durable": "group",
  "replica-limit-lower": "group",
  "node-paused": "order",
  "group-stopped": "order",
  "group-pending": "order",
  "pair-maintenance": "maintenance",
  "not-protected": "protection",
  "standby-not-ready": "protection",
  "replica-lagging": "protection",
  "protection-unverified": "unverified",
  "network-down": "network",
  "links-pending": "network",
  "clock-wrong": "clock",
  "cib-copies-differ": "drift",
  "config-drift": "drift",
};

export function withCauses(pair: MscsSnapshot, problems: readonly Problem[], now: number): MscsSnapshot {
  const causes = problemsOf(problems, "mscs", pair.name).flatMap((problem): PairCause[] => {
    const { severity, subject, message, fix, since, isPlanned } = problem;
    const code = isPairCode(problem.code) ? causeCodes[problem.code] : subject?.kind === "group" && "group";
    if (!code) return [];
    const about = subject && subject.kind !== "rule" ? { kind: subject.kind, name: subject.name } : null;
    const text = code === "unseen" || code === "silence" ? messageWithAge(problem, now) : message;
    return [{ code, severity: isPlanned ? "note" : severity, about, text, cure: fix, since }];
  });
  return { ...pair, causes, why: summaryOf(causes.map(({ text }) => text)) };
}
