/** A service is what clients connect to: a port rule on its virtual IPs, or a group. A worker is one too. See docs/reference/services.md. */
import type { Fix } from "../fixes/fix.ts";
import type { Message } from "../fleet/index.ts";
import type { BackupState } from "../mscs/index.ts";
import type { HostCause } from "./host-details.ts";
import type { Suspect } from "./suspect.ts";

/** An owner that has missed two reports may be dead, although its peer still shows the group online. */
export const missedReportsMs = 2_200;

/** Worst first. */
export const serviceStates = ["down", "degraded", "unknown", "off", "up"] as const;
export type ServiceState = (typeof serviceStates)[number];

/** Why a service is in its state. Programs compare this, never `reason`. */
export type ServiceCause =
  | "serving"
  /** Hosts fail the probe, have no listener, or have no lease. */
  | "hosts-failing"
  /** No host takes some or all new clients. */
  | "unassigned"
  | "split"
  | "node-lost"
  | "no-quorum"
  | "resource-failed"
  | "failover-limit"
  /** A replicated resource has no replica that can be promoted. */
  | "no-primary"
  /** A server is running, but its commits or writes wait, or it does not respond. */
  | "stalled"
  /** A server is running, but a part of its work fails, for example on a full disk. */
  | "impaired"
  /** The probe of a group's server fails, or cannot run. */
  | "probe-failing"
  | "probe-unable"
  /** A node that takes clients loses packets. */
  | "packet-loss"
  /** A database serves its open connections, but refuses new ones. */
  | "no-connections"
  /** Sessions of a database keep waiting for a lock. */
  | "lock-waits"
  /** A database refuses its owner's writes. */
  | "read-only"
  /** A service that it uses is not served, or a group that it needs is not online. */
  | "dependency"
  /** The nodes pass their own checks, but the observers fail. */
  | "outside-check"
  /** Only one observer can check the service, and it fails. */
  | "unconfirmed"
  /** Real clients reach a host, but get no usable reply. */
  | "no-replies"
  /** The rule's allowed sources exclude all former clients. */
  | "sources"
  | "certificate"
  /** Another machine has a virtual IP. */
  | "address-conflict"
  /** A group or worker is stopping, starting or moving. */
  | "transition"
  /** All clients are served, but a node that could take over is missing. */
  | "redundancy"
  /** Disabled, stopped or taken offline by an admin. */
  | "stopped"
  /** A database copies or follows an outside source, and takes no writes yet. */
  | "following"
  /** A group without resources. */
  | "empty"
  | "no-report"
  /** The policy or the first probe result has not arrived yet. */
  | "pending"
  /** A changed probe has never passed, and may be wrong. */
  | "probe-on-trial"
  /** The probe has timed out on the hosts that take most clients, but not yet often enough to fail. */
  | "probe-overdue"
  /** Nothing checks the service. */
  | "unchecked";

/**
 * `off`: stopped, drained, disabled or paused by an admin. `pending`: no verdict yet. `unchecked`: the agent has no evidence, and will
 * have none. `silent`: no current report. `lost`: silent and dropped by its peers, or cut off from the network.
 */
export type NodeHealth = "works" | "fails" | "off" | "pending" | "unchecked" | "silent" | "lost";

/** One node's part in a service. */
export interface ServiceNode {
  node: string;
  health: NodeHealth;
  /** The fraction of new clients that go to this node, from 0 to 1. */
  share: number;
  /** A phrase such as "connection refused"; null if the node works. */
  detail: string | null;
}

export interface NodeVerdict extends Omit<ServiceNode, "detail"> {
  detail: Message | null;
  /** Absent if the detail has arguments, such as a probe's output. */
  cause?: HostCause | undefined;
  suspect?: Suspect | undefined;
  /** How long the evidence for `health` trails reality, such as the time that a probe needs to fail. */
  lagMs: number;
}

export interface ServiceIdentity {
  /** `CLUSTER/NAME`. Clusters and pairs share one namespace. */
  id: string;
  tier: "wlbs" | "mscs";
  /** The cluster or pair. */
  cluster: string;
  /** The port rule, worker or group. */
  name: string;
  /** For example "web port 80" or "sql on data". Released programs read it, so it keeps this form. Messages use `id`. */
  title: string;
  /** The ports of a port rule, for example "port 80". */
  ports?: string;
  /** A unit that runs on one host of a cluster. It has no clients: `affectsClients` is about its work, and `share` names its host. */
  isWorker?: true;
}

export interface ServiceStatus extends Fix {
  state: ServiceState;
  cause: ServiceCause;
  /** Completes "TITLE is STATE: ", without a final period. */
  reason: string;
  /** Clients fail or wait: always if down, and if degraded by more than lost redundancy. Never if off or unknown. */
  affectsClients: boolean;
  /** The result of a command, such as a move or a pause. Always true if off. */
  isPlanned: boolean;
}

export type Explanation = Pick<ServiceStatus, "reason" | keyof Fix>;

/** A `ServiceStatus` whose reason and fix are not rendered yet. */
export interface Status extends Omit<ServiceStatus, keyof Explanation> {
  message: Message<Explanation>;
}

