/**
 * Notifies contact points of incidents. The database records each notification once the receiver has accepted it, so none is lost or sent
 * twice if the receiver or the controller is down for a while. While the database cannot be written, notifications are sent from memory.
 */
import { createHash } from "node:crypto";
import { hostname } from "node:os";
import type { ContactView } from "@bulkhead/api";
import {
  type Contact,
  digestOf,
  getsIncidents,
  type IncidentUpdate,
  isPaused,
  type MessageTimes,
  messageOf,
  needsDigest,
  nextNotification,
  notificationId,
  repeatMsOf,
  reportedOutages,
  type SentNotification,
  severityOf,
  shownSettings,
  signalPeriodMs,
  signingSecretWarning,
  testIncident,
  withMessageAt,
} from "@bulkhead/core/contacts";
import { isSameJson } from "@bulkhead/core/fleet";
import type { Incident } from "@bulkhead/core/incidents";
import { createProblem, type Problem } from "@bulkhead/core/problems";
import type { Db, NoticeRow } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger, type SerialQueue } from "@bulkhead/runtime";
import { Refused } from "../../base/outbound/post.ts";
import { RetryingSender } from "../../base/outbound/retrying-sender.ts";
import { Deliveries } from "./deliveries.ts";
import { PartlyDelivered } from "./mail.ts";
import { digestSenders, type Notification, sendNotification, sendSignal } from "./send.ts";

/** A notification is dropped this long after its incident ended, because it is no longer useful. */
const staleMs = 3 * 24 * 3_600_000;
/** How long shutdown waits for notifications in flight. */
const shutdownWaitMs = 3_000;

export interface NotifierOptions {
  db: Pick<Db, "contacts" | "notes" | "notices" | "settings">;
  /** The console's address, for links; null if it is not configured. */
  consoleUrl: string | null;
  /** Incidents that must be sent without the database; see `IncidentWatch.unstored`. */
  unstored?(): readonly Incident[];
  clock: Clock;
  log: Logger;
}

interface ContactState {
  contact: Contact;
  outlet: RetryingSender;
  /** For unstored incidents. `outlet` may be waiting for a database that does not respond. */
  fallback: RetryingSender;
  /** The two outlets take turns, so that they do not both send the same message. */
  sending: SerialQueue;
  /** The value of the change counter when this contact point last had nothing left to send. */
  doneWith: number;
  /** When the next notification or a dead man's switch's request has to be repeated, on the monotonic clock. */
  nextRemindMs: number;
  messageTimes: MessageTimes;
  /** Failed attempts by incident ID. */
  misses: Map<string, number>;
}

/** An incident, and the notifications about it that the database has recorded. */
type Notice = Pick<NoticeRow, "incident" | "told">;
type Update = Omit<IncidentUpdate, "url">;

export class Notifier {
  readonly #options: NotifierOptions;
  readonly #contacts = new Map<string, ContactState>();
  /** Sent notifications, by contact point and open incident. May be ahead of the database. */
  readonly #sent = new Map<string, SentNotification[]>();
  readonly #remindMs = new Map<string, number>();
  readonly #deliveries: Deliveries;
  #changeCount = 0;
  readonly #abort = new AbortController();

  constructor(options: NotifierOptions) {
    this.#options = options;
    this.#deliveries = new Deliveries(options);
  }

