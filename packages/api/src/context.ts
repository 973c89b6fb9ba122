/**
 * What the procedures need, as interfaces only: the controller supplies the real things, tests supply memory.
 */
import type {
  AuditFilter,
  AuditRecord,
  ClientCertificate,
  TargetFormat,
  TargetType,
} from "@bulkhead/core/audit";
import type { Refusal } from "@bulkhead/core/fleet";
import type { ValidationReport } from "@bulkhead/core/mscs";
import type { Credential, Grant, Owed, RoleId, Within } from "@bulkhead/core/people";
import type { Intent, PlanReport } from "@bulkhead/core/plan";
import type { FilterVerdict, StatusCode, WlbsOrderVerb, WlbsQuestionVerb } from "@bulkhead/core/wlbs";
import type { ContactsContext } from "./context-contacts.ts";
import type { ControllersContext } from "./context-controllers.ts";
import type { IncidentsContext } from "./context-incidents.ts";
import type { MscsContext } from "./context-mscs.ts";
import type { NodesContext } from "./context-nodes.ts";
import type { PeopleContext } from "./context-people.ts";
import type { SecretsContext } from "./context-secrets.ts";
import type { WorkContext } from "./context-work.ts";
import type { FleetNews, FleetSnapshot, KeyRotation, WlbsTables } from "./snapshot.ts";

export interface Actor {
  kind: "user" | "token";
  id: string;
  name: string;
}

/** Who makes a request. */
export interface Caller extends Actor, Grant {
  /** Absent = nothing, as with every API token. */
  owes?: Owed;
}

/** What one node answered to a command, or what became of it on the way. */
export interface CommandOutcome {
  node: string;
  code: StatusCode;
  /** The number of the code in WMI (docs/run-a-cluster.md, "Answers"). */
  status: number;
  /** For people. Of query, display, params and queryport: the whole answer, several lines. */
  message: string;
  /** The same for programs, where the verb has it. */
  data?: unknown;
  refusal?: Refusal;
}

/** The object that a call names does not exist: HTTP 404. */
export interface Missing {
  missing: string;
  cure: string;
}

export interface Page {
  limit: number;
  /** ID of the last row of the previous page; null = the first page. */
  before: string | null;
}

export interface WlbsOrder {
  cluster: string;
  /** Null = all hosts of the cluster, side by side. */
  host: string | null;
  verb: WlbsOrderVerb;
  /** `all`, `all:PORT`, `VIP:PORT` or `[IPV6]:PORT`; null for verbs of the host. */
  target: string | null;
  /** Of drainstop: what is still open then is cut. Null = wait for the last connection. 1-86400. */
  deadlineS: number | null;
  /** Yes to what would leave nobody to answer: stop, drainstop or suspend of all hosts. */
  confirm: boolean;
}

interface WlbsQuestion {
  cluster: string;
  host: string | null;
  verb: WlbsQuestionVerb;
  /** Of queryport, as in `WlbsOrder`; null for the others. */
  target: string | null;
}

export interface FilterQuestion {
  cluster: string;
  protocol: "tcp" | "udp" | "icmp" | "gre" | "esp" | "ah";
  /** Client and virtual IP, each as ADDRESS:PORT; protocols without ports may leave the port out. */
  from: string;
  to: string;
}

/** Who would accept the packet: every host is asked, each decides by its own data plane. */
export interface FilterAnswer {
  /** Nodes that would take it as a new flow; one in a healthy cluster. */
  accepts: string[];
  /** One sentence: who and why, or why nobody. */
  text: string;
  hosts: { node: string; hostId: number; code: StatusCode; message: string; verdict: FilterVerdict | null }[];
}

/** R32 guards a cluster that converges; the change may be the very thing that lets it converge again. */
export const overridableRules = ["R32"] as const;
export type OverridableRule = (typeof overridableRules)[number];

export interface PlanOrder {
  yaml: string;
  /** Rules that the admin sets aside; only R32 can be. */
  override?: readonly OverridableRule[];
  /** Clusters and pairs to take from the file; everything else stays as it is in force. Empty = the whole file counts. */
  only?: readonly string[];
  /** Hash of the plan on which the text was begun. Null = unknown: then the text is compared with what was in force before. */
  base?: string | null;
}

/** What others have deployed and a text does not have. */
export interface TakenBack {
  /** Places in the fleet file, such as `wlbs.web.partition`. */
  places: string[];
  /** Those of them that the author has changed, too, in another way. */
  conflicts: string[];
  /** Who has deployed since the text was begun, and when the last of them did. */
  by: string[];
  at: number;
  /** Hash of the plan in force. */
  head: string;
  /** Both changes in one text; null where there are conflicts. */
  merged: string | null;
}

