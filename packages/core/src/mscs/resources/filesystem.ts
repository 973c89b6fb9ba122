/** The Physical Disk resource type. */
import { defaultsTo, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

const parameters = { device: "device", mount: "directory", fs: "fstype", options: "options" };

export const filesystem = defineResourceType({
  type: "filesystem",
  title: "Physical Disk",
  help: "A file system on a disk that both nodes can reach. Only one of them mounts it at a time.",
  fields: [
    {
      name: "device",
      title: "Device",
      help: "The block device, by a path that is the same on both nodes, for example under /dev/disk/by-id.",
      kind: "path",
      ...required,
    },
    {
      name: "mount",
      title: "Mount point",
      help: "The directory where the file system is mounted. It is created if it does not exist.",
      kind: "path",
      ...required,
    },
    {
      name: "fs",
      title: "File system",
      help: "The type of the file system.",
      kind: "choice",
      choices: ["ext4", "xfs", "btrfs", "ext3"],
      ...defaultsTo("ext4"),
    },
    {
      name: "options",
      title: "Mount options",
      help: "Options for mount -o, such as noatime. Leave empty for the defaults.",
      kind: "text",
      pattern: { source: "^[A-Za-z0-9_,=.:/-]{0,512}$", says: "expected mount options separated by commas" },
      values: "mount options, separated by commas",
      ...defaultsTo(""),
    },
    {
      name: "quickMount",
      title: "Quick mount",
      help: "Recommended. Bulkhead's own resource agent mounts the disk, which speeds up moves and failovers. Changing this restarts the group.",
      kind: "flag",
      // Pacemaker restarts a resource whose agent changes, so an update must not enable this.
      ...defaultsTo(false),
      isSparse: true,
    },
  ],
  requires: [],
  holdsSharedDisk: true,
  // The quick check detects a file system that has become read-only. Until it does, acknowledged writes can
  // be lost.
  defaults: { pendingTimeoutS: 60, looksAliveS: 2, isAliveS: 60 },
  isAliveLevel: 10,
  monitorTimeoutS: 40,
  agent: { provider: "heartbeat", type: "Filesystem", parameters },
  optionalAgent: { flag: "quickMount", provider: "bulkhead", type: "disk", parameters },
  example: { device: "/dev/sdb", mount: "/srv", fs: "xfs", options: "noatime" },
  summary: ({ device, mount }) => `${device} on ${mount}`,
});
