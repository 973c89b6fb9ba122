/** The files, programs and user that a resource needs on a node besides its agent. */

import { shellWord } from "@bulkhead/core/fleet";
import { isDrbdDevice, type MscsResource } from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime";

export interface Prerequisites {
  /** Names in PATH, or absolute paths. */
  programs?: string[];
  files?: string[];
  /** Paths in its arguments, which it may create itself. */
  mentions?: string[];
  user?: string;
  /** The directory that it writes to, if that is known. */
  data?: string;
  /** Set if its systemd unit cannot be started at all. */
  unitFault?: { text: string; fix: string };
}

export async function prerequisitesOf(resource: MscsResource, run: Execute): Promise<Prerequisites> {
  switch (resource.type) {
    case "filesystem":
      // In an adopted pair, the device may be a label or an NFS export. A DRBD device exists only while its resource runs.
      return {
        files: resource.device.startsWith("/") && !isDrbdDevice(resource.device) ? [resource.device] : [],
      };
    case "ipAddress":
      return { files: resource.interface === null ? [] : [`/sys/class/net/${resource.interface}`] };
    case "postgresql":
      return {
        programs: ["postgres", "pg_ctl", "psql", "pg_isready"].map(
          (name) => `${resource.binDir ?? "/usr/bin"}/${name}`,
        ),
        files: optionalPath(resource.configFile),
        user: "postgres",
        data: resource.dataDir,
      };
    case "messageQueue":
      return { user: resource.broker, data: resource.dataDir };
    case "genericApplication":
      return {
        ...commandPrerequisites(resource.command),
        files: [resource.directory],
        user: resource.user,
        data: resource.directory,
      };
    case "genericScript":
      return { user: resource.user };
    case "genericService":
      return resource.manager === undefined ? unitPrerequisites(resource.unit, run) : {};
    case "timeService":
      return { files: optionalPath(resource.config) };
    case "networkName":
      return { files: resource.update === "dns" ? optionalPath(resource.keyFile) : [] };
    case "ocf":
      return { mentions: Object.values(resource.parameters ?? {}).filter(isPersistentPath) };
    default:
      return {};
  }
}

function optionalPath(path: string | null | undefined): string[] {
  return path ? [path] : [];
}

/** Runtime files and logs exist only where the resource has run. */
function isPersistentPath(word: string): boolean {
  return (
    /^\/[\w.@+/-]+$/.test(word) &&
    !/^\/(run|tmp|dev|proc|var\/(run|tmp|log|lock))\/|\.(pid|log|sock)$/.test(word)
  );
}

/** A first word with quotes, variables or a relative path is left to the shell. */
function commandPrerequisites(command: string): Prerequisites {
  const [program = "", ...words] = command.trim().split(/\s+/);
  return {
    programs: /^(\/[\w.@+/-]+|[\w.+-]+)$/.test(program) ? [program] : [],
    mentions: words.map((word) => word.replace(/^-[\w-]+=/, "")).filter(isPersistentPath),
  };
}

async function unitPrerequisites(unit: string, run: Execute): Promise<Prerequisites> {
  const properties = "LoadState,User,DynamicUser,ExecStart,EnvironmentFiles,RootDirectory,RootImage";
  const done = await run("systemctl", ["show", `--property=${properties}`, "--", unit]).catch(() => null);
  const values = (pattern: RegExp): string[] =>
    [...(done?.stdout ?? "").matchAll(pattern)].map(([, value = ""]) => value);
  const [state] = values(/^LoadState=(masked|bad-setting|error)$/gm);
  if (state === "masked")
    return {
      unitFault: {
        text: `uses the unit ${unit}, which is masked`,
        fix: `Run: systemctl unmask ${shellWord(unit)}`,
      },
    };
  if (state !== undefined)
    return {
      unitFault: {
        text: `uses the unit ${unit}, which systemd cannot load`,
        fix: `For details, run: systemctl status ${shellWord(unit)}`,
      },
    };
  const [user] = values(/^DynamicUser=(yes)$/gm).length > 0 ? [] : values(/^User=([^\d\n].*)$/gm);
  const [line] =
    values(/^Root(?:Directory|Image)=(.+)$/gm).length > 0
      ? []
      : values(/^ExecStart=\{ path=(\S+ ; argv\[\]=.*?) ; ignore_errors=no/gm);
  return {
    ...(line === undefined ? {} : commandPrerequisites(line.replace(/ ; argv\[\]=\S*/, ""))),
    files: values(/^EnvironmentFiles=(\/[^*?[\s]+) \(ignore_errors=no\)$/gm),
    ...(user === undefined ? {} : { user }),
  };
}
