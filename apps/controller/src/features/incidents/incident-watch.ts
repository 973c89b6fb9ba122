/** Opens, updates and closes incidents. Each change is written to the database and the audit log in one transaction. */
import type { AuditEvent } from "@bulkhead/core/audit";
import {
  followIncidents,
  type Incident,
  isSideEffectOfWork,
  mainProblem,
  type PlacedAlert,
  type Step,
  withRecoveries,
} from "@bulkhead/core/incidents";
import {
  type ChangeScope,
  isCausedByDeployment,
  type PolicyChange,
  type SideEffect,
} from "@bulkhead/core/plan";
import { incidentDelayMs, placeId, plannedWorkMs, problemCodes, problemId } from "@bulkhead/core/problems";
import type { Db } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger } from "@bulkhead/runtime";
import { systemEvent } from "../../base/audit-events.ts";
import { retentionMs } from "../cluster-events/failover-history.ts";

/** Nodes need time to reconnect after the controller starts. Until then, the state of the fleet is unknown. */
const startupMs = 15_000;
/** Nodes keep reporting the side effects of a deployment or a command for a few seconds after it, such as rules that differ between hosts. */
const settlingMs = 10_000;
/** How many changes are queued while the database is unavailable. */
const queueMax = 1_000;
/** After this long, notifications no longer wait for the database. Good news can wait longer for its exact summary. */
const writeWithinMs = { begin: 2_000, more: 2_000, restored: 30_000, end: 30_000 };

export interface IncidentWatchOptions {
  db: Pick<Db, "change" | "incidents">;
  find(): readonly PlacedAlert[];
  /** The nodes that a deployment or an agent update is changing. Side effects of these changes open no incident. */
  changes(): ReadonlyMap<string, PolicyChange>;
  /** The pairs on which planned work is within its time limit. Its side effects open no incident either. */
  busyPairs(): readonly string[];
  /** Whether all clients of the service with this ID are known to be served. */
  isServed(service: string): boolean;
  /** Adds the title and the summary. */
  describe(incident: Incident): Promise<Incident>;
  /** Called after a change to an incident is stored. */
  onChange(): void;
  clock: Clock;
  log: Logger;
}

type IncidentChange = Step["changes"][number] & { at: number };

/** Users' responses to an incident. They are only in the database. */
type Response = Pick<Incident, "acknowledged" | "notes">;

const delaysMs = { immediately: 0, delayed: incidentDelayMs, overdue: plannedWorkMs, never: 0 };

export class IncidentWatch {
  readonly #options: IncidentWatchOptions;
  readonly #mutex = createSerialQueue();
  readonly #startedMs: number;
  /** Policy changes by node, with the time when each was last seen in progress. */
  readonly #policyChanges = new Map<string, PolicyChange & { at: number }>();
  /** When each pair was last seen busy. */
  readonly #busyPairs = new Map<string, number>();
  /** The places in which a service failed while the controller was starting. */
  readonly #earlyPlaces = new Set<string>();
  #open: readonly Incident[] = [];
  #queue: IncidentChange[] = [];
  #isFailing = false;
  #isWriting = false;

  constructor(options: IncidentWatchOptions) {
    this.#options = options;
    this.#startedMs = options.clock.monotonicMs();
  }

  /** These have the current messages, whereas the database has each incident as of its last change. */
  get openIncidents(): readonly Incident[] {
    return this.#open;
  }

  /** Empty while the database accepts writes. Otherwise, all open incidents and those whose end is not stored yet. */
  get unstored(): readonly Incident[] {
    const now = this.#options.clock.nowMs();
    if (this.#queue.every(({ what, at }) => now - at < writeWithinMs[what]) && !this.#isFailing) return [];
    return [
      ...this.#open,
      ...this.#queue.filter(({ what }) => what === "end").map(({ incident }) => incident),
    ];
  }

  /** Loads the incidents that a previous run left open. */
  async open(): Promise<void> {
    const stored = await this.#options.db.incidents.open();
    this.#open = stored.map(
      ({ title: _t, summary: _s, acknowledged: _a, notes: _n, ...incident }) => incident,
    );
  }

