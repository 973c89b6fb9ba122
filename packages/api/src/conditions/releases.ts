/** The versions that releases have installed on a front cluster, as the console and the command line show them. */
import type { WlbsHostSnapshot, WlbsSnapshot } from "../snapshot.ts";

type HostVersion = Pick<WlbsHostSnapshot, "version" | "unfinishedVersion">;

/** False for a cluster that has never had a release, whose pages show no versions. */
export function hasVersions({ version, hosts }: WlbsSnapshot): boolean {
  return (
    version !== undefined || hosts.some((host) => (host.version ?? host.unfinishedVersion) !== undefined)
  );
}

export function hostVersionText({ version = "unknown", unfinishedVersion }: HostVersion): string {
  return unfinishedVersion === undefined ? version : `${version} (${unfinishedVersion} is unfinished)`;
}

export function differsFromCluster({ version }: Pick<WlbsSnapshot, "version">, host: HostVersion): boolean {
  return version !== undefined && (host.version !== version || host.unfinishedVersion !== undefined);
}
