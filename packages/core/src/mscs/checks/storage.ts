/** Storage tests of a pair's validation: both nodes see the same shared disks, and nothing else mounts them. */

import { defineMessages, shellWord } from "../../fleet/index.ts";
import { isDrbdDevice } from "../resources/drbd.ts";
import type { MscsResource } from "../types.ts";
import { type Inspection, onNodes, resourcesOf } from "../validation/facts.ts";
import type { DiskFact, NodeFacts } from "../validation/node-facts.ts";
import { failed, notApplicable, type Outcome, passed, skipped, warned } from "../validation/outcomes.ts";
import { passedWith, type Row, rowsOf } from "../validation/rows.ts";
import type { PairCheck } from "./check.ts";

type Disk = Extract<MscsResource, { type: "filesystem" }>;
type Mount = { node: string; place: string };
type NodeDisk = DiskFact & { node: string };

const row = rowsOf("storage");

export const storageChecks: readonly PairCheck[] = [{ test: storageTests }];

function storageTests({ policy, known }: Inspection): Row[] {
  const rows = resourcesOf(policy).flatMap(({ full, resource: disk }) => {
    if (disk.type !== "filesystem") return [];
    const { device, fs } = disk;
    return [
      ...onNodes(known, (facts) => {
        const found = diskOf(facts, disk);
        const test = (judge: (found: NodeDisk, disk: Disk) => Outcome) =>
          found ? judge({ ...found, node: facts.node }, disk) : say("not-inspected", disk, facts.node);
        return [
          row(`present.${full}`, `${device} is attached`, test(present)),
          row(`fs.${full}`, `The file system on ${device} is ${fs}`, test(fileSystem)),
          row(`fstab.${full}`, `${device} is not mounted at boot`, test(notAtBoot)),
        ];
      }),
      row(`same.${full}`, `Both nodes see the same ${device}`, sameDisk(disk, known)),
      row(`mounted.${full}`, `${device} is mounted only by the pair`, mountedOnce(disk, known)),
    ];
  });
  return rows.length > 0 ? rows : [row("disks", "Shared disks", say("no-disks"))];
}

const sameDiskFix =
  "Attach one disk to both nodes, and use a name that is the same on both, such as /dev/disk/by-id/...";

const say = defineMessages({
  "no-disks": () => notApplicable("No group has a disk."),
  "not-inspected": ({ device }: Disk, node: string) =>
    skipped(`${node} could not inspect ${device}: lsblk or blkid failed or timed out.`),

  present: ({ sizeBytes: size, id }: DiskFact) =>
    passed(`${size === null ? "unknown size" : `${(size / 2 ** 30).toFixed(1)} GiB`}, ${id ?? "no ID"}`),
  "drbd-not-started": () => skipped("DRBD creates the device when its resource starts."),
  absent: ({ device }: Disk, node: string) =>
    failed(
      `${node} does not see ${device}.`,
      "Attach the disk to both nodes (SAN zoning, iSCSI login, or the hypervisor), under the same stable name.",
    ),

  "not-attached": () => skipped("The disk is not attached."),
  "drbd-secondary": () => notApplicable("A DRBD device can be read only while it is the primary."),
  "wrong-fs": ({ device, fs }: Disk, found: string | null) =>
    failed(
      `The disk contains ${found ?? "no file system"}.`,
      found === null
        ? `Check that this is the right device (lsblk -f). Only if the disk is new and has no partitions, run mkfs -t ${shellWord(fs)} ${shellWord(device)} on one node. This erases the disk.`
        : `Set fs: ${found} in the fleet file, or correct the device if this is the wrong disk.`,
      [`${found}`],
    ),

  "not-in-fstab": () => passed("It is not in /etc/fstab."),
  "in-fstab": (node: string) =>
    failed(
      `/etc/fstab of ${node} mounts it.`,
      "Remove its line from /etc/fstab: only Pacemaker may mount a shared disk.",
    ),

  "drbd-copies": () => notApplicable("DRBD keeps a copy on each node."),
  "not-on-both": () => skipped("Both nodes must see the disk for this comparison."),
  "sizes-differ": (a: NodeDisk, b: NodeDisk) =>
    failed(`${a.node} sees ${a.sizeBytes} bytes, ${b.node} sees ${b.sizeBytes}.`, sameDiskFix, ["size"]),
  "no-id": () =>
    warned(
      "The size is the same; the disk has no ID to compare.",
      "Create the file system, because its UUID identifies the disk, or use a disk with a WWN or serial number.",
    ),
  "ids-differ": (a: NodeDisk, b: NodeDisk) =>
    failed(`${a.node} sees ${a.id}, ${b.node} sees ${b.id}.`, sameDiskFix, [`${a.id} ${b.id}`]),

  mounts: (mounts: Mount[]) =>
    passed(mounts.map(({ node, place }) => `${place} on ${node}`).join(", ") || "nowhere"),
  "wrong-mounts": (mounts: Mount[], isOnBoth: boolean) =>
    failed(
      [
        ...(isOnBoth ? ["It is mounted on both nodes at once, which can corrupt its data."] : []),
        ...mounts.map(({ node, place }) => `It is mounted at ${place} on ${node}, outside of Pacemaker.`),
      ],
      "Leave the mount of the group's owner alone. Find out what uses any other mount (fuser -vm). Once nothing does, unmount that one.",
      [...(isOnBoth ? ["both"] : []), ...mounts.map(({ node, place }) => `${node} ${place}`)],
    ),
});

const diskOf = ({ disks }: NodeFacts, { device }: Disk) => disks.find((disk) => disk.device === device);

function present(found: NodeDisk, disk: Disk): Outcome {
  if (found.isPresent) return say("present", found);
  return isDrbdDevice(disk.device) ? say("drbd-not-started") : say("absent", disk, found.node);
}

function fileSystem(found: NodeDisk, disk: Disk): Outcome {
  if (!found.isPresent) return say("not-attached");
  if (found.fs === disk.fs) return passedWith([disk.fs]);
  if (found.fs === null && isDrbdDevice(disk.device)) return say("drbd-secondary");
  return say("wrong-fs", disk, found.fs);
}

/** If both nodes mount the disk at boot, its file system is corrupted. */
function notAtBoot(found: NodeDisk): Outcome {
  return found.isInFstab ? say("in-fstab", found.node) : say("not-in-fstab");
}

function sameDisk(disk: Disk, known: readonly NodeFacts[]): Outcome {
  if (isDrbdDevice(disk.device)) return say("drbd-copies");
  const [a, b] = onNodes(known, (facts) => diskOf(facts, disk)).filter(({ isPresent }) => isPresent);
  if (!a || !b) return say("not-on-both");
  if (a.sizeBytes !== b.sizeBytes) return say("sizes-differ", a, b);
  if (a.id === null || b.id === null) return say("no-id");
  return a.id === b.id ? passedWith([a.id]) : say("ids-differ", a, b);
}

/** Only the group's owner may have the disk mounted, and only at the mount point in the policy. */
function mountedOnce(disk: Disk, known: readonly NodeFacts[]): Outcome {
  const mounts = onNodes(known, (facts) =>
    diskOf(facts, disk)?.mountedAt.map((place) => ({ place, pair: facts.runningPair })),
  );
  const wrong = mounts.filter(({ place, pair }) => place !== disk.mount || pair === null);
  const isOnBoth = new Set(mounts.map(({ node }) => node)).size > 1;
  return isOnBoth || wrong.length > 0 ? say("wrong-mounts", wrong, isOnBoth) : say("mounts", mounts);
}
