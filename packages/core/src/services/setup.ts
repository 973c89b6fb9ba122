/** Tells a service that is being set up from one that has failed. */
import type { Service, ServiceCause, ServiceStatus } from "./service.ts";

/** A first start passes through these. The deployment ends if one of them lasts too long. */
const startingCauses: readonly ServiceCause[] = [
  "no-report",
  "pending",
  "no-quorum",
  "node-lost",
  "unassigned",
  "split",
  "transition",
  "redundancy",
  "dependency",
];

export const mayBeStarting = ({ cause }: ServiceStatus): boolean => startingCauses.includes(cause);

/** Undefined unless the whole cluster or pair is new, and still being set up. */
export function setupStepOf(services: readonly Service[], place: string): string | undefined {
  const step = services.find(
    ({ cluster, setupStep }) => setupStep !== undefined && cluster === place,
  )?.setupStep;
  return step !== undefined && services.every(({ cluster, isNew }) => isNew || cluster !== place)
    ? step
    : undefined;
}

/** A new service is still being set up while a service that it uses is. */
export function waitForUsed(used: readonly Service[]): string | undefined {
  const awaited = used.find(({ setupStep }) => setupStep !== undefined);
  return awaited && `Waiting for ${awaited.id}.`;
}