  /** Stores a user's response, taking turns with the watch's own writes. `decide` returns null to change nothing. Null if the ID is unknown. */
  respond(
    id: string,
    decide: (stored: Incident) => { response: Response; event: AuditEvent } | null,
  ): Promise<Incident | null> {
    const { db } = this.#options;
    return this.#mutex.run(async () => {
      const stored = await db.incidents.get(id);
      const decision = stored && decide(stored);
      if (!decision) return stored;
      const incident = { ...stored, ...decision.response };
      await db.change(async (tx) => {
        await tx.incidents.keep(incident);
        tx.audit.append(decision.event);
      });
      return incident;
    });
  }

  /** Call it once a second, and whenever a service goes down or comes back. `past` are outages that no snapshot has shown. */
  check(past: readonly PlacedAlert[] = []): void {
    const { clock, find, isServed, changes: policyChanges, busyPairs } = this.#options;
    const nowMs = clock.monotonicMs();
    for (const [node, change] of policyChanges()) this.#policyChanges.set(node, { ...change, at: nowMs });
    for (const [node, { at }] of this.#policyChanges)
      if (nowMs - at >= settlingMs) this.#policyChanges.delete(node);
    for (const pair of busyPairs()) this.#busyPairs.set(pair, nowMs);
    for (const [pair, at] of this.#busyPairs) if (nowMs - at >= settlingMs) this.#busyPairs.delete(pair);
    const found = [...find(), ...past];
    const isStarting = nowMs - this.#startedMs < startupMs;
    // The controller's own problems do not depend on nodes, and a service is only down on evidence. Both count from the first second.
    if (isStarting)
      for (const { service, place } of found) if (service) this.#earlyPlaces.add(placeId(place));
    const isOnHold = ({ place }: Incident | PlacedAlert) =>
      isStarting && place.kind !== "controller" && !this.#earlyPlaces.has(placeId(place));
    const known = new Set(
      this.#open.flatMap(({ place, troubles }) => troubles.map(({ key }) => problemId({ place, key }))),
    );
    const at = clock.nowMs();
    const isExpected = (alert: PlacedAlert) =>
      (isStarting && alert.place.kind !== "controller") ||
      Math.max(0, at - alert.since) < delaysMs[problemCodes[alert.code].incident ?? "immediately"] ||
      (this.#busyPairs.has(alert.place.name) && isSideEffectOfWork(alert)) ||
      isCausedByDeployment(asSideEffect(alert), this.#policyChanges);
    const alerts = found.filter(
      (alert) =>
        !isOnHold(alert) &&
        (alert.service !== undefined || known.has(problemId(alert)) || !isExpected(alert)),
    );
    const step = followIncidents(
      this.#open.filter((incident) => !isOnHold(incident)),
      alerts,
      at,
    );
    const { open, changes } = withRecoveries(step, isServed, at);
    this.#open = [...this.#open.filter(isOnHold), ...open];
    this.#queue = [...this.#queue, ...changes.map((change) => ({ ...change, at }))].slice(-queueMax);
    if (this.#queue.length > 0 && !this.#isWriting) void this.settled();
  }

  /** Resolves when all queued changes are written, or writing has failed. */
  settled(): Promise<void> {
    return this.#mutex.run(async () => {
      this.#isWriting = true;
      try {
        await this.#write();
      } catch (error) {
        if (!this.#isFailing)
          this.#options.log.error({ err: error }, "could not store an incident; will retry");
        this.#isFailing = true;
      }
      this.#isWriting = false;
    });
  }

  async #write(): Promise<void> {
    const { db, describe } = this.#options;
    for (let next = this.#queue[0]; next; next = this.#queue[0]) {
      const { at } = next;
      const { id } = next.incident;
      // The stored version has the users' responses.
      const stored = await db.incidents.get(id);
      // Notifications are sent from what is stored, so they must not say that a service is down when it is back.
      const latest = this.#open.find((open) => open.id === id) ?? next.incident;
      const incident = { ...stored, ...(await describe(latest)) };
      const event = eventOf(next);
      await db.change(async (tx) => {
        await tx.incidents.keep(incident);
        if (next?.what === "end") await tx.incidents.forgetBefore(at - retentionMs);
        tx.audit.append(event);
      });
      this.#queue = this.#queue.filter((change) => change !== next);
      this.#isFailing = false;
      this.#options.onChange();
    }
  }
}

/** Only a change to a problem's own node or group can explain it. If it has neither, a change anywhere in its place can. */
function asSideEffect({ code, place, subject }: PlacedAlert): SideEffect {
  const extent: ChangeScope = problemCodes[code].sideEffectOf ?? "all";
  return {
    extent,
    nodes: subject?.kind === "node" ? [subject.name] : place.nodes,
    ...(subject?.kind === "group" ? { group: subject.name } : {}),
  };
}

function eventOf({ what, incident, problems, at }: IncidentChange) {
  const { id, place, beganAt, endedAt } = incident;
  return systemEvent({
    at,
    action: `incident.${what}`,
    object: { kind: place.kind, name: place.name },
    outcome: what === "end" || what === "restored" ? "done" : "failed",
    detail: {
      id,
      message: mainProblem({ troubles: problems })?.text ?? "",
      beganAt: new Date(beganAt).toISOString(),
      ...(endedAt === null ? {} : { endedAt: new Date(endedAt).toISOString(), tookMs: endedAt - beganAt }),
      troubles: problems.map(({ severity, text, cure, evidence, ...times }) => ({
        severity,
        text,
        ...(what === "end" || what === "restored"
          ? { tookMs: (times.endedAt ?? at) - times.beganAt }
          : { cure, evidence }),
      })),
    },
  });
}