export interface PlanView {
  id: string;
  hash: string;
  createdAt: number;
  createdBy: string;
  yaml: string;
  report: PlanReport;
  /** Line and column problems when the text could not be parsed; then `report.plan` is null. */
  problems: { line: number; column: number; path: string; message: string; cure: string }[];
  stale: boolean;
  /** What alone was taken from the file that was sent; absent = the whole file. */
  only?: readonly string[];
  /** Absent = nothing is taken back, or the plan is an old one. */
  takesBack?: TakenBack;
  /** Pairs that should be validated before this plan is applied. Absent in lists. */
  validations?: PlanValidation[];
}

/** A pair that a plan forms, or to which it brings a shared disk. */
export interface PlanValidation {
  pair: string;
  /** Why it should be validated first, in one sentence. */
  why: string;
  /** The report of this very plan, else the newest of the pair; null = it was never validated. */
  report: Pick<ValidationReport, "id" | "at" | "by" | "result" | "planHash"> | null;
}

export interface DeploymentView {
  id: string;
  planId: string;
  planHash: string;
  state: "running" | "done" | "refused" | "failed";
  startedAt: number;
  finishedAt: number | null;
  by: string;
  /** What is awaited, or the cause of the failure. */
  why: string | null;
  /** Present while a cluster is busy with an earlier job. `isQueued`: no other cluster is being deployed meanwhile. */
  queue?: { text: string; isQueued: boolean };
  nodes: {
    node: string;
    generation: number;
    state: "waiting" | "sent" | "accepted" | "refused" | "offline";
    refusal: Refusal | null;
  }[];
}

/** Whether the audit log is what the controller has seen of it. */
export interface AuditIntegrity {
  /** The public key of its checkpoints. */
  key: string;
  fault: { since: number; why: string; cure: string } | null;
  /** Up to this record an admin has accepted the log after a fault; null = there was none. */
  acceptedSeq: number | null;
}

/** Where the audit log is sent as it grows. */
export interface AuditTargetView {
  url: string;
  type: TargetType;
  format: TargetFormat;
  clientCertificate: ClientCertificateView | null;
  /** The last event that has arrived there. */
  sentSeq: number;
  /** Epoch milliseconds of the first attempt that failed, and why the last one did; null = nothing is wrong. */
  failing: { since: number; why: string } | null;
}

export interface ClientCertificateView {
  subject: string;
  /** As rsyslog's `permittedPeer` takes it. */
  fingerprint: string;
  /** Epoch milliseconds. */
  expiresAt: number;
}

/** What is left out stays as it is, if the target is there already. */
export interface AuditTargetWish {
  url: string;
  type?: TargetType | undefined;
  format?: TargetFormat | undefined;
  clientCertificate?: ClientCertificate | null | undefined;
  authority?: string | null | undefined;
  token?: string | null | undefined;
  after?: number | undefined;
}

interface AuditQuery extends AuditFilter, Within {
  beforeSeq?: number | undefined;
  limit: number;
}

/** What the newest events that fit are about, the most frequent first. */
interface AuditSummary {
  person: { value: string; count: number }[];
  object: { value: string; count: number }[];
  action: { value: string; count: number }[];
}

interface ApiTokenView extends Grant {
  id: string;
  name: string;
  createdBy: string;
  issuer: Credential["issuer"];
  createdAt: number;
  lastUsedAt: number | null;
  /** Null = it has no end. */
  expiresAt: number | null;
}

/** What a one-time link is for. */
export interface LinkPurpose {
  email: string;
  /** Null = whoever comes is new and says a name. */
  name: string | null;
  /** Of somebody new; null = the link gives a new password. */
  role: RoleId | null;
  /** Absent = the role counts in the whole fleet. */
  clusters?: readonly string[];
}

