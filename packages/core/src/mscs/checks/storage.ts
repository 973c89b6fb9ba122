/**
 * Storage tests of a pair's validation: both nodes see the same shared disks, and nothing else mounts them.
 */

import { isDrbdDevice } from "../resources/drbd.ts";
import {
  type Found,
  failed,
  type Inspection,
  notApplicable,
  passed,
  passOrFail,
  resourcesOf,
  skipped,
  subjectsOf,
  warned,
} from "../validation/facts.ts";
import type { DiskFact, NodeFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import type { PairCheck } from "./check.ts";

const subject = subjectsOf("storage");

interface Disk {
  full: string;
  device: string;
  mount: string;
  fs: string;
}

export const storageChecks: readonly PairCheck[] = [{ test: storageTests }];

function storageTests(inspection: Inspection): ValidationTest[] {
  const disks = resourcesOf(inspection.policy).flatMap(({ full, resource }): Disk[] =>
    resource.type === "filesystem"
      ? [{ full, device: resource.device, mount: resource.mount, fs: resource.fs }]
      : [],
  );
  if (disks.length === 0) return [notApplicable(subject("disks", "Shared disks"), "No group has a disk.")];
  return disks.flatMap((disk) => [
    ...inspection.known.flatMap((facts) => [
      present(disk, facts),
      fileSystem(disk, facts),
      notAtBoot(disk, facts),
    ]),
    sameDisk(disk, inspection),
    mountedOnce(disk, inspection),
  ]);
}

function diskOf({ disks }: NodeFacts, { device }: Disk): DiskFact | undefined {
  return disks.find((disk) => disk.device === device);
}

function notInspected({ device }: Disk, { node }: NodeFacts): string {
  return `${node} could not inspect ${device}: lsblk or blkid failed or timed out.`;
}

/** A network file system has no local device to inspect. */
function isRemote({ fs }: Disk): boolean {
  return fs.startsWith("nfs") || fs === "cifs";
}

function present(disk: Disk, facts: NodeFacts): ValidationTest {
  const test = subject(`present.${disk.full}`, `${disk.device} is attached`, facts.node);
  if (isRemote(disk)) return notApplicable(test, `${disk.device} is a network file system.`);
  const found = diskOf(facts, disk);
  if (!found) return skipped(test, notInspected(disk, facts));
  if (!found.isPresent && isDrbdDevice(disk.device))
    return skipped(test, "DRBD creates the device when its resource starts.");
  const size = found.sizeBytes === null ? "unknown size" : `${(found.sizeBytes / 2 ** 30).toFixed(1)} GiB`;
  return passOrFail(test, found.isPresent ? [] : [`${facts.node} does not see ${disk.device}.`], {
    fine: `${size}, ${found.id ?? "no ID"}`,
    cure: "Attach the disk to both nodes (SAN zoning, iSCSI login, or the hypervisor), under the same stable name.",
  });
}

function fileSystem(disk: Disk, facts: NodeFacts): ValidationTest {
  const test = subject(`fs.${disk.full}`, `The file system on ${disk.device} is ${disk.fs}`, facts.node);
  if (isRemote(disk)) return notApplicable(test, `${disk.device} is a network file system.`);
  const found = diskOf(facts, disk);
  if (!found) return skipped(test, notInspected(disk, facts));
  if (!found.isPresent) return skipped(test, "The disk is not attached.");
  if (found.fs === disk.fs) return passed(test, disk.fs);
  if (found.fs === null && isDrbdDevice(disk.device))
    return notApplicable(test, "A DRBD device can be read only while it is the primary.");
  const cure =
    found.fs === null
      ? `Check that this is the right device (lsblk -f). Only if the disk is new and has no partitions, run mkfs -t ${disk.fs} ${disk.device} on one node. This erases the disk.`
      : `Set fs: ${found.fs} in the fleet file, or correct the device if this is the wrong disk.`;
  return failed(test, [`${found.fs}`, `The disk contains ${found.fs ?? "no file system"}.`], cure);
}

/** If both nodes mount the disk at boot, its file system is corrupted. */
function notAtBoot(disk: Disk, facts: NodeFacts): ValidationTest {
  const test = subject(`fstab.${disk.full}`, `${disk.device} is not mounted at boot`, facts.node);
  const found = diskOf(facts, disk);
  if (!found) return skipped(test, notInspected(disk, facts));
  return passOrFail(test, found.isInFstab ? [`/etc/fstab of ${facts.node} mounts it.`] : [], {
    fine: "It is not in /etc/fstab.",
    cure: "Remove its line from /etc/fstab: only Pacemaker may mount a shared disk.",
  });
}

function sameDisk(disk: Disk, { known }: Inspection): ValidationTest {
  const test = subject(`same.${disk.full}`, `Both nodes see the same ${disk.device}`);
  if (isRemote(disk)) return notApplicable(test, `${disk.device} is a network file system.`);
  if (isDrbdDevice(disk.device)) return notApplicable(test, "DRBD keeps a copy on each node.");
  const [a, b] = known.flatMap((facts) => {
    const found = diskOf(facts, disk);
    return found?.isPresent ? [{ node: facts.node, ...found }] : [];
  });
  if (!a || !b) return skipped(test, "Both nodes must see the disk for this comparison.");
  const cure =
    "Attach one disk to both nodes, and use a name that is the same on both, such as /dev/disk/by-id/...";
  if (a.sizeBytes !== b.sizeBytes)
    return failed(
      test,
      ["size", `${a.node} sees ${a.sizeBytes} bytes, ${b.node} sees ${b.sizeBytes}.`],
      cure,
    );
  if (a.id === null || b.id === null)
    return warned(
      test,
      "The size is the same; the disk has no ID to compare.",
      "Create the file system, because its UUID identifies the disk, or use a disk with a WWN or serial number.",
    );
  return passOrFail(
    test,
    a.id === b.id ? [] : [[`${a.id} ${b.id}`, `${a.node} sees ${a.id}, ${b.node} sees ${b.id}.`]],
    {
      fine: a.id,
      cure,
    },
  );
}

/** Only the group's owner may have the disk mounted, and only at the mount point in the policy. */
function mountedOnce(disk: Disk, { known }: Inspection): ValidationTest {
  const test = subject(`mounted.${disk.full}`, `${disk.device} is mounted only by the pair`);
  const mounts = known.flatMap((facts) =>
    (diskOf(facts, disk)?.mountedAt ?? []).map((place) => ({ node: facts.node, place, facts })),
  );
  const wrong = mounts
    .filter(({ place, facts }) => place !== disk.mount || facts.runningPair === null)
    .map(
      ({ node, place }): Found => [
        `${node} ${place}`,
        `It is mounted at ${place} on ${node}, outside of Pacemaker.`,
      ],
    );
  const nodes = new Set(mounts.map(({ node }) => node));
  const twice: Found[] =
    !isRemote(disk) && nodes.size > 1
      ? [["both", "It is mounted on both nodes at once, which can corrupt its data."]]
      : [];
  return passOrFail(test, [...twice, ...wrong], {
    fine: mounts.map(({ node, place }) => `${place} on ${node}`).join(", ") || "nowhere",
    cure: "Leave the mount of the group's owner alone. Find out what uses any other mount (fuser -vm). Once nothing does, unmount that one.",
  });
}
