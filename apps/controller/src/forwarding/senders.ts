/**
 * Bring events to another machine. Each resolves only when that machine has read all of them, and rejects when that is not sure: then they
 * are sent again.
 */
import { once } from "node:events";
import { isIP } from "node:net";
import { connect } from "node:tls";
import {
  type AuditRecord,
  syslogMessage,
  type TargetAddress,
  type TargetFormat,
  targetRow,
} from "@bulkhead/core/audit";
import { answerWithinMs, post } from "./post.ts";

export interface Delivery {
  url: string;
  /** The same, taken apart. */
  address: TargetAddress;
  format: TargetFormat;
  records: readonly AuditRecord[];
  /** PEM; null = the well-known authorities. */
  authority: string | null;
  token: string | null;
  /** Of this machine. */
  hostname: string;
  signal: AbortSignal;
}

export function send(delivery: Delivery): Promise<void> {
  return delivery.address.protocol === "syslog+tls" ? sendSyslog(delivery) : sendHttp(delivery);
}

/**
 * RFC 5425. The protocol has no answer, but a server that has read everything up to our end closes the connection in order; one that fails
 * before breaks it.
 */
async function sendSyslog({
  address,
  format,
  records,
  authority,
  hostname,
  signal,
}: Delivery): Promise<void> {
  const { host, port } = address;
  const frames = records.map((record) => {
    const message = Buffer.from(syslogMessage(record, hostname, format));
    return Buffer.concat([Buffer.from(`${message.length} `), message]);
  });
  const trust = authority === null ? {} : { ca: authority };
  const socket = connect({ host, port, ...trust, ...(isIP(host) ? {} : { servername: host }) });
  const stop = () => socket.destroy(new Error("the controller stops"));
  signal.addEventListener("abort", stop);
  socket.setTimeout(answerWithinMs, () =>
    socket.destroy(new Error(`no answer within ${answerWithinMs / 1000} s`)),
  );
  try {
    await once(socket, "secureConnect");
    let isWritten = false;
    socket.end(Buffer.concat(frames), () => {
      isWritten = true;
    });
    socket.resume();
    await once(socket, "end");
    if (!isWritten) throw new Error("the server closed the connection before it had everything");
  } finally {
    signal.removeEventListener("abort", stop);
    // What comes after this is no news.
    socket.on("error", () => {}).destroy();
  }
}

/** One event a line. Every answer but 2xx means that nothing has arrived. */
async function sendHttp({ url, format, records, authority, token, signal }: Delivery): Promise<void> {
  await post({
    url,
    headers: {
      "content-type": "application/x-ndjson",
      ...(token === null ? {} : { authorization: `Bearer ${token}` }),
    },
    body: records.map((record) => `${targetRow(format, record)}\n`).join(""),
    authority,
    signal,
  });
}
