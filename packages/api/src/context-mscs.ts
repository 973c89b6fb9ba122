/** The `mscs` part of the API context: commands, what-if, history, drift, adoption and validation. */
import type { Field, LongTransactionChoice, Refusal } from "@bulkhead/core/fleet";
import type {
  AdoptionReport,
  FailoverRecord,
  ForeignPair,
  PairCommand,
  PairOperation,
  Prediction,
  ValidationReport,
  WhatIfEvent,
} from "@bulkhead/core/mscs";
import type { Actor, CommandOutcome, Missing, Page } from "./context.ts";

/** `startedAt` and `endedAt` are Pacemaker's first and last step. */
export interface FailoverView extends FailoverRecord {
  /** How long the service was down, from its history. Absent if the group had no clients to interrupt. */
  outage?: { ms: number; isOngoing: boolean };
}

/** A question about another policy refers to its plan by ID. */
export type WhatIfQuestion = Exclude<WhatIfEvent, { kind: "policy" }> | { kind: "plan"; planId: string };

export interface WhatIfAnswer {
  /** `live` starts from the pair's current state. `planned` assumes that all nodes are up and groups run on their preferred owners. */
  from: "live" | "planned";
  prediction: Prediction;
  /** A copy of `prediction`, kept for clients of version 0.1, which compared two predictions. */
  engine: Prediction;
  differences: [];
  /** Durations in ms of each group's last 5 failovers, newest first. */
  tookLast: Record<string, number[]>;
}

export interface DriftAnswer {
  cluster: string;
  /** One entry per difference between the policy and the CIB. */
  lines: { object: string; wanted: string | null; found: string | null }[];
  /** CIB objects that Bulkhead does not manage and leaves unchanged. */
  foreign: string[];
}

/** An OCF agent that is installed on both nodes. */
export interface InstalledAgent {
  /** For example `ocf:heartbeat:nginx`. */
  agent: string;
  title: string;
}

interface AgentForm extends InstalledAgent {
  help: string;
  fields: Field[];
}

export interface ForeignPairRow {
  /** Nodes that report it. */
  nodes: string[];
  cluster: string;
  /** Taken from the most recent agent report. */
  pair: ForeignPair;
  /** The time of that report in epoch ms; null if unknown. */
  at: number | null;
}

export interface MscsContext {
  /** Moves a group and waits until it is online. A null `to` means the other node. */
  move(
    actor: Actor,
    input: { cluster: string; group: string; to: string | null; confirm?: boolean },
  ): Promise<CommandOutcome>;
  /**
   * Sends a command to the pair and returns the operation as it starts; progress is in the snapshot. The start and the result are
   * audited. Refused with `B-confirm` if the command would stop a group and `confirm` is false.
   */
  command(
    actor: Actor,
    input: {
      cluster: string;
      order: PairCommand;
      confirm: boolean;
      longTransactions?: LongTransactionChoice | undefined;
      /** The answer waits until the pools are paused, so that a job that gives up leaves no command waiting. */
      isForJob?: true;
    },
  ): Promise<(PairOperation & { node: string; warnings?: string[] }) | { refusals: Refusal[] } | Missing>;
  warnings(input: { cluster: string; order: PairCommand; confirm: boolean }): string[] | Missing;
  whatIf(input: {
    cluster: string;
    from: "live" | "planned";
    question: WhatIfQuestion;
  }): Promise<WhatIfAnswer | { refusals: Refusal[] } | Missing>;
  /** Newest first. `before` is the time (epoch ms) of the previous page's last row. */
  history(input: {
    cluster: string;
    group: string | null;
    before: number | null;
    limit: number;
  }): Promise<FailoverView[] | Missing>;
  drift(cluster: string): Promise<DriftAnswer | { refusals: Refusal[] } | Missing>;
  /** Pairs that agents discovered and that Bulkhead does not manage. */
  foreign(): Promise<ForeignPairRow[]>;
  adoption(node: string): Promise<AdoptionReport | { refusals: Refusal[] } | Missing>;
  /** Validates the pair as defined in the given plan, or as deployed, and stores the report. */
  validate(
    actor: Actor,
    input: { cluster: string; planId: string | null },
  ): Promise<ValidationReport | { refusals: Refusal[] } | Missing>;
  validations(input: Page & { cluster: string | null }): Promise<ValidationReport[]>;
  validation(id: string): Promise<ValidationReport | null>;
  agents(cluster: string): Promise<InstalledAgent[] | { refusals: Refusal[] } | Missing>;
  agentForm(input: {
    cluster: string;
    agent: string;
  }): Promise<AgentForm | { refusals: Refusal[] } | Missing>;
}
