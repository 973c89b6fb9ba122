/** A disk that is filling up is a risk. One that is nearly full or has stalled is a problem. */

import { type DiskUsage, type LowDisk, systemDirectories, usedPercentOf } from "../fleet/index.ts";
import { bytes, count } from "../format/format.ts";
import type { NodePolicy } from "../plan/index.ts";
import { createProblem, type Place, type Problem } from "../problems/index.ts";
import { lowDiskText } from "../problems/texts/nodes.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

/** Without `node`, the controller's machine. */
interface DiskOwner {
  place: Place;
  node?: string;
}

const fillingPercent = 80;

/** The system, the agent, a group or a database in its default place writes to this mount point. */
function isInUse(mount: string, policy: NodePolicy | null): boolean {
  const resources = policy?.service === "mscs" ? policy.mscs.groups.flatMap((group) => group.resources) : [];
  const data = resources.flatMap((resource) => {
    if ("dataDir" in resource) return resource.dataDir ?? ["/var/lib/postgresql", "/var/lib/pgsql"];
    return resource.type === "filesystem" ? resource.mount : [];
  });
  const isWithin = (inner: string, outer: string): boolean =>
    outer === "/" || `${inner}/`.startsWith(`${outer}/`);
  return (
    [...systemDirectories, ...data].some((path) => isWithin(path, mount)) ||
    data.some((path) => isWithin(mount, path))
  );
}

export function diskProblem(
  { place, node }: DiskOwner,
  disk: LowDisk,
  policy: NodePolicy | null = null,
): Problem {
  return createProblem("disk-nearly-full", place, {
    key: `disk ${node ?? ""} ${disk.path}`,
    // The controller has `data-disk-full`, and an unrelated disk may be full on purpose.
    severity: disk.isFull && node !== undefined && isInUse(disk.path, policy) ? "error" : "warn",
    subject: node === undefined ? null : { kind: "node", name: node },
    args: { ...disk, node },
  });
}

export function stalledDiskProblem(
  { place, node }: Required<DiskOwner>,
  path: string,
  policy: NodePolicy | null,
): Problem {
  return createProblem("disk-stalled", place, {
    key: `stalled disk ${node} ${path}`,
    severity: isInUse(path, policy) ? "error" : "warn",
    subject: { kind: "node", name: node },
    args: { node, path },
  });
}

/** Omits the disks in `low`, which are problems already. */
export function diskRisks(
  { place, node }: DiskOwner,
  disks: readonly DiskUsage[],
  low: readonly LowDisk[],
): Risk[] {
  return disks.flatMap(({ path, freeBytes, totalBytes, freeInodes, totalInodes }) => {
    const [space, inodes] = [usedPercentOf(freeBytes, totalBytes), usedPercentOf(freeInodes, totalInodes)];
    const usedPercent = Math.max(space, inodes);
    if (usedPercent < fillingPercent || low.some((disk) => disk.path === path)) return [];
    const free =
      inodes > space
        ? `${count(freeInodes)} of ${count(totalInodes)} inodes`
        : `${bytes(freeBytes)} of ${bytes(totalBytes)}`;
    return createRisk("disk-filling", place, {
      ...(node !== undefined && { node }),
      key: path,
      ...lowDiskText({ node, path, lacks: inodes > space ? "inodes" : "space", usedPercent, isFull: false }),
      evidence: [`${free} are free.`],
    });
  });
}
