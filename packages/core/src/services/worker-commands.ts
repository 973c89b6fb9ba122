/** Why a worker cannot be moved or restarted now. */
import { createRefusal, defineMessages, type Refusal, type RefusalText, render } from "../fleet/index.ts";
import type { WorkerPolicy } from "../wlbs/types.ts";
import { joinDetails } from "./nodes.ts";
import { type Service, type ServiceNode, serviceSentence } from "./service.ts";

const refusal = ({ cluster }: Service, text: RefusalText): Refusal =>
  createRefusal("B-worker-command", [["wlbs-cluster", cluster]], text);

const say = defineMessages({
  "not-running": (service: Service) =>
    refusal(service, {
      message: `${service.id} is not known to run on exactly one host`,
      reason: serviceSentence(service),
      fix: service.fix ?? "Try again in a moment.",
    }),
  failback: (service: Service) =>
    refusal(service, {
      message: `${service.id} would move back at once`,
      reason: "It has failback: true, so it always runs on the available host with the best priority.",
      fix: "Change its priorities or turn failback off, and deploy.",
    }),
  "no-target": (service: Service, to: string | null, others: ServiceNode[]) =>
    refusal(service, {
      message: `${to ?? "No other host"} ${to === null ? "can" : "cannot"} run ${service.id} now`,
      reason: others.length > 0 ? `${joinDetails(others)}.` : `${service.cluster} has only one host.`,
      fix: others.length > 0 ? "Start or repair a host first." : "Add a second host to the cluster.",
    }),
  "other-host": (service: Service, host: string, owner: string) =>
    refusal(service, {
      message: `${service.id} is running on ${owner}, not on ${host}`,
      reason: "A worker runs on one host at a time.",
      fix: `Restart it on ${owner}, or move it.`,
    }),
});

/** The one host that reports the worker running, or null. */
export function workerHostOf({ nodes }: Pick<Service, "nodes">): string | null {
  const [owner, other] = nodes.filter(({ share }) => share > 0);
  return owner?.health === "works" && !other ? owner.node : null;
}

/** The hosts on which a restart ends the wait for the next retry. */
export function hostsToRetry({ nodes, state, cause }: Service, host: string | null): string[] {
  const failing =
    state === "down" && cause !== "no-quorum" ? nodes.filter(({ health }) => health === "fails") : [];
  return failing.map(({ node }) => node).filter((node) => host === null || node === host);
}

/** Null if the move may begin. Without `to`, the hosts choose by priority. */
export function refuseWorkerMove(service: Service, worker: WorkerPolicy, to: string | null): Refusal | null {
  const owner = workerHostOf(service);
  if (owner === null) return render(say("not-running", service));
  if (owner === to) return null;
  if (worker.failback) return render(say("failback", service));
  const targets = service.nodes.filter(({ node }) => (to === null ? node !== owner : node === to));
  return targets.some(({ health }) => health === "works")
    ? null
    : render(say("no-target", service, to, targets));
}

/** Null if the restart may begin. Without `host`, it is on the worker's host, or on all where it has failed. */
export function refuseWorkerRestart(service: Service, host: string | null): Refusal | null {
  const owner = workerHostOf(service);
  if (owner === null)
    return hostsToRetry(service, host).length > 0 ? null : render(say("not-running", service));
  return host === null || host === owner ? null : render(say("other-host", service, host, owner));
}
