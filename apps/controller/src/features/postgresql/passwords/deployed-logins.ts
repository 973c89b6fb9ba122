/** Which clusters have a connection string from Bulkhead, and whether their hosts have started with it. */
import { type ConnectionString, readConnectionUri } from "@bulkhead/core/mscs";
import { secretId, secretReference } from "@bulkhead/core/secrets";
import { settingsId } from "@bulkhead/core/wlbs";
import { wlbsClusters } from "../../../base/plan-clusters.ts";
import { settingsIdOn } from "../../../base/reports/last-inventory.ts";
import type { PostgresqlContext } from "../context.ts";

export interface DeployedLogin {
  cluster: string;
  /** Null if the secret's value is no connection string. */
  uri: ConnectionString | null;
}

export function deployedLogins({ namedSecrets }: PostgresqlContext, name: string): DeployedLogin[] {
  return namedSecrets.usesOf({ cluster: null, name }).map(({ cluster, version }) => {
    const value = namedSecrets.resolve(secretReference(secretId({ name, cluster: null, version })));
    return { cluster, uri: readConnectionUri(value ?? "") };
  });
}

/** The hosts that have not reported the deployed settings, and so may have an earlier connection string. */
export function hostsBehind(
  { fleetCache, live }: PostgresqlContext,
  logins: readonly DeployedLogin[],
): string[] {
  return wlbsClusters(fleetCache.applied?.plan)
    .filter(({ cluster }) => logins.some((login) => login.cluster === cluster))
    .flatMap(({ hosts, application }) =>
      hosts
        .map(({ node }) => node)
        .filter((node) => settingsIdOn(fleetCache.node(node), live) !== settingsId(application)),
    );
}
