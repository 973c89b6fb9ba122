/** Compares what the client experienced in a round with what Bulkhead reported (docs/internals/benchmarks.md). Pure. */
import { judgeCards, judgeRecovery } from "./judge-story.ts";
import type { Attempt, Period } from "./observers.ts";
import type { Recording } from "./round.ts";
import { isPlanned } from "./scenarios.ts";

export const measures = {
  green: { title: "Outages over 5 s that Bulkhead showed as up", goal: "0" },
  outside: { title: "Outages between client and server, shown as up for over 15 s", goal: "0" },
  double: { title: "Double faults over 15 s that were not shown as down", goal: "0" },
  recovery: { title: "Recoveries from double faults that were reported wrongly", goal: "0" },
  card: { title: "First cards that misled about an outage", goal: "0" },
  timeline: { title: "Timeline entries that differ from what was shown at their time", goal: "0" },
  alarms: { title: "Alerts from a dead, slow or firewalled observer, or a scan", goal: "0" },
  downtime: { title: "Reported downtime against the client's", goal: "within 2 s or 20 %" },
  pages: { title: "Pages for planned work", goal: "0" },
  rollback: {
    title: "Harmful deployments that rolled back automatically",
    goal: "all; on one host at most",
  },
  harm: { title: "Longest harm of a deployment", goal: "under 10 s" },
  refused: { title: "New connections refused in a planned move", goal: "0" },
  finished: { title: "Rounds that finished, and harmless deployments that succeeded", goal: "all" },
} as const;

export interface Verdict {
  /** Outages over 5 s, in which some or all connections failed. */
  outages: number;
  /** How long each outage between client and server was shown as up. */
  hiddenMs: number[];
  /** How long after its start each outage of a double fault was last shown as anything but down. */
  undecidedMs?: number[];
  /** The timeline entries that could be compared with a sample. */
  comparedEntries?: number;
  /** The different first cards that were shown. */
  cards?: number;
  downtimes: { service: string; clientMs: number; reportedMs: number }[];
  /** Null unless the round is a harmful deployment. */
  harm: { ms: number; nodes: string[]; isRolledBack: boolean } | null;
  pages: number;
  connections: number;
  refused: number;
  misses: { measure: keyof typeof measures; text: string }[];
}

const longOutageMs = 5000;
/** Failures that are closer together belong to one outage, and a shorter gap between responses is not downtime. */
const gapMs = 1000;
/** A host with a third of 20 connections per second gets none for this long once in ten million times. */
const hostGapMs = 2000;
const harmLimitMs = 10_000;
const hiddenLimitMs = 15_000;

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const lengthOf = ({ from, to }: Period): number => to - from;
const totalOf = (periods: Period[]): number => periods.reduce((sum, period) => sum + lengthOf(period), 0);
const ascending = (times: number[]): number[] => times.toSorted((a, b) => a - b);

const clip = (periods: Period[], { from, to }: Period): Period[] =>
  periods
    .map((period) => ({ from: Math.max(period.from, from), to: Math.min(period.to, to) }))
    .filter((period) => lengthOf(period) > 0);

/** The periods in which connections kept failing, even if others succeeded. */
function failureRunsOf(attempts: Attempt[]): Period[] {
  const outages: Period[] = [];
  for (const at of ascending(attempts.filter(({ result }) => result !== "served").map((item) => item.at))) {
    const last = outages.at(-1);
    if (last !== undefined && at - last.to <= gapMs) last.to = at;
    else outages.push({ from: at, to: at });
  }
  return outages;
}

/** The periods of a round that are longer than `leastMs` and have no response. */
function silencesOf(attempts: Attempt[], round: Period, leastMs: number): Period[] {
  const responses = attempts.filter(({ result }) => result === "served").map(({ doneAt }) => doneAt);
  const times = ascending([round.from, ...responses, round.to]);
  const gaps = times.slice(1).map((to, index) => ({ from: times[index] ?? to, to }));
  return clip(gaps, round).filter((gap) => lengthOf(gap) > leastMs);
}

