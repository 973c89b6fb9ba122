/** The `nodes`, `units` and `agentUpdates` parts of the API context. */
import type { LogLine, MachineRole, Refusal } from "@bulkhead/core/fleet";
import type { Problem } from "@bulkhead/core/problems";
import type { FenceTestResult, FencingAnswers, SurveyedMachine } from "@bulkhead/core/proposal";
import type { Actor, CommandOutcome, Missing } from "./context.ts";
import type { NodeSnapshot } from "./snapshot.ts";

export interface TokenRequest {
  name: string;
  ttlMinutes: number;
  role?: MachineRole | undefined;
}

/** A token for new nodes, which get their names from their machines. */
export interface SharedTokenRequest extends Omit<TokenRequest, "name"> {
  machines: number;
}

export interface NewToken {
  /** Identifies the token among the credentials. It is not secret. */
  id: string;
  token: string;
  /** A shell command to run on the machine. It prompts for the token. */
  installCommand: string;
  expiresAt: number;
  /** Explains what the token does to an existing node; null if the name is new. */
  note: string | null;
}

export interface TokenStatus {
  state: "open" | "used" | "expired" | "revoked";
  /** How many machines it can enroll in total. */
  machines: number;
  /** The nodes that have enrolled with it, in order. */
  enrolled: string[];
  expiresAt: number;
}

/** What a node last reported about its machine. A value is null if its agent is too old to report it. */
export interface MachineFacts {
  hostname: string | null;
  /** The distribution and its version. */
  system: string | null;
  kernel: string | null;
  /** Epoch milliseconds. */
  bootedAt: number | null;
  /** `reason` says why a reboot is required, or why that is unknown. */
  reboot: { state: "required" | "none" | "unknown"; reason: string | null };
  /** `isVirtual`: the address belongs to a cluster or group. */
  interfaces: { name: string; addresses: { address: string; prefixLength: number; isVirtual: boolean }[] }[];
  /** The systemd units whose logs can be read. */
  units: string[];
  /** Why they cannot be read now; null if they can. */
  logsRefusal: Refusal | null;
}

export interface NodeDetails extends NodeSnapshot, MachineFacts {
  /** Worst first. */
  problems: Problem[];
}

export interface MachineUsage {
  /** The average of all cores over the last 5 to 35 seconds. */
  cpu: { percent: number; cores: number };
  /** Reclaimable cache counts as free. */
  memory: { usedBytes: number; totalBytes: number };
  /** Local file systems. `isLow`: the node reports that it is nearly out of space or inodes. */
  disks: { path: string; usedBytes: number; totalBytes: number; isLow: boolean }[];
  /** By the package lists on the machine. `security` is part of `count`, and null except with apt. */
  updates:
    | { state: "counted"; count: number; security: number | null; listsAgeMs: number }
    | { state: "counting" }
    | { state: "unknown"; reason: string };
}

export interface NodeUsage {
  name: string;
  state: "reported" | "offline" | "old-agent" | "no-answer";
  /** Null unless the state is `reported`. */
  usage: MachineUsage | null;
}

export interface LogQuery {
  name: string;
  /** Null for all of the node's units. */
  unit: string | null;
  lines: number;
  /** Inclusive bounds in epoch milliseconds, by the node's clock. */
  since: number | null;
  until: number | null;
}

export interface NodeLogs {
  /** The units that were read. */
  units: string[];
  /** The newest matching lines, oldest first. */
  lines: LogLine[];
  /** Older lines may match too. */
  hasMore: boolean;
}

interface UpdateStarted {
  /** The nodes whose agents will be updated. */
  nodes: string[];
  /** All nodes that the request covered. */
  asked: string[];
}

export interface NodesContext {
  /** If the name belongs to an offline node, any machine can use the token to replace it. If that node is online, only it can. */
  createToken(actor: Actor, order: TokenRequest | SharedTokenRequest): Promise<NewToken>;
  survey(names: readonly string[], address: string | null, url?: string): Promise<SurveyedMachine[]>;
  /** Each node asks the device for its peer's power state. */
  testFencing(
    actor: Actor,
    request: { nodes: [string, string]; fencing: FencingAnswers },
  ): Promise<FenceTestResult[]>;
  tokenStatus(id: string): Promise<TokenStatus | Missing>;
  /** Creates a token that lets another machine replace the node. Refusals: B-unknown-node; B-node-reports without `confirm`. */
  replace(actor: Actor, order: TokenRequest & { confirm: boolean }): Promise<NewToken | Refusal>;
  /** Revokes the node and closes its link. Refused while the fleet file lists the node. */
  revoke(actor: Actor, name: string): Promise<Refusal | null>;
  /**
   * Sends all agents the controller's new addresses, in order of preference. Agents keep their old addresses as fallbacks, and an
   * empty list stops the announcement. Progress is in the snapshot. Returns the normalized addresses. Refusal: B-controller-address.
   */
  setControllers(actor: Actor, urls: readonly string[]): Promise<string[] | Refusal>;
  /** The shell command that installs or updates the agent. */
  installCommand(): string;
  facts(name: string): MachineFacts;
  /** Asks the agents, and waits up to 2 s for each. */
  usage(names: readonly string[]): Promise<NodeUsage[]>;
  /** Refusal: B-node-logs. */
  logs(query: LogQuery): Promise<NodeLogs | { refusals: Refusal[] } | Missing>;
}

export interface RestartRequest {
  cluster: string;
  unit: string;
  /** Null for all hosts on which the unit fails. */
  host: string | null;
  /** Required for a host on which the unit works and has clients. */
  confirm: boolean;
}

export interface UnitsContext {
  /** An outcome is `ok` only once the host's checks pass again. Refusals: B-restart-unit, B-confirm. */
  restart(
    actor: Actor,
    request: RestartRequest,
  ): Promise<CommandOutcome[] | { refusals: Refusal[] } | Missing>;
}

export interface AgentUpdatesContext {
  /** Updates these nodes' agents one at a time; no names means all. Progress is in `NodeSnapshot.agent`. */
  start(actor: Actor, names: readonly string[]): Promise<UpdateStarted | Missing>;
}
