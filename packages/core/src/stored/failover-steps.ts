/**
 * Up to version 0.4, the steps of a failover had only a sentence. Such records enter from the database once, from a node's file, and
 * from the reports of agents 0.6.0, which pass on their files unchanged.
 */
import type { FailoverRecord } from "../mscs/history/failovers.ts";

type Step = FailoverRecord["steps"][number];

/** The first group is the subject. Those that quote Pacemaker or a program come before those that could match the quotation. */
const patterns: Record<string, RegExp> = {
  lost: /^Lost: no heartbeats received$/,
  note: /^(\S+): /,
  "failed-start": /^(\S+) failed to start: /,
  "failed-stop": /^(\S+) failed to stop: /,
  "failed-promote": /^(\S+) failed to become the primary: /,
  "failed-demote": /^(\S+) failed to become a replica: /,
  "failed-monitor": /^(\S+) failed its health check: /,
  "no-quorum": /^This side has no quorum$/,
  online: /^(\S+) is online$/,
  offline: /^(\S+) is offline$/,
  replica: /^(\S+) is running as a replica$/,
  promoted: /^(\S+) was promoted to primary$/,
  demoted: /^(\S+) was demoted$/,
  simulated: /^A failure of (\S+) was simulated$/,
  fenced: /^Fenced(?: by (\S+))?$/,
  "not-fenced": /^Fencing it (?:by (\S+) )?failed$/,
};

export function withStepEvents<Failover extends { steps: Step[] }>(failover: Failover): Failover {
  return {
    ...failover,
    steps: failover.steps.map((step) => (step.event ? step : { ...step, event: eventOf(step) })),
  };
}

function eventOf({ text }: Step): NonNullable<Step["event"]> {
  for (const [code, pattern] of Object.entries(patterns)) {
    const match = pattern.exec(text);
    if (match) return { code, subject: match[1] ?? null };
  }
  return { code: "other", subject: text };
}
