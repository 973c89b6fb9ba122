/** Merges newly announced controller addresses with the ones a node already has. */

import { errorText } from "@bulkhead/core/fleet";
import type { ToController } from "@bulkhead/protocol";

import { linkUrl } from "./link-session.ts";

export interface AddressAnnouncement {
  /** Addresses announced by the controller, in order of preference. */
  announced: readonly string[];
  /** Addresses currently configured on this node. */
  present: readonly string[];
  /** The address on which the announcement arrived. */
  via: string;
}

/** Keeps the old addresses as fallbacks until the node has connected through a new one. */
function nextControllers({ announced, present, via }: AddressAnnouncement): string[] {
  return includes(announced, via) ? [...announced] : unique([...announced, ...present]);
}

/** Removes addresses with a duplicate link URL, keeping the first. */
export function unique(controllers: readonly string[]): string[] {
  return controllers.filter((one, index) => !includes(controllers.slice(0, index), one));
}

export function includes(controllers: readonly string[], wanted: string): boolean {
  return controllers.some((one) => linkUrl(one) === linkUrl(wanted));
}

export interface AddressStore {
  /** Persists the addresses across restarts. */
  keep(controllers: string[]): void;
  isOurs(controller: string): Promise<boolean>;
}

/** Stores the announced addresses and returns the reply for the controller. */
export async function applyAnnouncement(
  announcement: AddressAnnouncement,
  { keep, isOurs }: AddressStore,
): Promise<Extract<ToController, { type: "addresses" }>> {
  const wanted = nextControllers(announcement);
  const isNew = wanted.join() !== announcement.present.join();
  let problem: string | null = null;
  try {
    if (isNew) keep(wanted);
  } catch (error) {
    problem = errorText(error);
  }
  const answers = await Promise.all(
    announcement.announced.map(async (one) => includes([one], announcement.via) || (await isOurs(one))),
  );
  return {
    type: "addresses",
    controllers: problem === null ? wanted : [...announcement.present],
    reached: announcement.announced.filter((_, index) => answers[index]),
    problem,
  };
}
