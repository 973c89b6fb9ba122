/**
 * Writes the policy to the pair's CIB from a single node: Pacemaker's coordinator (DC), or the other node if
 * the coordinator does not. Manual changes are reported, never silently overwritten.
 */

import { type CibModel, type MscsPolicy, stockModel } from "@bulkhead/core/mscs";
import { modelDigest } from "@bulkhead/pacemaker";
import { readOrNull, sleep, writeIfChanged } from "@bulkhead/runtime";
import type { SetupTools } from "./bring-up.ts";
import { refuseToUndo } from "./manual-changes.ts";
import { releaseChangedResources, stopChangedResources } from "./stop-changed.ts";
import { stopRemovedResources } from "./stop-removed.ts";

/**
 * How long to wait for the coordinator's agent to write. It may be down, or may not have the new policy yet.
 */
const writerGraceMs = 10_000;
const limitMs = 60_000;
const retryMs = 500;

export interface ConfigureResult {
  /** Manual changes, one sentence each. They are reported as drift, not as a node or deployment error. */
  drift: string[];
}

interface ConfigureOptions {
  node: string;
  /**
   * Holds the digest of the last policy that this node saw in effect. If the digest matches, the node is just
   * restarting, possibly with an older policy than its peer, so it must not write.
   */
  recordFile: string;
  policy: MscsPolicy;
  /** The last policy in effect since the agent started. */
  before: MscsPolicy | null;
}

export async function configure(
  tools: SetupTools,
  model: CibModel,
  options: ConfigureOptions,
): Promise<ConfigureResult> {
  try {
    return await writeUnlessInEffect(tools, model, options);
  } finally {
    await releaseChangedResources(tools);
  }
}

/** Overwrites manual changes with the policy. */
export async function revertChanges(tools: SetupTools, policy: MscsPolicy): Promise<void> {
  try {
    await stopChangedResources(tools, policy);
    await tools.runner.apply(policy, null);
  } finally {
    await releaseChangedResources(tools);
  }
}

async function writeUnlessInEffect(
  tools: SetupTools,
  model: CibModel,
  options: ConfigureOptions,
): Promise<ConfigureResult> {
  const { before, policy } = options;
  const digest = modelDigest(model);
  const recorded = (await readOrNull(options.recordFile))?.toString("utf8");
  // Up to 0.6.0, the record is the digest of revision 0. It is replaced once the policy is seen in effect.
  const isNew = recorded !== digest && recorded !== modelDigest(stockModel(policy));
  let start = tools.clock.monotonicMs();
  let addressCheck: Promise<void> | undefined;
  while (!tools.isStopped()) {
    const inspection = await tools.runner.inspect(policy);
    if (inspection.isSamePolicy) {
      await writeIfChanged(options.recordFile, digest, 0o600);
      return reportDrift(tools, inspection);
    }
    if (!isNew) return skipStalePolicy(tools);
    const waitedMs = tools.clock.monotonicMs() - start;
    if (waitedMs > limitMs) throw new Error("Timed out applying the policy to the pair's configuration");
    const { dc } = await tools.runner.read();
    if (dc === options.node || waitedMs > writerGraceMs) {
      await refuseToUndo(tools.runner, { before, policy });
      // Only once, because it takes seconds, and resources may be stopped on a retry.
      addressCheck ??= tools.checkAddresses(policy, () => tools.runner.cib());
      await addressCheck;
      await stopRemovedResources(tools, model);
      await stopChangedResources(tools, policy);
      // The stops have their own limit, so a slow one counts as a single retry.
      start = tools.clock.monotonicMs() - waitedMs - retryMs;
      const written = await tools.runner.apply(policy, inspection.epoch);
      tools.log.info({ digest, written, dc }, "wrote the pair's configuration");
    } else {
      await sleep(tools.clock, retryMs);
    }
  }
  return { drift: [] };
}

/**
 * Checks for drift after a configuration change. Returns null if Pacemaker is down or has a different policy.
 */
export async function checkDrift(tools: SetupTools, policy: MscsPolicy): Promise<ConfigureResult | null> {
  const inspection = await tools.runner.inspect(policy).catch(() => null);
  return inspection === null || !inspection.isSamePolicy ? null : reportDrift(tools, inspection);
}

function reportDrift(
  tools: Pick<SetupTools, "log">,
  found: { drift: string[]; foreign: string[] },
): ConfigureResult {
  if (found.foreign.length > 0)
    tools.log.info({ foreign: found.foreign }, "the CIB contains objects that Bulkhead does not manage");
  const { drift } = found;
  if (drift.length > 0) tools.log.warn({ drift }, "the CIB was changed manually");
  return { drift };
}

function skipStalePolicy(tools: SetupTools): ConfigureResult {
  tools.log.info({}, "the pair has a different policy than this node; waiting for the newer bundle");
  return { drift: [] };
}
