/** The versions that releases have installed on a front cluster, as the console and the command line show them. */
import type { ClusterVersions, WlbsHostSnapshot } from "../snapshot.ts";

type HostVersion = Pick<WlbsHostSnapshot, "version" | "unfinishedVersion">;

/** False for a cluster that has never had a release, whose pages show no versions. */
export function hasVersions({ version, hosts }: ClusterVersions): boolean {
  return (
    version !== undefined || hosts.some((host) => (host.version ?? host.unfinishedVersion) !== undefined)
  );
}

/** The cluster without anything but its versions. */
export function versionsOf({ name, version, hosts }: ClusterVersions): ClusterVersions {
  return {
    name,
    ...(version !== undefined && { version }),
    hosts: hosts.map((host) => ({
      node: host.node,
      ...(host.version !== undefined && { version: host.version }),
      ...(host.unfinishedVersion !== undefined && { unfinishedVersion: host.unfinishedVersion }),
    })),
  };
}

export function hostVersionText({ version = "unknown", unfinishedVersion }: HostVersion): string {
  return unfinishedVersion === undefined ? version : `${version} (${unfinishedVersion} is unfinished)`;
}

export function differsFromCluster({ version }: ClusterVersions, host: HostVersion): boolean {
  return version !== undefined && (host.version !== version || host.unfinishedVersion !== undefined);
}
