/**
 * A checkpoint is the controller's signed word that at some time the log ended with a certain record. Its text is one word that no format
 * has to escape, so it is found again in whatever a syslog server or a SIEM has made of the event. Signing is the caller's part.
 */
import type { ExpectedHead } from "./chain.ts";

export interface Checkpoint extends ExpectedHead {
  /** Epoch milliseconds. */
  at: number;
}

export interface SignedCheckpoint extends Checkpoint {
  /** The public key (Ed25519) and its signature of `signedText`, both in base64url. */
  key: string;
  signature: string;
}

/** No JSON, unlike all else that the controller's key signs: so no signature can be taken for another. */
export function signedText({ seq, hash, at, key }: Omit<SignedCheckpoint, "signature">): string {
  return `bulkhead-checkpoint-1.${seq}.${hash}.${at}.${key}`;
}

export function checkpointText(checkpoint: SignedCheckpoint): string {
  return `${signedText(checkpoint)}.${checkpoint.signature}`;
}

const written = /bulkhead-checkpoint-1\.(\d{1,15})\.([\da-f]{64})\.(\d{1,15})\.([\w-]{43})\.([\w-]{86})/g;
const lengthMax = 256;

/** All that stand anywhere in a text, each once. Their signatures are not checked. */
export async function findCheckpoints(
  chunks: AsyncIterable<string> | Iterable<string>,
): Promise<SignedCheckpoint[]> {
  const found = new Set<string>();
  let text = "";
  for await (const chunk of chunks) {
    text = text.slice(-lengthMax) + chunk;
    // As JSON, because a part of a text keeps all of it in memory.
    for (const [, seq, hash, at, key, signature] of text.matchAll(written))
      found.add(JSON.stringify({ seq: Number(seq), hash, at: Number(at), key, signature }));
  }
  return [...found].map((json) => JSON.parse(json) as SignedCheckpoint);
}

const named = ({ at }: Checkpoint) => `the checkpoint of ${new Date(at).toISOString().slice(0, 19)}Z`;

/** What is wrong with a log that has this hash at the checkpoint's place, or none; null = nothing. */
export function checkCheckpoint(checkpoint: Checkpoint, hash: string | null): string | null {
  if (hash === checkpoint.hash) return null;
  return hash === null
    ? `the log was cut off: ${named(checkpoint)} has record ${checkpoint.seq}, which is missing`
    : `the log was rewritten: record ${checkpoint.seq} is not the one in ${named(checkpoint)}`;
}

/** Compares the records of exports with checkpoints, as they come. */
export class CheckpointWalk {
  /** The next one is the last. */
  readonly ahead: Checkpoint[];
  /** Those that have met their record, in order. */
  readonly met: Checkpoint[] = [];

  constructor(checkpoints: readonly Checkpoint[]) {
    this.ahead = checkpoints.toSorted((a, b) => b.seq - a.seq);
  }

  /** What is wrong with the next record; null = nothing. Checkpoints of records that a part leaves out say nothing. */
  pass({ seq, hash }: ExpectedHead): string | null {
    for (let next = this.ahead.at(-1); next && next.seq <= seq; next = this.ahead.at(-1)) {
      if (next.seq === seq) {
        const reason = checkCheckpoint(next, hash);
        const good = this.met.findLast((one) => one.seq < seq)?.seq ?? 0;
        if (reason) return `${reason}. The first change is in records ${good + 1} to ${seq}`;
        this.met.push(next);
      }
      this.ahead.pop();
    }
    return null;
  }

  /** At the end of a file: what was signed before the export must have been in it. */
  end(exportedAt: number): string | null {
    const missed = this.ahead.find(({ at }) => at < exportedAt);
    return missed ? checkCheckpoint(missed, null) : null;
  }
}
