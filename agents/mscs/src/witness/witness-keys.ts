/** Installs the TLS certificates for the connection between a pair and its witness. */

import { installKeys, type NssLocation } from "@bulkhead/pacemaker";
import type { BundleSecrets } from "@bulkhead/protocol";
import { execute, MissingToolError, missingPrograms } from "@bulkhead/runtime";

const programs = ["certutil", "pk12util", "openssl"];

/**
 * Returns true if the certificates changed. Rejects if the bundle has none, because an unauthenticated
 * witness must not vote.
 */
export async function installWitnessKeys(place: NssLocation, secrets: BundleSecrets): Promise<boolean> {
  const keys = secrets.witnessTls;
  if (keys === undefined)
    throw new Error(
      "The bundle has no certificate for the witness. Update the controller, then apply the deployment again",
    );
  const [missing] = await missingPrograms(programs);
  if (missing !== undefined) throw new MissingToolError(missing);
  return installKeys(execute, place, keys);
}
