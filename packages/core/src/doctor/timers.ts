/** Compares heartbeat timeouts with the platform, and with the pauses that the machines have logged. */
import type { NodePlatform } from "../fleet/index.ts";
import { plural } from "../format/format.ts";
import { recommendedTimers } from "../plan/index.ts";
import { createRisk } from "./create.ts";
import type { ReportValue } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

/** A node is fenced after the token and consensus timeouts. An adopted pair usually has Corosync's longer consensus. */
const fencingFactors = { made: 1.5, adopted: 2.2 };

const seconds = (ms: number): string => `${Number((ms / 1_000).toFixed(ms < 1_000 ? 2 : 1))} s`;

function toleratedMs({ role, policy }: Member): number {
  return role === "host"
    ? policy.heartbeat.periodMs * policy.heartbeat.tolerance
    : policy.tokenMs * fencingFactors[policy.engine];
}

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
  const evidence = machines.map(
    ({ node, platform }) =>
      `Platform of ${node}: ${platform?.kind ?? "unknown"}${platform?.technology ? ` (${platform.technology})` : ""}.`,
  );
  const { place, role, policy } = first;
  const pause = `A pause of ${seconds(toleratedMs(first))}`;
  if (role === "host") {
    // A host that is dropped by mistake just rejoins, and on metal a fast heartbeat is a sound choice.
    if (kinds.every((kind) => kind === "metal") || toleratedMs(first) >= front.periodMs * front.tolerance)
      return [];
    const message = `${pause}, as in a snapshot, moves a healthy host's clients to the other hosts of ${place.name}.`;
    return [
      createRisk("timers-short", place, {
        severity: "note",
        message,
        evidence,
        fix: `Set heartbeat: ${front.preset}, unless the faster failover matters more.`,
      }),
    ];
  }
  if (policy.tokenMs >= pair.tokenMs) return [];
  return [
    createRisk("timers-short", place, {
      key: String(policy.tokenMs),
      severity: kinds.includes("virtual") ? "serious" : "warning",
      message: `${pause} can get a healthy node of ${place.name} fenced.`,
      evidence: [
        `The token timeout is ${seconds(policy.tokenMs)}, and this platform needs ${seconds(pair.tokenMs)}.`,
        ...evidence,
      ],
      fix:
        policy.engine === "adopted"
          ? `Set token: ${pair.tokenMs} in corosync.conf on both nodes, and the same tokenMs in the fleet file.`
          : `In the fleet file, set timing: ${pair.preset} for ${place.name}, and remove any tokenMs.`,
    }),
  ];
}

export function pauseRisks(member: Member, pauses: ReportValue<"pauses">): Risk[] {
  const { node, place, role } = member;
  const limitMs = toleratedMs(member);
  const long = pauses.filter(({ ms }) => ms >= limitMs / 2).sort((a, b) => b.ms - a.ms);
  const [longest] = long;
  if (longest === undefined || role === "witness") return [];
  const safeMs = (Math.floor((2 * longest.ms) / 1_000) + 1) * 1_000;
  const setting =
    role === "host"
      ? `the heartbeat's periodMs times tolerance to ${safeMs}`
      : `tokenMs to ${Math.ceil(safeMs / fencingFactors.made / 1_000) * 1_000}`;
  return [
    createRisk("machine-paused", place, {
      node,
      severity: role === "node" && longest.ms >= limitMs ? "serious" : "warning",
      message: `${node} has paused for ${seconds(longest.ms)}. Only pauses below ${seconds(limitMs / 2)} are safe, and it counts as failed after ${seconds(limitMs)} at the latest.`,
      evidence: [
        `Its journal has ${plural(long.length, "such pause")} in the last 30 days.`,
        ...long.slice(0, 3).map(({ at, ms }) => `${seconds(ms)} at ${new Date(at).toISOString()}`),
      ],
      fix: `Look for snapshots, migrations or swapping at those times. If they will recur, raise ${setting}.`,
    }),
  ];
}
