/** The plan of a release: what happens to each host, in which order, and what speaks against it. */
import { createRefusal, defineMessages, type Refusal, render, shellWord } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { Machine, PatchFleet } from "../patching/fleet.ts";
import { refuseTaking } from "../patching/obstacles.ts";
import { patchOrder } from "../patching/plan.ts";
import { hasVersion, type ReleaseRequest, releaseScript } from "./request.ts";

/** A release's target. It is decided when the job gets its turn, because an earlier release may change the cluster's version. */
export interface ReleaseTarget {
  version: string;
  /** The cluster's version before the release. Null before its first one. */
  current: string | null;
  from: string | null;
}

interface PlannedHost {
  name: string;
  /** The version that it has recorded. */
  version: string | null;
  /** Why the release leaves it as it is. `current`: it has the version already. */
  skip: "down" | "maintenance" | "current" | null;
  /** What happens to the host and its clients, as sentences. */
  effect: string;
}

export interface ReleasePlan {
  /** The request with the cluster's exact name. Start the release with it. */
  request: ReleaseRequest;
  /** The version to install. Null if a catch-up finds none. */
  version: string | null;
  /** The cluster's version now. */
  current: string | null;
  isCatchUp: boolean;
  /** Null in a catch-up. */
  migrationHost: string | null;
  /** The job that has to finish first. The release is planned again after it. */
  queuedBehind: string | null;
  /** What is done, as sentences. */
  work: string;
  /** In order. */
  machines: PlannedHost[];
  /** An error keeps the release from starting. */
  refusals: Refusal[];
}

export interface ReleaseFacts extends Pick<ReleasePlan, "current" | "queuedBehind"> {
  fleet: PatchFleet;
  hosts: readonly Machine[];
}

const say = defineMessages({
  "no-version": (cluster: string) =>
    createRefusal("B-patch-request", [], {
      message: `${cluster} has no version to catch up with`,
      reason: "None of its releases has succeeded yet.",
      fix: `Name a version: bulkhead release ${shellWord(cluster)} VERSION`,
    }),
  "no-host": (cluster: string) =>
    createRefusal("B-patch-unsafe", [], {
      message: `No host of ${cluster} can take the release`,
      reason: "All of them are down or in maintenance.",
      fix: "Bring the hosts back first.",
    }),
  work: (version: string, host: string | null) =>
    `Run ${releaseScript} migrate ${shellWord(version)} once, on ${host ?? "one host"}. Then drain each host, install ${version}, check the host and return it.`,
  "catch-up": (version: string | null) =>
    `Install ${version ?? "the cluster's version"} on the hosts that differ, without a migration.`,
  down: () => "It is not reporting, and is skipped.",
  maintenance: () => "It is in maintenance, and is skipped.",
  current: () => "It has this version already.",
  drains: (timeoutS: number) =>
    `Its clients go to the other hosts. Connections still open after ${duration(timeoutS * 1000)} are closed.`,
  out: () => "It is out of service. It gets the version, and stays out.",
  "no-way-back": () =>
    "Its version is unknown, so a failure cannot be undone. Name that version with --from.",
});

export const isCatchUp = ({ version, current }: ReleaseTarget): boolean => version === current;

/** Where a host goes if the release fails. The cluster's version comes first, so that all hosts end on one version. */
export function fallbackOf({ installed }: Machine, { version, current, from }: ReleaseTarget): string | null {
  return (
    [current, installed?.version ?? null, from].find((each) => each !== null && each !== version) ?? null
  );
}

function skipOf({ taken }: PatchFleet, host: Machine, target: ReleaseTarget): PlannedHost["skip"] {
  if (isCatchUp(target) && hasVersion(host.installed, target.version)) return "current";
  if (taken.has(host.name)) return "maintenance";
  return host.isReporting ? null : "down";
}

/** Hosts that are down come last, which gives them the most time to return. */
export function releaseOrder(fleet: PatchFleet, hosts: readonly Machine[]): Machine[] {
  return patchOrder(fleet, hosts).toSorted((a, b) => Number(b.isReporting) - Number(a.isReporting));
}

export function planRelease(request: ReleaseRequest, facts: ReleaseFacts): ReleasePlan {
  const { current, queuedBehind } = facts;
  // The job ahead returns the host that it has taken.
  const fleet = queuedBehind === null ? facts.fleet : { ...facts.fleet, taken: new Map<string, string>() };
  const version = request.version ?? current;
  const target = version === null ? null : { version, current, from: request.from };
  const hosts = releaseOrder(fleet, facts.hosts);
  const changed = hosts.filter((host) => target && skipOf(fleet, host, target) === null);
  const isMigrating = target !== null && !isCatchUp(target);
  const migrationHost = isMigrating ? (fittest(changed)?.name ?? null) : null;
  const refusals: Refusal[] = [];
  if (queuedBehind === null) {
    if (target === null) refusals.push(render(say("no-version", request.cluster)));
    if (isMigrating && changed.length === 0) refusals.push(render(say("no-host", request.cluster)));
    // Only the first: failing hosts go before healthy ones, and the release may repair them.
    const first = changed.find(({ standing }) => standing === "serving" || standing === "unknown");
    const unsafe = first && refuseTaking(fleet, first);
    if (unsafe) refusals.push(unsafe);
  }
  return {
    request,
    version,
    current,
    isCatchUp: !isMigrating,
    migrationHost,
    queuedBehind,
    work: render(isMigrating ? say("work", target.version, migrationHost) : say("catch-up", version)),
    machines: hosts.map((host) => {
      const skip = target && skipOf(fleet, host, target);
      const work = host.standing === "serving" ? say("drains", request.drainTimeoutS) : say("out");
      const isOneWay = target !== null && queuedBehind === null && fallbackOf(host, target) === null;
      const sentences = skip ? [say(skip)] : [work, ...(isOneWay ? [say("no-way-back")] : [])];
      const effect = sentences.map(render).join(" ");
      return { name: host.name, version: host.installed?.version ?? null, skip, effect };
    }),
    refusals,
  };
}

/** A host that serves clients is the most likely to reach the database. */
function fittest(hosts: readonly Machine[]): Machine | undefined {
  const serving = hosts.filter(({ standing, isBehind }) => standing === "serving" && !isBehind);
  return serving.find(({ defects }) => Object.keys(defects).length === 0) ?? serving[0] ?? hosts[0];
}
