/**
 * What the resources of a policy need on this node: programs, units of systemd, users, scripts. Found missing only when the
 * engine starts the resource, it would cost the whole group a failover or its service; so it is looked for first.
 */
import { lstat, readFile } from "node:fs/promises";
import { type Distribution, installCommand, type PackageNames } from "@bulkhead/core/fleet";
import {
  type Lack,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  resourceType,
  withDependencies,
} from "@bulkhead/core/mscs";
import { execute, missingPrograms, thisDistribution } from "@bulkhead/pacemaker";
import { outside } from "../outside-sandbox.ts";

/** What tests replace. */
export interface Machine {
  distribution: Distribution;
  /** Those of the programs (names, or absolute paths) that are not installed. */
  missing(programs: readonly string[]): Promise<string[]>;
  hasFile(path: string, isExecutable: boolean): Promise<boolean>;
  hasUser(name: string): Promise<boolean>;
  /** Empty if there is no such file. */
  text(path: string): Promise<string>;
}

export const thisMachine: Machine = {
  distribution: thisDistribution(),
  missing: missingPrograms,
  async hasFile(path, isExecutable) {
    if (!isExecutable) return (await lstat(path).catch(() => null)) !== null;
    if ((await missingPrograms([path])).length === 0) return true;
    // Scripts may lie in home directories, which the agent's own service does not see.
    return (await outside(execute)("test", ["-x", path])).code === 0;
  },
  hasUser: async (name) => (await execute("id", ["-u", name])).code === 0,
  text: (path) => readFile(path, "utf8").catch(() => ""),
};

/** Pacemaker starts units over it. */
const busSocket = "/run/dbus/system_bus_socket";
const unitDirectories = [
  "/etc/systemd/system",
  "/run/systemd/system",
  "/usr/lib/systemd/system",
  "/lib/systemd/system",
];
const sambaConfiguration = "/etc/samba/smb.conf";
/** Where `ocf:bulkhead:smb-share` puts the shares, and where the stock agent of adopted pairs does. */
const sambaIncludes = {
  made: "/run/bulkhead-samba/shares.conf",
  adopted: "/etc/samba/conf.d/pacemaker-includes.conf",
};

/** A program that a resource needs, and units that must not run beside the resource. */
interface Program {
  program: string;
  packages: PackageNames;
  rivals: readonly string[];
}

/** What a resource lacks, as the rest of a sentence that begins with the resource. */
type Missing = Pick<Lack, "text" | "fix">;

/** Rejects with all that is missing: which resource needs it, and what to do. */
export async function checkResources(policy: MscsPolicy, machine: Machine = thisMachine): Promise<void> {
  refuse(await resourceLacks(policy, machine));
}

/** Throws unless nothing is lacking. A fix that serves several lacks comes once, at the end. */
export function refuse(lacks: readonly Lack[]): void {
  const fixes = lacks.map(({ fix }) => fix);
  const shared = new Set(fixes.filter((fix, index) => fixes.indexOf(fix) < index));
  const sentences = [
    ...lacks.flatMap(({ text, fix }) => (shared.has(fix) ? [text] : [text, fix])),
    ...shared,
  ];
  if (sentences.length > 0) throw new Error(`${sentences.join(". ")}.`);
}

export async function resourceLacks(policy: MscsPolicy, machine: Machine): Promise<Lack[]> {
  const found: { group: string; text: string; fix: string | null }[] = [];
  const programs: Program[] = [];
  for (const group of policy.groups) {
    for (const resource of group.resources) {
      const program = programOf(resource, machine.distribution);
      const isMissing = program !== null && (await machine.missing([program.program])).length > 0;
      if (isMissing) programs.push(program);
      const lack = isMissing
        ? { text: `needs ${program.program}, which is not on this node`, fix: null }
        : await otherLack(resource, { group, engine: policy.engine, machine });
      const subject = `Resource ${resource.name} of group ${group.name}`;
      if (lack !== null) found.push({ group: group.name, text: `${subject} ${lack.text}`, fix: lack.fix });
    }
  }
  return found.map((lack) => ({ ...lack, fix: lack.fix ?? installing(programs, machine.distribution) }));
}

/** The commands for all that is missing, in one line. */
function installing(programs: readonly Program[], distribution: Distribution): string {
  const needs = programs.map(({ packages }) => packages);
  const units = [...new Set(programs.flatMap(({ rivals }) => rivals))].join(" ");
  const disabling = units === "" ? "" : ` && systemctl disable --now ${units}`;
  return `Run "${installCommand(distribution, needs)}${disabling}"`;
}

interface Place {
  group: MscsGroup;
  engine: MscsPolicy["engine"];
  machine: Machine;
}

async function otherLack(resource: MscsResource, { group, engine, machine }: Place): Promise<Missing | null> {
  if (resource.type === "genericService") return unitLack(resource.unit, machine);
  if (resource.type === "smbShare") return sambaLack(sambaIncludes[engine], machine);
  if (resource.type !== "genericApplication" && resource.type !== "genericScript") return null;
  if (!(await machine.hasUser(resource.user)))
    return {
      text: `runs as ${resource.user}, and this node has no such user`,
      fix: "Make that user on both nodes, or correct the fleet file",
    };
  if (resource.type === "genericApplication" || isOnDisk(resource, group)) return null;
  return (await machine.hasFile(resource.script, true))
    ? null
    : {
        text: `runs ${resource.script}, which is not an executable file on this node`,
        fix: "Put it on both nodes, or let the resource depend on the disk that holds it",
      };
}

async function sambaLack(include: string, machine: Machine): Promise<Missing | null> {
  return (await machine.text(sambaConfiguration)).includes(include)
    ? null
    : {
        text: `is not seen by the Samba server of this node`,
        fix: `Run "echo include = ${include} >> ${sambaConfiguration} && systemctl enable --now ${machine.distribution.units.samba}"; it runs on both nodes all the time`,
      };
}

function programOf(resource: MscsResource, { units }: Distribution): Program | null {
  const { program, rivalUnits } = resourceType(resource.type);
  const needed = program?.(resource) ?? null;
  return needed && { ...needed, rivals: rivalUnits?.(resource, units) ?? [] };
}

async function unitLack(unit: string, machine: Machine): Promise<Missing | null> {
  if (!(await machine.hasFile(busSocket, false)))
    return {
      text: `is a unit of systemd, and systemd's D-Bus (${busSocket}) is not on this node`,
      fix: "Make it a genericApplication or a genericScript, or run systemd here",
    };
  const file = unit.includes(".") ? unit : `${unit}.service`;
  // An instance has the file of its template.
  const names = [file, file.replace(/@[^.]+\./, "@.")];
  for (const directory of unitDirectories)
    for (const name of names) if (await machine.hasFile(`${directory}/${name}`, false)) return null;
  return {
    text: `is the unit ${file}, which this node does not have`,
    fix: "Install what brings it on both nodes, or correct the fleet file",
  };
}

/** The script may lie on a disk that is mounted only while the group is here. */
function isOnDisk(resource: MscsResource, group: MscsGroup): boolean {
  const below = withDependencies(group, resource.name);
  return group.resources.some(
    ({ name, type }) => below.includes(name) && (type === "filesystem" || type === "ocf"),
  );
}
