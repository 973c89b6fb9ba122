/** The list of this fleet's controllers. Only the active controller writes it, and standbys read it to find that controller. */
import type { Actor, ControllerView, Missing } from "@bulkhead/api";
import { formatList } from "@bulkhead/core/fleet";
import { type Db, rosterSetting } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger } from "@bulkhead/runtime";
import { type AuditEntry, eventBy, systemEvent } from "../../base/audit-events.ts";
import type { Greeting, Member, StoredControllers } from "./messages.ts";

export interface ControllerRegistryOptions {
  db: Pick<Db, "change" | "settings" | "notes">;
  self: Member;
  digests: Greeting["digests"];
  clock: Clock;
  log: Logger;
}

/** The longest that agents need to reconnect through another controller after their standby stops. */
const reconnectGraceMs = 15_000;

export class ControllerRegistry {
  readonly #options: ControllerRegistryOptions;
  readonly #members = new Map<string, StoredControllers["members"][number]>();
  /** Connected standbys, by `url`. */
  readonly #standbys = new Map<string, { channel: object; greeting: Greeting }>();
  readonly #writes = createSerialQueue();
  #leftMs = Number.NEGATIVE_INFINITY;
  onChange: () => void = () => {};

  constructor(options: ControllerRegistryOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    const { db, self, clock } = this.#options;
    const stored = JSON.parse((await db.settings.get(rosterSetting)) ?? "null") as StoredControllers | null;
    const now = clock.nowMs();
    // A lone stored controller is this one, even if its address has changed.
    const known = stored !== null && stored.members.length > 1 ? stored.members : [];
    for (const one of known)
      this.#members.set(one.url, one.isAway ? one : { ...one, isAway: true, since: now });
    this.#members.set(self.url, { ...self, isAway: false, since: now });
    if (this.hasOthers)
      await this.#store("controller.take-over", self.url, { detail: { from: stored?.active } });
    else await db.notes.set(rosterSetting, this.#text());
  }

  get hasOthers(): boolean {
    return this.#members.size > 1;
  }

  /** True while disconnected nodes may still be switching to another controller. */
  get isRegrouping(): boolean {
    return this.#options.clock.monotonicMs() - this.#leftMs < reconnectGraceMs;
  }

  list(): Omit<ControllerView, "unreachedBy">[] {
    return [...this.#members.values()].map(({ isAway, ...member }) => ({
      ...member,
      state: member.url === this.#options.self.url ? "active" : isAway ? "offline" : "standby",
      problem: this.#standbys.get(member.url)?.greeting.problem ?? null,
    }));
  }

  /** Registers a standby. Returns the reason if it is rejected, and null otherwise. */
  greet(channel: object, greeting: Greeting): string | null {
    const refusal = this.#refuse(greeting);
    if (refusal !== null) return refusal;
    const { url, publicUrl, version } = greeting;
    const isNew = !this.#standbys.has(url);
    this.#standbys.set(url, { channel, greeting });
    if (isNew) this.#note({ url, publicUrl, version }, false);
    return null;
  }

  leave(channel: object): void {
    for (const member of this.#members.values()) {
      if (this.#standbys.get(member.url)?.channel !== channel) continue;
      this.#standbys.delete(member.url);
      this.#leftMs = this.#options.clock.monotonicMs();
      this.#note(member, true);
    }
  }

  async forget(actor: Actor, typed: string): Promise<{ forgotten: string } | Missing> {
    const url = typed.replace(/\/$/, "");
    const member = this.#members.get(url);
    if (!member?.isAway) {
      const fix = member
        ? "It is running. If you no longer need it, stop it first."
        : `The controllers are ${formatList([...this.#members.keys()])}.`;
      return { missing: `Offline controller ${url}`, fix };
    }
    this.#members.delete(url);
    await this.#store("controller.forget", url, { actor }).catch((error: unknown) => {
      if (!this.#members.has(url)) this.#members.set(url, member);
      throw error;
    });
    this.onChange();
    return { forgotten: url };
  }

  settled(): Promise<void> {
    return this.#writes.run(async () => {});
  }

  #refuse({ url, publicUrl, instance, digests }: Greeting): string | null {
    const { self, digests: own } = this.#options;
    if (url === self.url || (this.#standbys.get(url)?.greeting.instance ?? instance) !== instance)
      return duplicateAddress(url);
    const differing = Object.keys(own).filter((file) => own[file] !== digests[file]);
    if (differing.length > 0) return keyMismatch(differing, self.url);
    // Cookie names differ with TLS, so a takeover would invalidate every session.
    if (new URL(publicUrl).protocol !== new URL(self.publicUrl).protocol)
      return `This controller uses ${publicUrl}, but the active one uses ${self.publicUrl}. Use https:// in publicUrl on all controllers or on none.`;
    return null;
  }

  #note(member: Member, isAway: boolean): void {
    const { clock, log } = this.#options;
    const { url, version } = member;
    this.#members.set(url, { ...member, isAway, since: clock.nowMs() });
    log.info({ url, version }, isAway ? "standby offline" : "standby online");
    this.onChange();
    this.#store(isAway ? "controller.offline" : "controller.online", url, { detail: { version } }).catch(
      (error: unknown) => log.error({ err: error }, "could not store the list of controllers"),
    );
  }

  #store(
    action: string,
    name: string,
    { actor, detail = {} }: Pick<AuditEntry, "detail"> & { actor?: Actor },
  ): Promise<void> {
    const { db, clock } = this.#options;
    const entry: AuditEntry = {
      at: clock.nowMs(),
      action,
      object: { kind: "controller", name },
      outcome: "done",
      detail,
    };
    return this.#writes.run(() =>
      db.change(async (tx) => {
        await tx.settings.set(rosterSetting, this.#text());
        tx.audit.append(actor ? eventBy(actor, entry) : systemEvent(entry));
      }),
    );
  }

  #text(): string {
    const stored: StoredControllers = {
      active: this.#options.self.url,
      members: [...this.#members.values()],
    };
    return JSON.stringify(stored);
  }
}

export function duplicateAddress(url: string): string {
  return `Another controller of this database also has the address ${url}. Set peerUrl on each controller to an address that reaches only that controller.`;
}

function keyMismatch(files: readonly string[], active: string): string {
  return `This controller's keys differ from the active controller's in ${formatList(files)}. Replace the secrets/ directory here with a copy from ${active}.`;
}
