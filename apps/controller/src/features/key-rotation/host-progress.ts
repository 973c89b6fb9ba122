/** Which hosts a key rotation is waiting for, and the messages that explain why. Pure functions. */
import { createRefusal, formatList, getOwn, type Refusal } from "@bulkhead/core/fleet";
import type { Phase, StepProgress } from "./rotation-job.ts";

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

/** Why a rotation cannot start, or null. `job` names the job that currently holds the cluster's lock. */
export function rotationRefusal(
  cluster: string,
  hosts: readonly HostProgress[],
  job: string | null = null,
): Refusal | null {
  const offline = hosts.filter(({ isOnline }) => !isOnline);
  const behind = hosts.filter((host) => host.isOnline && isBehind(host));
  if (offline.length === 0 && behind.length === 0) return null;
  const named = [...offline, ...behind].map(({ node }) => node);
  const problems = [
    ...(offline.length > 0 ? [`${names(offline)} ${isOrAre(offline)} not connected`] : []),
    ...(behind.length > 0 ? [`${names(behind)} ${hasOrHave(behind)} not accepted the current policy`] : []),
  ];
  return {
    rule: "B-key-rotation",
    severity: "error",
    objects: [
      { kind: "wlbs-cluster", name: cluster },
      ...named.map((name) => ({ kind: "wlbs-host" as const, name })),
    ],
    message: `The heartbeat key of ${cluster} cannot be changed now: ${problems.join(", and ")}`,
    reason: "A host that does not get the new key would be locked out of its cluster.",
    cure:
      job !== null
        ? `Wait until ${job} has finished, then try again.`
        : `Connect ${formatList(named)} and apply the fleet file, or remove ${named.length === 1 ? "it" : "them"} from the file. Then try again.`,
  };
}

export function stillCanceling(cluster: string): Refusal {
  return createRefusal("B-key-rotation", [["wlbs-cluster", cluster]], {
    message: `The previous key rotation of ${cluster} is still being canceled`,
    reason: "Its new key has not been discarded yet.",
    cure: "Try again in a moment.",
  });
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
): string | null {
  const offline = waiting.filter(({ isOnline }) => !isOnline);
  const late = now - since < respondWithinMs ? [] : waiting.filter((host) => host.isOnline && isBehind(host));
  const them = offline.length === 1 ? "it" : "them";
  const sentences = [
    ...(offline.length > 0
      ? [
          `${names(offline)} ${isOrAre(offline)} not connected: connect ${them}, or remove ${them} from the fleet file.`,
        ]
      : []),
    ...late.map((host) => lateText(host, generations)),
  ];
  return sentences.length === 0 ? null : `${sentences.join(" ")} ${safetyText(phase)}`;
}

function lateText(
  { node, desired, refusal }: HostProgress,
  generations: StepProgress["generations"],
): string {
  if (refusal) return `${node} refused its bundle (${refusal.rule}: ${refusal.message}). ${refusal.cure}`;
  if (getOwn(generations, node) !== desired)
    return `${node} has not accepted the current policy: apply the fleet file again.`;
  return `${node} has not confirmed its bundle: check its agent's log (journalctl -u bulkhead-agent).`;
}

function safetyText(phase: Phase): string {
  return phase === "add"
    ? "Hosts sign with the old key until all of them have the new one. The rotation then continues automatically."
    : "All hosts still accept each other's heartbeats. The rotation continues automatically.";
}

function names(hosts: readonly HostProgress[]): string {
  return formatList(hosts.map(({ node }) => node));
}

const isOrAre = (hosts: readonly HostProgress[]) => (hosts.length === 1 ? "is" : "are");
const hasOrHave = (hosts: readonly HostProgress[]) => (hosts.length === 1 ? "has" : "have");
