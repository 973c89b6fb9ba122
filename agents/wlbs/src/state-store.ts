/**
 * A host's persistent data: the state that the admin last requested, the last incarnation number used, and
 * whether the agent stopped in order. It learns everything else from the cluster.
 */
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import type { DesiredState } from "@bulkhead/core/wlbs";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import { createStateFile, type StateFile, thisBoot } from "@bulkhead/runtime";

const runStates: readonly unknown[] = [
  "started",
  "stopped",
  "draining",
  "suspended",
] satisfies DesiredState["run"][];

interface SavedState {
  /** Null until the first command. */
  wanted: DesiredState | null;
  incarnation: number;
  /** The boot in which the last agent handed over its clients and exited. */
  leftInBoot?: string;
}

export class StateStore {
  readonly #file: StateFile<SavedState>;
  #state: SavedState;
  #isSaved = true;
  /** Why the file could not be read, or why the latest state could not be written; null if there is no error. */
  problem: string | null;
  /** Whether the host is back after a failure or a reboot, unlike a new host or an agent that was only restarted. */
  readonly isReturning: boolean;

  constructor(stateDir: string) {
    this.#file = createStateFile(join(stateDir, "wlbs.json"), parseSavedState);
    const entry = this.#file.read();
    this.problem = entry.kind === "torn" ? entry.problem : null;
    const found = entry.kind === "good" ? entry.value : entry.kind === "torn" ? entry.lastGood : null;
    this.#state = { wanted: found?.wanted ?? null, incarnation: found?.incarnation ?? 0 };
    this.isReturning = Boolean(found) && found?.leftInBoot !== thisBoot().bootId;
  }

  /** Records that this agent exits on request. */
  leave(): void {
    this.#write({ ...this.#state, leftInBoot: thisBoot().bootId });
  }

  get wanted(): DesiredState | null {
    return this.#state.wanted;
  }

  /** Never throws. If the disk is full, the state is kept in memory and `problem` is set until a write succeeds. */
  save(wanted: DesiredState): void {
    if (JSON.stringify(wanted) !== JSON.stringify(this.#state.wanted))
      this.#write({ ...this.#state, wanted });
  }

  /** Returns a number that this host has never used: the current time, unless the clock was set back. */
  nextIncarnation(nowMs: number): number {
    const incarnation = Math.max(Math.floor(nowMs), this.#state.incarnation + 1);
    this.#write({ ...this.#state, incarnation });
    return incarnation;
  }

  /** Retries a failed write. */
  retry(): void {
    if (!this.#isSaved) this.#write(this.#state);
  }

  /** Deletes the file when the node is released. */
  remove(): void {
    this.#file.remove();
  }

  #write(next: SavedState): void {
    this.#state = next;
    try {
      this.#file.write(next);
      this.#isSaved = true;
      this.problem = null;
    } catch (error) {
      this.#isSaved = false;
      this.problem = `This host's requested state will not survive a restart: ${errorText(error)}. Make ${this.#file.path} writable again; the agent retries every second.`;
    }
  }
}

function parseSavedState(value: unknown): Parsed<SavedState> {
  const { wanted: found, incarnation, leftInBoot } = toRecord(value);
  const wanted = found === null ? null : parseDesiredState(found);
  if (wanted === undefined || !Number.isSafeInteger(incarnation)) return unreadable("unknown fields");
  return parsed({
    wanted,
    incarnation: incarnation as number,
    ...(typeof leftInBoot === "string" && { leftInBoot }),
  });
}

/** Returns undefined if invalid. Versions without port rule commands stored only the state, as a string. */
function parseDesiredState(value: unknown): DesiredState | undefined {
  const {
    run,
    rules = {},
    voters = [],
    records = [],
  } = typeof value === "string" ? { run: value } : toRecord(value);
  const areRulesValid = Object.values(toRecord(rules)).every(
    (state) => state === "disabled" || state === "draining",
  );
  if (!runStates.includes(run) || !areRulesValid || !Array.isArray(voters) || !voters.every(isVoterSet))
    return undefined;
  if (!Array.isArray(records) || !records.every(isSharedRecord)) return undefined;
  return {
    run,
    rules,
    ...(records.length > 0 && { records }),
    ...(voters.length > 0 && { voters }),
  } as DesiredState;
}

function isSharedRecord(record: unknown): boolean {
  const { key, stamp, value } = toRecord(record);
  return typeof key === "string" && [stamp, value].every(Number.isSafeInteger);
}

/** Validates the hosts that counted toward the majority in one formation of the cluster. */
function isVoterSet(value: unknown): boolean {
  const { lineage, epoch, members } = toRecord(value);
  const { counter, coordinator } = toRecord(epoch);
  const areMembersValid =
    Array.isArray(members) &&
    members.every((member) => {
      const { hostId, incarnation } = toRecord(member);
      return [hostId, incarnation].every(Number.isSafeInteger);
    });
  return areMembersValid && [lineage, counter, coordinator].every(Number.isSafeInteger);
}

function toRecord(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}
