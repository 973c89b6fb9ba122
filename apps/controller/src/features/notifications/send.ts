/** Sends a notification with the sender for the contact point's kind. */
import type { Contact, ContactKind, IncidentUpdate, Message } from "@bulkhead/core/contacts";
import { alertmanager } from "./alertmanager.ts";
import { slack, teams } from "./chat.ts";
import { mail, sendMail } from "./mail.ts";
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
 * notification, and with another error if the receiver is unreachable.
 */
export type Sender<T = Notification> = (
  contact: Contact,
  notification: T,
  signal: AbortSignal,
) => Promise<string>;

const senders: Record<ContactKind, Sender> = { mail, webhook, slack, teams, alertmanager };

/** Only for contact points that people read. Programs rely on one notification per incident. */
export const digestSenders: Partial<Record<ContactKind, Sender<Digest>>> = { mail: sendMail, slack, teams };

export const sendNotification: Sender = (contact, notification, signal) =>
  senders[contact.kind](contact, notification, signal);
