/** The `incidents` part of the API context: incidents with their audit events and notifications, and users' responses. */
import type { Actor, ApiContext, Missing } from "@bulkhead/api";
import type { AuditEvent } from "@bulkhead/core/audit";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { type Incident, notesPerIncidentMax, summarize, titleOf } from "@bulkhead/core/incidents";
import type { Db } from "@bulkhead/db";
import type { Clock } from "@bulkhead/runtime";
import { eventBy } from "../../base/audit-events.ts";
import { auditEventsOf } from "../incidents/audit-events.ts";
import type { IncidentWatch } from "../incidents/incident-watch.ts";
import type { Summaries } from "../incidents/summaries.ts";
import type { Notifier } from "./notifier.ts";

export interface IncidentsOptions {
  db: Pick<Db, "incidents" | "notices" | "audit">;
  watch: Pick<IncidentWatch, "openIncidents" | "respond">;
  summaries: Summaries;
  notifier: Pick<Notifier, "whyUndelivered">;
  clock: Clock;
}

type Context = ApiContext["incidents"];

export function incidentsService(options: IncidentsOptions): Context {
  const { db, watch, summaries, notifier, clock } = options;
  const open = (id: string) => watch.openIncidents.find((incident) => incident.id === id);
  /** The stored title and summary of an open incident are as of its last change. */
  const listed = async (stored: Incident): Promise<Incident> => {
    const current = open(stored.id);
    const { summary: _outdated, ...rest } = stored;
    return current
      ? await summaries.withTitle({ ...rest, ...current })
      : { ...stored, title: titleOf(stored) };
  };
  return {
    ...responses(options, listed),
    list: async (query) => await Promise.all((await db.incidents.list(query)).map(listed)),
    async get(id) {
      const stored = await db.incidents.get(id);
      const current = open(id);
      const found = current ? { ...stored, ...current } : stored;
      if (!found) return unknown(id);
      const deeds = await auditEventsOf(db, found, { now: clock.nowMs() });
      const incident = current ? await summaries.describe(found, deeds) : withSummary(found, deeds);
      const rows = await db.notices.ofIncident(id);
      const notices = rows.flatMap(({ contact, told }) => told.map((one) => ({ ...one, contact })));
      return {
        incident,
        deeds,
        notices: notices.toSorted((a, b) => a.at - b.at),
        untold: rows.flatMap((row) => {
          const why = notifier.whyUndelivered({ ...row, incident });
          return why === null ? [] : [{ contact: row.contact, why }];
        }),
      };
    },
  };
}

/** Incidents that closed before version 0.3 have neither a summary nor a service history. */
function withSummary(incident: Incident, events: readonly AuditEvent[]): Incident {
  const facts = {
    periods: null,
    failovers: [],
    problems: [],
    events,
    now: incident.endedAt ?? incident.beganAt,
  };
  return { ...incident, title: titleOf(incident), summary: incident.summary ?? summarize(incident, facts) };
}

function responses(
  { watch, clock }: IncidentsOptions,
  listed: (stored: Incident) => Promise<Incident>,
): Pick<Context, "acknowledge" | "addNote"> {
  const eventOf = (
    actor: Actor,
    { id, place }: Incident,
    { action, detail }: Pick<AuditEvent, "action" | "detail">,
  ): AuditEvent => {
    const object = { kind: place.kind, name: place.name };
    return eventBy(actor, { at: clock.nowMs(), action, object, outcome: "done", detail: { id, ...detail } });
  };
  return {
    async acknowledge(actor, id) {
      const incident = await watch.respond(id, (stored) => {
        const event = eventOf(actor, stored, { action: "incident.acknowledge", detail: {} });
        return stored.acknowledged
          ? null
          : { response: { acknowledged: { by: actor.name, at: event.at } }, event };
      });
      return incident ? await listed(incident) : unknown(id);
    },
    async addNote(actor, { id, text }) {
      const refusals: Refusal[] = [];
      const incident = await watch.respond(id, (stored) => {
        const { notes = [] } = stored;
        if (notes.length >= notesPerIncidentMax) refusals.push(tooManyNotes(id));
        if (refusals.length > 0) return null;
        const event = eventOf(actor, stored, { action: "incident.note", detail: { message: text } });
        return { response: { notes: [...notes, { by: actor.name, at: event.at, text }] }, event };
      });
      if (refusals.length > 0) return { refusals };
      return incident ? await listed(incident) : unknown(id);
    },
  };
}

function unknown(id: string): Missing {
  return { missing: `incident ${id}`, fix: "To list incidents, run bulkhead incidents." };
}

function tooManyNotes(id: string): Refusal {
  return createRefusal("B-incident-notes", [], {
    message: `Incident ${id} already has ${notesPerIncidentMax} notes`,
    reason: "Notes are stored and sent with the incident, so their number is limited.",
    fix: "Continue in your ticket system.",
  });
}
