/**
 * Removes everything that Bulkhead installed on this machine. A node that is still in a cluster is left untouched
 * unless the uninstall is forced, in which case it first leaves the cluster without involving a controller.
 */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { loadIdentity } from "../base/identity.ts";
import type { NodePaths } from "../base/paths.ts";
import { textOf } from "../base/system-files.ts";
import { runSystemctl } from "../machine/systemctl.ts";
import type { LoadModule, ModuleName } from "../modules/service-modules.ts";
import { removeNeedrestartSettings } from "../patch/needrestart.ts";
import { createPolicyStore, latchOf, loadNodeState } from "../policy/policy-store.ts";
import { removeFrontUnits } from "../systemd/front-units.ts";

const unit = "bulkhead-agent";

export interface UninstallOptions {
  paths: NodePaths;
  /** Leave the cluster first instead of refusing. */
  isForced: boolean;
  loadModule: LoadModule;
}

/** Returns the removed paths, or the reason why nothing was removed. */
export async function uninstall({
  paths,
  isForced,
  loadModule,
}: UninstallOptions): Promise<Parsed<string[]>> {
  const held = assignedService(paths);
  if (held !== null && !isForced)
    return unreadable(
      `This machine is still a member of ${held.cluster ?? "a cluster"} (${held.service}). Remove it from the fleet file, apply the change, and run this again. If there is no controller, run "bulkhead-agent uninstall --force" to leave the cluster first.`,
    );
  await systemctl(paths, "stop", unit);
  try {
    if (held !== null) await release(held.service, { paths, loadModule });
  } catch (error) {
    await systemctl(paths, "start", unit);
    return unreadable(`This machine cannot leave its cluster: ${errorText(error)}. Nothing was removed.`);
  }
  await systemctl(paths, "disable", unit);
  const frontUnits = await removeFrontUnits(paths, (...args) => systemctl(paths, ...args));
  const gone = installedPaths(paths).filter((path) => existsSync(path));
  for (const path of gone) rmSync(path, { recursive: true, force: true });
  await systemctl(paths, "daemon-reload");
  return parsed([...frontUnits, ...removeNeedrestartSettings(paths.root), ...gone]);
}

/** The service from the stored policy or, if the keys to verify it are lost, from the state files left behind. */
function assignedService(paths: NodePaths): { service: ModuleName; cluster: string | null } | null {
  const identity = loadIdentity(paths.identity);
  if (identity.ok)
    return latchOf(loadNodeState(createPolicyStore(paths.policy), identity.value.controllerKey));
  const services: ModuleName[] = ["wlbs", "mscs", "witness"];
  const service = services.find((name) => hasFiles(paths.moduleState(name)));
  return service === undefined ? null : { service, cluster: null };
}

function hasFiles(folder: string): boolean {
  return existsSync(folder) && readdirSync(folder).length > 0;
}

async function release(
  service: ModuleName,
  { paths, loadModule }: Pick<UninstallOptions, "paths" | "loadModule">,
): Promise<void> {
  const create = await loadModule(service);
  const identity = loadIdentity(paths.identity);
  const serviceModule = create({
    node: identity.ok ? identity.value.node : "",
    clock: systemClock,
    log: silentLogger,
    stateDir: paths.moduleState(service),
    onStatus: () => undefined,
  });
  await serviceModule.stop({ keepDataPlane: false });
}

function installedPaths({ root }: NodePaths): string[] {
  const at = (path: string): string => join(root, path);
  return [
    at(`etc/systemd/system/${unit}.service`),
    at(`etc/systemd/system/${unit}.service.d`),
    // These two exist only during an update.
    at("etc/systemd/system/multi-user.target.wants/bulkhead-agent-back.service"),
    at("etc/systemd/system/bulkhead-agent-back.service"),
    at("usr/local/bin/bulkhead-agent"),
    at("opt/bulkhead"),
    // A controller on the same machine keeps its settings in the same directory.
    ...(existsSync(at("etc/bulkhead/server.yaml"))
      ? ["agent.json", "agent.env", "authority.pem"].map((name) => at(`etc/bulkhead/${name}`))
      : [at("etc/bulkhead")]),
    at("var/lib/bulkhead"),
    at("run/bulkhead"),
    at("run/bulkhead-coreutils"),
    at("run/bulkhead-pools"),
    // A cluster that Bulkhead does not manage keeps running, and may use our resource agents.
    ...(textOf(at("var/lib/pacemaker/cib/cib.xml")).includes('provider="bulkhead"')
      ? []
      : resourceAgentPaths(root)),
  ];
}

/** The resource agents, and the state that they keep after a stop. */
function resourceAgentPaths(root: string): string[] {
  const oursIn = (shared: string): string[] =>
    (existsSync(join(root, shared)) ? readdirSync(join(root, shared)) : [])
      .filter((name) => name.startsWith("bulkhead-"))
      .map((name) => join(shared, name));
  return [
    "usr/lib/ocf/resource.d/bulkhead",
    "run/bulkhead-message-queue",
    "run/bulkhead-samba",
    ...["run/resource-agents", "var/lib/corosync"].flatMap(oursIn),
  ].map((path) => join(root, path));
}

/** Ignores failures, because a partial installation may have no unit. Skips systemd under BULKHEAD_ROOT. */
async function systemctl({ root }: NodePaths, ...args: string[]): Promise<string> {
  return root === "/" ? runSystemctl(...args).catch(() => "") : "";
}
