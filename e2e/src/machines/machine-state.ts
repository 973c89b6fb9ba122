/** Captures a machine's state as comparable lines: the files written to its disk, its systemd units and its network configuration. */
import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { inNode, labData } from "../system.ts";

/** Ignored paths: files that every running machine writes, and the SysV links that `systemctl` maintains (units are compared instead). */
const ignoredPaths =
  /^\/(var\/(log|cache|tmp|lib\/(systemd|nginx|apt|dpkg|private))\/|etc\/(\.pwd\.lock|rc\w\.d\/))/;

const live = `
systemctl list-unit-files --no-legend --no-pager | awk '{ print "unit", $1, $2 }'
systemctl list-units --type=service --state=running,activating,failed --plain --no-legend --no-pager | awk '{ print "service", $1, $3 }'
find /etc ! -type d ! -path '/etc/rc?.d/*' ! -name .pwd.lock | sed 's/^/there /'
find /run -mindepth 1 -maxdepth 1 ! -empty | sed 's/^/file /'
nft list ruleset | sed 's/^/nft /'
ip -o addr | sed 's/ valid_lft.*//; s/^[0-9]*: /address /'
ip -o link | sed 's/^[0-9]*: /link /; s/@if[0-9]*//'
ip maddr | sed 's/^[0-9]*:[[:space:]]*/groups of /'
{ ip route show table all; ip -6 route show table all; ip rule; } | sed 's/^/route /'
sysctl -a 2>/dev/null | grep -E '^net\\.ipv[46]\\.(conf|neigh|ip_|tcp_)' | sed 's/^/setting /'
`;

/** A lab node's disk is an overlay that holds only its differences from the base system (docs/internals/lab.md), so this list is short. */
function changedFiles(node: string, system: string): string[] {
  const disks = readdirSync(join(labData, "lab")).find((name) => name.startsWith("disks")) ?? "";
  const disk = join(labData, "lab", disks, node);
  return readdirSync(disk)
    .filter((part) => existsSync(join(disk, part, "upper")))
    .flatMap((part) => filesBelow(join(disk, part, "upper"), system, `/${part}`));
}

/**
 * Ignores files that are identical to the base system's, and deletions in /etc: the lab deletes files there, and `live` lists the rest.
 * Also ignores directories that exist in the base system, because overlayfs copies them up whenever a file in them is written.
 */
function filesBelow(upper: string, system: string, name: string): string[] {
  return readdirSync(upper, { withFileTypes: true }).flatMap((entry) => {
    const [file, path] = [join(upper, entry.name), `${name}/${entry.name}`];
    if (ignoredPaths.test(path)) return [];
    if (!entry.isDirectory()) {
      const content = contentOf(file);
      const isAsBefore = content === contentOf(join(system, path));
      return isAsBefore || (content === removed && name.startsWith("/etc"))
        ? []
        : [`file ${path} ${content}`];
    }
    const own = existsSync(join(system, path)) ? [] : [`directory ${path}`];
    return [...own, ...filesBelow(file, system, path)];
  });
}

const removed = "removed";

function contentOf(file: string): string {
  const entry = lstatSync(file, { throwIfNoEntry: false });
  if (entry?.isSymbolicLink()) return `-> ${readlinkSync(file)}`;
  if (!entry?.isFile()) return removed;
  const { mode, uid, gid } = entry;
  const digest = createHash("sha256").update(readFileSync(file)).digest("hex").slice(0, 12);
  return `${(mode & 0o7777).toString(8)} ${uid}:${gid} ${digest}`;
}

/** A machine's state at one point in time, as sorted lines. */
export type MachineState = readonly string[];

/** `system` is the root directory of the node's base system. */
export async function captureState(node: string, system: string): Promise<MachineState> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-euc", live]);
  if (code !== 0) throw new Error(`Cannot inspect ${node}: ${stderr}`);
  return [...stdout.trim().split("\n"), ...changedFiles(node, system)].sort();
}

/** The lines that differ, each prefixed with "gone: " or "new: ". */
export function differences(before: MachineState, after: MachineState): string[] {
  const [had, has] = [new Set(before), new Set(after)];
  return [
    ...before.filter((line) => !has.has(line)).map((line) => `gone: ${line}`),
    ...after.filter((line) => !had.has(line)).map((line) => `new: ${line}`),
  ];
}