/** Silences count too, because a connection that waits out an outage does not fail. */
function longOutagesOf(attempts: Attempt[], round: Period): Period[] {
  const silences = silencesOf(attempts, round, longOutageMs);
  const isSeparate = (run: Period) => totalOf(clip(silences, run)) < lengthOf(run) / 2;
  const runs = failureRunsOf(attempts).filter((run) => lengthOf(run) > longOutageMs && isSeparate(run));
  return [...silences, ...runs];
}

function shownAs(state: string, service: string, { samples, to }: Recording): Period[] {
  return samples.flatMap(({ at, services }, index) =>
    services.some((item) => item.name === service && item.state === state)
      ? [{ from: at, to: samples[index + 1]?.at ?? to }]
      : [],
  );
}

/** Detection takes time, so an outage may be shown as up for half of its length, but never for more than 5 s. */
function falseGreens(recording: Recording, service: string, outages: Period[]): string[] {
  const { status } = recording;
  return outages.flatMap((outage) => {
    const upMs = totalOf(clip(shownAs("up", service, recording), outage));
    const failed = `${service} failed for ${seconds(lengthOf(outage))}`;
    if (upMs > Math.min(longOutageMs, lengthOf(outage) / 2))
      return [`${failed}, and was shown as up for ${seconds(upMs)} of that`];
    const isDuring = status !== null && status.from > outage.from + longOutageMs && status.to < outage.to;
    // A service that was turned off on purpose is no failure for a script.
    return isDuring && status.code === 0 && recording.kind === "fault"
      ? [`${failed}, and bulkhead status exited with 0`]
      : [];
  });
}

/** Harm is a host that loses its clients or fails a check, or a service that stops responding. */
function harmOf(recording: Recording): NonNullable<Verdict["harm"]> {
  const { services, samples, deployment } = recording;
  const shared = services.find(({ name }) => name === "http")?.attempts ?? [];
  const byHost = [...new Set(shared.flatMap(({ host }) => host ?? []))].flatMap((host) => {
    const own = shared.filter((attempt) => attempt.host === host);
    return silencesOf(own, recording, hostGapMs).map((gap) => ({ host, ...gap }));
  });
  const failing = samples.filter(({ failingNodes }) => failingNodes.length > 0);
  const ms = Math.max(
    (failing.at(-1)?.at ?? 0) - (failing[0]?.at ?? 0),
    ...byHost.map(lengthOf),
    ...services.map(({ attempts }) => totalOf(silencesOf(attempts, recording, gapMs))),
  );
  const nodes = [...byHost.map(({ host }) => host), ...failing.flatMap(({ failingNodes }) => failingNodes)];
  const isRolledBack =
    deployment?.isRestored === true && deployment.code !== 0 && deployment.stdout.includes(": rolled back");
  return { ms, nodes: [...new Set(nodes)].sort(), isRolledBack };
}

function applyText({ deployment }: Recording): string {
  const output = `${deployment?.stdout}${deployment?.stderr}`;
  const result = output.slice(Math.max(0, output.search(/^deployment /m)));
  return `apply exited with ${deployment?.code}: ${result.trim().replaceAll(/\s+/g, " ")}`;
}

function harmMisses(recording: Recording, harm: Verdict["harm"]): string[] {
  if (harm === null) return [];
  return [
    ...(harm.isRolledBack ? [] : [`not rolled back; ${applyText(recording)}`]),
    ...(harm.nodes.length <= 1 ? [] : [`it harmed ${harm.nodes.join(" and ")}`]),
  ];
}

const noVerdict = {
  outages: 0,
  hiddenMs: [],
  downtimes: [],
  harm: null,
  pages: 0,
  connections: 0,
  refused: 0,
};

