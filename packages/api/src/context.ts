/** The interfaces that procedures depend on. The controller implements them, and tests use an in-memory version. */
import type {
  AuditFilter,
  AuditRecord,
  ClientCertificate,
  TargetFormat,
  TargetType,
} from "@bulkhead/core/audit";
import type { DeploymentOutcome } from "@bulkhead/core/deployments";
import type { Refusal } from "@bulkhead/core/fleet";
import type { ValidationReport } from "@bulkhead/core/mscs";
import type { Credential, Grant, PendingAuthStep, RoleId, ScopeFilter } from "@bulkhead/core/people";
import type { Intent, PlanReport } from "@bulkhead/core/plan";
import type { FilterVerdict, StatusCode, WlbsActionVerb, WlbsQueryVerb } from "@bulkhead/core/wlbs";
import type { ContactsContext } from "./context-contacts.ts";
import type { ControllersContext } from "./context-controllers.ts";
import type { DatabaseJobsContext, DatabasesContext } from "./context-databases.ts";
import type { DoctorContext } from "./context-doctor.ts";
import type { DrillsContext } from "./context-drills.ts";
import type { HistoryContext } from "./context-history.ts";
import type { IncidentsContext } from "./context-incidents.ts";
import type { JobsContext } from "./context-jobs.ts";
import type { MaintenanceContext } from "./context-maintenance.ts";
import type { MscsContext } from "./context-mscs.ts";
import type { AgentUpdatesContext, NodesContext, UnitsContext } from "./context-nodes.ts";
import type { PatchContext } from "./context-patch.ts";
import type { PeopleContext } from "./context-people.ts";
import type { ReleasesContext, RestartsContext } from "./context-releases.ts";
import type { SecretsContext } from "./context-secrets.ts";
import type { SupportContext } from "./context-support.ts";
import type { SwitchContext } from "./context-switch.ts";
import type { FleetSnapshot, FleetUpdate, KeyRotation, WlbsTables } from "./snapshot.ts";

export interface Actor {
  /** `system` is the controller itself. */
  kind: "user" | "token" | "system";
  id: string;
  name: string;
}

/** The authenticated sender of a request. */
export interface Caller extends Actor, Grant {
  kind: "user" | "token";
  /** The second-factor step that the caller must still complete. Never set for API tokens. */
  owes?: PendingAuthStep;
}

/** One node's response to a command, or the reason why there is none. */
export interface CommandOutcome {
  node: string;
  code: StatusCode;
  /** The code's WMI number (docs/reference/wlbs.md, "Result codes"). */
  status: number;
  /** Human-readable. For query, display, params and queryport, this is the full multi-line output. */
  message: string;
  /** The machine-readable result, if the command has one. */
  data?: unknown;
  refusal?: Refusal;
  /** With the code `timeout`: the host has carried out the command, but no report has shown the result. */
  isUnconfirmed?: true;
  /** The services that the command has left without a working host. Absent if there are none. */
  warnings?: string[];
}

/** The object that a call names does not exist: HTTP 404. */
export interface Missing {
  missing: string;
  fix: string;
  /** Names to suggest instead of `fix`. */
  similar?: string[];
}

export interface Page {
  limit: number;
  /** ID of the last row of the previous page; null = the first page. */
  before: string | null;
}

export interface WorkerMoveRequest {
  cluster: string;
  worker: string;
  /** Null for the next host by priority. */
  to: string | null;
}

export interface WlbsCommandRequest {
  cluster: string;
  /** Null sends the command to all hosts in parallel. */
  host: string | null;
  verb: WlbsActionVerb;
  /** `all`, `all:PORT`, `VIP:PORT` or `[IPV6]:PORT`; null for commands that apply to the whole host. */
  target: string | null;
  /** For drainstop: seconds (1 to 86400) after which remaining connections are closed. Null waits for the last connection. */
  deadlineS: number | null;
  /** Confirms a stop, drainstop or suspend that would leave no host serving. */
  confirm: boolean;
}

interface WlbsQueryRequest {
  cluster: string;
  host: string | null;
  verb: WlbsQueryVerb;
  /** The port rule for queryport, written as in commands; otherwise null. */
  target: string | null;
}

