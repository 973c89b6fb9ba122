/** Runs the admin's release script once, and records which version this host has. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { migrationApplication, releaseScript } from "@bulkhead/core/releases/request";
import type { ReleaseCall } from "@bulkhead/protocol";
import { readSettings, type Settings } from "../base/application-settings.ts";
import { installedFile, readInstalled } from "../base/installed-version.ts";
import type { NodePaths } from "../base/paths.ts";
import { rootScript, updateEnvironment } from "./update-commands.ts";
import { lastOutputMs, type UpdateFiles } from "./update-records.ts";

/** Returns why the call failed, or null. */
export async function runRelease(
  paths: Pick<NodePaths, "root" | "installedVersion" | "activeSettings">,
  call: ReleaseCall,
  log: UpdateFiles,
): Promise<string | null> {
  const program = join(paths.root, releaseScript);
  const script = rootScript(program);
  if (!script.ok) return script.problem;
  const { environment = {} } = readSettings(paths.activeSettings) ?? {};
  const run = (): Promise<string | null> => runScript({ program, environment }, call, log);
  if (call.phase === "migrate") return await run();
  const { cluster, version } = call;
  const file = installedFile(paths.installedVersion);
  const before = readInstalled(paths.installedVersion);
  try {
    // Recorded first, so that a host that loses power halfway claims neither version.
    file.write({
      cluster,
      version: before?.cluster === cluster ? before.version : null,
      unfinished: version,
    });
    const failure = await run();
    if (failure === null) file.write({ cluster, version, unfinished: null });
    return failure;
  } catch (error) {
    return `The version cannot be recorded (${errorText(error)}). Check the disk of ${file.path}.`;
  }
}

/** No shell or systemd unit sees the version, so it arrives unchanged. */
function runScript(
  { program, environment }: { program: string; environment: Settings["environment"] },
  call: ReleaseCall,
  log: UpdateFiles,
): Promise<string | null> {
  const { phase, cluster, node, version, previous, timeoutS } = call;
  return new Promise((resolve) => {
    const child = spawn(program, [phase, version], {
      cwd: "/",
      env: {
        // The script runs as root, so the application's PATH and HOME do not apply.
        ...environment,
        ...updateEnvironment,
        BULKHEAD_VERSION: version,
        BULKHEAD_PREVIOUS_VERSION: previous ?? "",
        BULKHEAD_CLUSTER: cluster,
        BULKHEAD_NODE: node,
        // The database's agent finds the migration's sessions by this name, and limits their waits for locks.
        ...(phase === "migrate" && { PGAPPNAME: migrationApplication(cluster) }),
      },
      stdio: ["ignore", "pipe", "pipe"],
      // In its own process group, so that a timeout also kills its children.
      detached: true,
    });
    let isKilled = false;
    const kill = (): void => {
      isKilled = true;
      if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
    };
    // A hung installation would block the undo. Killing a migration could damage the data.
    const timer = phase === "install" ? setTimeout(kill, timeoutS * 1000).unref() : undefined;
    child.on("exit", () => clearTimeout(timer));
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => log.append(chunk));
      child.on("exit", () => setTimeout(() => stream.destroy(), lastOutputMs).unref());
    }
    child.on("error", (error) => resolve(`The script could not be started (${errorText(error)}).`));
    child.on("close", (code, signal) => {
      if (code === 0) resolve(null);
      else if (isKilled)
        resolve(`The script was killed after ${timeoutS} s. If it needs longer, raise --update-timeout.`);
      else
        resolve(
          code === null ? `The script was stopped by ${signal}.` : `The script exited with code ${code}.`,
        );
    });
  });
}
