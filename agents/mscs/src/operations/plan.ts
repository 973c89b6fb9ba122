/** The plan for a command: its steps, and the cleanup that must always run. */

import type { Message } from "@bulkhead/core/fleet";
import type { CibModel, ClusterView, CommandProgress, MscsPolicy, PairCommand } from "@bulkhead/core/mscs";
import type { GroupStop } from "@bulkhead/core/pools";
import type { PacemakerActions } from "@bulkhead/pacemaker";

export interface OperationStep {
  /** The description shown to the admin. */
  text: string;
  /** The groups whose open connections it closes, and where each runs afterward. */
  stops?: GroupStop[];
  begin(): Promise<void>;
  /** Polled until it reports done. Without it, the step is done as soon as `begin` resolves. */
  progress?(view: ClusterView): CommandProgress<Message | string> | Promise<CommandProgress<string>>;
  /** Whether `progress` is due, for a change that no view shows. */
  hasNews?(): Promise<boolean>;
  /** The completion message for a step without `progress`. Defaults to `text`. */
  done?: string;
}

export interface OperationPlan {
  steps: OperationStep[];
  /**
   * Removes the operation's temporary settings. Runs regardless of the outcome, and on the next start if the
   * agent crashed.
   */
  cleanup?(): Promise<void>;
}

/** The dependencies needed to build and run plans. */
export interface OperationTools {
  /** This node. */
  node: string;
  policy: MscsPolicy;
  model: CibModel;
  actions: PacemakerActions;
  membership: Membership;
  /** Overwrites manual changes with the policy. */
  revert(): Promise<void>;
}

/** This node's part of a membership change. */
export interface Membership {
  /** The plan for removing `node` from the pair. */
  evict(node: string): OperationPlan;
  /** The plan for bringing `node` back as a new member. */
  rebuild(node: string): OperationPlan;
}

export interface PlanInput {
  tools: OperationTools;
  /** The command after `resolvePairCommand` and validation. */
  command: PairCommand;
  /** The view at the time the command arrived. */
  before: ClusterView;
  /** Epoch milliseconds. */
  deadlineAt: number;
}
