/** A disk that is filling up is a risk. One that is nearly full or has stalled is a problem. */

import {
  type DiskUsage,
  defineMessages,
  type LowDisk,
  systemDirectories,
  usedPercentOf,
} from "../fleet/index.ts";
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

const say = defineMessages({
  filling: (node: string | undefined, disk: DiskUsage, use: Pick<LowDisk, "lacks" | "usedPercent">) => {
    const free =
      use.lacks === "inodes"
        ? `${count(disk.freeInodes)} of ${count(disk.totalInodes)} inodes`
        : `${bytes(disk.freeBytes)} of ${bytes(disk.totalBytes)}`;
    const text = lowDiskText({ ...use, node, path: disk.path, isFull: false });
    return { ...text, evidence: [`${free} are free.`] };
  },
});

/** Omits the disks in `low`, which are problems already. */
export function diskRisks(owner: DiskOwner, disks: readonly DiskUsage[], low: readonly LowDisk[]): Risk[] {
  return disks.flatMap((disk) => {
    const space = usedPercentOf(disk.freeBytes, disk.totalBytes);
    const inodes = usedPercentOf(disk.freeInodes, disk.totalInodes);
    const use = { lacks: inodes > space ? "inodes" : "space", usedPercent: Math.max(space, inodes) } as const;
    if (use.usedPercent < fillingPercent || low.some(({ path }) => path === disk.path)) return [];
    return createRisk("disk-filling", { ...owner, key: disk.path }, say("filling", owner.node, disk, use));
  });
}
