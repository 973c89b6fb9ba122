/** Sends a notification with the sender for the contact point's kind. */
import type { Contact, ContactKind, IncidentUpdate, Message } from "@bulkhead/core/contacts";
import { alertmanager } from "./alertmanager.ts";
import { slack, teams } from "./chat.ts";
import { mail, sendMail } from "./mail.ts";
import { postJson } from "./post-json.ts";
import { webhook } from "./webhook.ts";

export interface Notification extends IncidentUpdate {
  message: Message;
}

/** Several notifications in one message. */
export interface Digest {
  /** The same in every attempt with the same notifications. */
  id: string;
  message: Message;
}

/**
 * Resolves with the receiver's response once it has accepted the notification. Rejects with `Refused` if the receiver rejects this
 * notification, with `PartlyDelivered` if it rejects some recipients, and with another error if the receiver is unreachable.
 */
export type Sender<T = Notification> = (
  contact: Contact,
  notification: T,
  signal: AbortSignal,
) => Promise<string>;

/** Shows a dead man's switch that the controller is running. */
export const sendSignal = (contact: Contact, signal: AbortSignal): Promise<string> =>
  postJson(contact, { body: "{}" }, signal);

const senders: Record<ContactKind, Sender> = {
  mail,
  webhook,
  slack,
  teams,
  alertmanager,
  deadman: (contact, _test, signal) => sendSignal(contact, signal),
};

/** Only for contact points that people read. Programs rely on one notification per incident. */
export const digestSenders: Partial<Record<ContactKind, Sender<Digest>>> = { mail: sendMail, slack, teams };

export const sendNotification: Sender = (contact, notification, signal) =>
  senders[contact.kind](contact, notification, signal);
