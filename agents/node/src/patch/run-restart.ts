/** Restarts the application on a drained host, with the settings of the host's policy. */
import { setTimeout as sleep } from "node:timers/promises";
import { pendingSettings } from "@bulkhead/core/fields";
import { errorText } from "@bulkhead/core/fleet";
import { readSettings, writeSettings } from "../base/application-settings.ts";
import type { Systemctl } from "../machine/systemctl.ts";
import {
  type ApplicationPaths,
  activate,
  removeApplicationFiles,
  updateDropIns,
} from "../systemd/application-files.ts";

/** systemd reports most services as started before they have read their settings. */
const settleMs = 3_000;

interface Host {
  systemctl: Systemctl;
  pause?(ms: number): Promise<unknown>;
}

/** Returns why it failed, or null. */
export async function runRestart(paths: ApplicationPaths, host: Host): Promise<string | null> {
  const { systemctl } = host;
  const [wanted, active] = [readSettings(paths.wantedSettings), readSettings(paths.activeSettings)];
  const units = wanted?.units ?? [];
  const dropped = (active?.units ?? []).filter((unit) => !units.includes(unit));
  try {
    if (wanted) {
      // Recorded first, so that a host that fails halfway claims neither settings.
      await activate(paths, { ...wanted, id: pendingSettings });
      await updateDropIns(paths, systemctl);
    } else await removeApplicationFiles(paths, systemctl);
    // These lose the environment. The admin may have stopped or removed them, so only the probes judge the result.
    for (const unit of dropped)
      if ((await propertyOf(systemctl, unit, "ActiveState")) !== "inactive") await restart(systemctl, [unit]);
    if (!wanted) return null;
    const failure = (await restart(systemctl, units)) ?? (await exitedUnit(units, host));
    if (failure === null) await writeSettings(paths.activeSettings, wanted);
    return failure;
  } catch (error) {
    return `The settings cannot be installed (${errorText(error).trim()}).`;
  }
}

/** One call, so that systemd keeps the order between the units. */
async function restart(systemctl: Systemctl, units: readonly string[]): Promise<string | null> {
  // systemd refuses to start a unit that has reached its start limit. This fails for a unit that is not loaded.
  await systemctl("reset-failed", ...units).catch(() => "");
  try {
    await systemctl("restart", ...units);
    return null;
  } catch (error) {
    const { stderr = "" } = error as { stderr?: string };
    return stderr.split("\n")[0] || `systemd did not finish the restart of ${units.join(", ")}.`;
  }
}

/** Each start has its own invocation ID, which reveals a unit that systemd has already started again. */
async function exitedUnit(
  units: readonly string[],
  { systemctl, pause = sleep }: Host,
): Promise<string | null> {
  const invocationOf = (unit: string): Promise<string> => propertyOf(systemctl, unit, "InvocationID");
  const started = await Promise.all(units.map(invocationOf));
  await pause(settleMs);
  for (const [at, unit] of units.entries()) {
    const isRunning = ["active", "reloading"].includes(await propertyOf(systemctl, unit, "ActiveState"));
    if (!isRunning || (await invocationOf(unit)) !== started[at]) return `${unit} exited after its start.`;
  }
  return null;
}

async function propertyOf(systemctl: Systemctl, unit: string, name: string): Promise<string> {
  return (await systemctl("show", "--value", `--property=${name}`, unit)).trim();
}
