/** Collects the facts about the controller itself. It sends no test notification. */
import type { ControllerView } from "@bulkhead/api";
import { getsIncidents } from "@bulkhead/core/contacts";
import type { ControllerReadiness } from "@bulkhead/core/doctor";
import { formatList } from "@bulkhead/core/fleet";
import { lastBackupSetting, lastNightlyBackupSetting, serverVerification } from "@bulkhead/db";
import { readPassphrase } from "../../base/backup/passphrase.ts";
import { controllerPlace } from "./disk-watch.ts";
import type { Sources } from "./sources.ts";

export async function controllerFacts(sources: Sources): Promise<ControllerReadiness> {
  const { db, databaseUrl, notifications, controllers } = sources;
  const { contacts } = notifications.notifier;
  return {
    place: controllerPlace(),
    contacts: contacts.filter(getsIncidents).map(({ name, state }) => ({ name, state })),
    hasDeadMansSwitch: contacts.some((contact) => !getsIncidents(contact) && contact.failing === null),
    lastBackupAt: Number(await db.settings.get(lastBackupSetting)) || null,
    lastNightlyBackupAt: Number(await db.settings.get(lastNightlyBackupSetting)) || null,
    lastCopyAt: sources.backupCopies.copier.newestAt,
    isPassphraseSaved: (await readPassphrase(sources.dataDir).catch(() => null))?.isSaved ?? false,
    database: serverVerification(databaseUrl),
    standbys: controllers
      .list()
      .filter(({ state }) => state !== "active")
      .map((one) => ({ url: one.url, obstacle: obstacleOf(one) })),
  };
}

function obstacleOf({ state, problem, unreachedBy }: ControllerView): string | null {
  if (state === "offline") return "It is offline.";
  return problem ?? (unreachedBy.length > 0 ? `${formatList(unreachedBy)} cannot reach it.` : null);
}
