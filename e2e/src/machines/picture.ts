/**
 * What makes a machine the one that it is, line by line, so that two looks can be compared: what was ever written to its disk, what
 * systemd starts and runs, its network.
 */
import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { inNode, labData } from "../system.ts";

/** What every machine writes by itself as long as it runs; and links that `systemctl` keeps for another init: the units are compared. */
const restless =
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

/** The disk of a lab node holds what differs from the system that it runs (docs/lab.md), so the list is short. */
function written(node: string, system: string): string[] {
  const disks = readdirSync(join(labData, "lab")).find((name) => name.startsWith("disks")) ?? "";
  const disk = join(labData, "lab", disks, node);
  return readdirSync(disk)
    .filter((part) => existsSync(join(disk, part, "upper")))
    .flatMap((part) => filesBelow(join(disk, part, "upper"), system, `/${part}`));
}

/**
 * What is there again as it was does not count, nor what is gone from /etc: the lab itself takes things away there, and `live` lists it.
 * Directories count as well, but for those that the system below has too: they are there because something in them was written.
 */
function filesBelow(upper: string, system: string, name: string): string[] {
  return readdirSync(upper, { withFileTypes: true }).flatMap((entry) => {
    const [file, path] = [join(upper, entry.name), `${name}/${entry.name}`];
    if (restless.test(path)) return [];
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

/** What was seen at one moment, sorted. */
export type Picture = readonly string[];

/** `system`: the root directory of what the machine runs. */
export async function picture(node: string, system: string): Promise<Picture> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-euc", live]);
  if (code !== 0) throw new Error(`${node} could not be looked at: ${stderr}`);
  return [...stdout.trim().split("\n"), ...written(node, system)].sort();
}

/** What is only in one of them: "gone: " or "new: ", and the line. */
export function differences(before: Picture, after: Picture): string[] {
  const [had, has] = [new Set(before), new Set(after)];
  return [
    ...before.filter((line) => !has.has(line)).map((line) => `gone: ${line}`),
    ...after.filter((line) => !had.has(line)).map((line) => `new: ${line}`),
  ];
}
