/**
 * Collects facts about the disks of `filesystem` resources and about the fence devices, as seen from this
 * node.
 */

import {
  type DiskFact,
  type FenceDevice,
  type FencingFact,
  fenceAgentError,
  fenceDevicesOf,
  fenceParameters,
  type MscsPolicy,
  statusInput,
} from "@bulkhead/core/mscs";
import { secretsUsedBy } from "@bulkhead/core/secrets";
import { type Execute, readTextOrEmpty, unsandboxed } from "@bulkhead/runtime";

/** Longer than the fence agents' own 20 s timeout, so that they can report it themselves. */
const fenceMs = 30_000;
const diskMs = 20_000;
/** The meaningful exit codes of lsblk and blkid. Any other error says nothing about the disk. */
const noSuchDevice = 32;
const noSignature = 2;

/** An entry in the output of `lsblk --json`. */
interface LsblkDevice {
  size: number;
  wwn: string | null;
  serial: string | null;
  uuid: string | null;
  fstype: string | null;
  mountpoints: (string | null)[];
}
const columns = "SIZE,WWN,SERIAL,UUID,FSTYPE,MOUNTPOINTS";

/** Leaves out a disk that could not be inspected, so that it is reported as neither missing nor empty. */
export async function diskFacts(run: Execute, policy: MscsPolicy): Promise<DiskFact[]> {
  const devices = policy.groups.flatMap((group) =>
    group.resources.flatMap((item) => (item.type === "filesystem" ? [item.device] : [])),
  );
  const fstab = await readTextOrEmpty("/etc/fstab");
  const facts = await Promise.all([...new Set(devices)].map((device) => diskFact(run, device, fstab)));
  return facts.filter((fact) => fact !== null);
}

async function diskFact(run: Execute, device: string, fstab: string): Promise<DiskFact | null> {
  const args = ["--json", "--bytes", "--nodeps", "--output", columns, "--", device];
  const done = await unsandboxed(run)("lsblk", args, { timeoutMs: diskMs }).catch(() => null);
  if (done?.code !== 0 && done?.code !== noSuchDevice) return null;
  const [disk] =
    done.code === 0 ? (JSON.parse(done.stdout) as { blockdevices: LsblkDevice[] }).blockdevices : [];
  if (disk === undefined)
    return { device, isPresent: false, sizeBytes: null, id: null, fs: null, mountedAt: [], isInFstab: false };
  // udev's data may be stale or missing, so let blkid read the disk directly.
  const probed = await probe(run, device);
  if (probed === null) return null;
  const uuid = probed["UUID"] ?? disk.uuid ?? null;
  return {
    device,
    isPresent: true,
    sizeBytes: disk.size,
    id: disk.wwn ?? disk.serial ?? uuid,
    fs: probed["TYPE"] ?? disk.fstype ?? null,
    mountedAt: disk.mountpoints.filter((place) => place !== null),
    isInFstab: isInFstab(fstab, [device, ...(uuid === null ? [] : [`UUID=${uuid}`])]),
  };
}

async function probe(run: Execute, device: string): Promise<Record<string, string> | null> {
  const done = await unsandboxed(run)("blkid", ["-p", "-o", "export", device], { timeoutMs: diskMs }).catch(
    () => null,
  );
  if (done?.code !== 0 && done?.code !== noSignature) return null;
  const lines = done.stdout.split("\n").filter((line) => line.includes("="));
  const pairs = lines.map((line): [string, string] => {
    const at = line.indexOf("=");
    return [line.slice(0, at), line.slice(at + 1)];
  });
  return Object.fromEntries(pairs);
}

/** `noauto` lines do not mount at boot. */
export function isInFstab(fstab: string, names: readonly string[]): boolean {
  return fstab.split("\n").some((line) => {
    const [what = "", , , options = ""] = line.trim().split(/\s+/);
    return names.includes(what) && !options.split(",").includes("noauto");
  });
}

const missingSecretText = (node: string) =>
  `The fence device for ${node} was not tested because nodes receive its secret only with the deployment. Validate again afterward.`;

/**
 * Queries each fence device for its node's power state. This uses the same call as fencing, but changes
 * nothing.
 */
export async function fencingFacts(run: Execute, policy: MscsPolicy): Promise<FencingFact[] | null> {
  if (policy.fencing === null) return null;
  const devices = fenceDevicesOf(policy.fencing);
  return Promise.all(
    devices.flatMap((device) =>
      policy.nodes.map(async ({ node }) => {
        const fact = await queryDevice(run, device, node);
        return devices.length > 1 ? { ...fact, said: `${fact.said} (${device.agent})` } : fact;
      }),
    ),
  );
}

export async function queryDevice(run: Execute, device: FenceDevice, node: string): Promise<FencingFact> {
  const parameters = fenceParameters(device, node);
  // Logging in with the unresolved secret reference as the password could lock the device.
  if (secretsUsedBy({ parameters }).length > 0)
    return { target: node, works: null, said: missingSecretText(node) };
  const done = await unsandboxed(run)(`/usr/sbin/${device.agent}`, [], {
    stdin: statusInput(parameters, node),
    timeoutMs: fenceMs,
  }).catch((error: unknown) => ({ code: null, stdout: "", stderr: String(error) }));
  // Fence agents exit with 0 for "on" and 2 for "off".
  if (done.code === 0 || done.code === 2)
    return { target: node, works: true, isOff: done.code === 2, said: done.code === 0 ? "on" : "off" };
  const silent = done.code === null ? `no response within ${fenceMs / 1000} s` : `exit ${done.code}`;
  return {
    target: node,
    works: false,
    said: fenceAgentError(done.stderr) || fenceAgentError(done.stdout) || silent,
  };
}
