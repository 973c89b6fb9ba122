/** The entry point for declared databases and their backups. The agent core loads it on nodes and on backup machines. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { declaredDirectory } from "@bulkhead/core/mscs";
import { type AppliedPolicy, type CreateDatabases, execute, unsandboxed } from "@bulkhead/runtime";
import { answerBackupRequest, applyRepositories, type BackupContext } from "./backup-requests.ts";
import { type BackupPaths, defaultPaths } from "./backups/context.ts";
import { createDatabaseModule } from "./module.ts";
import { locate, pairOf, requireTarget } from "./server/database.ts";
import { layoutOf } from "./server/layout.ts";

// Only an entry point knows where it is in the bundle. Other files can end up in a chunk.
const isSource = import.meta.url.endsWith(".ts");
const pathOf = (source: string, bundled: string): string =>
  fileURLToPath(new URL(isSource ? source : bundled, import.meta.url));

export const createDatabases: CreateDatabases = (context) => {
  const { node, clock, log, root } = context;
  const machine = {
    node,
    clock,
    log,
    directory: join(root, declaredDirectory),
    resourceAgent: pathOf("../../mscs/ocf/replicated-postgresql", "./ocf/replicated-postgresql"),
    run: execute,
    outside: unsandboxed(execute),
    layoutOf,
  };
  const backupsOf = ({ policy }: AppliedPolicy): BackupContext => ({
    node,
    log,
    stateDir: context.stateDir,
    taskProgram: pathOf("./tasks/task-program.ts", "./mscs-backup-task.mjs"),
    policy,
    async locate(current, group, resource) {
      const { data, programs, major } = await locate(
        machine,
        requireTarget(node, pairOf(current), { group, resource }),
      );
      return { data, programs, major: `${major}` };
    },
    paths: backupPathsIn(root),
  });
  return createDatabaseModule(machine, {
    apply: (applied) => applyRepositories(backupsOf(applied), applied.policy, applied.secrets),
    answer: (applied, request) => answerBackupRequest(backupsOf(applied), request),
  });
};

function backupPathsIn(root: string): BackupPaths {
  const { config, units, work, sockets } = defaultPaths;
  return { config: join(root, config), units: join(root, units), work: join(root, work), sockets };
}
