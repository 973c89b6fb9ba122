/** Reads what unattended-upgrades or dnf-automatic is allowed to do. */
import { existsSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import type { AutomaticUpdates } from "@bulkhead/core/doctor";
import type { RunCommand } from "@bulkhead/runtime";
import { textOf } from "../base/system-files.ts";
import { outputOf } from "./output.ts";

const isTrue = (value = ""): boolean => /^(1|yes|true|on|with|enable)$/i.test(value);

/** Null if neither installs updates. Throws if another tool does, whose settings are unknown. */
export async function automaticUpdates(
  run: RunCommand,
  root: string,
  packages: readonly string[],
): Promise<AutomaticUpdates | null> {
  const timers = await scheduledTimers(run);
  const other = timers.find((timer) => /^(os|transactional)-update/.test(timer));
  if (other) throw new Error(`${other} installs updates, and Bulkhead cannot read its settings.`);
  if (timers.includes("apt-daily-upgrade.timer") && existsSync(join(root, "usr/bin/unattended-upgrade")))
    return await aptUpdates(run, packages);
  return dnfUpdates(timers, root, packages);
}

/** Those that run now, or will after the next boot. */
async function scheduledTimers(run: RunCommand): Promise<string[]> {
  const timers = [
    "apt-daily-upgrade",
    "dnf-automatic-install",
    "dnf-automatic",
    "dnf5-automatic",
    "os-update",
    "transactional-update",
  ].map((name) => `${name}.timer`);
  const blocks = (
    await outputOf(run, "systemctl", ["show", "--property=ActiveState,UnitFileState", ...timers])
  ).split("\n\n");
  return timers.filter((_, index) => /=(active|enabled)$/m.test(blocks[index] ?? ""));
}

async function aptUpdates(run: RunCommand, packages: readonly string[]): Promise<AutomaticUpdates | null> {
  const dump = await outputOf(run, "apt-config", ["dump"]);
  const valuesOf = (key: string): string[] =>
    [...dump.matchAll(new RegExp(`^${key} "(.+)";$`, "gim"))].map(([, value = ""]) => value);
  const [interval = "0"] = valuesOf("APT::Periodic::Unattended-Upgrade");
  if (interval === "0" || valuesOf("APT::Periodic::Enable")[0] === "0") return null;
  // The lists have regular expressions that match from the start of a name.
  const patterns = (list: string): RegExp[] =>
    valuesOf(`Unattended-Upgrade::Package-${list}::\\S*`).map((text) => new RegExp(`^(?:${text})`));
  const [denied, allowed] = [patterns("Blacklist"), patterns("Whitelist")];
  const selections =
    packages.length === 0 ? "" : await outputOf(run, "dpkg", ["--get-selections", "--", ...packages]);
  const held = [...selections.matchAll(/^([^\s:]+)\S*\s+hold$/gm)].map(([, name]) => name);
  return {
    tool: "unattended-upgrades",
    timer: "apt-daily-upgrade.timer",
    reboots: isTrue(valuesOf("Unattended-Upgrade::Automatic-Reboot")[0]),
    packages: packages
      .filter((name) => !held.includes(name) && !denied.some((pattern) => pattern.test(name)))
      .filter((name) => allowed.length === 0 || allowed.some((pattern) => pattern.test(name))),
  };
}

function dnfUpdates(
  timers: readonly string[],
  root: string,
  packages: readonly string[],
): AutomaticUpdates | null {
  const text = ["dnf.conf", "automatic.conf"].map((file) => textOf(join(root, "etc/dnf", file))).join("\n");
  const valuesOf = (key: string): string[] =>
    [...text.matchAll(new RegExp(`^${key}[ \\t]*=(.*)$`, "gm"))].map(([, value = ""]) => value.trim());
  // The install timer overrides apply_updates.
  const timer = timers.find(
    (name) =>
      name.startsWith("dnf") && (name.includes("-install") || isTrue(valuesOf("apply_updates").at(-1))),
  );
  if (timer === undefined) return null;
  const excluded = valuesOf("exclude(?:pkgs)?").flatMap((list) => list.split(/[\s,]+/));
  return {
    tool: "dnf-automatic",
    timer,
    reboots: valuesOf("reboot").at(-1)?.startsWith("when-") ?? false,
    packages: packages.filter((name) => !excluded.some((pattern) => matchesGlob(name, pattern))),
  };
}
