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
import { declaredDirectory, type LoadDatabases, lazyDatabases, noPolicy } from "../modules/databases.ts";
import type { LoadModule, ModuleName } from "../modules/service-modules.ts";
import { removeNeedrestartSettings } from "../patch/needrestart.ts";
import { createPolicyStore, latchOf, loadNodeState } from "../policy/policy-store.ts";
import { removeApplicationFiles } from "../systemd/application-files.ts";
import { removeFrontUnits } from "../systemd/front-units.ts";

const unit = "bulkhead-agent";

export interface UninstallOptions {
  paths: NodePaths;
  /** Leave the cluster first instead of refusing. */
  isForced: boolean;
  loadModule: LoadModule;
  /** Omitted in tests that need no database. */
  loadDatabases?: LoadDatabases;
  systemctl?: (...args: string[]) => Promise<string>;
}

/** Returns the removed paths, or the reason why the agent stays. */
export async function uninstall({
  paths,
  isForced,
  loadModule,
  loadDatabases,
  systemctl = (...args) => systemctlIn(paths, ...args),
}: UninstallOptions): Promise<Parsed<string[]>> {
  const held = assignedService(paths);
  if (held !== null && !isForced)
    return unreadable(
      `This machine is still a member of ${held.cluster ?? "a cluster"} (${held.service}). Remove it from the fleet file, apply the change, and run this again. If there is no controller, run "bulkhead-agent uninstall --force" to leave the cluster first.`,
    );
  const [backedUp] = backedUpServices(paths);
  if (backedUp !== undefined && !isForced)
    return unreadable(
      `This machine still takes the backups of ${backedUp}. Name another machine in the fleet file, apply the change, and run this again. If there is no controller, run "bulkhead-agent uninstall --force". The stored backups are kept.`,
    );
  await systemctl("stop", unit);
  let step = "leave the cluster";
  let frontUnits: string[];
  try {
    if (held !== null) await release(held.service, { paths, loadModule });
    step = "remove the units that take backups";
    if (loadDatabases) await removeBackupUnits(paths, loadDatabases);
    step = "remove the units of a front host";
    frontUnits = [
      ...(await removeFrontUnits(paths, systemctl)),
      ...(await removeApplicationFiles(paths, systemctl)),
    ];
  } catch (error) {
    // The agent still has its identity and its policy, so it restores whatever was removed.
    await systemctl("start", unit);
    return unreadable(
      `Cannot ${step}: ${errorText(error)}. The agent is running again. Fix that, and run this again.`,
    );
  }
  await systemctl("disable", unit);
  const gone = installedPaths(paths).filter((path) => existsSync(path));
  for (const path of gone) rmSync(path, { recursive: true, force: true });
  await systemctl("daemon-reload");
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

function backedUpServices(paths: NodePaths): string[] {
  const identity = loadIdentity(paths.identity);
  if (!identity.ok) return [];
  const policy = loadNodeState(createPolicyStore(paths.policy), identity.value.controllerKey).applied?.payload
    .policy;
  return (policy?.service === "none" ? (policy.repositories ?? []) : []).map(
    ({ cluster, group }) => `${cluster}/${group}`,
  );
}

/** The repositories themselves stay. */
function removeBackupUnits(paths: NodePaths, load: LoadDatabases): Promise<void> {
  const stateDir = paths.moduleState("databases");
  const context = {
    node: "",
    clock: systemClock,
    log: silentLogger,
    stateDir,
    root: paths.root,
  };
  return lazyDatabases(load, context).apply(noPolicy);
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
    // A controller on the same machine uses the same directory, and leaves its backups' passphrase there when it is purged.
    ...(["server.yaml", "backup-passphrase"].some((name) => existsSync(at(`etc/bulkhead/${name}`)))
      ? ["agent.json", "agent.env", "authority.pem"].map((name) => at(`etc/bulkhead/${name}`))
      : [at("etc/bulkhead")]),
    declaredDirectory(root),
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
async function systemctlIn({ root }: NodePaths, ...args: string[]): Promise<string> {
  return root === "/" ? runSystemctl(...args).catch(() => "") : "";
}
