/** Retries resources that failed to start on this node. `stepRetry` in core decides when. */
import { errorText, getOwn } from "@bulkhead/core/fleet";
import {
  awaitsRetry,
  type ClusterView,
  type MscsPolicy,
  neededPaths,
  noRetries,
  type RetryAction,
  type RetryState,
  type RetrySubject,
  resourceId,
  retrySubjects,
  stateOn,
  stepRetry,
} from "@bulkhead/core/mscs";
import { type PacemakerActions } from "@bulkhead/pacemaker";
import { type Clock, execute, type Logger, unsandboxed } from "@bulkhead/runtime";
import { localInterfaces, resolveLocalInterfaces } from "../local-interfaces.ts";

/** Paths are checked only this often, because each check starts a transient unit. */
const pathsPeriodMs = 4_000;

export interface StartRetrierOptions {
  node: string;
  clock: Pick<Clock, "monotonicMs">;
  log: Logger;
  actions: Pick<PacemakerActions, "clearOn" | "markRetried">;
  /** Defaults to the kernel's interface list, which contains only running interfaces. */
  hasCarrier?: (nic: string) => boolean;
  /** Default: `existingPaths`. */
  existing?: (paths: readonly string[]) => Promise<string[]>;
}

/**
 * Call the returned function on every view, about once a second. It never rejects, and skips a call while the
 * previous one is still running.
 */
export function createStartRetrier(options: StartRetrierOptions) {
  const { node, clock, log } = options;
  const needsOf = createPrerequisiteCheck(options);
  const states = new Map<string, RetryState>();
  let isRunning = false;

  return async (policy: MscsPolicy | null, view: ClusterView): Promise<void> => {
    if (policy === null || isRunning) return;
    isRunning = true;
    for (const subject of retrySubjects(resolveLocalInterfaces(policy), view)) {
      const id = resourceId(subject.group.name, subject.resource.name, policy.engine);
      try {
        const input = { ...subject, node, view, needs: await needsOf(id, subject), now: clock.monotonicMs() };
        const { state, action } = stepRetry(states.get(id) ?? noRetries, input);
        states.set(id, state);
        await runRetryAction(options, { id, action, subject });
      } catch (error) {
        log.warn({ id, error: errorText(error) }, "cannot retry a resource");
      }
    }
    isRunning = false;
  };
}

async function runRetryAction(
  { node, log, actions }: StartRetrierOptions,
  { id, action, subject: { seen } }: { id: string; action: RetryAction; subject: RetrySubject },
): Promise<void> {
  if (action === "unmark") await actions.markRetried(id, false);
  if (action !== "retry") return;
  if (seen.retriedOn?.includes(node) !== true) {
    log.info({ id, lastFailure: seen.lastFailure }, "retrying a resource that has failed on this node");
    if ((stateOn(seen, node) ?? seen.state) !== "online") await actions.markRetried(id, true);
  }
  await actions.clearOn(id, node);
}

/** The carrier is always checked. Paths are checked only while the resource is waiting for a retry. */
function createPrerequisiteCheck(options: StartRetrierOptions) {
  const { node, clock, existing = existingPaths } = options;
  const { hasCarrier = (nic) => getOwn(localInterfaces(), nic) !== undefined } = options;
  const checked = new Map<string, { at: number; paths: Record<string, boolean> }>();

  return async (id: string, subject: RetrySubject): Promise<Record<string, boolean>> => {
    const { resource, seen } = subject;
    // The interface is null if none has an address in the subnet.
    if (resource.type === "ipAddress")
      return { carrier: resource.interface !== null && hasCarrier(resource.interface) };
    const at = clock.monotonicMs();
    if (!awaitsRetry(subject, node)) checked.delete(id);
    else if (at - (checked.get(id)?.at ?? Number.NEGATIVE_INFINITY) >= pathsPeriodMs) {
      const paths = neededPaths(resource, seen.lastFailure);
      const found = paths.length === 0 ? [] : await existing(paths);
      checked.set(id, { at, paths: Object.fromEntries(paths.map((path) => [path, found.includes(path)])) });
    }
    return checked.get(id)?.paths ?? {};
  };
}

/** Runs outside the agent's sandbox, which hides devices and home directories. */
async function existingPaths(paths: readonly string[]): Promise<string[]> {
  const script = 'for path; do [ ! -e "$path" ] || echo "$path"; done';
  const done = await unsandboxed(execute)("sh", ["-c", script, "sh", ...paths], { timeoutMs: 5_000 });
  // A path on a dead network mount may hang; the timed retry must continue.
  return done.stdout.split("\n");
}
