/** Sends incidents by email. All emails about one incident form a single thread. */
import { hostname } from "node:os";
import { type Contact, messageText, notificationId } from "@bulkhead/core/contacts";
import { formatList } from "@bulkhead/core/fleet";
import { createTransport } from "nodemailer";
import { Refused, responseTimeoutMs } from "../../base/outbound/post.ts";
import { connectTo, ehloName } from "./mail-connection.ts";
import type { Digest, Sender } from "./send.ts";

interface NodemailerError extends Error {
  code?: string;
  /** Absent if the server did not respond. */
  responseCode?: number;
  /** The server rejected the email permanently. */
  permanent?: boolean;
}

/** The other recipients have the email, so it must not be sent again. */
export class PartlyDelivered extends Error {
  readonly answer: string;

  constructor(response: string, rejected: readonly string[]) {
    super(`the server rejected ${formatList(rejected)}`);
    this.answer = `${response}, but ${this.message}`;
  }
}

const ports = { starttls: 587, tls: 465, none: 25 };

interface Mail extends Digest {
  /** The ID of the first email in its thread. */
  threadId?: string;
}

export const mail: Sender = (contact, notification, signal) => {
  const { message, incident, what } = notification;
  const id = `${incident.id}.${notificationId(notification)}`;
  const thread = what === "begin" || what === "test" ? {} : { threadId: `${incident.id}.begin` };
  return sendMail(contact, { id, message, ...thread }, signal);
};

export async function sendMail(
  { settings }: Contact,
  { id, threadId, message }: Mail,
  signal: AbortSignal,
): Promise<string> {
  const { to = "", from = "", server = "", user, password = "", ca, ehlo } = settings;
  const encryption = (settings["encryption"] ?? "starttls") as keyof typeof ports;
  const [, ipv6, name, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(server) ?? [];
  const host = ipv6 ?? name ?? "";
  const connection = await connectTo(host, Number(port ?? ports[encryption]), signal);
  // The library reports errors once it has taken over the socket.
  connection.on("error", () => {});
  const ownNames = [hostname(), URL.parse(message.url ?? "")?.hostname ?? ""];
  const transport = createTransport({
    host,
    connection,
    name: ehlo ?? ehloName(ownNames, connection.localAddress ?? ""),
    secure: encryption === "tls",
    requireTLS: encryption === "starttls",
    ignoreTLS: encryption === "none",
    ...(user === undefined ? {} : { auth: { user, pass: password } }),
    ...(ca === undefined ? {} : { tls: { ca } }),
    connectionTimeout: responseTimeoutMs,
    greetingTimeout: responseTimeoutMs,
    socketTimeout: responseTimeoutMs,
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  const idOf = (local: string) => `<${local}@${from.split("@").at(-1)}>`;
  try {
    const sent = await transport.sendMail({
      from,
      to: to.split(",").map((address) => address.trim()),
      subject: message.title,
      text: messageText(message),
      messageId: idOf(id),
      ...(threadId === undefined ? {} : { references: idOf(threadId), inReplyTo: idOf(threadId) }),
      // Suppresses out-of-office replies.
      headers: { "Auto-Submitted": "auto-generated" },
      signal,
    });
    const missed = sent.rejectedErrors?.map(({ recipient, response }) => `${recipient} (${response})`) ?? [];
    if (missed.length > 0) throw new PartlyDelivered(sent.response, missed);
    return sent.response;
  } catch (error) {
    const { code, responseCode, permanent = false, message: why } = error as NodemailerError;
    // These codes mean that the connection works but this email was rejected.
    if (responseCode !== undefined && (code === "EENVELOPE" || code === "EMESSAGE"))
      throw new Refused(why, permanent);
    throw error;
  } finally {
    transport.close();
    connection.destroySoon();
  }
}
