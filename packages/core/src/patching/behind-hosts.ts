/** Decides which hosts of a front cluster have missed a release, and must get no clients while another host can serve them. */
import type { Installed } from "./request.ts";

export interface VersionedHost {
  hostId: number;
  installed: Installed | undefined;
  /** A release has included or skipped it. A host that was added later has an unknown version, which may be the right one. */
  isListed: boolean;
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

/** Null if any version may serve. */
function allowedVersions(
  hosts: readonly VersionedHost[],
  { current, release }: ClusterVersions,
): string[] | null {
  if (!release) return current === null ? null : [current];
  const members = hosts.filter(({ isMember }) => isMember);
  // The hosts must know before the release ends, because the controller may fail right afterward.
  const isRolledOut = members.length > 0 && members.every((host) => versionOf(host) === release.version);
  if (isRolledOut && !release.isUndoing) return [release.version];
  return current === null ? null : [current, release.version];
}

/** Returns their host IDs in ascending order. */
export function hostsBehind(hosts: readonly VersionedHost[], versions: ClusterVersions): number[] {
  const allowed = allowedVersions(hosts, versions);
  if (allowed === null) return [];
  const behind = hosts.filter((host) => {
    // The stored version of a member may be outdated until it reports again.
    if (host.isMember && !host.isReporting) return host.isMarked;
    return host.installed ? !allowed.some((version) => version === versionOf(host)) : host.isListed;
  });
  return behind.map(({ hostId }) => hostId).sort((a, b) => a - b);
}