function judgeOutside(recording: Recording): Verdict {
  const hiddenMs = recording.services.flatMap(({ name, attempts }) =>
    longOutagesOf(attempts, recording).map((outage) => totalOf(clip(shownAs("up", name, recording), outage))),
  );
  const error = recording.error ?? (hiddenMs.length === 0 ? "the fault caused no outage" : null);
  const misses: Verdict["misses"] = [
    ...hiddenMs
      .filter((ms) => ms > hiddenLimitMs)
      .map((ms) => ({ measure: "outside" as const, text: `an outage was shown as up for ${seconds(ms)}` })),
    ...(error === null ? [] : [{ measure: "finished" as const, text: error }]),
  ];
  return { ...noVerdict, hiddenMs, misses };
}

/** A dead observer is still a node that is offline, which has its own alert. */
function judgeNoise({ services, samples, notifications, error }: Recording): Verdict {
  const judged = samples
    .flatMap((sample) => sample.services)
    .filter(({ name, state }) => state !== "up" && services.some((service) => service.name === name));
  const alarms = new Set([
    ...judged
      .filter(({ state }) => state !== "unknown")
      .map(({ id, state, reason }) => `${id} was ${state}: ${reason}`),
    ...notifications
      .filter(({ title, type }) => type !== "incident.end" && / is (down|degraded)/.test(title))
      .map(({ title }) => title),
  ]);
  const misses: Verdict["misses"] = [
    ...[...alarms].map((text) => ({ measure: "alarms" as const, text })),
    ...(error === null ? [] : [{ measure: "finished" as const, text: error }]),
  ];
  return { ...noVerdict, misses };
}

/** Only the time before the healing counts here. `judgeRecovery` has the rest. */
function judgeDouble(recording: Recording): Verdict {
  const { from, healedAt: to = recording.to, samples } = recording;
  const undecidedMs = recording.services.flatMap(({ name, attempts }) =>
    silencesOf(attempts, { from, to }, hiddenLimitMs).map((outage) => {
      const last = samples.findLast(
        ({ at, services }) =>
          at < outage.to && services.some((one) => one.name === name && one.state !== "down"),
      );
      return Math.max(0, (last?.at ?? 0) - outage.from);
    }),
  );
  const error = recording.error ?? (undecidedMs.length === 0 ? "the faults caused no outage" : null);
  const misses: Verdict["misses"] = [
    ...undecidedMs
      .filter((ms) => ms > hiddenLimitMs)
      .map((ms) => ({ measure: "double" as const, text: `not shown as down after ${seconds(ms)}` })),
    ...(error === null ? [] : [{ measure: "finished" as const, text: error }]),
  ];
  return { ...noVerdict, undecidedMs, misses };
}

/** Incidents are updated once a second, and the samples are a quarter of a second apart. */
const entrySlackMs = 2000;
const withoutNumbers = (text: string): string => text.replace(/(?<![\w.-])\d[\d.,]*( (ms|s|min)\b)?/g, "");

/** An entry can be dated before its problem was detected. It is then compared with the problem's first words. */
function judgeTimeline({ entries = [], samples }: Recording): Pick<Verdict, "comparedEntries" | "misses"> {
  const compared = entries.flatMap(({ at, key, text }) => {
    const shown = samples.flatMap((sample) =>
      (sample.problems ?? []).flatMap((one) => (one.key === key ? { at: sample.at, text: one.message } : [])),
    );
    const firstAt = shown.find((one) => one.at >= at)?.at ?? at;
    const near = shown.filter((one) => one.at >= at - entrySlackMs && one.at <= firstAt + entrySlackMs);
    // Words that no sample has may have been shown between two samples.
    const wasSampled = shown.some((one) => withoutNumbers(one.text) === withoutNumbers(text));
    return wasSampled && near.length > 0 ? { text, near } : [];
  });
  const misses = compared
    .filter(({ text, near }) => !near.some((one) => withoutNumbers(one.text) === withoutNumbers(text)))
    .map(({ text, near }) => ({
      measure: "timeline" as const,
      text: `the timeline says "${text}" for a time that showed "${near[0]?.text}"`,
    }));
  return { comparedEntries: compared.length, misses };
}

