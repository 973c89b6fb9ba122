/** Collects the facts from which core writes an incident's title and summary. */
import type { FleetSnapshot } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { usersOf } from "@bulkhead/core/fleet";
import {
  type Incident,
  type IncidentFacts,
  type ServicePeriod,
  summarize,
  worstFact,
} from "@bulkhead/core/incidents";
import { problemsOf } from "@bulkhead/core/problems";
import { linksOf, type Service } from "@bulkhead/core/services";
import type { Base } from "../../base/feature.ts";
import type { FailoverHistory } from "../cluster-events/failover-history.ts";
import type { PeriodLog } from "../service-history/period-log.ts";
import { auditEventsOf } from "./audit-events.ts";

interface Options extends Pick<Base, "db" | "clock" | "log"> {
  periods: Pick<PeriodLog, "around">;
  failovers: Pick<FailoverHistory, "recent">;
  snapshot(): FleetSnapshot;
}

/** An outage or a deployment logs these for every node or incident in the fleet, and no summary uses them. */
const bulkActions = [
  "node.online",
  "node.offline",
  "node.event",
  "deployment.node",
  "incident.begin",
  "incident.more",
  "incident.restored",
  "incident.end",
];

export class Summaries {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Adds the title and the summary. Pass `events` if they are already loaded. */
  async describe(incident: Incident, events?: readonly AuditEvent[]): Promise<Incident> {
    const { db, snapshot } = this.#options;
    const { kind, name } = incident.place;
    const fleet = snapshot();
    const own = fleet.services.filter(({ tier, cluster }) => tier === kind && cluster === name);
    const failed = incident.troubles.flatMap(({ service }) => service?.id ?? []);
    const users = usersOf(linksOf(fleet.services), failed);
    const facts = await this.#facts(incident, [
      ...own,
      ...fleet.services.filter(({ id }) => users.includes(id)),
    ]);
    const summary = summarize(incident, {
      ...facts,
      events: events ?? (await auditEventsOf(db, incident, { now: facts.now, except: bulkActions })),
      problems: problemsOf(fleet.problems, kind, name),
    });
    return { ...incident, title: worstFact(incident, facts), summary };
  }

  /** Adds only the title, which needs no query unless a service has failed. */
  async withTitle(incident: Incident): Promise<Incident> {
    return { ...incident, title: worstFact(incident, await this.#facts(incident, [])) };
  }

  /** Adds the title from memory alone, for when the database is unavailable. */
  withoutDatabase(incident: Incident): Incident {
    const now = this.#options.clock.nowMs();
    const facts = { periods: null, failovers: this.#failovers(incident), now };
    return { ...incident, title: worstFact(incident, facts) };
  }

  #failovers({ place }: Incident): IncidentFacts["failovers"] {
    return place.kind === "mscs" ? this.#options.failovers.recent(place.name) : [];
  }

  /** Reads the history of `services`, and of those that the incident's problems name. */
  async #facts(incident: Incident, services: readonly Service[]): Promise<IncidentFacts> {
    const { clock, log } = this.#options;
    const { troubles } = incident;
    const now = clock.nowMs();
    const named = [...troubles.flatMap(({ service }) => service ?? []), ...services];
    const titles = new Map(named.map(({ id, title }) => [id, title]));
    const failovers = this.#failovers(incident);
    try {
      const lists = [...titles].map(([id, title]) => this.#periods(incident, { id, title }, now));
      return { periods: (await Promise.all(lists)).flat(), failovers, now };
    } catch (error) {
      // The notification matters more than its durations.
      log.warn({ err: error }, "could not read the service history of an incident");
      return { periods: null, failovers, now };
    }
  }

  async #periods(
    { beganAt, endedAt, troubles }: Incident,
    { id, title }: Pick<Service, "id" | "title">,
    now: number,
  ): Promise<ServicePeriod[]> {
    const start = Math.min(beganAt, ...troubles.map((problem) => problem.beganAt));
    const end = endedAt ?? now;
    const periods = await this.#options.periods.around(id, start, end);
    const current = this.#options.snapshot().services.find((service) => service.id === id);
    const ongoing =
      endedAt === null && current?.affectsClients
        ? periods.findLast(
            ({ state, affectsClients, to }) =>
              affectsClients && state === current.state && to > current.since,
          )
        : null;
    return periods
      .filter(({ from, to }) => to > start && from < end)
      .map((period) => {
        const { state, affectsClients, reason, from, to } = period;
        // Clients can fail before the incident opens. An outage keeps its length, so that every page shows the same one.
        const [began, ended] = affectsClients ? [from, to] : [Math.max(from, start), Math.min(to, end)];
        return {
          service: id,
          title,
          state: state === "degraded" && affectsClients ? "partial" : state,
          reason,
          beganAt: began,
          endedAt: period === ongoing ? null : ended,
        };
      });
  }
}
