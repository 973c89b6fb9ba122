/**
 * A policy that has passed preflight on this node is not refused later when a program goes missing. Its
 * groups are already running, and an agent that refused it could neither monitor nor control them. The
 * missing program is logged, and fails only where it is used.
 */
import { createHash } from "node:crypto";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { type Logger, readOrNull, writeIfChanged } from "@bulkhead/runtime";

export interface PolicyCheck {
  /** Stores the last policy that passed, with the values that were resolved on this node. */
  recordFile: string;
  log: Logger;
  /**
   * Returns the resolved policy, or rejects with the missing prerequisites. `before` is the last policy that
   * passed, if any.
   */
  check(policy: MscsPolicy, before: MscsPolicy | null): Promise<MscsPolicy>;
}

/**
 * Returns the resolved policy, from this check or an earlier one. Rejects only if a new policy has missing
 * prerequisites.
 */
export async function checkPolicy(policy: MscsPolicy, parts: PolicyCheck): Promise<MscsPolicy> {
  const { recordFile, log, check } = parts;
  const digest = createHash("sha256").update(JSON.stringify(policy)).digest("hex");
  const [known, text] = ((await readOrNull(recordFile))?.toString("utf8") ?? "").split("\n");
  const before = text ? (JSON.parse(text) as MscsPolicy) : null;
  try {
    const found = await check(policy, before);
    await writeIfChanged(recordFile, `${digest}\n${JSON.stringify(found)}\n`, 0o600);
    return found;
  } catch (error) {
    if (known !== digest || before === null) throw error;
    log.warn({ why: String(error) }, "a prerequisite of the current policy is missing on this node");
    return before;
  }
}
