/**
 * Checks paths and file system types as Pacemaker's agents see them, using one process outside the agent's
 * sandbox.
 */
import { type Execute, executeOk, unsandboxed } from "@bulkhead/runtime";

interface PathFact {
  isDirectory: boolean;
  isExecutable: boolean;
  uid: number;
  /** The device number of the file system that contains it. */
  device: number;
  /** The content of PG_VERSION in this directory, or null if there is none. */
  postgresVersion: string | null;
}

export interface Survey {
  /** Only the paths that exist. */
  paths: Map<string, PathFact>;
  /** File system types that the kernel neither has nor can load. */
  unsupported: string[];
}

/**
 * An absolute path is a file, and anything else a file system type. Prints a line for each argument, and then one for each file
 * that exists. This runs all day, so one `stat` reads them all.
 */
const script = `for it; do
  case $it in
    /*) if [ -f "$it/PG_VERSION" ]; then echo $(head -c 16 -- "$it/PG_VERSION"); else echo; fi ;;
    *) grep -qw -- "$it" /proc/filesystems || modprobe -qn -- "fs-$it" 2>/dev/null; echo $? ;;
  esac
done
stat -L -c '%f %u %d|%n' -- "$@" 2>/dev/null || [ $? = 1 ]`;

export async function survey(
  run: Execute,
  paths: readonly string[],
  types: readonly string[],
): Promise<Survey> {
  const all = [...paths, ...types];
  const text = all.length === 0 ? "" : await executeOk(unsandboxed(run), ["sh", "-c", script, "sh", ...all]);
  const lines = text.split("\n");
  const stats = new Map(
    [...text.matchAll(/^(\w+ \d+ \d+)\|([^\n]*)/gm)].map(([, stat, path]) => [path, stat]),
  );
  return {
    paths: new Map(
      paths.flatMap((path, index) => {
        const stat = stats.get(path);
        return stat ? [[path, readFact(stat, lines[index] || null)] as const] : [];
      }),
    ),
    unsupported: types.filter((_, index) => lines[paths.length + index] !== "0"),
  };
}

function readFact(stat: string, postgresVersion: string | null): PathFact {
  const [hex = "", uid, device] = stat.split(" ");
  const mode = Number.parseInt(hex, 16);
  const isDirectory = (mode & 0o170000) === 0o040000;
  return {
    isDirectory,
    isExecutable: !isDirectory && (mode & 0o111) !== 0,
    uid: Number(uid),
    device: Number(device),
    postgresVersion,
  };
}