export interface FilterRequest {
  cluster: string;
  protocol: "tcp" | "udp" | "icmp" | "gre" | "esp" | "ah";
  /** The client and the virtual IP, each as ADDRESS:PORT. Protocols without ports can omit the port. */
  from: string;
  to: string;
}

/** The hosts that would accept a packet, according to each host's own data plane. */
export interface FilterAnswer {
  /** Nodes that would accept it as a new connection. A healthy cluster has exactly one. */
  accepts: string[];
  /** One sentence that names the host and the reason, or explains why no host accepts the packet. */
  text: string;
  hosts: { node: string; hostId: number; code: StatusCode; message: string; verdict: FilterVerdict | null }[];
}

/** R32 blocks changes while a cluster is converging, but a change may be needed to let it converge. */
export const overridableRules = ["R32"] as const;
export type OverridableRule = (typeof overridableRules)[number];

export interface PlanRequest {
  yaml: string;
  /** Rules that the admin overrides. Only R32 can be overridden. */
  override?: readonly OverridableRule[];
  /** Takes only these clusters and pairs from the file and leaves the rest as deployed. Empty means the whole file. */
  only?: readonly string[];
  /** The hash of the plan that the edit started from. If null, the file is compared with previously deployed plans. */
  base?: string | null;
  /** From the caller's role, never from the client. The plan is stored with these instead of being computed. */
  refusals?: Refusal[];
}

/** Changes deployed by others that this file would revert. */
export interface RevertedChanges {
  /** Paths in the fleet file, such as `wlbs.web.partition`. */
  places: string[];
  /** The paths that the author also changed, to a different value. */
  conflicts: string[];
  /** Who has deployed since the edit started, and the time of the latest such deployment. */
  by: string[];
  at: number;
  /** The hash of the applied plan. */
  head: string;
  /** A file with both sets of changes; null if they conflict. */
  merged: string | null;
}

export interface PlanView {
  id: string;
  hash: string;
  createdAt: number;
  createdBy: string;
  yaml: string;
  report: PlanReport;
  /** Parse errors with their positions. If there are any, `report.plan` is null. */
  problems: { line: number; column: number; path: string; message: string; cure: string }[];
  stale: boolean;
  /** The ID of the plan that was deployed when this one was created. Only from `plans.get`, and absent if there was none. */
  basePlanId?: string;
  /** The clusters and pairs taken from the submitted file; absent if the whole file was used. */
  only?: readonly string[];
  /** Absent if nothing is reverted, and in plans stored by older versions. */
  takesBack?: RevertedChanges;
  /** Pairs that should be validated before this plan is applied. Absent in lists. */
  validations?: PlanValidation[];
}

/** A pair that the plan creates or gives a shared disk. */
export interface PlanValidation {
  pair: string;
  /** Why it should be validated first, in one sentence. */
  why: string;
  /** This plan's report, or else the pair's latest; null if the pair was never validated. */
  report: Pick<ValidationReport, "id" | "at" | "by" | "result" | "planHash"> | null;
}

type DeliveryState = "waiting" | "sent" | "accepted" | "refused" | "offline";

export interface DeploymentView extends Partial<DeploymentOutcome> {
  id: string;
  planId: string;
  planHash: string;
  state: "running" | "done" | "refused" | "failed";
  startedAt: number;
  finishedAt: number | null;
  by: string;
  /** The step that the deployment is waiting for, or the cause of its failure. */
  why: string | null;
  /** Present while a cluster is busy with an earlier job. `isQueued`: no other cluster is being deployed meanwhile. */
  queue?: { text: string; isQueued: boolean };
  /** Present if the deployment was canceled. Its state is then `failed`, which existing clients understand. */
  canceledBy?: string;
  /** What it changes, in one line. Null for deployments of earlier versions. */
  summary?: string | null;
  comment?: string | null;
  /** The deployment that this one rolls back automatically. */
  rollbackOf?: string | null;
  nodes: {
    node: string;
    generation: number;
    state: DeliveryState;
    refusal: Refusal | null;
    /** The node's `state` in the automatic rollback of its cluster or pair. */
    rollback?: DeliveryState;
  }[];
}

/** The fleet file that reverts one deployment. */
export interface UndoFile {
  yaml: string;
  /** The hash of the active plan. */
  base: string;
  /** The clusters and pairs that the deployment changed. */
  clusters: string[];
  removesCluster: boolean;
}

