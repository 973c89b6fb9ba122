/** The status messages and refusals of a key rotation. */
import { createRefusal, defineMessages, formatList, type Objects, type Refusal } from "@bulkhead/core/fleet";
import { heldFix } from "@bulkhead/core/problems";
import { jobLabel, type LockHolder } from "../jobs/job-kind.ts";

const are = (hosts: string[]): string => `${formatList(hosts)} ${hosts.length === 1 ? "is" : "are"}`;
const have = (hosts: string[]): string => `${formatList(hosts)} ${hosts.length === 1 ? "has" : "have"}`;
const them = (hosts: string[]): string => (hosts.length === 1 ? "it" : "them");

export const say = defineMessages({
  "hosts-unready": (
    cluster: string,
    { offline, behind }: Record<"offline" | "behind", string[]>,
    job: LockHolder | null,
  ) => {
    const named = [...offline, ...behind];
    const problems = [
      ...(offline.length > 0 ? [`${are(offline)} not connected`] : []),
      ...(behind.length > 0 ? [`${have(behind)} not accepted the current policy`] : []),
    ];
    const hosts: Objects = named.map((name) => ["wlbs-host", name]);
    return createRefusal("B-key-rotation", [["wlbs-cluster", cluster], ...hosts], {
      message: `The heartbeat key of ${cluster} cannot be changed now: ${problems.join(", and ")}`,
      reason: "A host that does not get the new key would be locked out of its cluster.",
      fix: job
        ? `Wait until ${jobLabel(job)} has finished, then try again.`
        : `Connect ${formatList(named)} and apply the fleet file, or remove ${them(named)} from the file. Then try again.`,
    });
  },
  "still-canceling": (cluster: string) =>
    createRefusal("B-key-rotation", [["wlbs-cluster", cluster]], {
      message: `The previous key rotation of ${cluster} is still being canceled`,
      reason: "Its new key has not been discarded yet.",
      fix: "Try again in a moment.",
    }),
  "earlier-held": (cluster: string, id: string) =>
    createRefusal("B-key-rotation", [["wlbs-cluster", cluster]], {
      message: `An earlier key rotation of ${cluster} is held`,
      reason: "It was restored from a backup.",
      ...heldFix(id),
    }),
  "may-be-signing": () => ({
    reason: "Hosts may already be signing with the new key, so discarding it could interrupt heartbeats.",
    fix: "Let the rotation finish. If a host is blocking it, reconnect that host or remove it from the fleet file.",
  }),
  waiting: (hosts: string[]) => `Waiting for ${formatList(hosts)} to confirm.`,
  offline: (hosts: string[]) =>
    `${are(hosts)} not connected: connect ${them(hosts)}, or remove ${them(hosts)} from the fleet file.`,
  refused: (host: string, { rule, message, cure }: Refusal) =>
    `${host} refused its bundle (${rule}: ${message}). ${cure}`,
  behind: (host: string) => `${host} has not accepted the current policy: apply the fleet file again.`,
  late: (host: string) =>
    `${host} has not confirmed its bundle: check its agent's log (journalctl -u bulkhead-agent).`,
  "old-key-signs": () =>
    "Hosts sign with the old key until all of them have the new one. The rotation then continues automatically.",
  "both-keys-work": () =>
    "All hosts still accept each other's heartbeats. The rotation continues automatically.",
  "key-replaced": (keyId: number) => `Key ${keyId} is no longer the cluster's newest key.`,
  "keys-kept": () => "No key was discarded. To finish the rotation, start it again.",
  "key-discarded": (keyId: number) =>
    `Key ${keyId} was discarded before any host signed with it. Hosts that were sent it still accept it until their next policy.`,
  done: (keyId: number) => `All hosts use key ${keyId}.`,
  "cluster-removed": () => "The cluster was removed.",
});
