/** The programs that resource and fence agents call. Distributions often only recommend their packages. */

import { forAllDistributions, installCommand, type PackageNames } from "@bulkhead/core/fleet";
import {
  type FenceDevice,
  fenceDevicesOf,
  fenceParameters,
  type MissingPrerequisite,
  type MscsPolicy,
  type MscsResource,
  powerFencingFix,
  unfencingText,
} from "@bulkhead/core/mscs";
import { describeFenceAgent, type FenceAgent } from "@bulkhead/pacemaker";
import { execute } from "@bulkhead/runtime";
import type { Machine } from "../machine.ts";

const snmp = { debian: "snmp", redhat: "net-snmp-utils", suse: "net-snmp" };
const packages: Readonly<Record<string, PackageNames>> = {
  modprobe: forAllDistributions("kmod"),
  fuser: forAllDistributions("psmisc"),
  fsck: forAllDistributions("util-linux"),
  setpriv: forAllDistributions("util-linux"),
  bash: forAllDistributions("bash"),
  ip: { debian: "iproute2", redhat: "iproute", suse: "iproute2" },
  ping: { debian: "iputils-ping", redhat: "iputils", suse: "iputils" },
  ipmitool: forAllDistributions("ipmitool"),
  amttool: forAllDistributions("amtterm"),
  sbd: forAllDistributions("sbd"),
  powerman: forAllDistributions("powerman"),
  ssh: { debian: "openssh-client", redhat: "openssh-clients", suse: "openssh-clients" },
  snmpget: snmp,
  snmpset: snmp,
  snmpwalk: snmp,
};

/** The Filesystem agent refuses every action without these, even for a built-in file system. */
const filesystemPrograms = ["modprobe", "fuser", "fsck"];
const programsByType: Partial<Record<MscsResource["type"], readonly string[]>> = {
  filesystem: filesystemPrograms,
  ipAddress: ["ip"],
  postgresql: ["setpriv"],
  replicatedPostgresql: ["setpriv", "bash"],
  messageQueue: ["setpriv"],
  genericApplication: ["setpriv"],
  genericScript: ["setpriv"],
  printSpooler: ["setpriv"],
  timeService: ["setpriv"],
};

type Programs = Pick<Machine, "missing" | "distribution">;

interface Call {
  group: string | null;
  /** The resource or fence agent. Null for a group's gateway check. */
  user: string | null;
  caller: string;
  program: string;
  /** A name to look up in PATH, or an absolute path. */
  path: string;
}

/** Tests override `describe`. */
export async function missingHelperPrograms(
  policy: MscsPolicy,
  { missing, distribution }: Programs,
  describe = (agent: string): Promise<FenceAgent | null> => describeFenceAgent(execute, agent),
): Promise<(MissingPrerequisite & { key: string })[]> {
  const calls = [...resourceCalls(policy), ...gatewayCalls(policy)];
  const agents: FenceAgent[] = [];
  for (const device of fenceDevicesOf(policy.fencing)) {
    const agent = await describe(device.agent);
    if (agent === null) continue;
    agents.push(agent);
    calls.push(...fenceCalls(policy, device, agent));
  }
  const absent = await missing([...new Set(calls.map(({ path }) => path))]);
  const failing = calls.filter(({ path }) => absent.includes(path));
  const fix = `Run: ${installCommand(
    distribution,
    failing.flatMap(({ program }) => packages[program] ?? []),
  )}`;
  const missingItems = failing.map(({ group, user, caller, path }) => ({
    key: JSON.stringify([group, user, path]),
    group,
    text: `${caller} needs ${path}, which is not installed on this node`,
    fix,
  }));
  for (const { name, needsUnfencing } of policy.engine === "made" ? agents : [])
    if (needsUnfencing)
      missingItems.push({ key: name, group: null, text: unfencingText(name), fix: powerFencingFix });
  return missingItems;
}

function gatewayCalls({ groups }: MscsPolicy): Call[] {
  return groups
    .filter(({ gateways }) => gateways !== undefined)
    .map(({ name }) => ({
      group: name,
      user: null,
      caller: `The gateway check of group ${name}`,
      program: "ping",
      path: "ping",
    }));
}

function resourceCalls({ groups }: MscsPolicy): Call[] {
  return groups.flatMap(({ name: group, resources }) =>
    resources.flatMap((resource) => {
      const isStockDisk = resource.type === "ocf" && resource.agent === "ocf:heartbeat:Filesystem";
      const caller = `Resource ${resource.name} of group ${group}`;
      return (isStockDisk ? filesystemPrograms : (programsByType[resource.type] ?? [])).map((program) => ({
        group,
        user: resource.name,
        caller,
        program,
        path: program,
      }));
    }),
  );
}

/**
 * A fence agent has a `NAME_path` parameter for each program that it calls. It calls ssh only if that is
 * enabled.
 */
function fenceCalls({ nodes }: MscsPolicy, device: FenceDevice, { name, defaults }: FenceAgent): Call[] {
  const devices = nodes.map(({ node }) => ({ ...defaults, ...fenceParameters(device, node) }));
  const usesSsh = (values: Record<string, string>): boolean =>
    [values["ssh"], values["secure"]].some((value) => /^(1|yes|on|true)$/i.test(value ?? ""));
  return Object.keys(packages).flatMap((program) => {
    const paths = devices
      .filter((values) => program !== "ssh" || usesSsh(values))
      .flatMap((values) => values[`${program}_path`]?.split(" ", 1) ?? []);
    return [...new Set(paths)].map((path) => ({
      group: null,
      user: name,
      caller: `The fence agent ${name}`,
      program,
      path,
    }));
  });
}
