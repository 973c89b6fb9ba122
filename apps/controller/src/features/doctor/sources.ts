/** Everything that the readiness report is collected from. */

import type { Base } from "../../base/feature.ts";
import type { BackupCopiesFeature } from "../backup-copies/feature.ts";
import type { ClusterEventsFeature } from "../cluster-events/feature.ts";
import type { CommandsFeature } from "../commands/feature.ts";
import type { ControllersFeature } from "../controllers/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { NotificationsFeature } from "../notifications/feature.ts";
import type { PoolsFeature } from "../pools/feature.ts";
import type { PostgresqlFeature } from "../postgresql/feature.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { StatusFeature } from "../status/feature.ts";

export interface Uses {
  databaseUrl: string;
  backupCopies: BackupCopiesFeature;
  secrets: SecretsFeature;
  nodes: NodesFeature;
  controllers: ControllersFeature;
  status: StatusFeature;
  commands: CommandsFeature;
  notifications: NotificationsFeature;
  clusterEvents: ClusterEventsFeature;
  pools: PoolsFeature;
  postgresql: PostgresqlFeature;
}

export type Sources = Omit<Base, "secrets"> & Uses;
