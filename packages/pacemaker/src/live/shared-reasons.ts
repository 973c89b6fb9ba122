/**
 * Gives every failure a reason, on both nodes. Pacemaker has none for systemd units and for many stock
 * agents, and only the node where the failure happened has the logs. That node looks the reason up and shares
 * it as a transient node attribute, because the other node may be the one that runs the admin's command.
 */

import { getOwn } from "@bulkhead/core/fleet";
import { type CrmMonData, type CrmMonFailure, simulatedFailureReason } from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime/machine";
import { type FailureLog, readFailureLog } from "./failure-log.ts";

const attributePrefix = "bulkhead-reason-";
/** "EPOCH-MS REASON" of the last failure that an agent has declared. Pacemaker records it as a simulated one. */
export const declaredPrefix = "bulkhead-declared-";
/** The journal can lag behind Pacemaker's record, so a lookup that finds nothing is repeated. */
const maxLookups = 3;
const limitMs = 5_000;

export function createSharedReasons(run: Execute) {
  let known = new Map<string, { log: FailureLog; lookups: number }>();

  /** `failures` are the failures in `data`, some with a longer reason from this node's log. */
  return async (
    data: CrmMonData,
    failures: readonly CrmMonFailure[],
    node: string,
  ): Promise<CrmMonFailure[]> => {
    const resources = [...data.groups.flatMap((group) => group.resources), ...data.fenceDevices];
    const agents = new Map(resources.map(({ id, agent }) => [id, agent]));
    const attributesOf = (name: string) => data.nodes.find((item) => item.name === name)?.attributes ?? {};
    const next: typeof known = new Map();
    const wanted = new Map<string, string>();
    const explained: CrmMonFailure[] = [];
    for (const failure of failures) {
      const declared = asDeclared(failure, attributesOf(failure.node));
      if (declared) {
        explained.push(declared);
        continue;
      }
      const agent = agents.get(failure.resource);
      const [name, stamp] = [attributePrefix + failure.resource, `${failure.at} `];
      const shared = getOwn(attributesOf(failure.node), name) ?? "";
      let reason = shared.startsWith(stamp) ? shared.slice(stamp.length) : failure.reason;
      let lines: string[] = [];
      if (failure.node === node && agent !== undefined) {
        const key = JSON.stringify(failure);
        const found = known.get(key) ?? { log: { lines, reason: "" }, lookups: 0 };
        if (found.log.lines.length === 0 && found.lookups < maxLookups && !isSimulated(failure)) {
          found.log = await readFailureLog({ run }, failure, agent);
          found.lookups += 1;
        }
        next.set(key, found);
        ({ lines } = found.log);
        if (lines.length > 0) reason = combinedReason(failure.reason, found.log.reason, agent);
        if (!data.failures.some((item) => item.reason === reason) && reason !== "")
          wanted.set(name, stamp + reason);
      }
      explained.push({
        ...failure,
        reason: reason || fallbackReason(failure),
        ...(lines.length === 0 ? {} : { log: lines }),
      });
    }
    known = next;
    await share(run, wanted, attributesOf(node));
    return explained;
  };
}

function asDeclared(failure: CrmMonFailure, attributes: Record<string, string>): CrmMonFailure | null {
  const [, at, reason] =
    /^(\d+) (.*)/.exec(getOwn(attributes, declaredPrefix + failure.resource) ?? "") ?? [];
  const isSame = isSimulated(failure) && Math.abs(Number(at) - (failure.at ?? 0)) < limitMs;
  return reason && isSame ? { ...failure, task: "monitor", reason } : null;
}

/** Other resource agents pick the cause from their program's log themselves. */
function combinedReason(given: string, logged: string, agent: string): string {
  if (isVague(given)) return logged;
  return /^ocf:bulkhead:(application|script)$/.test(agent) ? `${given}: ${logged}` : given;
}

function isSimulated({ task, reason }: CrmMonFailure): boolean {
  return task === "asyncmon" || reason === simulatedFailureReason;
}

/** Pacemaker reports a unit's failure with the state of the unit or the result of its job. */
function isVague(reason: string): boolean {
  return /^(|failed|inactive|.*\bsystemd .* job .*)$/.test(reason);
}

function fallbackReason({ task, result, node }: CrmMonFailure): string {
  const isSelfEvident = task !== "start" && (result === "not running" || task === "asyncmon");
  return isSelfEvident ? "" : `no reason was logged; see journalctl -u pacemaker on ${node}`;
}

async function share(
  run: Execute,
  wanted: Map<string, string>,
  present: Record<string, string>,
): Promise<void> {
  const update = (...args: string[]) => run("attrd_updater", args, { timeoutMs: limitMs }).catch(() => null);
  for (const [name, value] of wanted)
    if (getOwn(present, name) !== value) await update("--name", name, "--update", value);
  for (const name of Object.keys(present))
    if (name.startsWith(attributePrefix) && !wanted.has(name)) await update("--name", name, "--delete");
}
