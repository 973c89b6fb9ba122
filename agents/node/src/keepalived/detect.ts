/** Finds keepalived on this machine, and reads the addresses in its configuration. Starts no process. */
import { globSync, lstatSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import type { KeepalivedFacts } from "@bulkhead/core/wlbs";
import { orNull, textOf } from "../base/system-files.ts";
import { processes } from "../machine/processes.ts";

const defaultUnit = "keepalived.service";
const defaultFile = "/etc/keepalived/keepalived.conf";
/** More would not fit in a report. */
const maxAddresses = 256;

/** `root` is the file system root; `/` in production. Returns undefined if keepalived neither runs nor starts at boot. */
export async function detectKeepalived(root: string): Promise<KeepalivedFacts | undefined> {
  const proc = join(root, "proc");
  const read = (pid: string, file: string): string => textOf(join(proc, pid, file));
  const daemons = (orNull(() => processes(proc)) ?? [])
    .filter(({ name, isIsolated }) => name === "keepalived" && !isIsolated())
    // Any user can give a process that name, but only root can manage addresses.
    .filter(({ pid }) => /^Uid:\s+0\s/m.test(read(pid, "status")))
    .map(({ pid }) => ({ args: read(pid, "cmdline").split("\0"), unit: unitOf(read(pid, "cgroup")) }))
    // A process that has exited has no arguments.
    .filter(({ args }) => args[0] !== "");
  if (daemons.length > 0) {
    const units = daemons.map(({ unit }) => unit);
    const configs = await readConfigs(
      root,
      daemons.map(({ args }) => args),
    );
    return {
      state: "running",
      units: units.every((unit) => unit !== null) ? [...new Set(units)] : [],
      ...configs,
    };
  }
  const link = join(root, "etc/systemd/system/multi-user.target.wants", defaultUnit);
  // Debian enables the unit on installation, but it does not start without a configuration.
  if (!orNull(() => lstatSync(link)) || !orNull(() => lstatSync(join(root, defaultFile)))) return undefined;
  return { state: "enabled", units: [defaultUnit], ...(await readConfigs(root, [[]])) };
}

/** Only a unit that is named for keepalived counts. Stopping any other, such as cron's or Docker's, would stop more than keepalived. */
function unitOf(cgroup: string): string | null {
  return /\/(keepalived[\w@.\\:-]*\.service)$/m.exec(cgroup)?.[1] ?? null;
}

/** The value of `-f X`, `-fX`, `-nf X`, `--use-file X` or `--use-file=X`. */
function optionOf(args: readonly string[], short: string, long: string): string | undefined {
  const form = new RegExp(`^(?:-[CDIPRVXdlmn]*${short}|--${long}(?:=|$))(.*)`);
  const at = args.findIndex((arg) => form.test(arg));
  return at < 0 ? undefined : form.exec(args[at] ?? "")?.[1] || args[at + 1];
}

async function readConfigs(
  root: string,
  commandLines: readonly string[][],
): Promise<Pick<KeepalivedFacts, "vips" | "otherAddresses" | "problem">> {
  const { configuredVips, otherAddresses } = await import("@bulkhead/core/keepalived/parser");
  const fileAt = (path: string) => ({ path, text: readFileSync(join(root, path), "utf8") });
  const include = (pattern: string) =>
    globSync(join(root, pattern), { withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map((entry) => resolve("/", join(entry.parentPath, entry.name).slice(root.length)))
      .sort()
      .map(fileAt);
  const found = { vips: new Set<string>(), others: new Set<string>() };
  let problem: string | undefined;
  for (const args of new Map(commandLines.map((each) => [each.join(" "), each])).values()) {
    const path = resolve("/", optionOf(args, "f", "use-file") ?? defaultFile);
    const options = { hostId: optionOf(args, "i", "config-id") ?? hostname().split(".")[0] ?? null, include };
    try {
      const file = fileAt(path);
      for (const address of configuredVips(file, options)) found.vips.add(address);
      for (const address of otherAddresses(file, options)) found.others.add(address);
    } catch (error) {
      problem = `its configuration cannot be read (${errorText(error).slice(0, 200)})`;
    }
  }
  if (Math.max(found.vips.size, found.others.size) > maxAddresses)
    problem = `it has more than ${maxAddresses} addresses`;
  return {
    vips: [...found.vips].slice(0, maxAddresses),
    otherAddresses: [...found.others].slice(0, maxAddresses),
    ...(problem !== undefined && { problem }),
  };
}
