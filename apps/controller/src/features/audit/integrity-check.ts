/**
 * Finds an audit log that was cut off, rewritten or edited in the database, and signs checkpoints of one that was not. A checkpoint is an
 * event, so it reaches every target as all events do.
 */
import { createPublicKey, type KeyObject, sign } from "node:crypto";
import type { Actor, AuditIntegrity } from "@bulkhead/api";
import { type Checkpoint, checkCheckpoint, checkpointText, signedText } from "@bulkhead/core/audit";
import { alteredLogFix, createProblem, type Problem } from "@bulkhead/core/problems";
import type { Db } from "@bulkhead/db";
import { type Clock, createSerialQueue, type Logger } from "@bulkhead/runtime";
import { type AuditEntry, eventBy, systemEvent } from "../../base/audit-events.ts";
import { writeSecret } from "../../base/secret-files.ts";
import { type CheckpointState, readCheckpointState } from "./checkpoint-file.ts";

/** A look costs two rows, a checkpoint adds an event that people have to read past, and the whole chain may take minutes. */
const everyMs = { look: 5_000, sign: 15 * 60_000, wholeChain: 24 * 3_600_000 };

const { fix } = alteredLogFix();

export interface LogGuardOptions {
  db: Pick<Db, "audit">;
  /** The path of the file that stores the `CheckpointState`. */
  file: string;
  signingKey: KeyObject;
  /** The log is not intact, and ends with this record. */
  onFault(seq: number): Promise<void>;
  clock: Clock;
  log: Logger;
}

export class LogGuard {
  readonly #options: LogGuardOptions;
  readonly #key: string;
  readonly #mutex = createSerialQueue();
  readonly #stop = new AbortController();
  #memory: CheckpointState | null = null;
  /** Meanwhile the memory stays as it is, so a restart finds the fault again even if its event was removed. */
  #fault: AuditIntegrity["fault"] = null;
  #nextMs = 0;

  constructor(options: LogGuardOptions) {
    this.#options = options;
    this.#key = createPublicKey(options.signingKey).export({ format: "jwk" }).x ?? "";
  }

