/** Splunk's HTTP Event Collector (HEC), with indexer acknowledgment if the token has it enabled. */

import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { splunkEvent } from "@bulkhead/core/audit";
import { backoffMs } from "@bulkhead/core/fleet";
import * as z from "zod";
import type { HttpResponse } from "../../../base/outbound/http-client.ts";
import { post, Refused, readJson } from "../../../base/outbound/post.ts";
import { type Destination, EventRefused, httpBatch, type Sender } from "./sender.ts";

/** Splunk suggests sending again after five minutes without an acknowledgment. */
const ackMs = { firstMs: 250, maxMs: 10_000, total: 300_000 };

const api = "Splunk's HTTP Event Collector";

/** Codes 24 and 25 accept the events, and warn that a queue is nearly full. The acknowledgment's ID occurs in two spellings. */
const success = z.union([
  z.object({ ackID: z.coerce.number() }).transform(({ ackID }) => ({ ackId: ackID })),
  z.object({ code: z.literal([0, 24, 25]), ackId: z.number().optional() }),
]);
const ackStatus = z.object({ acks: z.record(z.string(), z.boolean()) });

export function splunkSender({ url, format, token, tls }: Destination): Sender {
  const headers = {
    "content-type": "application/json",
    // Required with indexer acknowledgment, and ignored without.
    "x-splunk-request-channel": randomUUID(),
    ...(token === null ? {} : { authorization: `Splunk ${token}` }),
  };

  async function index(body: string, signal: AbortSignal): Promise<void> {
    const response = await post({ url, headers, body, tls, signal });
    const { ackId } = readJson(response, success, api);
    if (ackId !== undefined) await acknowledged(ackId, response, signal);
  }

  async function acknowledged(id: number, response: HttpResponse, signal: AbortSignal): Promise<void> {
    // Only the indexer that took the batch knows its ID, and load balancers find it by their cookie.
    const cookie = response.headers["set-cookie"]?.map((line) => line.split(";")[0]).join("; ");
    const request = {
      url: url.replace(/\/services\/collector[^?]*/, "/services/collector/ack"),
      headers: { ...headers, ...(cookie ? { cookie } : {}) },
      body: JSON.stringify({ acks: [id] }),
      tls,
      signal,
    };
    const deadline = performance.now() + ackMs.total;
    for (let polls = 0; ; polls++) {
      await sleep(backoffMs(polls, ackMs), undefined, { signal });
      const isLast = performance.now() >= deadline;
      try {
        if (readJson(await post(request), ackStatus, api).acks[id]) return;
      } catch (error) {
        // Giving up would send the batch again, although it may be indexed.
        if (isLast || (error instanceof Refused && error.isPermanent)) throw error;
      }
      if (isLast) throw new Error("Splunk did not confirm within 5 minutes that it has indexed the events");
    }
  }

  return {
    ...httpBatch,
    encode: (record) => `${splunkEvent(record, hostname(), format)}\n`,
    async send(batch, signal) {
      try {
        return await index(batch.map(({ text }) => text).join(""), signal);
      } catch (error) {
        if (!(error instanceof Refused && error.response?.body.includes("invalid-event-number"))) throw error;
      }
      // Splunk doesn't promise that it kept the events before the invalid one. Sent singly, they aren't repeated at each retry.
      for (const { seq, text } of batch)
        await index(text, signal).catch((error: unknown) => {
          throw error instanceof Refused ? new EventRefused(seq, error) : error;
        });
    },
  };
}
