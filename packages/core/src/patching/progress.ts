/** The state of one machine in a patch run, and what the run can do next. `advance.ts` has the transitions. */
import type { Depth } from "../evidence/index.ts";
import type { Message } from "../fleet/index.ts";
import type { Standing } from "./fleet.ts";

/** `manual` replaces `update` and `reboot` in maintenance. `recover` waits for health before the return, and `verify` after it. `withdraw` takes a host out again whose clients fail. */
export type Phase = "drain" | "update" | "reboot" | "manual" | "recover" | "return" | "verify" | "withdraw";

/** Stored as JSON before it takes effect. A machine that has not been taken has none. */
export interface Progress {
  phase: Phase;
  /** When the phase began or, once `isUnderway` is set, when the node accepted its command. Epoch milliseconds. */
  since: number;
  isUnderway: boolean;
  /** The machine returns to this state. */
  before: Standing;
  /** Keys of the faults that the fleet already had. */
  known: string[];
  /** IDs of the services of its clusters that served their clients, and of those that worked on this machine. */
  served: string[];
  worked: string[];
  /** Those of `worked` whose clients it took. */
  owned?: string[];
  /** Keys of the defects that the machine had after its drain. A server that listens only on a virtual IP then fails its probe. */
  defects: string[];
  /** Keys of the machine's `cutOffs` from before its drain. */
  cutOffs?: string[];
  /** The boot that the reboot must end. */
  bootId: string | null;
  isRebooted: boolean;
  /** Updates are missing, or the new code is not known to run. The notes say why. */
  isIncomplete?: boolean;
  /** In a release: the script may have run on the host. */
  isChanged?: boolean;
  /** In a release: IDs of the services that failed on the host before its drain. */
  failing?: string[];
  /** What has happened so far, as sentences. */
  notes: string[];
  /** Why the run halts after this machine. */
  halt: string | null;
  /** The run was canceled before the machine was changed. */
  isCanceled: boolean;
}

/** A node's answer about one update. */
export interface UpdateReport {
  bootId: string;
  /** `absent`: never started. `interrupted`: it ended without a result, for example in a reboot. */
  state: "absent" | "running" | "done" | "failed" | "interrupted";
  /** Why it failed, as sentences. */
  failure: string | null;
  /** It failed before it installed anything. */
  isUnchanged?: boolean;
  /** Warnings about work that a successful update skipped. */
  warnings?: string[];
  /** After an update, it also covers processes that run old code. */
  reboot: { state: "required" | "none" | "unknown"; reason?: string | null };
}

export type Action =
  | "patch.check"
  | "patch.start"
  | "patch.reboot"
  | "wlbs.drainstop"
  | "wlbs.start"
  | "wlbs.suspend"
  | "wlbs.resume"
  | "mscs.pause"
  | "mscs.resume"
  | "mscs.move"
  | "drill.fence"
  | "drill.rejoin"
  | "drill.crash";

/** `failed` may pass on another attempt, and `refused` will not. Every action is safe to repeat. */
export interface Reply {
  action: Action;
  group?: string | undefined;
  at: number;
  outcome: "accepted" | "refused" | "failed";
  message: Message;
}

/** What this controller has seen during the phase. It is not stored. */
export interface Watch {
  reply: Reply | null;
  /** Null unless the node has just answered. */
  report: UpdateReport | null;
  /** The conditions that are true, by name. */
  streaks: Readonly<Record<string, Streak>>;
  /** The last observation that a decision asked for, once it has ended. */
  observation: Observation | null;
  /** The first symptom of an outage that halts the run. It outlasts the outage and the phase. */
  outage: Message | null;
}

/** The machine and its partners have read their state again, and their reports are in. */
interface Observation {
  /** When the controller asked for it. */
  since: number;
  /** Applies to the machine itself, and to `alsoProbe`. Its other partners only read their state. */
  depth: Depth;
  /** The node that has not reported, if it is unconfirmed. */
  missing: string | null;
}

export interface Streak {
  since: number;
  /** The condition as it was first described. */
  text?: Message | undefined;
}

export const emptyWatch: Watch = { reply: null, report: null, streaks: {}, observation: null, outage: null };

export type Decision =
  /** `observe` asks for an `Observation`, unless one is in progress. `pauseMs` replaces the usual pause until the next turn. */
  | {
      kind: "wait";
      text: Message;
      isBlocked: boolean;
      observe?: Depth;
      alsoProbe?: string[];
      pauseMs?: number;
    }
  | { kind: "send"; action: Action; group?: string }
  | { kind: "store"; progress: Progress }
  /** `pending` gives up the cluster's lock, to continue later or never. `isLeftOut`: the run leaves the machine out of service. */
  | {
      kind: "end";
      state: "done" | "skipped" | "failed" | "refused" | "canceled" | "pending";
      message: Message;
      isLeftOut: boolean;
    };

/** Only these phases need `Watch.report`. */
export function needsReport(progress: Progress | null): boolean {
  return progress?.phase === "update" || progress?.phase === "reboot";
}
