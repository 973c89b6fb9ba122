/**
 * Checks that this node has the programs, systemd units, users and scripts that a policy's resources need.
 * Discovering a missing one at start time would cause a failover or an outage of the whole group.
 */
import {
  appendCommand,
  type Distribution,
  installCommand,
  type PackageNames,
  shellLine,
  shellWord,
} from "@bulkhead/core/fleet";
import {
  type MissingPrerequisite,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  resourceType,
  unitDirectories,
  unitFile,
  withDependencies,
} from "@bulkhead/core/mscs";
import type { Machine } from "../machine.ts";

/** Pacemaker starts systemd units through this socket. */
const busSocket = "/run/dbus/system_bus_socket";
const sambaConfiguration = "/etc/samba/smb.conf";
/**
 * The include file written by `ocf:bulkhead:smb-share`, and the one written by the stock agent in adopted
 * pairs.
 */
const sambaIncludes = {
  made: "/run/bulkhead-samba/shares.conf",
  adopted: "/etc/samba/conf.d/pacemaker-includes.conf",
};

/** A program that a resource needs, and the units that must not run alongside the resource. */
interface Program {
  program: string;
  packages: PackageNames;
  conflictingUnits: readonly string[];
}

/** A missing prerequisite. `text` completes a sentence whose subject is the resource. */
type Missing = Pick<MissingPrerequisite, "text" | "fix">;

export async function missingForResources(
  policy: MscsPolicy,
  machine: Machine,
): Promise<MissingPrerequisite[]> {
  const found: { group: string; text: string; fix: string | null }[] = [];
  const programs: Program[] = [];
  for (const group of policy.groups) {
    for (const resource of group.resources) {
      const program = programOf(resource, machine.distribution);
      const isMissing = program !== null && (await machine.missing([program.program])).length > 0;
      if (isMissing) programs.push(program);
      const item = isMissing
        ? { text: `needs ${program.program}, which is not installed on this node`, fix: null }
        : await checkResource(resource, { group, engine: policy.engine, machine });
      const subject = `Resource ${resource.name} of group ${group.name}`;
      if (item !== null) found.push({ group: group.name, text: `${subject} ${item.text}`, fix: item.fix });
    }
  }
  return found.map((item) => ({ ...item, fix: item.fix ?? installHint(programs, machine.distribution) }));
}

/** One command installs all missing programs. */
function installHint(programs: readonly Program[], distribution: Distribution): string {
  const needs = programs.map(({ packages }) => packages);
  const units = [...new Set(programs.flatMap(({ conflictingUnits: rivals }) => rivals))];
  const install = `Run "${installCommand(distribution, needs)}"`;
  if (units.length === 0) return install;
  return `${install}. The packages start their own units. Unless those already served something else, run "systemctl disable --now ${shellLine(units)}"`;
}

interface ResourceContext {
  group: MscsGroup;
  engine: MscsPolicy["engine"];
  machine: Machine;
}

async function checkResource(
  resource: MscsResource,
  { group, engine, machine }: ResourceContext,
): Promise<Missing | null> {
  if (resource.type === "genericService") return checkService(resource, machine);
  if (resource.type === "smbShare") return checkSambaInclude(sambaIncludes[engine], machine);
  if (resource.type !== "genericApplication" && resource.type !== "genericScript") return null;
  if (!(await machine.hasUser(resource.user)))
    return {
      text: `runs as user ${resource.user}, which does not exist on this node`,
      fix: "Create the user on both nodes, or correct the fleet file",
    };
  if (resource.type === "genericApplication" || isOnDisk(resource, group)) return null;
  return (await machine.hasFile(resource.script, true))
    ? null
    : {
        text: `runs ${resource.script}, which is not an executable file on this node`,
        fix: "Copy it to both nodes, or make the resource depend on the disk that contains it",
      };
}

async function checkSambaInclude(include: string, machine: Machine): Promise<Missing | null> {
  return (await machine.text(sambaConfiguration)).includes(include)
    ? null
    : {
        text: `is not included in this node's Samba configuration`,
        fix: `Run "${appendCommand([`include = ${include}`], sambaConfiguration)} && systemctl enable --now ${shellWord(machine.distribution.units.samba)}". Samba must always be running on both nodes`,
      };
}

function programOf(resource: MscsResource, { units }: Distribution): Program | null {
  const { program, conflictingUnits: rivalUnits } = resourceType(resource.type);
  const needed = program?.(resource) ?? null;
  return needed && { ...needed, conflictingUnits: rivalUnits?.(resource, units) ?? [] };
}

async function checkService(
  { unit, manager = "systemd" }: Extract<MscsResource, { type: "genericService" }>,
  machine: Machine,
): Promise<Missing | null> {
  const script = `/etc/init.d/${unit}`;
  if (manager !== "systemd" && (await machine.hasFile(script, true))) return null;
  if (manager !== "lsb") return checkUnit(unit, machine);
  return {
    text: `runs ${script}, which is not an executable file on this node`,
    fix: "Install the package that provides it on both nodes, or correct the fleet file",
  };
}

async function checkUnit(unit: string, machine: Machine): Promise<Missing | null> {
  if (!(await machine.hasFile(busSocket, false)))
    return {
      text: `is a systemd unit, but the D-Bus socket (${busSocket}) is missing on this node`,
      fix: "Change its type to genericApplication or genericScript, or run systemd on this node",
    };
  const file = unitFile(unit);
  // A unit instance uses its template's file.
  const names = [file, file.replace(/@[^.]+\./, "@.")];
  for (const directory of unitDirectories)
    for (const name of names) if (await machine.hasFile(`${directory}/${name}`, false)) return null;
  return {
    text: `uses the unit ${file}, which is not installed on this node`,
    fix: "Install the package that provides it on both nodes, or correct the fleet file",
  };
}

/** The script may be on a disk that is mounted only while the group runs on this node. */
function isOnDisk(resource: MscsResource, group: MscsGroup): boolean {
  const below = withDependencies(group, resource.name);
  return group.resources.some(
    ({ name, type }) => below.includes(name) && (type === "filesystem" || type === "ocf"),
  );
}
