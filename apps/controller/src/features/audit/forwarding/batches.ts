/** Cuts the audit log into batches that a target accepts. */
import { bytes } from "@bulkhead/core/format";
import type { Db } from "@bulkhead/db";
import { Refused } from "../../../base/outbound/post.ts";
import { type EncodedEvent, EventRefused, type Sender } from "./sender.ts";

/** Read in pages, so that encoding them doesn't block the event loop. */
const pageEvents = 100;
/** If a server disconnects during a request smaller than this, size is not the cause. */
const smallBytes = 64_000;

interface Run {
  audit: Pick<Db["audit"], "after">;
  sender: Sender;
  /** The target has every event up to this one. */
  onDelivered(seq: number): Promise<void>;
  /** No further batch starts. */
  stop: AbortSignal;
  /** Aborts the batch in flight. */
  cancel: AbortSignal;
}

/** Sends the events after `sentSeq` until the target has caught up. Each run starts at the full size, in case a limit was raised. */
export async function sendBatches(sentSeq: number, run: Run): Promise<void> {
  const { sender, onDelivered, stop, cancel } = run;
  let { maxBytes } = sender;
  let queue = await readAfter(sentSeq, run);
  while (!stop.aborted) {
    const batch = firstBatch(queue.events, maxBytes);
    const last = batch.at(-1);
    if (!last) return;
    try {
      await sender.send(batch, cancel);
    } catch (error) {
      if (error instanceof EventRefused) await onDelivered(error.seq - 1);
      if (error instanceof EventRefused || !isTooLarge(error, batch)) throw error;
      if (batch.length === 1) throw error instanceof Refused ? eventTooLarge(last, error) : error;
      maxBytes = sizeOf(batch) / 2;
      continue;
    }
    await onDelivered(last.seq);
    queue.events.splice(0, batch.length);
    if (queue.events.length === 0 && queue.hasMore) queue = await readAfter(last.seq, run);
  }
}

async function readAfter(
  seq: number,
  { audit, sender }: Run,
): Promise<{ events: EncodedEvent[]; hasMore: boolean }> {
  const events: EncodedEvent[] = [];
  for (let size = 0; events.length < sender.maxEvents && size < sender.maxBytes;) {
    const records = await audit.after(events.at(-1)?.seq ?? seq, pageEvents);
    const page = records.map((record) => ({ seq: record.seq, text: sender.encode(record) }));
    events.push(...page);
    size += sizeOf(page);
    if (page.length < pageEvents) return { events, hasMore: false };
  }
  return { events, hasMore: true };
}

/** Always includes the first event. */
function firstBatch(events: readonly EncodedEvent[], maxBytes: number): EncodedEvent[] {
  let size = 0;
  const end = events.findIndex(({ text }) => (size += Buffer.byteLength(text)) > maxBytes);
  return events.slice(0, end === -1 ? events.length : Math.max(1, end));
}

function sizeOf(events: readonly EncodedEvent[]): number {
  return events.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0);
}

/** A server may close the connection right after its 413, and then the upload fails before that is read. */
function isTooLarge(error: unknown, batch: readonly EncodedEvent[]): boolean {
  if (error instanceof Refused) return error.response?.status === 413;
  const { code } = error as NodeJS.ErrnoException;
  return (code === "EPIPE" || code === "ECONNRESET") && sizeOf(batch) > smallBytes;
}

function eventTooLarge(event: EncodedEvent, { response }: Refused): Refused {
  const cause = `event ${event.seq} (${bytes(sizeOf([event]))}) is larger than the server accepts (413)`;
  return new Refused(
    `${cause}. Raise the server's limit, or skip the event with send-to --after ${event.seq}`,
    false,
    response,
  );
}
