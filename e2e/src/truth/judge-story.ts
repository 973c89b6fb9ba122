/** Judges what an admin reads during an outage and after it: the overview's first card, and the account of the recovery. Pure. */
import type { Period, Sample } from "./observers.ts";
import type { Recording } from "./round.ts";

/** A service, and the periods in which its client got no response. */
export interface Silences {
  name: string;
  silences: Period[];
}

/** The client and the samples see the same moment a little apart. */
const slackMs = 2000;
/** Checks must pass several times before a service counts as back. */
const recoveryMs = 5000;
/** These cards say why nothing can run, without naming a service. */
const explainingCodes = ["no-quorum", "node-unclean", "fence-failed", "disk-nearly-full", "disk-stalled"];

const isWithin = (at: number, periods: Period[], { before = 0, after = 0 } = {}): boolean =>
  periods.some(({ from, to }) => at >= from - before && at < to + after);

function cardError({ at, services, card }: Sample, { name, silences }: Silences): string | null {
  const service = services.find((one) => one.name === name);
  if (!service || card === undefined) return null;
  const message = card?.message ?? "nothing";
  if (!isWithin(at, silences, { before: recoveryMs, after: recoveryMs }))
    return new RegExp(`${service.id} (is|are) failing over`).test(message)
      ? `${name} was served, and the first card said: ${message}`
      : null;
  // Planned work has no card, and a service that another one takes down has none of its own.
  if (service.state !== "down" || service.isPlanned || service.rootCause || !isWithin(at, silences))
    return null;
  const isAboutOutage =
    explainingCodes.includes(card?.code ?? "") ||
    services.some(({ id, affectsClients }) => affectsClients && message.includes(id));
  return isAboutOutage && !/no node can take over/i.test(message)
    ? null
    : `${name} was down, and the first card said: ${message}`;
}

export function judgeCards({ samples }: Recording, clients: Silences[]): { cards: number; errors: string[] } {
  const errors = samples.flatMap((sample) => clients.flatMap((client) => cardError(sample, client) ?? []));
  const cards = new Set(samples.flatMap(({ card }) => card?.message ?? []));
  return { cards: cards.size, errors: [...new Set(errors)] };
}

/** Once an outage is shown, nothing may end it before the client is served. */
function earlyEnds(
  { samples, services, resolutions = [] }: Recording,
  { name, silences }: Silences,
): string[] {
  const isEarly = (at: number): boolean => isWithin(at, silences, { after: -slackMs });
  const states = samples.flatMap(({ at, services: shown }) =>
    shown.filter((one) => one.name === name).map((one) => ({ at, ...one })),
  );
  const wasDown = (at: number): boolean =>
    silences.some(
      ({ from, to }) =>
        at < to && states.some((one) => one.state === "down" && one.at >= from && one.at < at),
    );
  const served = states.find(
    ({ at, state, affectsClients }) =>
      (state === "up" || (state === "degraded" && !affectsClients)) && isEarly(at) && wasDown(at),
  );
  const stored = services.find((one) => one.name === name)?.stored ?? [];
  return [
    ...(served ? [`${name} was shown as ${served.state} before its client was served`] : []),
    ...(stored.some(({ to }) => isEarly(to)) ? [`the history ends an outage of ${name} too early`] : []),
    ...(resolutions.some((one) => one.name === name && isEarly(one.at))
      ? [`the timeline resolves an outage of ${name} too early`]
      : []),
  ];
}

export function judgeRecovery(recording: Recording, clients: Silences[]): string[] {
  const { culprits = [], cause = "" } = recording;
  return [
    ...clients.flatMap((client) => earlyEnds(recording, client)),
    ...culprits.filter((node) => !cause.includes(node)).map((node) => `the cause omits ${node}: ${cause}`),
  ];
}
