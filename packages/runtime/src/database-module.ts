/** The contract between the agent core and the code for databases and their backups, which is loaded only on machines that need it. */
import type { NodePolicy } from "@bulkhead/core/plan";
import type { BundleSecrets, CommandResult, JournalPage, JournalQuery } from "@bulkhead/protocol";
import type { ModuleContext } from "./service-module.ts";

export interface DatabaseContext extends Pick<ModuleContext, "node" | "clock" | "log" | "stateDir"> {
  /** The root of the file system; `/` in production. */
  root: string;
}

export interface AppliedPolicy {
  policy: NodePolicy;
  secrets: BundleSecrets;
}

export interface DatabaseModule {
  /** Writes what the policy declares, and removes what it no longer does. It can be repeated. */
  apply(applied: AppliedPolicy): Promise<void>;
  /** Handles `node.database`. */
  answer(applied: AppliedPolicy, args: Record<string, string>): Promise<CommandResult>;
  /** One page for each file of a server's log. */
  readLog(
    policy: NodePolicy,
    names: { group: string; resource: string },
    query: JournalQuery,
  ): Promise<JournalPage[]>;
}

export type CreateDatabases = (context: DatabaseContext) => DatabaseModule;
