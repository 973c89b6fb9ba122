/** The inputs and results of a pair's check. It returns messages from a catalog in its own file. */

import type { FindingText, Severity } from "../../fixes/finding.ts";
import type { WrittenFix } from "../../fixes/fix.ts";
import { type Message, render } from "../../fleet/index.ts";
import type { ClusterView, GroupView } from "../live/view.ts";
import type { Readiness } from "../readiness/facts.ts";
import type { FoundLoss } from "../readiness/postgres-problems.ts";
import type { MscsPolicy } from "../types.ts";
import type { Inspection } from "../validation/facts.ts";
import type { Row } from "../validation/rows.ts";
import type { Scenario } from "../what-if/reasons.ts";
import type { Takeover, TakeoverFinding } from "./takeover.ts";

export interface PairCheck {
  /** Judges how the pair is set up. The gaps reach protection, problems, moves, what-if, patch runs and the rows of `test`. */
  find?(pair: PairSetup): PairFinding[];
  /** Judges the running pair. The gaps reach protection and problems. */
  watch?(pair: LivePair): PairFinding[];
  /** Why a node cannot serve a group now. It refuses moves and drains, and reaches protection, problems and the service's state. */
  blocks?(takeover: Takeover): TakeoverFinding | null;
  /** The rows of a validation, which the doctor also reads. A gap from `find` overrides the row of its node or group. */
  test?(inspection: Inspection): Row[];
  /** What-if's warnings, if they depend on the event. They replace those from `find`. */
  whatIf?(scenario: Scenario): Message[];
  /** What a takeover would lose, although the pair is protected. It reaches moves, what-if, and the plans of patch runs and drills. */
  loses?(pair: PairSetup): FoundLoss[];
  /** Improvements that only the doctor suggests. */
  suggest?(policy: MscsPolicy): Suggestion[];
}

export interface NodeReadiness {
  node: string;
  /** Absent if the node has not reported it. */
  readiness?: Readiness | undefined;
  /** Why the node's latest check failed. */
  error?: string | undefined;
}

export interface PairSetup {
  policy: MscsPolicy;
  /** The nodes that have a current report and can reach Pacemaker. */
  reports: readonly NodeReadiness[];
}

export interface LivePair extends PairSetup {
  /** Null if neither node has a current view. */
  view: ClusterView | null;
  /** False if the witness's agent is offline or reports that qnetd is not running. Null if unknown. */
  witnessOnline: boolean | null;
  /** The nodes whose last fence test failed. */
  failedTests?: readonly { node: string; failure: string }[];
  /** The first result of the catalog's `blocks`. */
  obstacleOf(group: GroupView, node: string): TakeoverFinding | null;
}

/** `message` and `fix` have no final period. */
interface PairText extends Pick<FindingText, "message" | "repair"> {
  fix?: string | undefined;
  /** A shorter `message`, for a row of a validation that already names the node and the effect. */
  found?: string;
}

/** A reason why a pair may not survive a failure. */
export interface PairFinding {
  severity: Exclude<Severity, "note">;
  /** Identifies the gap in incidents, regardless of its wording. */
  key: string;
  /** A string is a `message` without a fix. */
  text: Message<PairText | string>;
  /** The node that is not ready, and for which group. */
  node?: string;
  group?: string | undefined;
  /** The only groups that a gap of the whole pair puts at risk. */
  only?: readonly string[];
  /** What that node certainly cannot do. What-if then predicts no takeover. */
  prevents?: "start" | "fencing";
  /** The values that tell it from the other gaps of that row. */
  about?: string;
  /** Its result in a validation. By default, only an error fails. */
  result?: "fail" | "warning";
  /** It results from a state that is already reported, such as a pause or lost quorum, so it needs no separate alert. */
  isConsequence?: true;
  isFailedTest?: true;
  /** The nodes sort text differently, as in the middle of an upgrade of the operating system. This node has the older library. */
  awaitsUpgrade?: string;
  /** The node or witness whose absence is the gap. The pair has then lost redundancy, but is built correctly. */
  missing?: string;
  /** Present if the node is up, but its replica, its instance or its path to the gateways is not ready. */
  outlook?: TakeoverFinding["outlook"];
}

/** A finding about one node's prerequisites. It is only a warning if the nodes differ but a start may still succeed. */
export interface NodeFinding extends Pick<PairFinding, "severity" | "about" | "awaitsUpgrade"> {
  node: string;
  /** Null if it concerns fencing. */
  group: string | null;
  /** `effect` is the consequence, if it is not a failure to start or fence. */
  text: Message<FindingText & { effect?: string }>;
}

export interface Suggestion {
  code: "waits-for-fencing" | "slow-fence-fallback";
  service: string | null;
  text: Message<FindingText & { evidence: string[] }>;
}

type CreateFinding = (key: string, text: PairFinding["text"]) => PairFinding;

export const fault: CreateFinding = (key, text) => ({ severity: "error", key, text });
export const unknown: CreateFinding = (key, text) => ({ severity: "unknown", key, text });
export const warning: CreateFinding = (key, text) => ({ severity: "warn", key, text });
export const consequence = (gap: PairFinding): PairFinding => ({ ...gap, isConsequence: true });

export function renderFinding({ text }: Pick<PairFinding, "text">): PairText {
  const rendered = render(text);
  return typeof rendered === "string" ? { message: rendered } : rendered;
}

export const gapFix = ({ fix, repair }: WrittenFix) => ({ fix: fix.replace(/\.$/, ""), repair });

/** The message and its fix, without the final period. */
export function gapText(gap: Pick<PairFinding, "text">): string {
  const { message, fix } = renderFinding(gap);
  return fix === undefined ? message : `${message}. ${fix}`;
}

/** For a `watch` that needs Pacemaker's state. */
export function withView(watch: (view: ClusterView, pair: LivePair) => PairFinding[]) {
  return (pair: LivePair): PairFinding[] => (pair.view?.engineBlind === null ? watch(pair.view, pair) : []);
}
