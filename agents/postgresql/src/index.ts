/** The entry point for declared databases and their backups. The agent core loads it on nodes and on backup machines. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type CreateDatabases, execute } from "@bulkhead/runtime";
import { createDatabaseModule } from "./module.ts";
import { layoutOf } from "./server/layout.ts";
import { defaultPaths } from "./server/machine.ts";

// Only an entry point knows where it is in the bundle. Other files can end up in a chunk.
const isSource = import.meta.url.endsWith(".ts");
const pathOf = (source: string, bundled: string): string =>
  fileURLToPath(new URL(isSource ? source : bundled, import.meta.url));

export const createDatabases: CreateDatabases = ({ root, ...context }) => {
  const { config, units, work, sockets } = defaultPaths;
  return createDatabaseModule({
    ...context,
    run: execute,
    paths: { config: join(root, config), units: join(root, units), work: join(root, work), sockets },
    resourceAgent: pathOf("../../mscs/ocf/replicated-postgresql", "./ocf/replicated-postgresql"),
    taskProgram: pathOf("./tasks/task-program.ts", "./mscs-backup-task.mjs"),
    layoutOf,
  });
};
