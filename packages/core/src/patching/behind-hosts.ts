/** Decides which hosts of a front cluster have missed a release, and must get no clients while another host can serve them. */
import type { WlbsStatus } from "../wlbs/index.ts";
import type { Installed } from "./request.ts";

export interface VersionedHost {
  hostId: number;
  installed: Installed | undefined;
  /** A release has included or skipped it. A host that was added later has an unknown version, which may be the right one. */
  isListed: boolean;
  /** The release in progress has passed it over. */
  isSkipped: boolean;
  isReporting: boolean;
  /** It takes part in the cluster, according to any host's report. */
  isMember: boolean;
  /** The hosts count it as behind now. */
  isMarked: boolean;
}

export interface ClusterVersions {
  /** The version of the last successful release. */
  current: string | null;
  /** The release in progress. */
  release: { version: string; isUndoing: boolean } | null;
}

const versionOf = ({ installed }: VersionedHost): string | null =>
  installed?.unfinished === null ? installed.version : null;

function allowedVersions(
  { isSkipped }: VersionedHost,
  { current, release }: ClusterVersions,
): (string | null)[] {
  if (!release) return [current];
  // A skipped host is marked before the release ends, because the controller may fail right afterward.
  if (isSkipped) return [release.isUndoing ? current : release.version];
  return [current, release.version];
}

function isBehind(host: VersionedHost, versions: ClusterVersions): boolean {
  const allowed = allowedVersions(host, versions);
  // Before the first release, any version may be the right one.
  if (allowed.includes(null)) return false;
  // The stored version of a member may be outdated until it reports again.
  if (host.isMember && !host.isReporting && !host.isSkipped) return host.isMarked;
  return host.installed ? !allowed.includes(versionOf(host)) : host.isListed;
}

/** Returns their host IDs in ascending order. */
export function hostsBehind(hosts: readonly VersionedHost[], versions: ClusterVersions): number[] {
  return hosts.flatMap((host) => (isBehind(host, versions) ? host.hostId : [])).sort((a, b) => a - b);
}

/** Whether every report counts these hosts as behind, and the cluster has finished moving their clients. */
export function isKeptAway(
  hostIds: readonly number[],
  reports: readonly Pick<WlbsStatus, "state" | "behindHosts">[],
): boolean {
  return reports.every(
    ({ state, behindHosts = [] }) =>
      state !== "converging" && hostIds.every((id) => behindHosts.includes(id)),
  );
}
