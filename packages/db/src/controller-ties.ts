/** What a database says of the controller that it belongs to: read before anything is changed, from every schema since the first. */
import { openClient } from "./connection/connect.ts";

export interface FleetTies {
  /** Fingerprint of the key that the nodes trust; null = the database does not know. */
  keyId: string | null;
  /** Enrolled nodes. */
  nodes: number;
  /** Clusters or pairs in force whose members share a key that only `secrets/` holds. */
  hasClusterKeys: boolean;
}

/** The setting that holds `keyId`. Databases of earlier versions do not have it; there the last bundle tells. */
export const keySetting = "controller.key";
/** The setting that holds an encrypted copy of the keys of clusters and pairs. */
export const clusterKeysSetting = "cluster-secrets";

export async function readTies(url: string): Promise<FleetTies> {
  const client = await openClient(url, { isReadOnly: true });
  try {
    const { rows } = await client.query<{ present: boolean }>(
      `select to_regclass('public."DeploymentNode"') is not null as present`,
    );
    if (!rows[0]?.present) return { keyId: null, nodes: 0, hasClusterKeys: false };
    const found = await client.query<FleetTies>(
      `select coalesce((select "value" from "Setting" where "key" = $1),
           (select "envelope"->>'keyId' from "DeploymentNode" where jsonb_typeof("envelope") = 'object'
            order by "updatedAt" desc limit 1)) as "keyId",
         (select count(*)::int from "Node" where "revokedAt" is null) as "nodes",
         not exists (select 1 from "Setting" where "key" = $2) and exists (select 1 from "FleetHead" join "Plan" on "Plan"."id" = "planId"
           where "intent" @? '$.wlbs.*' or "intent" @? '$.mscs.* ? (!(@.engine == "adopted"))') as "hasClusterKeys"`,
      [keySetting, clusterKeysSetting],
    );
    return found.rows[0] as FleetTies;
  } finally {
    await client.end();
  }
}
