/** The `contacts` part of the API context: contact points for notifications. */
import type { Contact, ContactSettings } from "@bulkhead/core/contacts";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Actor, Missing } from "./context.ts";

export interface ContactView extends Contact {
  /** Secret settings are omitted. */
  settings: ContactSettings;
  /** Names of the secrets that are set. */
  secrets: string[];
  /** A setting that works, but probably not as intended. */
  warning: string | null;
  /** `ready`: the last test or notification has reached every recipient. `untested`: none was sent with these settings. */
  state: "untested" | "ready" | "failing";
  /** The time of the first failed attempt (epoch ms) and the latest error; null unless it is failing. */
  failing: { since: number; why: string } | null;
}

export interface ContactTest {
  /** False if any recipient was rejected. */
  hasArrived: boolean;
  /** The receiver's response, or the delivery error. */
  answer: string;
}

export interface ContactsContext {
  list(): ContactView[];
  /** Creates or updates a contact point. Omitted secrets are kept if the server is unchanged. Refusals: B-contact, B-contact-exists. */
  set(actor: Actor, contact: Contact, replace?: boolean): Promise<ContactView | { refusals: Refusal[] }>;
  remove(actor: Actor, name: string): Promise<{ removed: string } | Missing>;
  /** Sends a test notification and waits for the response. */
  test(actor: Actor, name: string): Promise<ContactTest | Missing>;
}