/** Whether the audit log still matches what the controller has seen. */
export interface AuditIntegrity {
  /** The public key that verifies checkpoints. */
  key: string;
  fault: { since: number; why: string; cure: string } | null;
  /** The last record that an admin accepted after a fault; null if there was no fault. */
  acceptedSeq: number | null;
}

/** A destination to which audit events are forwarded. */
export interface AuditTargetView {
  url: string;
  type: TargetType;
  format: TargetFormat;
  clientCertificate: ClientCertificateView | null;
  /** The sequence number of the last delivered event. */
  sentSeq: number;
  /** The time of the first failed attempt (epoch ms) and the latest error; null if delivery works. */
  failing: { since: number; why: string } | null;
}

export interface ClientCertificateView {
  subject: string;
  /** In the format of rsyslog's `permittedPeer`. */
  fingerprint: string;
  /** Epoch milliseconds. */
  expiresAt: number;
}

/** For an existing target, omitted settings keep their values. */
export interface AuditTargetInput {
  url: string;
  type?: TargetType | undefined;
  format?: TargetFormat | undefined;
  clientCertificate?: ClientCertificate | null | undefined;
  authority?: string | null | undefined;
  token?: string | null | undefined;
  after?: number | undefined;
}

interface AuditQuery extends AuditFilter, ScopeFilter {
  beforeSeq?: number | undefined;
  limit: number;
}

/** The most frequent people, objects and actions among the latest matching events. */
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
  /** Null if the token never expires. */
  expiresAt: number | null;
}

/** The account and purpose of a one-time link. */
export interface LinkPurpose {
  email: string;
  /** Null for a new account, whose owner enters a name. */
  name: string | null;
  /** The new account's role; null for a password reset. */
  role: RoleId | null;
  /** Absent if the role applies to the whole fleet. */
  clusters?: readonly string[];
}

