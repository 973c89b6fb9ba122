/**
 * Runs programs and reads files as the server's user. That shows what the server could read, and an include cannot make
 * root read anything. Child processes do the reading, so the agent never holds a shared disk or waits on a dead one.
 */
import { type Execute, executeOk, runsAsService } from "@bulkhead/runtime";

export function hiddenBySandbox(): string[] {
  return runsAsService() ? ["/home", "/root", "/tmp", "/var/tmp"] : [];
}

/** The arguments of setpriv before a program, or before those of `env`. */
export const becomePostgres: readonly string[] =
  "--reuid postgres --regid postgres --init-groups -- env -C /".split(" ");

export function asPostgres(run: Execute): Execute {
  return (program, args, options) => run("setpriv", [...becomePostgres, program, ...args], options);
}

export function shell(run: Execute, script: string, args: readonly string[]): Promise<string> {
  return executeOk(run, ["sh", "-c", `${script}\nexit 0`, "sh", ...args]);
}

export interface ServerFile {
  path: string;
  /** A directory's text is its listing. Null if it is missing or unreadable. */
  text: string | null;
  mode: number;
  uid: number;
  /** It is on a disk that moves with a group. */
  isShared: boolean;
  /** This node cannot see it now, which does not mean that it is missing. */
  isHidden: boolean;
}

export interface Reader {
  read(path: string): Promise<ServerFile>;
  /** The paths to watch for changes, including all that were read. */
  paths: Set<string>;
}

const readScript = `echo "$(readlink -m -- "$1")"
if [ -r "$1" ] && stat -L -c '%a %u' -- "$1"; then
  if [ -d "$1" ]; then ls -Lp -- "$1"; elif [ -f "$1" ]; then head -c 2000000 -- "$1"; fi
fi`;

export function createReader(run: Execute, directories: { shared: string[]; hidden: string[] }): Reader {
  const paths = new Set<string>();
  const files = new Map<string, ServerFile>();
  async function load(path: string): Promise<ServerFile> {
    const [target = "", status = "", ...lines] = (await shell(run, readScript, [path])).split("\n");
    const [mode = "0", uid] = status.split(" ");
    const isIn = (directory: string) =>
      [path, target].some((item) => `${item}/`.startsWith(directory.replace(/\/*$/, "/")));
    const isHidden = directories.hidden.some(isIn);
    const text = status === "" || isHidden ? null : lines.join("\n");
    return {
      path,
      text,
      mode: Number.parseInt(mode, 8),
      uid: Number(uid),
      isShared: directories.shared.some(isIn),
      isHidden,
    };
  }
  return {
    paths,
    async read(path) {
      const file = files.get(path) ?? (await load(path));
      paths.add(path);
      files.set(path, file);
      return file;
    },
  };
}
