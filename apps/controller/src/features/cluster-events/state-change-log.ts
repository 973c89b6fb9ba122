/**
 * Audits the state changes that nodes report: hosts that stop, converge or drain, port rules that drain or fail, and groups that fail
 * or recover in place. A change of owner is a failover (`features/cluster-events/failover-history.ts`).
 */
import type { AuditEvent } from "@bulkhead/core/audit";
import { outputText } from "@bulkhead/core/fleet";
import { type ClusterView, compareEpochs } from "@bulkhead/core/mscs";
import type { RuleView } from "@bulkhead/core/wlbs";
import type { StatusReport } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import { AttemptLimit } from "../../base/attempt-limit.ts";
import type { AuditBacklog } from "../../base/audit-backlog.ts";

export interface StateChangeLogOptions {
  audit: Pick<AuditBacklog, "add">;
  clock: Clock;
}

type Group = ClusterView["groups"][number];

/** Only stable states are logged; a transition is recorded by the state it reaches. */
const stableStates: readonly Group["state"][] = ["online", "offline", "failed"];

/** After this long, a lower CIB epoch means that Pacemaker was set up again, not that a view arrived late. */
const epochMemoryMs = 10_000;

export class StateChangeLog {
  readonly #options: StateChangeLogOptions;
  /** Limits how many changes of a flapping host are logged. */
  readonly #limit: AttemptLimit;
  readonly #hostStates = new Map<string, string>();
  /** Keyed by `node cluster rule`. */
  readonly #rules = new Map<string, string>();
  /** The latest CIB epoch of each pair, and the last stable state of each `cluster group`. */
  readonly #epochs = new Map<string, { epoch: string | null; seenMs: number }>();
  readonly #groups = new Map<string, { state: Group["state"]; owner: string | null }>();

  constructor(options: StateChangeLogOptions) {
    this.#options = options;
    this.#limit = new AttemptLimit(options.clock, { attempts: 60, windowMs: 60_000 });
  }

  /** Call this with every status report. The first report after a start is the baseline, not a change. */
  seen(node: string, status: StatusReport): void {
    if (status.service === "wlbs") {
      this.#host(node, status.wlbs.cluster, status.wlbs);
      for (const rule of status.wlbs.rules) this.#rule(node, status.wlbs.cluster, rule);
    } else this.#hostStates.delete(node);
    if (status.service !== "mscs") return;
    const { cluster, view } = status.mscs;
    // Without Pacemaker or quorum, a node's view of the pair is unreliable.
    if (view.engineBlind !== null || !view.hasQuorum || this.#isOutdated(cluster, view)) return;
    for (const group of view.groups) this.#group(node, cluster, group);
  }

  /** The nodes poll Pacemaker at different times, so an older view could appear to undo a move. */
  #isOutdated(cluster: string, { cibEpoch }: ClusterView): boolean {
    const now = this.#options.clock.monotonicMs();
    const newest = this.#epochs.get(cluster);
    if (newest && now - newest.seenMs < epochMemoryMs && compareEpochs(cibEpoch, newest.epoch) < 0)
      return true;
    this.#epochs.set(cluster, { epoch: cibEpoch, seenMs: now });
    return false;
  }

  #host(node: string, cluster: string, { state, cause }: { state: string; cause: string | null }): void {
    const before = this.#hostStates.get(node);
    this.#hostStates.set(node, state);
    if (before === undefined || before === state) return;
    this.#note(node, {
      action: "wlbs.state",
      object: { kind: "wlbs-host", name: node },
      outcome: "done",
      detail: { cluster, from: before, to: state, ...(cause ? { cause } : {}) },
    });
  }

  /** A rule drained by an admin or by its probe affects clients just as a stopped host does. */
  #rule(node: string, cluster: string, { name, state, health, healthText }: RuleView): void {
    const key = `${node} ${cluster} ${name}`;
    const now = health === "failing" ? `${state}, failing` : state;
    const before = this.#rules.get(key);
    this.#rules.set(key, now);
    if (before === undefined || before === now) return;
    this.#note(node, {
      action: "wlbs.rule",
      object: { kind: "port-rule", name },
      outcome: health === "failing" ? "failed" : "done",
      detail: {
        cluster,
        host: node,
        from: before,
        to: now,
        ...(healthText ? { said: outputText(healthText) } : {}),
      },
    });
  }

  #group(node: string, cluster: string, { name, state, owner }: Group): void {
    if (!stableStates.includes(state)) return;
    const key = `${cluster} ${name}`;
    const before = this.#groups.get(key);
    this.#groups.set(key, { state, owner });
    if (!before || before.state === state || before.owner !== owner) return;
    this.#note(node, {
      action: "mscs.group-state",
      object: { kind: "group", name },
      outcome: state === "failed" ? "failed" : "done",
      detail: { cluster, from: before, to: { state, owner } },
    });
  }

  #note(node: string, entry: Pick<AuditEvent, "action" | "object" | "outcome" | "detail">): void {
    if (!this.#limit.allows(node)) return;
    const { audit, clock } = this.#options;
    audit.add({ ...entry, at: clock.nowMs(), actor: { kind: "node", id: node, name: node } });
  }
}
