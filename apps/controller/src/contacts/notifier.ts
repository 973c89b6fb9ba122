/**
 * Tells people of incidents, wherever they want to be told. What each contact point was told is in the database and moves on only when the
 * receiver has taken a message: so nothing is lost while a receiver or this controller is away, and nothing is told twice.
 */
import type { ContactView } from "@bulkhead/api";
import {
  type Contact,
  messageOf,
  type NewsKind,
  nextNews,
  repeatMsOf,
  severityOf,
  shownSettings,
  signingSecretWarning,
  type Told,
  testIncident,
} from "@bulkhead/core/contacts";
import type { Incident } from "@bulkhead/core/incidents";
import type { Db, NoticeRow } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import { Outlet } from "../forwarding/outlet.ts";
import { Refused } from "../forwarding/post.ts";
import { tell } from "./tell.ts";

/** Who is told of an incident days after it has ended learns nothing. */
const staleMs = 3 * 24 * 3_600_000;
/** A message that is on its way at the end of this controller may still arrive. */
const lastMs = 3_000;

export interface NotifierOptions {
  db: Pick<Db, "contacts" | "notices">;
  /** Where people reach the console; null = nobody has said it. */
  consoleUrl: string | null;
  clock: Clock;
  log: Logger;
}

interface Point {
  contact: Contact;
  outlet: Outlet;
  /** The number of the last news after which nothing was left to be told. */
  doneWith: number;
  /** Failures by incident. */
  misses: Map<string, number>;
}

export class Notifier {
  readonly #options: NotifierOptions;
  readonly #points = new Map<string, Point>();
  /** What has arrived, and the database does not know yet. */
  readonly #unwritten = new Map<string, Told[]>();
  readonly #remindMs = new Map<string, number>();
  #news = 0;
  readonly #cut = new AbortController();

  constructor(options: NotifierOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    for (const contact of await this.#options.db.contacts.list()) this.put(contact);
  }

  get contacts(): ContactView[] {
    return [...this.#points.values()].map(viewOf);
  }

  find(name: string): Contact | null {
    return this.#points.get(name)?.contact ?? null;
  }

  /** Why a contact point has not been told what it should know; null = it has, or it will be at once. */
  whyUntold({ contact: name, incident, told }: Omit<NoticeRow, "isOver">): string | null {
    const point = this.#points.get(name);
    const isWaiting = point !== undefined && nextNews(incident, told, point.contact.least) !== null;
    return isWaiting ? (point.outlet.failing?.why ?? null) : null;
  }

  /** After it was stored. */
  put(contact: Contact): ContactView {
    const { clock, log } = this.#options;
    // What is on its way still counts for its successor.
    const before = this.#points.get(contact.name)?.outlet.close();
    const forward = async (signal: AbortSignal) => {
      await before;
      if (point.doneWith !== this.#news) await this.#tellAll(point, signal);
    };
    const what = "an incident";
    const outlet = new Outlet({
      what,
      to: contact.name,
      url: contact.settings["to"] ?? "",
      forward,
      clock,
      log,
    });
    const point: Point = { contact, outlet, doneWith: -1, misses: new Map() };
    this.#points.set(contact.name, point);
    return viewOf(point);
  }

  drop(name: string): void {
    void this.#points.get(name)?.outlet.close();
    this.#points.delete(name);
  }

  /** Call it every second. */
  check(): void {
    for (const { outlet } of this.#points.values()) outlet.check();
  }

  /** Something new has happened: nobody waits for the next attempt. */
  hurry(): void {
    this.#news += 1;
    for (const { outlet } of this.#points.values()) outlet.hurry();
  }

  /** Rejects as `tell` does. What waits there goes out at once if the test arrives. */
  async test(name: string): Promise<string> {
    const point = this.#points.get(name);
    if (!point) throw new Error(`${name} has just been removed`);
    const incident = testIncident(this.#options.clock.nowMs());
    const answer = await this.#send(point.contact, { what: "test", incident });
    point.outlet.hurry();
    return answer;
  }

  async settled(): Promise<void> {
    const cancel = this.#options.clock.after(lastMs, () => this.#cut.abort());
    await Promise.all([...this.#points.values()].map(({ outlet }) => outlet.close()));
    cancel();
  }

  /** One after the other. A message that the receiver does not want, or that breaks it, keeps no other one back. */
  async #tellAll(point: Point, signal: AbortSignal): Promise<void> {
    const { contact, misses } = point;
    const missesOf = ({ incident }: NoticeRow) => misses.get(incident.id) ?? 0;
    const news = this.#news;
    let refused: Refused | null = null;
    const notices = await this.#options.db.notices.open(contact.name);
    if (notices.length === 0) point.doneWith = news;
    for (const notice of notices.toSorted((a, b) => missesOf(a) - missesOf(b))) {
      if (signal.aborted) return;
      try {
        await this.#tellNext(contact, notice);
        misses.delete(notice.incident.id);
      } catch (error) {
        misses.set(notice.incident.id, missesOf(notice) + 1);
        if (!(error instanceof Refused)) throw error;
        refused ??= error;
      }
    }
    if (refused) throw refused;
  }

  async #tellNext(contact: Contact, notice: NoticeRow): Promise<void> {
    const { db, clock, log } = this.#options;
    const { incident } = notice;
    const key = `${contact.name} ${incident.id}`;
    const isOver = incident.endedAt !== null;
    let told = this.#unwritten.get(key) ?? notice.told;
    const what = nextNews(incident, told, contact.least);
    const isStale = incident.endedAt !== null && clock.nowMs() - incident.endedAt > staleMs;
    if (what !== null && isStale)
      log.error({ to: contact.name, id: incident.id }, "an incident was never told");
    if (what !== null && !isStale) {
      const answer = await this.#send(contact, { what, incident });
      told = [...told, { what, severity: severityOf(incident), at: clock.nowMs(), answer }];
      this.#unwritten.set(key, told);
    }
    if (what === null && !isOver) await this.#remind(contact, { incident, told });
    if (told !== notice.told || isOver) await db.notices.keep({ ...notice, told, isOver });
    this.#unwritten.delete(key);
    if (isOver) this.#remindMs.delete(key);
  }

  /** Some receivers forget what they are not told again. */
  async #remind(contact: Contact, { incident, told }: Pick<NoticeRow, "incident" | "told">): Promise<void> {
    const everyMs = repeatMsOf(contact.kind);
    const now = this.#options.clock.monotonicMs();
    const key = `${contact.name} ${incident.id}`;
    if (everyMs === null || told.length === 0 || now < (this.#remindMs.get(key) ?? 0)) return;
    await this.#send(contact, { what: "begin", incident });
    this.#remindMs.set(key, now + everyMs);
  }

  async #send(contact: Contact, { what, incident }: { what: NewsKind; incident: Incident }): Promise<string> {
    const { consoleUrl } = this.#options;
    const page = what === "test" ? "/alerts" : `/alerts?incident=${encodeURIComponent(incident.id)}`;
    const news = { what, incident, url: consoleUrl === null ? null : `${consoleUrl}${page}` };
    return await tell(contact, { ...news, message: messageOf(news) }, this.#cut.signal);
  }
}

function viewOf({ contact, outlet: { failing } }: Point): ContactView {
  return {
    ...contact,
    ...shownSettings(contact),
    warning: signingSecretWarning(contact.settings["secret"]),
    failing,
  };
}
