/** `bulkhead status --watch`: prints a line whenever a service changes, until it is interrupted. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Service, serviceSentence } from "@bulkhead/core/services";
import { fixLines } from "../causes-text.ts";
import { httpStatusOf } from "../failure.ts";
import { printReport, timeText } from "../output.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

const pollMs = 1_000;
const timeoutMs = 10_000;

/** Leaves out the reason, which can contain a running time. `since` reveals an outage between two polls. */
const stateOf = ({ state, cause, since, nodes }: Service): string =>
  JSON.stringify([state, cause, since, nodes.map(({ health, share }) => [health, share > 0])]);

/** `shown` are already printed. With `--json`, each line is one service. */
export async function watchServices(
  session: Session,
  shown: readonly Service[],
  isWanted: (service: Service) => boolean,
): Promise<never> {
  let known = new Map(shown.map((service) => [service.id, stateOf(service)]));
  for (let isConnected = true; ; await sleep(pollMs)) {
    const fleet = await session
      .api()
      .fleet.snapshot.query({ brief: true }, { signal: AbortSignal.timeout(timeoutMs) })
      .catch(nullIfUnavailable);
    if (isConnected !== (fleet !== null)) {
      const news = fleet ? "The controller is back." : "The controller is not responding. Retrying.";
      writeLine(`${timeText(Date.now())}  ${news}`, "stderr");
    }
    isConnected = fleet !== null;
    if (!fleet) continue;
    const report = (value: object, ...lines: string[]): void =>
      session.json()
        ? writeLine(JSON.stringify(value))
        : printReport(false, `${timeText(fleet.at)}  ${lines.join("\n")}`, String);
    const services = fleet.services.filter(isWanted);
    const current = new Map(services.map((service) => [service.id, stateOf(service)]));
    for (const service of services.filter(({ id }) => known.get(id) !== current.get(id)))
      report(service, serviceSentence(service), ...fixLines(service.fix));
    for (const id of known.keys())
      if (!current.has(id)) report({ id, isRemoved: true }, `${id} was removed.`);
    known = current;
  }
}

/** The watch outlasts a restart or takeover of the controller, but not a revoked token. */
function nullIfUnavailable(error: unknown): null {
  if (httpStatusOf(error) < 500) throw error;
  return null;
}
