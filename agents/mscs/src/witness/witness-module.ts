/**
 * The service module for a witness. It runs corosync-qnetd, which provides the third vote. One witness can
 * serve many pairs. It stores only the terms of databases that don't wait for fencing.
 */
import { errorText, pairsWithTerms } from "@bulkhead/core/fleet";
import {
  createUnits,
  raiseDaemonPriority,
  removeKeys,
  runningDaemons,
  type Units,
} from "@bulkhead/pacemaker";
import type { BundleSecrets, CommandResult, StatusReport } from "@bulkhead/protocol";
import {
  execute,
  MissingToolError,
  type ModuleContext,
  missingPrograms,
  readOrNull,
  type ServiceModule,
  writeIfChanged,
} from "@bulkhead/runtime";
import { backUpOriginal, type ClusterPaths, clusterPaths, restoreOriginal } from "../files.ts";
import { handleInspect } from "../inspector/handlers.ts";
import { installPackages } from "../packages.ts";
import { removeTerms, serveTerms } from "./term-service.ts";
import { installWitnessKeys } from "./witness-keys.ts";

const pollMs = 2000;
/**
 * Requires TLS and client certificates for every pair. The binary rejects "required", despite what its man
 * page says.
 */
const optionsLine = 'COROSYNC_QNETD_OPTIONS="-s req -c on"';

/** Dependencies that tests can override. */
export interface WitnessModuleOverrides {
  units?: Units;
  paths?: ClusterPaths;
  installKeys?: typeof installWitnessKeys;
  isInstalled?: () => Promise<boolean>;
  isRunning?: () => Promise<boolean>;
}

export function createQnetdModule(
  context: ModuleContext,
  overrides: WitnessModuleOverrides = {},
): ServiceModule {
  const units = overrides.units ?? createUnits(execute);
  const paths = overrides.paths ?? clusterPaths(context.stateDir);
  const isRunning = overrides.isRunning ?? qnetdIsRunning;
  let status: Extract<StatusReport, { service: "witness" }>["witness"] = { running: false, lastError: null };
  let isStopped = true;
  let cancel = () => {};

  function update(part: Partial<typeof status>): void {
    const next = { ...status, ...part };
    if (next.running === status.running && next.lastError === status.lastError) return;
    status = next;
    context.onStatus();
  }

  async function watch(): Promise<void> {
    update({ running: await isRunning() });
    if (!isStopped) cancel = context.clock.after(pollMs, () => void watch());
  }

  async function bringUp(secrets: BundleSecrets): Promise<void> {
    const isInstalled = overrides.isInstalled ?? qnetdIsInstalled;
    if (context.mayInstall === true && !(await isInstalled())) await installPackages(execute, "witness");
    if (!(await isInstalled())) throw new MissingToolError("corosync-qnetd");
    await backUpOriginal(paths, paths.qnetdDefaults);
    const isChanged = await writeIfChanged(
      paths.qnetdDefaults,
      withOptions(await readOrNull(paths.qnetdDefaults)),
      0o644,
    );
    const place = { directory: paths.qnetdKeys, nickname: "QNetd Cert" } as const;
    const isKeyNew = await (overrides.installKeys ?? installWitnessKeys)(place, secrets);
    if ((isChanged || isKeyNew) && (await units.isActive("corosync-qnetd")))
      await units.restart("corosync-qnetd");
    await units.start("corosync-qnetd");
  }

  return {
    service: "witness",
    async apply(policy, secrets) {
      if (policy.service !== "witness")
        throw new Error(`A witness cannot apply a policy for ${policy.service}`);
      try {
        await bringUp(secrets);
        await serveTerms({ units, paths }, pairsWithTerms(policy.witness), secrets);
        update({ lastError: null });
      } catch (error) {
        update({ lastError: errorText(error) });
        throw error;
      } finally {
        cancel();
        isStopped = false;
        await watch();
      }
    },
    status: () => ({ service: "witness", witness: status }),
    observe: async () => update({ running: await isRunning() }),
    async command(verb, args): Promise<CommandResult> {
      if (verb !== "mscs.inspect")
        return { code: "bad-params", message: `${verb} is not supported on a witness` };
      return await handleInspect({ node: context.node, nowMs: () => context.clock.nowMs() }, args);
    },
    async stop({ keepDataPlane }) {
      isStopped = true;
      cancel();
      if (keepDataPlane) return;
      await removeTerms({ units, paths });
      await units.stop("corosync-qnetd");
      await restoreOriginal(paths, paths.qnetdDefaults);
      await removeKeys(paths.qnetdKeys);
    },
  };
}

/** Replaces the options line in the package's file with ours. */
function withOptions(present: Buffer | null): string {
  const lines = (present?.toString("utf8") ?? "")
    .split("\n")
    .filter((line) => !/^\s*COROSYNC_QNETD_OPTIONS=/.test(line));
  while (lines.at(-1) === "") lines.pop();
  return [...lines, optionsLine, ""].join("\n");
}

async function qnetdIsInstalled(): Promise<boolean> {
  return (await missingPrograms(["corosync-qnetd"])).length === 0;
}

async function qnetdIsRunning(): Promise<boolean> {
  const [qnetd] = await runningDaemons(["corosync-qnetd"]);
  if (qnetd === undefined) return false;
  raiseDaemonPriority(qnetd);
  return qnetd.running;
}
