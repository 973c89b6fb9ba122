/** Decides the next thing that a release does about its migration. The node runs a migration at most once, however often it is asked. */
import { type Message, paragraph, type Refusal, render } from "../fleet/index.ts";
import { say } from "../patching/messages.ts";
import type { Decision } from "../patching/progress.ts";
import { blocked, ended, waiting } from "../patching/turn.ts";
import { sayRelease } from "./messages.ts";
import { type ScriptReport, scriptFailure } from "./script-report.ts";

export interface MigrationState {
  node: string;
  /** Null if the node has not answered. */
  report: ScriptReport | null;
  /** The node has reported the migration before. */
  hasBegun: boolean;
  /** Why the node has refused to start it. */
  refusal: Message | null;
  isCanceled: boolean;
  limitMs: number;
  isOverdue: boolean;
  /** Its present wait for a lock, or else the last one that was canceled. */
  lockWait?: Message | null;
}

export function advanceMigration(state: MigrationState): Exclude<Decision, { kind: "store" }> {
  const { node, report, hasBegun, refusal, isCanceled, limitMs, isOverdue, lockWait = null } = state;
  if (report === null) {
    const silent = sayRelease("migration-silent", node);
    if (isCanceled) return ended("canceled", silent);
    return isOverdue ? ended("failed", silent) : blocked(silent);
  }
  if (report.state === "done") return ended("done", sayRelease("migrated", node));
  if (report.state === "failed")
    return ended("failed", paragraph(sayRelease("migration-failed", node), lockWait, scriptFailure(report)));
  if (report.state === "running")
    return isOverdue
      ? ended("failed", sayRelease("migration-overdue", node, limitMs), lockWait)
      : waiting(paragraph(sayRelease("migrating", node), lockWait));
  if (report.state === "interrupted" || hasBegun)
    return ended("failed", sayRelease("migration-interrupted", node));
  if (isCanceled) return ended("canceled", say("canceled-early"));
  if (refusal) return ended("refused", refusal);
  return isOverdue
    ? ended("failed", sayRelease("install-overdue", node, limitMs))
    : { kind: "send", action: "patch.start" };
}

/** Why no other migration may start. `report` is the answer of the last migration's node. Silence proves nothing. */
export function refuseNextMigration(
  node: string,
  report: Pick<ScriptReport, "state"> | null,
): Refusal | null {
  if (report === null) return render(sayRelease("earlier-unknown", node));
  return report.state === "running" ? render(sayRelease("earlier-running", node)) : null;
}
