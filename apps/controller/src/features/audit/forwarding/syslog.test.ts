/** A syslog batch counts as delivered only after an orderly close that we began. The real rsyslog is in rsyslog.test.ts. */
import "reflect-metadata";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createSecureContext, TLSSocket } from "node:tls";
import type { Db } from "@bulkhead/db";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { auditRecords } from "../../../testing/audit-records.ts";
import { selfSigned } from "../../../testing/self-signed.ts";
import { eventually } from "../../../testing/story.ts";
import { Forwarder } from "./forwarder.ts";
import { senderOf } from "./senders.ts";

type Behavior = (tls: TLSSocket, tcp: Socket) => void;

async function listen(behave: Behavior) {
  const { cert, key } = await selfSigned();
  const server = createServer({ allowHalfOpen: true }, (tcp) => {
    const tls = new TLSSocket(tcp, { isServer: true, secureContext: createSecureContext({ cert, key }) });
    tls.on("error", () => {}).once("secure", () => behave(tls.resume(), tcp));
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const url = `syslog+tls://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const target = {
    url,
    type: "generic",
    format: "ndjson",
    authority: cert,
    token: null,
    clientCertificate: null,
  } as const;
  return { server, target };
}

async function sendTo(behave: Behavior): Promise<void> {
  const { server, target } = await listen(behave);
  const sender = senderOf(target);
  const batch = auditRecords(3).map((record) => ({ seq: record.seq, text: sender.encode(record) }));
  await sender.send(batch, new AbortController().signal).finally(() => server.close());
}

it.concurrent.each<[string, Behavior]>([
  ["closes after the handshake", (tls) => tls.end()],
  ["drops the connection after the handshake", (tls) => tls.destroy()],
  ["reads everything and closes first", (tls) => tls.once("data", () => setTimeout(() => tls.end(), 100))],
  ["answers our close with a reset", (tls, tcp) => tls.on("end", () => tcp.resetAndDestroy())],
])("a server that %s has refused the batch", async (_, behave) => {
  await expect(sendTo(behave)).rejects.toThrow(/closed the connection without accepting.*--cert and --key/);
});

it.concurrent("a server that closes after us has the batch, framed by its length in bytes", async () => {
  const chunks: Buffer[] = [];
  await sendTo((tls) => tls.on("data", (chunk: Buffer) => chunks.push(chunk)).on("end", () => tls.end()));
  const frames = [...String(Buffer.concat(chunks)).matchAll(/(\d+) (<110>1 .*?"seq":\d\})/g)];
  expect(frames).toHaveLength(3);
  for (const [, length, message = ""] of frames) expect(Buffer.byteLength(message)).toBe(Number(length));
});

it.concurrent.each<[string, number, Behavior]>([
  ["refuses", 2, (tls) => tls.end()],
  ["accepts", 9, (tls) => tls.on("end", () => tls.end())],
])(
  "a target from an earlier version whose server %s continues after event %i",
  async (_, sentSeq, behave) => {
    const { server, target } = await listen(behave);
    const stored: number[] = [];
    const audit = {
      after: async (seq: number) => auditRecords(9).slice(seq),
      sent: async (_url: string, seq: number) => void stored.push(seq),
    };
    const forwarder = new Forwarder({
      db: { audit } as unknown as Db,
      clock: systemClock,
      log: silentLogger,
    });
    forwarder.put({ ...target, sentSeq: 7, resendAfter: 2 });
    forwarder.check();
    await eventually(() => expect(stored).toEqual([sentSeq]));
    await forwarder.settled();
    server.close();
  },
);
