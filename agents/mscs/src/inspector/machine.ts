/** Collects facts about the machine: operating system, programs, resource agents and units. Read-only. */

import { lstat } from "node:fs/promises";
import { machine, release } from "node:os";
import { type Distribution, extractVersion, installCommand, type Requirement } from "@bulkhead/core/fleet";
import {
  agentName,
  type CibModel,
  type NodeFacts,
  type ProgramFact,
  primitivesOf,
  type SystemFacts,
  unguardedAgent,
} from "@bulkhead/core/mscs";
import {
  type Execute,
  execute,
  missingPrograms,
  readTextOrEmpty,
  thisDistribution,
  unsandboxed,
} from "@bulkhead/runtime";

/** Access to the machine, which tests override. */
export interface Machine {
  distribution: Distribution;
  /** Returns the programs (names or absolute paths) that are not installed. */
  missing(programs: readonly string[]): Promise<string[]>;
  hasFile(path: string, isExecutable: boolean): Promise<boolean>;
  hasUser(name: string): Promise<boolean>;
  /** Returns an empty string if the file does not exist. */
  text(path: string): Promise<string>;
}

export const thisMachine: Machine = {
  distribution: thisDistribution(),
  missing: missingPrograms,
  async hasFile(path, isExecutable) {
    if (!isExecutable) return (await lstat(path).catch(() => null)) !== null;
    if (await isProgram(path)) return true;
    // Scripts may be in home directories, which the agent's sandbox hides.
    return (await unsandboxed(execute)("test", ["-x", path])).code === 0;
  },
  hasUser: async (name) => (await execute("id", ["-u", name])).code === 0,
  text: readTextOrEmpty,
};

const isProgram = async (path: string): Promise<boolean> => (await missingPrograms([path])).length === 0;

export const installHint = (need: Requirement): string => installCommand(thisDistribution(), [need]);

export interface Inspector {
  run: Execute;
  nowMs(): number;
}

export const pairPrograms = [
  "corosync",
  "corosync-qdevice",
  "pacemakerd",
  "crm_mon",
  "cibadmin",
  "crm_resource",
] as const;

export async function systemFacts({ run, nowMs }: Inspector): Promise<SystemFacts> {
  const [release_, machineId, kept] = await Promise.all([
    readTextOrEmpty("/etc/os-release"),
    readTextOrEmpty("/etc/machine-id"),
    firstOutputLine(run, "timedatectl", ["show", "-p", "NTPSynchronized", "--value"]),
  ]);
  const value = (name: string) => new RegExp(`^${name}="?([^"\\n]*)"?$`, "m").exec(release_)?.[1] ?? "";
  return {
    os: `${value("ID")} ${value("VERSION_ID")}`.trim(),
    kernel: release(),
    architecture: machine(),
    machineId: machineId.trim(),
    isClockKept: kept === "yes" ? true : kept === "no" ? false : null,
    // Read the clock last, so that it is close to the time of the response.
    clockMs: nowMs(),
  };
}

export async function programFacts(run: Execute, names: readonly string[]): Promise<ProgramFact[]> {
  const missing = new Set(await missingPrograms([...names]));
  return Promise.all(
    names.map(async (name) => ({ name, version: missing.has(name) ? null : await versionOf(run, name) })),
  );
}

/** Returns `unknown` if the program exists but does not print a version. */
export async function versionOf(run: Execute, program: string): Promise<string> {
  const flag = program.startsWith("corosync") ? "-v" : "--version";
  const done = await run(program, [flag], { timeoutMs: 5_000 }).catch(() => null);
  return extractVersion(`${done?.stdout ?? ""}\n${done?.stderr ?? ""}`) ?? "unknown";
}

/** Checks each distinct agent in the configuration. Bulkhead's agents for disks and NFS shares call the stock ones. */
export async function agentFacts(run: Execute, model: CibModel): Promise<NodeFacts["agents"]> {
  const primitives = [...model.fencing, ...primitivesOf(model)];
  const names = new Set(primitives.map(({ agent }) => agentName(unguardedAgent(agent))));
  return Promise.all(
    [...names].sort().map(async (agent) => ({ agent, isInstalled: await isInstalled(run, agent) })),
  );
}

async function isInstalled(run: Execute, agent: string): Promise<boolean> {
  const [kind = "", first = "", second = ""] = agent.split(":");
  if (kind === "ocf") return isProgram(`/usr/lib/ocf/resource.d/${first}/${second}`);
  if (kind === "stonith") return isProgram(`/usr/sbin/${first}`);
  if (kind !== "systemd" && (await isProgram(`/etc/init.d/${first}`))) return true;
  if (kind === "lsb") return false;
  const done = await run("systemctl", ["cat", "--", first], { timeoutMs: 5_000 }).catch(() => null);
  return done?.code === 0;
}

/** Reports which of the given units start at boot. Returns null if the machine has no systemd. */
export async function bootUnits(run: Execute, units: readonly string[]): Promise<NodeFacts["bootUnits"]> {
  if ((await missingPrograms(["systemctl"])).length > 0) return null;
  const states = await Promise.all(
    units.map(async (unit) => ({
      unit,
      state: await firstOutputLine(run, "systemctl", ["is-enabled", unit]),
    })),
  );
  return states
    .filter(({ state }) => state === "enabled" || state === "disabled" || state === "static")
    .map(({ unit, state }) => ({ unit, isEnabled: state === "enabled" }));
}

/** The first line of a program's output, regardless of its exit code. Empty if it cannot be run. */
export async function firstOutputLine(
  run: Execute,
  program: string,
  args: readonly string[],
): Promise<string> {
  const done = await run(program, args, { timeoutMs: 5_000 }).catch(() => null);
  return done?.stdout.split("\n", 1)[0]?.trim() ?? "";
}
