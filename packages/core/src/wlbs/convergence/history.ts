/** The record of convergences: what caused each of them, and whom to ask. All members record the same. */

import { epochText } from "../membership/epoch.ts";
import type { EpochView } from "../state/messages.ts";
import { hasConverged } from "../state/standing.ts";
import { type Draft, nodeOf, type WlbsState } from "../state/state.ts";
import type { ConvergenceCause } from "../types.ts";

const HISTORY_MAX = 32;

const TEXTS: Record<ConvergenceCause, (node: string) => string> = {
  "bad-configuration": (node) => `${node} has a configuration that does not fit`,
  "new-member": (node) => `${node} joined`,
  unknown: () => "an earlier convergence was left unfinished",
  "duplicate-host-id": (node) => `the host ID of ${node} is used twice`,
  "rule-count-mismatch": (node) => `${node} has a different number of port rules`,
  "modified-rules": () => "the port rules were changed",
  "member-lost": (node) => `${node} was lost`,
  "modified-parameters": () => "the cluster's parameters were changed",
  "sticky-sync": (node) => `the sticky clients of ${node} could not be told`,
  "member-left": (node) => `${node} left`,
  drain: (node) => `${node} started or stopped draining`,
  "rule-state": (node) => `a port rule was closed or opened on ${node}, by command or by its probe`,
  "cluster-formed": (node) => `${node} formed the cluster`,
  "partition-healed": (node) => `${node} came back from another part of the cluster`,
};

/** The cause of an epoch, for people. `initiator` 0 = nobody in particular. */
export function causeText(s: WlbsState, cause: ConvergenceCause, initiator: number): string {
  return TEXTS[cause](initiator === 0 ? "a host" : nodeOf(s, initiator));
}

/** A convergence begins. */
export function recordEpoch(draft: Draft, view: EpochView): void {
  const { s, now } = draft;
  const record = {
    epoch: epochText(view.epoch),
    cause: view.cause,
    text: causeText(s, view.cause, view.initiator),
    initiator: view.initiator,
    startedAt: now,
    endedAt: null,
    members: view.members.map(({ hostId }) => hostId),
  };
  s.journal.history = [record, ...s.journal.history.slice(0, HISTORY_MAX - 1)];
}

/** It ends when the epoch is stable and applied here. */
export function closeRecord(draft: Draft): void {
  const { s, now } = draft;
  const { standing } = s;
  const [latest, ...earlier] = s.journal.history;
  if (!latest || latest.endedAt !== null || !standing.view || latest.epoch !== epochText(standing.view.epoch))
    return;
  if (hasConverged(standing)) s.journal.history = [{ ...latest, endedAt: now }, ...earlier];
}
