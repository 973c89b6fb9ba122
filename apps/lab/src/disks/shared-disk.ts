/**
 * Shared disks, which both nodes of a pair can access but only one may mount. Each is an ext4 image with multiple mount protection,
 * attached to each node through a separate loop device. The kernel detaches a loop device when its last user closes it, so none
 * outlives the lab. The own disks of a replicated pair work the same way, without that protection.
 */
import { existsSync, readFileSync } from "node:fs";
import { mkdir, open, rename, truncate } from "node:fs/promises";
import { hasBroker } from "../broker.ts";
import { diskImage, type LabPaths } from "../paths.ts";
import { run, runOrThrow } from "../run.ts";
import type { DiskSpec, NodeSpec } from "../topology.ts";
import { until } from "../until.ts";
import { populateDisk } from "./disk-content.ts";

interface AttachedDisk {
  device: string;
  /** Releases the device and waits until it is detached. The peer must not mount the disk before then. */
  release(): Promise<void>;
}

/** A node's shared disks, by name. */
export interface AttachedDisks {
  devices: Record<string, string>;
  release(): Promise<void>;
}

/** A mount point in the fabric's private mount namespace. */
const scratchMount = "/mnt";

/** Attaches the image to a free loop device. */
export async function attachSharedDisk(image: string): Promise<AttachedDisk> {
  const device = (await runOrThrow(["losetup", "--find", "--show", image])).trim();
  const handle = await open(device, "r");
  // The handle keeps the device busy, so this only marks it to be detached on last close.
  await runOrThrow(["losetup", "--detach", device]);
  const attachment = attachmentOf(device);
  return {
    device,
    async release() {
      await handle.close();
      // Another node or lab may take the device as soon as it is free.
      const isDetached = () => attachmentOf(device) !== attachment || null;
      await until(`${device} to be detached`, isDetached, { timeoutMs: 10_000 });
    },
  };
}

/** Attaches all shared disks of a node. Called on every power-on. */
export async function attachDisks(paths: LabPaths, spec: NodeSpec): Promise<AttachedDisks> {
  const devices: Record<string, string> = {};
  const attached: AttachedDisk[] = [];
  for (const disk of availableDisks(spec)) {
    const one = await attachSharedDisk(diskImage(paths, disk.name));
    devices[disk.name] = one.device;
    attached.push(one);
  }
  const release = async () => void (await Promise.all(attached.map((disk) => disk.release())));
  return { devices, release };
}

/** The node's shared disks whose software is installed on this machine. */
function availableDisks(spec: NodeSpec): DiskSpec[] {
  return spec.disks.filter(({ content }) => content !== "mosquitto" || hasBroker());
}

/** Creates the shared disks of these nodes, unless they already exist. */
export async function ensureSharedDisks(paths: LabPaths, nodes: readonly NodeSpec[]): Promise<void> {
  for (const disk of new Set(nodes.flatMap(availableDisks))) await ensureSharedDisk(paths, disk);
}

async function ensureSharedDisk(paths: LabPaths, disk: DiskSpec): Promise<void> {
  const image = diskImage(paths, disk.name);
  // A lab that was just killed may not have detached the image yet.
  const free = async () =>
    (await run(["losetup", "--associated", image])).stdout.trim() === "" ? true : null;
  await until(`the shared disk ${disk.name} to be free`, free, { timeoutMs: 15_000 });
  if (existsSync(image)) return;
  const draft = `${image}.new`;
  await mkdir(`${paths.data}/lab`, { recursive: true });
  await (await open(draft, "w", 0o600)).close();
  await truncate(draft, disk.sizeBytes);
  const protection = disk.mount === undefined ? ["-O", "mmp"] : [];
  const options = "lazy_itable_init=1,mmp_update_interval=1";
  await runOrThrow(["mkfs.ext4", "-q", "-F", ...protection, "-E", options, draft]);
  const attached = await attachSharedDisk(draft);
  try {
    await runOrThrow(["mount", "-t", "ext4", attached.device, scratchMount]);
    await populateDisk(disk.content, scratchMount);
    await runOrThrow(["umount", scratchMount]);
  } finally {
    await run(["umount", scratchMount]);
    await attached.release();
  }
  await rename(draft, image);
}

/** Identifies the current use of a loop device, by its file and, since Linux 5.15, a sequence number. */
function attachmentOf(device: string): string {
  const read = (name: string): string => {
    try {
      return readFileSync(`/sys/block/${device.replace("/dev/", "")}/${name}`, "utf8");
    } catch {
      return "";
    }
  };
  return read("loop/backing_file") + read("diskseq");
}
