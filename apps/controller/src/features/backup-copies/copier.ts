/** Tracks which nodes have a backup of the controller, and renews the copies that are due. */
import { readFileSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { hostname } from "node:os";
import {
  type CopyHolder,
  chooseHolders,
  copyProblems,
  isCopyDue,
  lacksCopy,
  newestCopyAt,
  replacedCopy,
  type SentCopy,
} from "@bulkhead/core/doctor";
import { errorText } from "@bulkhead/core/fleet";
import type { Problem } from "@bulkhead/core/problems";
import type { NodeRow } from "@bulkhead/db";
import { readPassphrase } from "../../base/backup/passphrase.ts";
import { ask, type Sources, sendBackup, takeBackup } from "./transfer.ts";

const checkEveryMs = 5_000;

/** A node is asked again this often, so that a deleted copy is noticed and a failure is retried. */
const askEveryMs = 600_000;

/** The pause after a round of copies. It grows with a large database, so that backups take a small share of the time. */
const pauseMs = (tookMs: number): number => Math.min(Math.max(60_000, 20 * tookMs), 3_600_000);

interface Holder extends CopyHolder {
  sent: SentCopy | null;
  /** The agent's process that was last asked, and when. */
  asked: { instance: string | null; ms: number } | null;
}

function ownMachineId(): string {
  try {
    return readFileSync("/etc/machine-id", "utf8").trim();
  } catch {
    // Then no agent runs here either, because it needs that file.
    return "";
  }
}

export class Copier {
  readonly #sources: Sources;
  readonly #machineId = ownMachineId();
  readonly #stopped = new AbortController();
  /** By node and machine, because a replacement has none of the copies. */
  #holders = new Map<string, Holder>();
  #running: Promise<void> | null = null;
  #taking: Promise<FileHandle> | null = null;
  #checkedMs: number;
  #copyDueMs = 0;
  #lackingMs = 0;
  #cannotBackUp = false;
  problems: Problem[] = [];

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#checkedMs = sources.clock.monotonicMs() - checkEveryMs;
  }

  /** The time of the newest backup on another machine. */
  get newestAt(): number | null {
    return newestCopyAt([...this.#holders.values()]);
  }

  check(): void {
    const { clock, failures } = this.#sources;
    if (clock.monotonicMs() - this.#checkedMs < checkEveryMs || this.#stopped.signal.aborted) return;
    // While the machine was suspended, the controller had no chance to send a copy.
    const stepMs = Math.min(clock.monotonicMs() - this.#checkedMs, askEveryMs);
    this.#checkedMs = clock.monotonicMs();
    const holders = this.#currentHolders();
    this.#lackingMs = lacksCopy(holders, clock.nowMs()) ? this.#lackingMs + stepMs : 0;
    const place = { kind: "controller", name: hostname() } as const;
    this.problems = copyProblems(place, holders, {
      lackingMs: this.#lackingMs,
      cannotBackUp: this.#cannotBackUp,
    });
    if (this.#running !== null) return;
    this.#running = this.#renew(chooseHolders(holders))
      .catch((error: unknown) => failures.report("copy its backup to the nodes", error))
      .finally(() => (this.#running = null));
  }

  /** Waits only for the backup's database connection. A request to a node can take a minute to time out. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#taking?.catch(() => undefined);
  }

  #currentHolders(): Holder[] {
    const { fleetCache, hub, live } = this.#sources;
    const entryOf = ({ name: node, machineId }: NodeRow): [string, Holder] => {
      const key = `${node} ${machineId}`;
      const holder = this.#holders.get(key) ?? {
        node,
        failure: null,
        newestAt: null,
        sent: null,
        asked: null,
      };
      const agentLevel = hub.isOnline(node) ? (live.get(node)?.agentLevel ?? null) : null;
      return [key, Object.assign(holder, { agentLevel })];
    };
    const others = fleetCache.nodes.filter(({ machineId }) => machineId !== this.#machineId);
    this.#holders = new Map(others.map(entryOf));
    return [...this.#holders.values()];
  }

  async #renew(chosen: readonly Holder[]): Promise<void> {
    const { clock } = this.#sources;
    await Promise.all(chosen.map((holder) => this.#list(holder)));
    const ready = chooseHolders(chosen).filter(({ failure }) => failure === null);
    const startMs = clock.monotonicMs();
    if (ready.length === 0 || startMs < this.#copyDueMs || this.#stopped.signal.aborted) return;
    const wasDue = await this.#copy(ready).catch((error: unknown) => {
      this.#sources.log.warn({ problem: errorText(error) }, "cannot take a backup for the nodes");
      return null;
    });
    this.#cannotBackUp = wasDue === null;
    if (wasDue !== false) this.#copyDueMs = clock.monotonicMs() + pauseMs(clock.monotonicMs() - startMs);
  }

  async #list(holder: Holder): Promise<void> {
    const { clock, hub } = this.#sources;
    const [instance, ms] = [hub.instanceOf(holder.node), clock.monotonicMs()];
    if (holder.asked?.instance === instance && ms - holder.asked.ms < askEveryMs) return;
    holder.asked = { instance, ms };
    await this.#record(holder, ask(this.#sources, holder.node, { step: "list" }));
  }

  /** Resolves with whether a copy was due. */
  async #copy(ready: readonly Holder[]): Promise<boolean> {
    const { clock, db, dataDir } = this.#sources;
    const [{ text, isSaved }, [event]] = await Promise.all([
      readPassphrase(dataDir),
      db.audit.list({ limit: 1 }),
    ]);
    // Every change of the fleet is in the audit log.
    const copy = { at: Math.floor(clock.nowMs() / 1000) * 1000, revision: `${event?.seq} ${isSaved}` };
    const due = ready.filter(({ sent }) => isCopyDue(sent, copy));
    if (due.length === 0 || this.#stopped.signal.aborted) return false;
    this.#taking = takeBackup(this.#sources, {
      passphrase: text,
      at: copy.at,
      signal: this.#stopped.signal,
    });
    const file = await this.#taking;
    const sendTo = async (holder: Holder): Promise<void> => {
      const backup = { file, at: copy.at, replaces: replacedCopy(holder.sent, copy.at) };
      await this.#record(holder, sendBackup(this.#sources, holder.node, backup), copy);
    };
    await Promise.all(due.map(sendTo)).finally(() => file.close());
    return true;
  }

  /** A copy counts only if the node lists it. */
  async #record(holder: Holder, answer: Promise<number[]>, sent = holder.sent): Promise<void> {
    try {
      const copies = await answer;
      holder.failure = null;
      holder.sent = sent !== null && copies.includes(sent.at) ? sent : null;
      // A copy from a wrong clock would pass for recent until its date.
      const now = this.#sources.clock.nowMs();
      holder.newestAt = Math.max(0, ...copies.filter((at) => at <= now)) || null;
    } catch (error) {
      holder.failure = errorText(error);
      // A node whose link has closed is asked again as soon as it is back.
      if (!this.#sources.hub.isOnline(holder.node)) holder.asked = null;
    }
  }
}