export interface ApiContext {
  /** Null when nobody is signed in. */
  actor: Caller | null;
  /** The same once more: access can end while a stream runs. */
  actorNow(): Promise<Caller | null>;
  /** Replaces the message of an unexpected error while the database or the disk fails; null = both work. */
  whyUnavailable?(): string | null;
  /** Characters of JSON that the calls of this HTTP request have answered so far; absent = it has only one call. */
  batch?: { size: number };
  fleet: {
    snapshot(): FleetSnapshot;
    /** Yields now and on every change, at most every 250 ms. */
    live(signal: AbortSignal): AsyncIterable<FleetSnapshot>;
    /** The picture first, then its changes, as often as `live`. */
    changes(signal: AbortSignal): AsyncIterable<FleetNews>;
    /** Somebody looks at the figures of this cluster. */
    look(cluster: string): void;
  };
  nodes: NodesContext;
  controllers: ControllersContext;
  wlbs: {
    /** One outcome per host. Refusals: B-confirm, B-rule-target. Each attempt is audited. */
    command(actor: Actor, order: WlbsOrder): Promise<CommandOutcome[] | { refusals: Refusal[] } | Missing>;
    ask(question: WlbsQuestion): Promise<CommandOutcome[] | { refusals: Refusal[] } | Missing>;
    /** Refusal: B-packet (malformed). */
    filter(question: FilterQuestion): Promise<FilterAnswer | { refusals: Refusal[] } | Missing>;
    tables(cluster: string): WlbsTables | Missing;
    /**
     * Begins a change of the heartbeat key, or goes on with one that waits. Returns at once; progress is in the snapshot.
     * Refusal: B-key-rotation (a host is not connected; nothing has changed then).
     */
    rotateKey(actor: Actor, cluster: string): Promise<KeyRotation | { refusals: Refusal[] } | Missing>;
  };
  mscs: MscsContext;
  intent: {
    current(): Promise<{ yaml: string; planHash: string | null }>;
    /** Null = the file has errors. Use this and `format` instead of `@bulkhead/spec`, which would block the event loop. */
    parse(yaml: string): Promise<Intent | null>;
    format(intent: Intent): Promise<string>;
  };
  plans: {
    create(actor: Actor, order: PlanOrder): Promise<PlanView>;
    get(id: string): Promise<PlanView | null>;
    /** Newest first; read as many as you need. */
    list(page: Pick<Page, "before">): AsyncIterable<PlanView>;
  };
  deployments: {
    /** Applies the plan whose hash the admin saw; re-runs the guard; compare-and-set on the parent plan. */
    apply(
      actor: Actor,
      input: {
        planId: string;
        hash: string;
        override?: readonly OverridableRule[] | undefined;
        /** The clusters of a limited role: no others are changed or retried. */
        within?: readonly string[];
      },
    ): Promise<DeploymentView | { refusals: Refusal[] }>;
    get(id: string): Promise<DeploymentView | null>;
    list(page: Page): Promise<DeploymentView[]>;
    live(id: string, signal: AbortSignal): AsyncIterable<DeploymentView>;
  };
  incidents: IncidentsContext;
  contacts: ContactsContext;
  secrets: SecretsContext;
  work: WorkContext;
  audit: {
    list(query: AuditQuery): Promise<AuditRecord[]>;
    summary(filter: AuditFilter & Within): Promise<AuditSummary>;
    /** Why a filter finds nothing: the answers that no event has, even when nothing else is asked. */
    whyNone(filter: AuditFilter): Promise<string>;
    head(): Promise<{ seq: number; hash: string }>;
    integrity(): AuditIntegrity;
    /** Recomputes the whole chain. Without a fault there is a new checkpoint. */
    check(): Promise<AuditIntegrity & { checkpoint: string | null }>;
    accept(actor: Actor, reason: string): Promise<AuditIntegrity | Missing>;
    targets(): AuditTargetView[];
    /** Sends all events after `after`, and new ones as they come. An address that is there already gets the new settings. */
    sendTo(
      actor: Actor,
      target: AuditTargetWish,
    ): Promise<AuditTargetView | { refusals: Refusal[] } | Missing>;
    stopSending(actor: Actor, url: string): Promise<{ stopped: string } | Missing>;
    /** Somebody tried an act that the role does not allow. */
    refused(actor: Actor, procedure: string, refusal: Refusal): Promise<void>;
  };
  tokens: {
    /** `days` null = no end. */
    create(
      actor: Actor,
      input: Grant & { name: string; days: number | null },
    ): Promise<{ token: string; id: string }>;
    list(): Promise<ApiTokenView[]>;
    revoke(actor: Actor, id: string): Promise<void>;
  };
  people: PeopleContext;
  setup: {
    needed(): Promise<boolean>;
    /** Null = the link has been used or has ended, or is that of the first start. */
    link(token: string): Promise<LinkPurpose | null>;
    /** With the token of a link: of the first start, of an invitation, or for a new password. */
    complete(input: {
      token: string;
      name: string;
      email: string;
      password: string;
    }): Promise<Refusal | null>;
  };
}

/** All but who asks. */
export type Services = Omit<ApiContext, "actor" | "actorNow" | "whyUnavailable" | "batch">;