  async open(): Promise<void> {
    for (const contact of await this.#options.db.contacts.list()) this.put(contact);
    await this.#deliveries.open();
  }

  get contacts(): ContactView[] {
    return [...this.#contacts.values()].map((point) => this.#viewOf(point));
  }

  get problems(): Problem[] {
    return [...this.#contacts.values()].flatMap((point) => {
      const { name, failing } = this.#viewOf(point);
      if (failing === null) return [];
      return createProblem(
        "contact-failing",
        { kind: "controller", name: hostname() },
        { key: `contact ${name}`, args: { contact: name, why: failing.why }, since: failing.since },
      );
    });
  }

  find(name: string): Contact | null {
    return this.#contacts.get(name)?.contact ?? null;
  }

  /** Why a pending notification has not been delivered; null if none is pending or delivery is not failing. */
  whyUndelivered({ contact: name, incident, told }: Omit<NoticeRow, "isOver">): string | null {
    const point = this.#contacts.get(name);
    const isWaiting = point !== undefined && nextNotification(incident, told, point.contact.least) !== null;
    return isWaiting ? (point.outlet.failing?.why ?? null) : null;
  }

  /** Adds or replaces a contact point. Call it after the contact point is stored. */
  put(contact: Contact): ContactView {
    const { clock, log, unstored = () => [] } = this.#options;
    if (!this.#isCurrent(contact)) this.#deliveries.delete(contact.name);
    // Wait for notifications in flight to the old settings, so that they are not sent again.
    const before = this.#close(this.#contacts.get(contact.name));
    const forward = async (signal: AbortSignal) => {
      await before;
      const isDue = clock.monotonicMs() >= point.nextRemindMs;
      if (!getsIncidents(contact)) {
        if (isDue) await this.#signal(point, signal);
      } else if (isDue || point.doneWith !== this.#changeCount) await this.#sendAll(point, signal);
    };
    const common = { what: "an incident", to: contact.name, url: contact.settings["to"] ?? "", clock, log };
    const point: ContactState = {
      contact,
      outlet: new RetryingSender({ ...common, forward }),
      fallback: new RetryingSender({
        ...common,
        forward: () => before.then(() => this.#sendUnstored(point, unstored)),
      }),
      sending: createSerialQueue(),
      doneWith: -1,
      nextRemindMs: 0,
      messageTimes: [],
      misses: new Map(),
    };
    this.#contacts.set(contact.name, point);
    return this.#viewOf(point);
  }

  drop(name: string): void {
    void this.#close(this.#contacts.get(name));
    this.#contacts.delete(name);
    this.#deliveries.delete(name);
  }

  /** Call it once a second. */
  check(): void {
    const now = this.#options.clock.monotonicMs();
    for (const { contact, outlet, fallback, messageTimes } of this.#contacts.values()) {
      if (digestSenders[contact.kind] && isPaused(messageTimes, now)) continue;
      outlet.check();
      fallback.check();
    }
    this.#deliveries.check();
  }

  /** Waits for the attempts that `check` has started. */
  async idle(): Promise<void> {
    for (const { outlet, fallback } of this.#contacts.values())
      await Promise.all([outlet.idle(), fallback.idle()]);
  }

  /** Sends now instead of waiting for the next retry. Call it when an incident has changed. */
  hurry(): void {
    this.#changeCount += 1;
    for (const { outlet } of this.#contacts.values()) outlet.retryNow();
  }

  /** Sends a test notification, and rejects unless every recipient accepts it. If it succeeds, pending notifications are sent immediately. */
  async test(name: string): Promise<string> {
    const point = this.#contacts.get(name);
    if (!point) throw new Error(`contact point ${name} no longer exists`);
    const incident = testIncident(this.#options.clock.nowMs());
    const { contact } = point;
    const sending = sendNotification(
      contact,
      this.#notificationOf({ what: "test", incident }),
      this.#abort.signal,
    );
    const answer = await this.#noted(contact, sending).finally(() => this.#deliveries.save());
    point.outlet.retryNow();
    return answer;
  }

  /** For a controller that is about to exit. Makes one more attempt, and waits only briefly for the receivers. */
  async sendNow(incidents: readonly Incident[]): Promise<void> {
    const late = Promise.withResolvers<void>();
    const cancel = this.#options.clock.after(shutdownWaitMs, late.resolve);
    const sent = [...this.#contacts.values()].map((point) => this.#sendUnstored(point, () => incidents));
    await Promise.race([Promise.allSettled(sent), late.promise]);
    cancel();
  }

  async settled(): Promise<void> {
    const cancel = this.#options.clock.after(shutdownWaitMs, () => this.#abort.abort());
    await Promise.all([...this.#contacts.values()].map((point) => this.#close(point)));
    cancel();
    await this.#deliveries.save();
  }

  async #close(point: ContactState | undefined): Promise<void> {
    await Promise.all([point?.outlet.close(), point?.fallback.close()]);
  }

  async #signal(point: ContactState, signal: AbortSignal): Promise<void> {
    const startedMs = this.#options.clock.monotonicMs();
    await this.#noted(point.contact, sendSignal(point.contact, signal), signal);
    point.nextRemindMs = startedMs + signalPeriodMs;
  }

  /** One failure does not hold back the other incidents. */
  async #sendUnstored(point: ContactState, unstored: () => readonly Incident[]): Promise<void> {
    if (!getsIncidents(point.contact)) return;
    const notices = (): Notice[] => unstored().map((incident) => ({ incident, told: [] }));
    if (notices().length === 0 || (await this.#sendDigest(point, notices))) return;
    const failures: unknown[] = [];
    for (const { id } of unstored())
      await point.sending
        .run(async () => {
          const incident = unstored().find((one) => one.id === id);
          if (incident) await this.#sendDue(point, { incident, told: [] });
        })
        .catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
  }

  /** Sends a digest, or else one notification at a time. Those that failed before go last, so that they do not block the others. */
  async #sendAll(point: ContactState, signal: AbortSignal): Promise<void> {
    const { contact, misses } = point;
    const missesOf = ({ incident }: NoticeRow) => misses.get(incident.id) ?? 0;
    const news = this.#changeCount;
    let refused: Refused | null = null;
    const notices = await this.#options.db.notices.open(contact.name);
    const isSent = !signal.aborted && (await this.#sendDigest(point, () => notices));
    for (const notice of notices.toSorted((a, b) => missesOf(a) - missesOf(b))) {
      // A digest is recorded in full, or the next controller would repeat part of it.
      if (signal.aborted && !isSent) return;
      try {
        await this.#sendNext(point, notice);
        misses.delete(notice.incident.id);
      } catch (error) {
        misses.set(notice.incident.id, missesOf(notice) + 1);
        if (!(error instanceof Refused)) throw error;
        refused ??= error;
      }
    }
    if (refused) throw refused;
    point.doneWith = news;
    const reminders = notices.flatMap(({ incident }) => this.#remindMs.get(keyOf(contact, incident)) ?? []);
    point.nextRemindMs =
      repeatMsOf(contact.kind) === null ? Number.POSITIVE_INFINITY : Math.min(...reminders);
  }

  async #sendNext(point: ContactState, notice: NoticeRow): Promise<void> {
    const { incident } = notice;
    const isOver = incident.endedAt !== null;
    const told = await point.sending.run(() => this.#sendDue(point, notice));
    if (told.length !== notice.told.length || isOver)
      await this.#options.db.notices.keep({ ...notice, told, isOver });
    if (isOver) for (const map of [this.#sent, this.#remindMs]) map.delete(keyOf(point.contact, incident));
  }

  /** Sends all due notifications in one message, if they are too many to send one by one. Returns whether it did. */
  #sendDigest(point: ContactState, notices: () => readonly Notice[]): Promise<boolean> {
    const { clock, consoleUrl } = this.#options;
    const { contact } = point;
    const send = digestSenders[contact.kind];
    if (!send) return Promise.resolve(false);
    return point.sending.run(async () => {
      const due = notices()
        .flatMap((notice) => this.#dueUpdate(contact, notice) ?? [])
        .filter(({ incident }) => !this.#isStale(incident));
      if (!needsDigest(due.length, point.messageTimes, clock.monotonicMs())) return false;
      const ids = due.map((update) => `${update.incident.id}.${notificationId(update)}`).sort();
      const id = `digest.${createHash("sha256").update(ids.join()).digest("hex").slice(0, 32)}`;
      const messages = due.map((update) => this.#notificationOf(update).message);
      const message = digestOf(messages, consoleUrl === null ? null : `${consoleUrl}/incidents`);
      try {
        this.#record(
          point,
          due,
          await this.#accepted(contact, send(contact, { id, message }, this.#abort.signal)),
        );
        return true;
      } catch (error) {
        // The receiver may object to only one of them, which must not block the others for good.
        if (error instanceof Refused && error.isPermanent) return false;
        throw error;
      }
    });
  }

  /** Sends the next notification, if one is due, and returns all sent so far. */
  async #sendDue(point: ContactState, notice: Notice): Promise<SentNotification[]> {
    const { contact } = point;
    const { incident } = notice;
    const update = this.#dueUpdate(contact, notice);
    if (update === null) await this.#remind(contact, incident);
    else if (this.#isStale(incident))
      this.#options.log.error(
        { to: contact.name, id: incident.id },
        "dropped a notification that could not be delivered in time",
      );
    else this.#record(point, [update], await this.#send(contact, update));
    return this.#toldOf(contact, incident);
  }

  #toldOf(contact: Contact, incident: Incident): SentNotification[] {
    return this.#sent.get(keyOf(contact, incident)) ?? [];
  }

  #dueUpdate(contact: Contact, { incident, told: stored }: Notice): Update | null {
    const key = keyOf(contact, incident);
    const told = this.#sent.get(key) ?? stored;
    this.#sent.set(key, told);
    const what = nextNotification(incident, told, contact.least);
    return what && { what, incident, earlier: told.filter((one) => one.what === what).length };
  }

  #isStale({ endedAt }: Incident): boolean {
    return endedAt !== null && this.#options.clock.nowMs() - endedAt > staleMs;
  }

  /** Call it when the receiver has accepted one message with these notifications. */
  #record(point: ContactState, updates: readonly Update[], answer: string): void {
    const { clock } = this.#options;
    const { contact } = point;
    point.messageTimes = withMessageAt(point.messageTimes, clock.monotonicMs());
    for (const { what, incident } of updates) {
      const outages = reportedOutages(incident);
      const sent = { what, severity: severityOf(incident), at: clock.nowMs(), answer };
      const all = [...this.#toldOf(contact, incident), outages.length > 0 ? { ...sent, outages } : sent];
      this.#sent.set(keyOf(contact, incident), all);
      this.#scheduleReminder(contact, incident);
    }
  }

  /** Repeats the notification for receivers that expire alerts, such as Alertmanager. */
  async #remind(contact: Contact, incident: Incident): Promise<void> {
    const last = this.#toldOf(contact, incident).at(-1);
    if (repeatMsOf(contact.kind) === null || incident.endedAt !== null || !last || last.what === "end")
      return;
    if (this.#options.clock.monotonicMs() < (this.#remindMs.get(keyOf(contact, incident)) ?? 0)) return;
    await this.#send(contact, { what: "begin", incident });
    this.#scheduleReminder(contact, incident);
  }

  #scheduleReminder(contact: Contact, incident: Incident): void {
    const everyMs = repeatMsOf(contact.kind);
    if (everyMs !== null)
      this.#remindMs.set(keyOf(contact, incident), this.#options.clock.monotonicMs() + everyMs);
  }

  #send(contact: Contact, update: Update): Promise<string> {
    return this.#accepted(
      contact,
      sendNotification(contact, this.#notificationOf(update), this.#abort.signal),
    );
  }

  /** A notification that has reached some recipients counts as sent. */
  #accepted(contact: Contact, sending: Promise<string>): Promise<string> {
    return this.#noted(contact, sending).catch((error: unknown) => {
      if (error instanceof PartlyDelivered) return error.answer;
      throw error;
    });
  }

  /** Makes the result the contact point's state, unless the attempt was aborted or its settings have changed meanwhile. */
  async #noted(contact: Contact, sending: Promise<string>, signal = this.#abort.signal): Promise<string> {
    try {
      const answer = await sending;
      if (this.#isCurrent(contact)) this.#deliveries.arrived(contact);
      return answer;
    } catch (error) {
      if (this.#isCurrent(contact) && !signal.aborted) this.#deliveries.failed(contact, error);
      throw error;
    }
  }

  #isCurrent({ name, kind, settings }: Contact): boolean {
    const current = this.find(name);
    return current?.kind === kind && isSameJson(current.settings, settings);
  }

  #viewOf({ contact, outlet, fallback }: ContactState): ContactView {
    const last = this.#deliveries.entries.get(contact.name);
    const failing = last ?? outlet.failing ?? fallback.failing;
    return {
      ...contact,
      ...shownSettings(contact),
      warning: signingSecretWarning(contact.settings["secret"]),
      state: failing ? "failing" : last === null ? "ready" : "untested",
      failing,
    };
  }

  #notificationOf(update: Update): Notification {
    const { what, incident } = update;
    const { consoleUrl } = this.#options;
    const page = what === "test" ? "/incidents" : `/incidents?incident=${encodeURIComponent(incident.id)}`;
    const news = { ...update, url: consoleUrl === null ? null : `${consoleUrl}${page}` };
    return { ...news, message: messageOf(news) };
  }
}

const keyOf = ({ name }: Contact, { id }: Incident): string => `${name} ${id}`;
