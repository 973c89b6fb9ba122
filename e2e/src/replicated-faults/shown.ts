/** Compares what Bulkhead shows with what a client experiences. */
import { setTimeout as delay } from "node:timers/promises";
import { snapshot } from "../fleet.ts";

/** In epoch ms. */
interface Period {
  from: number;
  to: number;
}

/** A degraded service counts too, unless Bulkhead says that clients are affected. */
async function isShownAsUp(): Promise<boolean> {
  const service = (await snapshot()).services.find(({ name }) => name === "sql");
  return service?.state === "up" || (service?.state === "degraded" && !service.affectsClients);
}

/** Starts polling. The returned function stops that, and resolves with the periods in which the service was shown as up. */
export function recordShownAsUp(): () => Promise<Period[]> {
  const periods: Period[] = [];
  const stop = new AbortController();
  const poll = async (): Promise<Period[]> => {
    for (let from = Date.now(); !stop.signal.aborted; await delay(250)) {
      const [isUp, to] = [await isShownAsUp(), Date.now()];
      if (isUp) periods.push({ from, to });
      from = to;
    }
    return periods;
  };
  const polling = poll();
  // The caller gets a failure when it stops the recording.
  polling.catch(() => undefined);
  return () => {
    stop.abort();
    return polling;
  };
}

/** The longest time for which the service was shown as up between two answers or after the last one, in ms. */
export function longestHiddenWait(answeredAt: readonly number[], shownAsUp: readonly Period[]): number {
  return answeredAt.reduce((longest, start, index) => {
    const end = answeredAt[index + 1] ?? Number.POSITIVE_INFINITY;
    const overlaps = shownAsUp.map(({ from, to }) => Math.max(0, Math.min(to, end) - Math.max(from, start)));
    return Math.max(
      longest,
      overlaps.reduce((sum, ms) => sum + ms, 0),
    );
  }, 0);
}
