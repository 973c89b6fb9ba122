/**
 * Removes a node from its pair: moves or stops its groups, stops and disables the daemons, and restores the
 * original files.
 */

import { rm, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { corosyncConfHeader, removeKeys, renderXml } from "@bulkhead/pacemaker";
import { readOrNull } from "@bulkhead/runtime";
import { removeCib, removeRingState, restoreOriginal } from "../files.ts";
import { removeOcfAgents } from "../ocf-agents.ts";
import { alertPathsIn, removeAlerts } from "../tracker/alert-agent.ts";
import { removeTermKeys } from "../witness/term-keys.ts";
import type { SetupTools } from "./bring-up.ts";
import { removeDropIns } from "./drop-ins.ts";

/**
 * Rejects if a daemon does not stop. Nothing is removed in that case, so it can be retried. A cluster that
 * Bulkhead did not set up keeps running with its groups.
 */
export async function releaseNode(tools: SetupTools, recordFiles: readonly string[]): Promise<void> {
  const { paths, log } = tools;
  const conf = (await readOrNull(paths.corosyncConf))?.toString("utf8") ?? "";
  const isOurs = conf === "" || conf.startsWith(corosyncConfHeader);
  if (conf !== "" && isOurs) await removeCluster(tools);
  if (isOurs || !(await usesBulkheadAgents(tools))) await removeOcfAgents(paths.ocfAgents);
  else log.info({}, "keeping Bulkhead's resource agents because the remaining cluster uses them");
  await removeAlerts(alertPathsIn(paths.alerts));
  for (const file of recordFiles) await rm(file, { force: true });
  log.info({}, "the node has left its pair");
}

/** Without its agent, a resource fails its next check and cannot be stopped, which gets the node fenced. */
async function usesBulkheadAgents({ runner }: SetupTools): Promise<boolean> {
  const cib = await runner.cib().catch(() => null);
  // DRBD's fence-peer handler may run through .drbd-compat.
  return cib === null || /provider="(bulkhead|linbit)"/.test(renderXml(cib));
}

async function removeCluster(tools: SetupTools): Promise<void> {
  const { paths } = tools;
  await stopCluster(tools);
  await tools.watchdog.release();
  await tools.clientMirror.remove();
  await removeDropIns(paths);
  await removeCib(paths);
  await removeRingState(paths);
  await rm(paths.authkey, { force: true });
  await removeKeys(paths.qdeviceKeys);
  await removeTermKeys(paths);
  // Also remove the two parent directories that were created for it, if they are empty.
  for (const parent of ["..", "../.."]) await rmdir(join(paths.qdeviceKeys, parent)).catch(() => undefined);
  await restoreOriginal(paths, paths.corosyncConf);
}

/** Stops Pacemaker first, so that it can move or stop its groups. */
export async function stopCluster({ runner }: Pick<SetupTools, "runner">): Promise<void> {
  for (const unit of ["pacemaker", "corosync-qdevice", "corosync"] as const) await runner.units.stop(unit);
}