export function judge(recording: Recording): Verdict {
  const [verdict, timeline] = [judgeStates(recording), judgeTimeline(recording)];
  const clients = recording.services.map(({ name, attempts }) => ({
    name,
    silences: silencesOf(attempts, recording, gapMs),
  }));
  const { cards, errors } = judgeCards(recording, clients);
  const recovery = recording.kind === "double" ? judgeRecovery(recording, clients) : [];
  const misses: Verdict["misses"] = [
    ...verdict.misses,
    ...timeline.misses,
    ...errors.map((text) => ({ measure: "card" as const, text })),
    ...recovery.map((text) => ({ measure: "recovery" as const, text })),
  ];
  return { ...verdict, ...timeline, cards, misses };
}

function judgeStates(recording: Recording): Verdict {
  if (recording.kind === "double") return judgeDouble(recording);
  if (recording.kind === "outside") return judgeOutside(recording);
  if (recording.kind === "noise") return judgeNoise(recording);
  const { kind, services, notifications, deployment, error } = recording;
  const misses: Verdict["misses"] = [];
  const miss = (measure: keyof typeof measures, texts: string[]) =>
    misses.push(...texts.map((text) => ({ measure, text })));

  let outages = 0;
  const downtimes = services.map(({ name, attempts, stored }) => {
    const long = longOutagesOf(attempts, recording);
    outages += long.length;
    miss("green", falseGreens(recording, name, long));
    const clientMs = totalOf(silencesOf(attempts, recording, gapMs));
    const reportedMs = totalOf(clip(stored, recording));
    if (Math.abs(reportedMs - clientMs) > Math.max(2000, 0.2 * clientMs))
      miss("downtime", [`${name} was down for ${seconds(clientMs)}, reported as ${seconds(reportedMs)}`]);
    return { service: name, clientMs, reportedMs };
  });

  const pages = notifications
    .filter(({ contact, type }) => isPlanned(recording) && contact === "all" && type !== "incident.end")
    .map(({ title }) => `notified: ${title}`);
  miss("pages", pages);

  const harm = kind === "harmful" ? harmOf(recording) : null;
  miss("rollback", harmMisses(recording, harm));
  if (harm && harm.ms >= harmLimitMs) miss("harm", [`the harm lasted ${seconds(harm.ms)}`]);

  const moved = kind === "move" ? services.flatMap(({ attempts }) => attempts) : [];
  const refused = moved.filter(({ result }) => result === "refused").length;
  if (refused > 0) miss("refused", [`${refused} of ${moved.length} new connections were refused`]);

  if (error !== null) miss("finished", [error]);
  else if (kind === "harmless" && deployment?.code !== 0) miss("finished", [applyText(recording)]);
  return {
    outages,
    hiddenMs: [],
    downtimes,
    harm,
    pages: pages.length,
    connections: moved.length,
    refused,
    misses,
  };
}

/** One line with the measured values of a round. */
export function roundText({ name, from, to, load }: Recording, verdict: Verdict): string {
  const { downtimes, hiddenMs, undecidedMs = [], harm, connections, refused } = verdict;
  const facts = [
    ...downtimes
      .filter(({ clientMs, reportedMs }) => clientMs + reportedMs > 0)
      .map((item) => `${item.service} down ${seconds(item.clientMs)}, reported ${seconds(item.reportedMs)}`),
    ...hiddenMs.map((ms) => `shown as up for ${seconds(ms)}`),
    ...undecidedMs.map((ms) => `shown as down after ${seconds(ms)}`),
    ...(harm === null ? [] : [`harm for ${seconds(harm.ms)} on ${harm.nodes.join(", ") || "no node"}`]),
    ...(connections === 0 ? [] : [`${refused} of ${connections} refused`]),
  ];
  return `${name} (${seconds(to - from)}, load ${load}): ${facts.join("; ") || "no downtime"}`;
}
