/** The stored results of drills, and fingerprints of the configuration that they tested. */
import { canonicalJson, fnv1a } from "../fleet/index.ts";
import type { MscsPolicy } from "../mscs/index.ts";
import { serviceId } from "../services/index.ts";
import type { WlbsPolicy } from "../wlbs/index.ts";

/** Stored as JSON, with the latest entry per node and service. */
export interface StoredProofs {
  fencing: { pair: string; node: string; at: number; fingerprint: number; failure: string | null }[];
  services: {
    id: string;
    at: number;
    fingerprint: number;
    drill: string;
    isMeasured: boolean;
    hasFailed: boolean;
  }[];
}

const fingerprintOf = (value: unknown): number => fnv1a(canonicalJson(value));

/** By service ID. A change to another rule or group of the cluster does not count, and neither do settings that no failover reads. */
export function serviceFingerprints(policy: WlbsPolicy | MscsPolicy): Record<string, number> {
  const shared = fingerprintOf({ ...policy, rules: undefined, workers: undefined, groups: undefined });
  const parts = "rules" in policy ? [...policy.rules, ...(policy.workers ?? [])] : policy.groups;
  return Object.fromEntries(
    parts.map((part) => [
      serviceId(policy.cluster, part.name),
      fingerprintOf([shared, { ...part, unit: undefined, backup: undefined }]),
    ]),
  );
}

/** A replaced machine has another BMC or outlet. */
export function fencingFingerprint({ fencing }: MscsPolicy, machineId: string): number {
  return fingerprintOf([fencing, machineId]);
}