export interface ApiContext {
  /** Null for an unauthenticated request. */
  actor: Caller | null;
  /** Authenticates the caller again, because access can be revoked while a stream is open. */
  actorNow(): Promise<Caller | null>;
  /** Replaces the message of an unexpected error while the database or the disk is failing; null if both work. */
  whyUnavailable?(): string | null;
  /** Characters of JSON returned so far by this batch; absent if the request has only one call. */
  batch?: { size: number };
  fleet: {
    /** `skipsMetrics` is much cheaper in a large fleet. States and problems are still current, but hosts' metrics may be old. */
    snapshot(options?: { skipsMetrics: boolean }): FleetSnapshot;
    /** Yields immediately and on every change, at most every 250 ms. */
    live(signal: AbortSignal): AsyncIterable<FleetSnapshot>;
    /** Yields a full snapshot and then changes, at the same rate as `live`. */
    changes(signal: AbortSignal): AsyncIterable<FleetUpdate>;
    /** Keeps this cluster's metrics fresh, because a console is showing them. */
    look(cluster: string): void;
  };
  history: HistoryContext;
  nodes: NodesContext;
  units: UnitsContext;
  agentUpdates: AgentUpdatesContext;
  controllers: ControllersContext;
  doctor: DoctorContext;
  wlbs: {
    /** One outcome per host. Refusals: B-confirm, B-rule-target. Each attempt is audited. */
    command(
      actor: Actor,
      order: WlbsCommandRequest,
    ): Promise<CommandOutcome[] | { refusals: Refusal[] } | Missing>;
    /** `ok` only once the new host reports the worker running. Refusal: B-worker-command. */
    moveWorker(
      actor: Actor,
      request: WorkerMoveRequest,
    ): Promise<CommandOutcome | { refusals: Refusal[] } | Missing>;
    warnings(order: WlbsCommandRequest): string[] | Missing;
    ask(question: WlbsQueryRequest): Promise<CommandOutcome[] | { refusals: Refusal[] } | Missing>;
    /** Refusal: B-packet (malformed). */
    filter(question: FilterRequest): Promise<FilterAnswer | { refusals: Refusal[] } | Missing>;
    tables(cluster: string): WlbsTables | Missing;
    /**
     * Starts or resumes a rotation of the heartbeat key. Returns immediately; progress is in the snapshot.
     * Refusal: B-key-rotation (a host is offline, and nothing was changed).
     */
    rotateKey(actor: Actor, cluster: string): Promise<KeyRotation | { refusals: Refusal[] } | Missing>;
  };
  keepalivedSwitch: SwitchContext;
  mscs: MscsContext;
  databases: DatabasesContext;
  databaseJobs: DatabaseJobsContext;
  intent: {
    current(): Promise<{ yaml: string; planHash: string | null }>;
    /** Null = the file has errors. Use this and `format` instead of `@bulkhead/spec`, which would block the event loop. */
    parse(yaml: string): Promise<Intent | null>;
    format(intent: Intent): Promise<string>;
  };
  plans: {
    create(actor: Actor, order: PlanRequest): Promise<PlanView>;
    get(id: string): Promise<PlanView | null>;
    /** Newest first; read as many as you need. */
    list(page: Pick<Page, "before">): AsyncIterable<PlanView>;
  };
  deployments: {
    /** Applies the plan with the hash that the admin reviewed. Checks it again, and refuses it if another plan was applied since. */
    apply(
      actor: Actor,
      input: {
        planId: string;
        hash: string;
        override?: readonly OverridableRule[] | undefined;
        /** The clusters of a limited role: no others are changed or retried. */
        within?: readonly string[];
        comment?: string | undefined;
        /** False keeps a change that stops a service from working. */
        rollback?: boolean | undefined;
        /** Without it, a plan that removes something is refused with B-confirm. */
        confirm: boolean;
      },
    ): Promise<DeploymentView | { refusals: Refusal[] }>;
    /** Also takes a prefix of the ID. Refusal: B-deployment-id. */
    get(id: string): Promise<DeploymentView | { refusals: Refusal[] } | null>;
    /** Refusal: B-undo. */
    undoFile(id: string): Promise<UndoFile | { refusals: Refusal[] } | null>;
    list(page: Page): Promise<DeploymentView[]>;
    live(id: string, signal: AbortSignal): AsyncIterable<DeploymentView>;
  };
  jobs: JobsContext;
  patch: PatchContext;
  releases: ReleasesContext;
  restarts: RestartsContext;
  drills: DrillsContext;
  incidents: IncidentsContext;
  contacts: ContactsContext;
  secrets: SecretsContext;
  support: SupportContext;
  work: MaintenanceContext;
  audit: {
    list(query: AuditQuery): Promise<AuditRecord[]>;
    summary(filter: AuditFilter & ScopeFilter): Promise<AuditSummary>;
    /** Explains an empty result by naming the filter terms that match no event on their own. */
    whyNone(filter: AuditFilter): Promise<string>;
    head(): Promise<{ seq: number; hash: string }>;
    integrity(): AuditIntegrity;
    /** Recomputes the whole chain, and signs a new checkpoint if it is intact. */
    check(): Promise<AuditIntegrity & { checkpoint: string | null }>;
    accept(actor: Actor, reason: string): Promise<AuditIntegrity | Missing>;
    targets(): AuditTargetView[];
    /** Forwards all events after `after`, then new ones as they occur. Updates the target if its URL already exists. */
    sendTo(
      actor: Actor,
      target: AuditTargetInput,
    ): Promise<AuditTargetView | { refusals: Refusal[] } | Missing>;
    stopSending(actor: Actor, url: string): Promise<{ stopped: string } | Missing>;
    /** Records a call that the caller's role does not allow. */
    refused(actor: Actor, procedure: string, refusal: Refusal): Promise<void>;
  };
  tokens: {
    /** A null `days` creates a token that never expires. */
    create(
      actor: Actor,
      input: Grant & { name: string; days: number | null },
    ): Promise<{ token: string; id: string }>;
    list(): Promise<ApiTokenView[]>;
    revoke(actor: Actor, id: string): Promise<{ revoked: string } | Missing>;
  };
  people: PeopleContext;
  setup: {
    needed(): Promise<boolean>;
    /** Null for a used or expired link, and for the initial setup link. */
    link(token: string): Promise<LinkPurpose | null>;
    /** Redeems the token of a setup, invitation or password reset link. */
    complete(input: {
      token: string;
      name: string;
      email: string;
      password: string;
    }): Promise<Refusal | null>;
  };
}

/** The context without the per-request fields. */
export type Services = Omit<ApiContext, "actor" | "actorNow" | "whyUnavailable" | "batch">;
