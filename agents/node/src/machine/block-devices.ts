/** Finds the block devices below a mounted file system. */
import { statSync } from "node:fs";
import { basename } from "node:path";
import { filesIn, orNull, textOf } from "../base/system-files.ts";

/** The path of each device's `stat` file. None for a file system that doesn't name its devices, such as ZFS. */
export function statFilesOf(mountPoint: string): string[] {
  const number = orNull(() => statSync(mountPoint).dev) ?? 0;
  const [major, minor] = [(number >>> 8) & 0xfff, (number & 0xff) | ((number >>> 12) & 0xfff00)];
  if (major !== 0) return [`/sys/dev/block/${major}:${minor}/stat`];
  // btrfs has an anonymous device number, but lists its devices. The mount names one of them.
  const fileSystems = filesIn("/sys/fs/btrfs").filter((name) => name !== "features");
  if (fileSystems.length === 0) return [];
  const source = basename(sourceOf(mountPoint));
  const isSource = (device: string): boolean =>
    [basename(device), textOf(`${device}/dm/name`).trim()].includes(source);
  const devices = fileSystems
    .map((id) => filesIn(`/sys/fs/btrfs/${id}/devices`).map((name) => `/sys/fs/btrfs/${id}/devices/${name}`))
    .find((list) => source !== "" && list.some(isSource));
  return devices?.map((device) => `${device}/stat`) ?? [];
}

function sourceOf(mountPoint: string): string {
  const mounts = parseMounts(textOf("/proc/self/mountinfo"));
  return mounts.findLast(({ path, type }) => path === mountPoint && type === "btrfs")?.source ?? "";
}

export interface Mount {
  device: string | undefined;
  path: string;
  type: string;
  source: string;
  isWritable: boolean;
}

export function parseMounts(mountinfo: string): Mount[] {
  return mountinfo
    .split("\n")
    .filter(Boolean)
    .map((line) => {
      const [mount = "", superblock = ""] = line.split(" - ");
      const [, , device, , escaped = ""] = mount.split(" ");
      const [type = "", source = "", options = ""] = superblock.split(" ");
      const path = escaped.replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
        String.fromCharCode(Number.parseInt(code, 8)),
      );
      // The agent's sandbox makes most mounts read-only, but not their superblocks.
      return { device, path, type, source, isWritable: options.startsWith("rw") };
    });
}
