/** Which hosts a key rotation is waiting for, and why. Pure functions. */
import { getOwn, type Message, paragraph, type Refusal } from "@bulkhead/core/fleet";
import type { LockHolder } from "../jobs/job-kind.ts";
import { say } from "./messages.ts";
import type { StepProgress } from "./rotation-job.ts";

/** A healthy host responds within a second or two. After this long, it is reported as blocking the rotation. */
const respondWithinMs = 15_000;

export interface HostProgress {
  node: string;
  isOnline: boolean;
  /** The generation that the host runs, and the one that it should run. */
  applied: number;
  desired: number;
  refusal: Refusal | null;
}

export const isBehind = ({ applied, desired }: HostProgress): boolean => applied < desired;

const offlineAmong = (hosts: readonly HostProgress[]): string[] =>
  hosts.flatMap(({ node, isOnline }) => (isOnline ? [] : node));

/** Why a rotation cannot start, or null. `job` currently holds the cluster's lock. */
export function rotationRefusal(
  cluster: string,
  hosts: readonly HostProgress[],
  job: LockHolder | null = null,
): Message<Refusal> | null {
  const offline = offlineAmong(hosts);
  const behind = hosts.filter((host) => host.isOnline && isBehind(host)).map(({ node }) => node);
  return offline.length + behind.length === 0
    ? null
    : say("hosts-unready", cluster, { offline, behind }, job);
}

/**
 * The hosts that have not confirmed the step. Its bundles raise each host's desired generation, and any later deployment also carries
 * its keys. So a host has confirmed once it runs its desired generation, even if it joined the cluster in the meantime.
 */
export function unconfirmedHosts(
  hosts: readonly HostProgress[],
  { generations }: Pick<StepProgress, "generations">,
): HostProgress[] {
  return hosts.filter((host) => generations === null || isBehind(host));
}

/**
 * Only a host that is waiting for this step's own bundle gets a new one. If its pending bundle is from a later deployment, that
 * deployment may have halted, and its change must not reach the host through the rotation.
 */
export function mayRetry(
  { node, isOnline, desired }: HostProgress,
  { generations }: Pick<StepProgress, "generations">,
): boolean {
  return isOnline && getOwn(generations, node) === desired;
}

/** Why these unconfirmed hosts block the rotation. Null while they are only taking their usual time. */
export function blockedReason(
  waiting: readonly HostProgress[],
  { phase, since, generations }: StepProgress,
  now: number,
): Message | null {
  const offline = offlineAmong(waiting);
  const late = now - since < respondWithinMs ? [] : waiting.filter((host) => host.isOnline && isBehind(host));
  if (offline.length + late.length === 0) return null;
  return paragraph(
    offline.length > 0 && say("offline", offline),
    ...late.map(({ node, desired, refusal }) =>
      refusal
        ? say("refused", node, refusal)
        : say(getOwn(generations, node) === desired ? "late" : "behind", node),
    ),
    say(phase === "add" ? "old-key-signs" : "both-keys-work"),
  );
}
