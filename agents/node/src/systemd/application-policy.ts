/**
 * Stores a policy's application settings for the host's next planned restart. Until then the units keep the settings that are known
 * to work, also after a crash or a reboot.
 */
import { rm } from "node:fs/promises";
import { pendingSettings, settingsId } from "@bulkhead/core/fields";
import { workerLogUnit } from "@bulkhead/core/fleet";
import { resolveSecrets } from "@bulkhead/core/secrets";
import type { AppliedPolicy } from "@bulkhead/runtime";
import { readSettings, type Settings, writeSettings } from "../base/application-settings.ts";
import type { Systemctl } from "../machine/systemctl.ts";
import {
  type ApplicationPaths,
  activate,
  removeApplicationFiles,
  updateDropIns,
} from "./application-files.ts";

interface Host {
  paths: ApplicationPaths;
  systemctl: Systemctl;
  /** This is its first policy, so it has no clients. */
  isJoining: boolean;
}

export async function applyApplication(applied: AppliedPolicy, host: Host): Promise<void> {
  const { paths, systemctl } = host;
  if (applied.policy.service !== "wlbs") return void (await removeApplicationFiles(paths, systemctl));
  const wanted = settingsOf(applied);
  if (wanted === null) return await rm(paths.wantedSettings, { force: true });
  await writeSettings(paths.wantedSettings, wanted);
  // There are no earlier settings to keep, and a new worker or a release needs these now.
  const isFirst = readSettings(paths.activeSettings) === null;
  // Naming the units of a running application changes nothing for them.
  const isInEffect = Object.keys(wanted.environment).length === 0;
  if (isFirst) await activate(paths, isInEffect ? wanted : { ...wanted, id: pendingSettings });
  await updateDropIns(paths, systemctl);
  if (isFirst && host.isJoining) await startUnits(wanted, host);
}

function settingsOf({ policy, secrets }: AppliedPolicy): Settings | null {
  if (policy.service !== "wlbs") return null;
  const { application, workers = [] } = policy.wlbs;
  const id = settingsId(application);
  if (!application || !id) return null;
  const resolved = resolveSecrets({ application }, secrets.named ?? {});
  return { id, ...resolved.application, workers: workers.map(workerLogUnit) };
}

/** The deployment waits for the new host's probes, which cannot pass before the application has its settings. */
async function startUnits(settings: Settings, { paths, systemctl }: Host): Promise<void> {
  const { units } = settings;
  // This fails for a unit that is not loaded.
  await systemctl("reset-failed", ...units).catch(() => "");
  const states = await systemctl("show", "--value", "--property=ActiveState", ...units);
  // A unit that is running may have clients on the host's own address, so it waits for the planned restart.
  if (/^(active|reloading)$/m.test(states)) return;
  await systemctl("restart", "--no-block", ...units);
  await writeSettings(paths.activeSettings, settings);
}
