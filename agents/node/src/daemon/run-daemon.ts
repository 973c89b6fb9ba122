/** `bulkhead-agent run`: connects the agent to this machine, and runs it until systemd stops it. */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { SystemFacts } from "@bulkhead/protocol";
import { createLogger, runAtLowPriority, runCommand, systemClock } from "@bulkhead/runtime";
import { loadConfig, storeConfig } from "../base/config.ts";
import { loadIdentity } from "../base/identity.ts";
import type { NodePaths } from "../base/paths.ts";
import { agentVersion, releaseOf } from "../base/version.ts";
import { readDisks } from "../machine/disks.ts";
import type { SystemReader } from "../machine/system.ts";
import { runSystemctl } from "../machine/systemctl.ts";
import { watchUsage } from "../machine/usage.ts";
import { loaders } from "../modules/service-modules.ts";
import { installNeedrestartSettings } from "../patch/needrestart.ts";
import { createPatchHandler } from "../patch/patch-handler.ts";
import { createUpdateHandler } from "../update/update-handler.ts";
import { Agent } from "./agent.ts";

export interface DaemonOptions {
  /** The `import.meta.url` of the main module. */
  mainUrl: string;
  paths: NodePaths;
  system: SystemReader;
  facts: () => Promise<SystemFacts>;
}

/** Rejects if the node's identity or settings cannot be read. */
export async function runDaemon({ mainUrl, paths, system, facts }: DaemonOptions): Promise<void> {
  const environment = process.env;
  const ownProgram = fileURLToPath(mainUrl);
  // Otherwise ps, top and "systemctl status" show the name of a Node.js thread.
  process.title = "bulkhead-agent";
  const log = createLogger({ name: "bulkhead-agent", level: process.env.BULKHEAD_LOG ?? "info" });
  const identity = loadIdentity(paths.identity);
  if (!identity.ok) throw new Error(identity.problem);
  const config = loadConfig(paths.config);
  if (!config.ok) throw new Error(config.problem);
  let ending: Promise<void> | null = null;
  const end = (why: string): void => {
    log.info({ why }, "stopping the agent; the data plane keeps running");
    ending ??= agent.stop().finally(() => process.exit());
  };
  const agent = new Agent({
    identity: identity.value,
    controllers: config.value.controllers,
    saveControllers: (controllers) => storeConfig(paths.config, { controllers }),
    environment,
    metrics: config.value.metrics,
    mayInstall: config.value.installPackages,
    paths,
    system,
    clock: systemClock,
    log,
    ...loaders(mainUrl),
    ...(paths.root === "/" &&
      existsSync("/run/systemd/system") && {
        systemctl: runSystemctl,
        handlePatch: createPatchHandler({ paths, program: ownProgram, facts, run: runCommand }),
      }),
    readUsage: watchUsage({ root: paths.root, clock: systemClock, run: runAtLowPriority, readDisks }),
    handleUpdate: createUpdateHandler({
      identity: identity.value,
      release: releaseOf(ownProgram),
      program: ownProgram,
      paths,
      environment,
      run: runCommand,
    }),
    onReleased: () => end("released from its service"),
  });
  process.on("SIGTERM", () => end("SIGTERM"));
  process.on("SIGINT", () => end("SIGINT"));
  try {
    installNeedrestartSettings(paths.root);
  } catch (error) {
    log.warn({ problem: String(error) }, "cannot exempt the cluster's services from needrestart");
  }
  await agent.listen();
  log.info({ node: identity.value.node, version: agentVersion }, "agent started");
}
