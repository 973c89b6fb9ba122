/**
 * A controller in standby. It runs two independent loops: one polls the database and claims it when it is free, and the other keeps
 * the channel to the active controller open.
 */
import { type KeyObject, randomUUID } from "node:crypto";
import type { ClientHttp2Session } from "node:http2";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { errorText } from "@bulkhead/core/fleet";
import { NewerDatabase, refuseNewer, StandbyReader, warmUpQueries } from "@bulkhead/db";
import { StartupError } from "../../base/startup-error.ts";
import { explainSystemError } from "../../base/system-errors.ts";
import {
  type Greeting,
  greetingPath,
  type LocalAccess,
  type Member,
  type StoredControllers,
  type Welcome,
} from "../../features/controllers/messages.ts";
import { duplicateAddress } from "../../features/controllers/registry.ts";
import { type ClaimedDatabase, type DatabaseOptions, DatabaseTaken, takeDatabase } from "../database.ts";
import type { Listeners, Readiness } from "../http/listeners.ts";
import { dialChannel, silenceMsMax } from "./channel.ts";
import { relayTo } from "./relay.ts";

const pollIntervalMs = 250;
const greetEveryMs = 1_000;
/** Longer than the database waits for a hung active controller. */
const joinWithinMs = 15_000;
/** After a database outage, the active controller gets the first chance to reclaim it. */
const yieldMs = 2_000;

export interface StandbyOptions extends DatabaseOptions {
  databaseUrl: string;
  /** The reason why this controller is not active. */
  taken: DatabaseTaken;
  self: Member;
  signingKey: KeyObject;
  digests: Greeting["digests"];
  trustedProxies: readonly string[];
  listeners: Pick<Listeners, "serve">;
  localToken(): Promise<string>;
  /** Called each time an active controller accepts this standby. */
  onJoined(access: LocalAccess): Promise<void>;
}

export class Standby {
  readonly #options: StandbyOptions;
  readonly #instance = randomUUID();
  readonly #stop = new AbortController();
  #active: string | null = null;
  #session: ClientHttp2Session | null = null;
  #hasJoined = false;
  /** Why it cannot relay requests, and why it could not take over. */
  #whyApart: string | null;
  #whyUnfit: string | null = null;
  #whyActiveNotReady: string | null = null;

  constructor(options: StandbyOptions) {
    this.#options = options;
    this.#whyApart = `${options.taken.holderText} and does not accept standby controllers. Update it first, or give this controller its own database.`;
  }

  /** Resolves with the database once it is claimed, or with null after `stop`. Rejects if the standby cannot join at startup. */
  async wait(): Promise<ClaimedDatabase | null> {
    const lookout = new StandbyReader(this.#options.databaseUrl);
    void this.#keepChannel();
    void warmUpQueries(this.#options.databaseUrl);
    try {
      return await this.#watch(lookout);
    } finally {
      this.stop();
      await lookout.close();
    }
  }

  stop(reason?: StartupError): void {
    this.#stop.abort(reason);
    this.#session?.destroy();
  }

  readiness(): Readiness {
    return { role: "standby", problem: this.#whyApart ?? this.#whyActiveNotReady };
  }

  async #watch(lookout: StandbyReader): Promise<ClaimedDatabase | null> {
    const { signal } = this.#stop;
    const joinBy = performance.now() + joinWithinMs;
    for (let yieldUntil = 0; !signal.aborted; await this.#pause(pollIntervalMs)) {
      try {
        const { isFree, roster, migrations } = await lookout.read();
        this.#active = roster === null ? null : (JSON.parse(roster) as StoredControllers).active;
        refuseNewer(migrations);
        this.#whyUnfit = null;
        if (isFree && performance.now() >= yieldUntil) {
          this.#active = null;
          return await takeDatabase({ ...this.#options, patienceMs: 0 });
        }
      } catch (error) {
        // Another standby claimed it first.
        if (error instanceof DatabaseTaken) continue;
        this.#noteUnfit(error);
        yieldUntil = performance.now() + yieldMs;
      }
      if (!this.#hasJoined && performance.now() > joinBy) throw new StartupError(this.#whyApart ?? "");
    }
    if (signal.reason instanceof StartupError) throw signal.reason;
    return null;
  }

  #noteUnfit(error: unknown): void {
    const isOlder = error instanceof NewerDatabase;
    if (isOlder && !this.#hasJoined) throw new StartupError(error.message);
    const why = isOlder
      ? "It cannot take over, because a newer version has migrated the database. Update it."
      : "It cannot take over, because it cannot reach the database. Its log has the cause.";
    if (why !== this.#whyUnfit)
      this.#options.log.warn({ cause: errorText(error) }, "this standby cannot take over");
    this.#whyUnfit = why;
  }

  async #keepChannel(): Promise<void> {
    for (const { signal } = this.#stop; !signal.aborted; await this.#pause(pollIntervalMs)) {
      const active = this.#active;
      if (active === null) continue;
      // This can be a previous run of this controller, whose claim has not expired yet.
      const why = active === this.#options.self.url ? duplicateAddress(active) : await this.#follow(active);
      if (this.#hasJoined && !signal.aborted && why !== this.#whyApart) this.#options.log.warn({}, why);
      this.#whyApart = why;
    }
  }

  /** Resolves with the reason why the channel closed. */
  async #follow(active: string): Promise<string> {
    const { signingKey, listeners, trustedProxies, localToken, onJoined, log } = this.#options;
    try {
      const session = await dialChannel(active, signingKey);
      this.#session = session;
      const { refusal, access } = await this.#greet(session, { localToken: await localToken() });
      if (refusal !== undefined && !this.#hasJoined) this.stop(new StartupError(refusal));
      if (access === undefined || this.#stop.signal.aborted) return refusal ?? "This controller is stopping.";
      this.#hasJoined = true;
      this.#whyApart = null;
      this.#whyActiveNotReady = null;
      listeners.serve(relayTo(session, trustedProxies));
      await onJoined(access).catch((error: unknown) => {
        this.stop(new StartupError(errorText(explainSystemError(error, this.#options.dataDir))));
        throw error;
      });
      log.info({ active }, "this controller is a standby");
      const closed = new AbortController();
      session.once("close", () => closed.abort());
      while (this.#active === active) {
        await pause(greetEveryMs, null, { signal: closed.signal });
        this.#whyActiveNotReady = (await this.#greet(session, {})).notReady ?? null;
      }
      return "Another controller is taking over.";
    } catch (error) {
      if (this.#whyApart === null) return `The connection to the active controller at ${active} was closed.`;
      const cause = (error as NodeJS.ErrnoException).code ?? errorText(error);
      return `The active controller cannot be reached at ${active} (${cause}). Allow connections from this machine, or correct peerUrl in its settings.`;
    } finally {
      this.#session?.destroy();
    }
  }

  async #greet(session: ClientHttp2Session, first: Pick<Greeting, "localToken">): Promise<Welcome> {
    this.#stop.signal.throwIfAborted();
    const { self, digests } = this.#options;
    const greeting: Greeting = {
      ...self,
      ...first,
      instance: this.#instance,
      digests,
      problem: this.#whyUnfit,
    };
    const silence = setTimeout(() => session.destroy(), silenceMsMax);
    try {
      const stream = session.request({ ":method": "POST", ":path": greetingPath });
      return (await json(stream.end(JSON.stringify(greeting)))) as Welcome;
    } finally {
      clearTimeout(silence);
    }
  }

  #pause(ms: number): Promise<void> {
    return pause(ms, undefined, { signal: this.#stop.signal }).catch(() => {});
  }
}
