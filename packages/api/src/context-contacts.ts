/** What the procedures about contact points need: where people are notified of incidents. */
import type { Contact, ContactSettings } from "@bulkhead/core/contacts";
import type { Refusal } from "@bulkhead/core/fleet";
import type { Actor, Missing } from "./context.ts";

export interface ContactView extends Contact {
  /** Without what is secret. */
  settings: ContactSettings;
  /** Names of the secrets that are set. */
  secrets: string[];
  /** A setting that works, but probably not as intended. */
  warning: string | null;
  /** Epoch milliseconds of the first attempt that failed, and why the last one did; null = nothing is wrong. */
  failing: { since: number; why: string } | null;
}

export interface ContactTest {
  hasArrived: boolean;
  /** Of the receiver, or why there is none. */
  answer: string;
}

export interface ContactsContext {
  list(): ContactView[];
  /** Makes it or changes it. Secrets that are left out stay, as long as the server is the same. Refusal: B-contact. */
  set(actor: Actor, contact: Contact): Promise<ContactView | { refusals: Refusal[] }>;
  remove(actor: Actor, name: string): Promise<{ removed: string } | Missing>;
  /** Sends a message that says that it is a test, and waits for the answer. */
  test(actor: Actor, name: string): Promise<ContactTest | Missing>;
}
