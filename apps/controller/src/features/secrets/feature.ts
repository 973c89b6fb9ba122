/** Cluster keys, and the named secrets that fleet files refer to. */
import type { SecretsContext } from "@bulkhead/api";
import { createSerialQueue, type SerialQueue } from "@bulkhead/runtime";
import type { Base, Feature } from "../../base/feature.ts";
import { ClusterSecrets } from "./cluster-secrets.ts";
import { NamedSecrets } from "./named-secrets.ts";
import { sealedCopy } from "./sealed-copy.ts";
import { secretsService } from "./service.ts";

export interface SecretsFeature extends Feature {
  clusterSecrets: ClusterSecrets;
  namedSecrets: NamedSecrets;
  storeSecret: SecretsContext["set"];
  /** Held while a plan is applied or a secret is changed, so that no secret changes between a plan's check and its bundles. */
  bundleMutex: SerialQueue;
}

export async function startSecrets(base: Base): Promise<SecretsFeature> {
  const { db, fleetCache, secrets } = base;
  const clusterSecrets = await ClusterSecrets.open(secrets.directory);
  await clusterSecrets.share(sealedCopy(db, secrets.signingKey));
  const namedSecrets = new NamedSecrets(db, fleetCache);
  await namedSecrets.load();
  const bundleMutex = createSerialQueue();
  const services = { secrets: secretsService({ ...base, namedSecrets, bundleMutex }) };
  return {
    clusterSecrets,
    namedSecrets,
    bundleMutex,
    storeSecret: services.secrets.set,
    services: () => services,
  };
}
