/** Compares heartbeat timeouts with the platform, and with the pauses that the machines have logged. */
import { defineMessages, type NodePlatform } from "../fleet/index.ts";
import { plural } from "../format/format.ts";
import { consensusMs, type MscsPolicy } from "../mscs/index.ts";
import { recommendedTimers } from "../plan/index.ts";
import { createRisk } from "./create.ts";
import type { ReportValue } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

/** The longest safe pause, in tokens. After a pause, Corosync's links need the remaining time to come back. */
const safeTokens = { made: 0.75, adopted: 1.1 };

const seconds = (ms: number): string => `${Number((ms / 1_000).toFixed(ms < 1_000 ? 2 : 1))} s`;

/** A node is fenced after the token and consensus timeouts. An adopted pair usually has Corosync's default consensus. */
function toleratedMs({ role, policy }: Member): number {
  if (role === "host") return policy.heartbeat.periodMs * policy.heartbeat.tolerance;
  return policy.tokenMs + (policy.engine === "made" ? consensusMs(policy.tokenMs) : 1.2 * policy.tokenMs);
}

function safePauseMs(member: Member): number {
  return member.role === "host"
    ? toleratedMs(member) / 2
    : member.policy.tokenMs * safeTokens[member.policy.engine];
}

type Machine = { node: string; platform: NodePlatform | undefined };

const timersFor = (machines: Machine[]) => recommendedTimers(machines.map(({ platform }) => platform?.kind));

const pauseText = (member: Member): string => `A pause of ${seconds(toleratedMs(member))}`;

const platformText = ({ node, platform }: Machine): string =>
  `Platform of ${node}: ${platform?.kind ?? "unknown"}${platform?.technology ? ` (${platform.technology})` : ""}.`;

const say = defineMessages({
  "heartbeat-short": (host: Member, machines: Machine[]) => ({
    message: `${pauseText(host)}, as in a snapshot, moves a healthy host's clients to the other hosts of ${host.place.name}.`,
    evidence: machines.map(platformText),
    fix: `Set heartbeat: ${timersFor(machines).front.preset}, unless the faster failover matters more.`,
  }),
  "token-short": (node: Member, { cluster, tokenMs, engine }: MscsPolicy, machines: Machine[]) => {
    const { pair } = timersFor(machines);
    return {
      message: `${pauseText(node)} can get a healthy node of ${cluster} fenced.`,
      evidence: [
        `The token timeout is ${seconds(tokenMs)}, and this platform needs ${seconds(pair.tokenMs)}.`,
        ...machines.map(platformText),
      ],
      fix:
        engine === "adopted"
          ? `Set token: ${pair.tokenMs} in corosync.conf on both nodes, and the same tokenMs in the fleet file.`
          : `In the fleet file, set timing: ${pair.preset} for ${cluster}, and remove any tokenMs.`,
    };
  },
  paused: (member: Member, longestMs: number, long: ReportValue<"pauses">) => {
    const limitMs = toleratedMs(member);
    const safeMs = (Math.floor((2 * longestMs) / 1_000) + 1) * 1_000;
    const setting =
      member.role === "host"
        ? `the heartbeat's periodMs times tolerance to ${safeMs}`
        : `tokenMs to ${Math.ceil(safeMs / (2 * safeTokens.made) / 1_000) * 1_000}`;
    return {
      message: `${member.node} has paused for ${seconds(longestMs)}. Only pauses below ${seconds(safePauseMs(member))} are safe, and it counts as failed after ${seconds(limitMs)} at the latest.`,
      evidence: [
        `Its journal has ${plural(long.length, "such pause")} in the last 30 days.`,
        ...long.slice(0, 3).map(({ at, ms }) => `${seconds(ms)} at ${new Date(at).toISOString()}`),
      ],
      fix: `Look for snapshots, migrations or swapping at those times. If they will recur, raise ${setting}.`,
    };
  },
});

/** `members` are those of one cluster or pair. */
export function timerRisks(
  members: readonly Member[],
  platformOf: (node: string) => NodePlatform | undefined,
): Risk[] {
  const [first] = members;
  if (first === undefined) return [];
  const machines = members
    .filter(({ role }) => role !== "witness")
    .map(({ node }) => ({ node, platform: platformOf(node) }));
  const kinds = machines.map(({ platform }) => platform?.kind);
  const { pair, front } = recommendedTimers(kinds);
  const { place, role, policy } = first;
  if (role === "host") {
    // A host that is dropped by mistake just rejoins, and on metal a fast heartbeat is a sound choice.
    if (kinds.every((kind) => kind === "metal") || toleratedMs(first) >= front.periodMs * front.tolerance)
      return [];
    return [createRisk("timers-short", { place, severity: "note" }, say("heartbeat-short", first, machines))];
  }
  if (policy.tokenMs >= pair.tokenMs) return [];
  const severity = kinds.includes("virtual") ? "error" : "warn";
  const text = say("token-short", first, policy, machines);
  return [createRisk("timers-short", { place, key: String(policy.tokenMs), severity }, text)];
}

export function pauseRisks(member: Member, pauses: ReportValue<"pauses">): Risk[] {
  const limitMs = toleratedMs(member);
  const long = pauses.filter(({ ms }) => ms >= safePauseMs(member)).sort((a, b) => b.ms - a.ms);
  const [longest] = long;
  if (longest === undefined || member.role === "witness") return [];
  const severity = member.role === "node" && longest.ms >= limitMs ? "error" : "warn";
  return [createRisk("machine-paused", { ...member, severity }, say("paused", member, longest.ms, long))];
}