  get integrity(): AuditIntegrity {
    return { key: this.#key, fault: this.#fault, acceptedSeq: this.#memory?.accepted?.seq ?? null };
  }

  get problems(): Problem[] {
    if (!this.#fault) return [];
    const { since, why } = this.#fault;
    const details = { key: "not-intact", args: { why }, since };
    return [createProblem("audit-log-altered", { kind: "audit", name: "audit" }, details)];
  }

  /** The hash of the last event that this controller has seen, if the database no longer has it. */
  async lostEvent(): Promise<string | null> {
    const known = await readCheckpointState(this.#options.file, this.#key);
    return known && typeof known !== "string" && (await this.#checkEnd(known)) ? known.seen.hash : null;
  }

  /** Call it every second. */
  check(): void {
    if (this.#options.clock.monotonicMs() >= this.#nextMs) void this.look();
  }

  /** Does what is due. `mustSign`: a checkpoint is due as well. Never rejects. */
  async look(mustSign = false): Promise<void> {
    const { clock, log } = this.#options;
    this.#nextMs = Number.POSITIVE_INFINITY;
    try {
      await this.#mutex.run(() => this.#look({ mustSign, mustReadAll: false }));
    } catch (error) {
      if (!this.#stop.signal.aborted) log.warn({ err: error }, "the audit log was not checked");
    }
    this.#nextMs = clock.monotonicMs() + everyMs.look;
  }

  /** Checks the whole chain now. Resolves with a new checkpoint; null = the log is not intact. */
  checkAll(): Promise<string | null> {
    return this.#mutex.run(() => this.#look({ mustSign: true, mustReadAll: true }));
  }

  /** From now on the log counts as it is. False = nothing was wrong. */
  accept(actor: Actor, reason: string): Promise<boolean> {
    return this.#mutex.run(async () => {
      if (!this.#fault) return false;
      const entry = this.#entry("audit.accept", { reason, fault: this.#fault.why });
      await this.#options.db.audit.append(eventBy(actor, entry));
      const head = await this.#head();
      await this.#keep({ ...this.#beginning(head), accepted: head });
      this.#fault = null;
      await this.#look({ mustSign: true, mustReadAll: false });
      return true;
    });
  }

  async settled(): Promise<void> {
    this.#stop.abort();
    await this.#mutex.idle();
  }

  async #look({
    mustSign,
    mustReadAll,
  }: {
    mustSign: boolean;
    mustReadAll: boolean;
  }): Promise<string | null> {
    this.#stop.signal.throwIfAborted();
    if (this.#memory === null) this.#fault ??= await this.#openFault();
    if (this.#fault) return null;
    // Read first, so that the checks cover what is signed.
    const head = await this.#head();
    const known = this.#memory ?? (await readCheckpointState(this.#options.file, this.#key));
    if (typeof known === "string") return await this.#found(known, head);
    this.#memory = known;
    const memory = { ...(known ?? this.#beginning(head)) };
    const readsAll = mustReadAll || head.at - memory.checkedAt >= everyMs.wholeChain;
    const reason = (await this.#checkEnd(memory)) ?? (readsAll ? await this.#checkChain(memory) : null);
    if (reason) {
      if (readsAll) await this.#keep({ ...memory, checkedAt: 0 });
      return await this.#found(reason, head);
    }
    if (readsAll) memory.checkedAt = head.at;
    if (head.seq > memory.seen.seq) memory.seen = head;
    const isDue = head.seq > memory.signed.seq && head.at - memory.signed.at >= everyMs.sign;
    const checkpoint = mustSign || isDue ? await this.#sign(head) : null;
    // Its own event alone is no reason for the next one.
    if (checkpoint) memory.signed = { seq: head.seq + 1, at: head.at };
    await this.#keep(memory);
    return checkpoint;
  }

  /** A fault that another controller or an earlier run found, and that no admin has accepted. */
  async #openFault(): Promise<AuditIntegrity["fault"]> {
    const { audit } = this.#options.db;
    const [found] = await audit.list({ action: "audit.fault", limit: 1 });
    if (!found) return null;
    const [accepted] = await audit.list({ action: "audit.accept", limit: 1 });
    return found.seq > (accepted?.seq ?? 0)
      ? { since: found.at, why: String(found.detail["message"]), cure: fix }
      : null;
  }

  async #checkEnd({ seen }: CheckpointState): Promise<string | null> {
    return checkCheckpoint(seen, await this.#options.db.audit.hashOf(seen.seq));
  }

  async #checkChain({ accepted }: CheckpointState): Promise<string | null> {
    const verdict = await this.#options.db.audit.verifyAll({ after: accepted, signal: this.#stop.signal });
    return verdict.ok ? null : verdict.reason;
  }

  async #found(reason: string, head: Checkpoint): Promise<null> {
    const { db, log, onFault } = this.#options;
    const why = `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`;
    this.#fault = { since: head.at, why, cure: fix };
    log.warn({ why }, "the audit log is not intact");
    await onFault(head.seq);
    await db.audit.append(
      systemEvent({ ...this.#entry("audit.fault", { message: why }), outcome: "failed" }),
    );
    return null;
  }

  async #sign(head: Checkpoint): Promise<string> {
    const { db, signingKey } = this.#options;
    const said = { ...head, key: this.#key };
    const signature = sign(null, Buffer.from(signedText(said)), signingKey).toString("base64url");
    const checkpoint = checkpointText({ ...said, signature });
    const message = `signed up to record ${head.seq}`;
    await db.audit.append(systemEvent(this.#entry("audit.checkpoint", { message, checkpoint })));
    return checkpoint;
  }

  async #head(): Promise<Checkpoint> {
    return { ...(await this.#options.db.audit.head()), at: this.#options.clock.nowMs() };
  }

  #beginning(head: Checkpoint): CheckpointState {
    const { at } = head;
    return { key: this.#key, seen: head, signed: { seq: 0, at }, checkedAt: at, accepted: null };
  }

  async #keep(memory: CheckpointState): Promise<void> {
    const text = JSON.stringify(memory);
    if (text !== JSON.stringify(this.#memory)) await writeSecret(this.#options.file, text);
    this.#memory = memory;
  }

  #entry(action: string, detail: Record<string, unknown>): AuditEntry {
    const object = { kind: "audit", name: "log" };
    return { at: this.#options.clock.nowMs(), action, object, outcome: "done", detail };
  }
}