/** A group's latest failover or move. The times are by the controller's clock. */
interface Interruption extends Pick<Status, "isPlanned" | "message"> {
  startedAt: number;
  endedAt: number | null;
}

export interface OutsideSummary {
  /** `pending`: the observers are about to give a verdict. `off`: the fleet file turns the checks off. */
  state: "passing" | "failing" | "pending" | "unchecked" | "off";
  /** The hosts that take clients, but that no observer reaches. */
  uncovered: string[];
  /** Why the service or some hosts are not checked, and how to change that. */
  hint: string | null;
}

/** The optional fields that a service takes from its verdict. */
interface ServiceDetails {
  outside?: OutsideSummary;
  /** The IDs of the services that it uses. */
  uses?: string[];
  /** The fleet file sets `pgbouncer` for it. */
  hasPgbouncer?: true;
  /** The ID of the service whose state explains this one's. */
  rootCause?: string;
  /** The certificates that expire soon or have expired, with the earliest date. */
  certificate?: { expiresAt: number; nodes: string[] };
  /** The systemd units that the fleet file names as its servers. */
  units?: string[];
  /** Those of them that run the application of a port rule's cluster. */
  applicationUnits?: string[];
  /** The last lines of a failed program's log. Those of a port rule are only for roles that can read logs. */
  log?: string[];
}

/** What the evidence says at one moment. Unlike a `Service`, it also shows the brief gaps of a normal convergence. */
export interface Verdict extends Status, ServiceDetails {
  nodes: NodeVerdict[];
  interruption?: Interruption;
  /** A replicated database accepts connections while its commits wait, so only its primary can show that it works. */
  needsOwnProof?: true;
  /** How long clients had been failing or waiting when a running server was found to do no work. */
  lagMs?: number;
  /** By its latest record: when a group that is off began to stop, or when one that runs came online. */
  recordedAt?: number;
}

export interface Service extends ServiceIdentity, ServiceStatus, ServiceDetails {
  /** When `state` or `affectsClients` last changed, or when this controller started. Epoch milliseconds. */
  since: number;
  /** A deployment added the service. It is still running, or the service has not served a client yet. */
  isNew: boolean;
  /** Present while that deployment sets the service up and nothing has failed: what it is waiting for. */
  setupStep?: string;
  /** The last time that the service was down and came back. Absent if this controller has not seen one. */
  lastOutage?: { startedAt: number; endedAt: number };
  /** Present while it is unknown, if it was down before that. */
  isUnrecovered?: true;
  /** The host that a port rule's `log` is from. */
  logNode?: string;
  /** The last backup of a database. Absent until a node has reported it. */
  backup?: BackupState;
  /** The last drill that proved its failover. */
  proof?: {
    at: number;
    drill: string;
    /** Observers checked it during that drill. */
    isMeasured: boolean;
    /** Its configuration has changed since. */
    hasChanged: boolean;
    /** A later drill of its cluster or pair has failed. */
    hasFailed: boolean;
  };
  nodes: ServiceNode[];
}

/**
 * A change of `state`, `affectsClients`, `isPlanned`, `isNew` or `rootCause`. `at` is when clients saw it, which can be seconds ago. It is never before the
 * previous change of that service. If the two are equal, this change replaces that one. If the service is down, its `since` can be
 * earlier than `at`, and then the outage also replaces the states since then.
 */
export interface ServiceChange {
  id: string;
  at: number;
  /** Null if a deployment removed the service. */
  service: Service | null;
  /** Null for a new service, and after the controller starts. */
  previous: Service | null;
}

/** A port rule or group that a command would leave without a working node. */
export interface StrandedService {
  name: string;
  warning: string;
}

export { serviceId } from "../fleet/service-id.ts";

/** A root cause comes before the services that fail because of it. Otherwise, those in the same state keep their order. */
export function worstServicesFirst(services: readonly Service[]): Service[] {
  const rank = ({ state, affectsClients, rootCause }: Service): number =>
    serviceStates.indexOf(state) * 4 + (affectsClients ? 0 : 2) + (rootCause === undefined ? 0 : 1);
  return services.toSorted((a, b) => rank(a) - rank(b));
}

/** Null if there are no services. */
export function worstState(services: readonly Pick<Service, "state">[]): ServiceState | null {
  return serviceStates.find((state) => services.some((service) => service.state === state)) ?? null;
}

/** For example "web/http is down: no host passes the health check (connection refused)." */
export function serviceSentence(
  { id, state, reason }: Pick<Service, "id" | "state" | "reason">,
  verb: "is" | "was" = "is",
): string {
  return `${state === "unknown" ? `The state of ${id}` : id} ${verb} ${state}: ${reason}.`;
}

/** The nodes report that every client is served, although redundancy may be lost. */
export function isServed({
  state,
  cause,
  affectsClients,
}: Pick<Service, "state" | "cause" | "affectsClients">): boolean {
  return state === "up" || (state === "degraded" && !affectsClients && cause !== "no-report");
}
