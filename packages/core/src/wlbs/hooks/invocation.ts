/** The arguments and environment of a hook. Admins' scripts depend on them. */
import type { Hook } from "../hook-fields.ts";
import { addressesOf } from "../rule-traffic.ts";
import type { PortRule, WlbsPolicy } from "../types.ts";
import { type ServingState, stateFor } from "./serving-state.ts";

export interface HookRun {
  command: string;
  args: string[];
  user: string;
  group: string | null;
  timeoutMs: number;
  environment: Record<string, string>;
  /** Set for a probe, whose frequent runs must not fill the journal. */
  isProbe?: true;
}

const keepalivedStates: Record<ServingState, string> = {
  serving: "MASTER",
  draining: "BACKUP",
  standby: "BACKUP",
  failed: "FAULT",
  stopped: "STOP",
};

interface Occasion {
  policy: WlbsPolicy;
  rule: PortRule;
  node: string;
  state: ServingState;
}

export function hookRunOf(hook: Hook, { policy, rule, node, state }: Occasion): HookRun {
  const { command, args, user, group, timeoutS, keepalivedArgs } = hook;
  const own = policy.hosts.find((host) => host.node === node)?.hostId;
  // In keepalived the highest priority wins, and 255 is reserved.
  const priority = 255 - (rule.priorities.find(({ hostId }) => hostId === own)?.priority ?? 1);
  return {
    command,
    args: [...(args ?? []), ...(keepalivedArgs ? [keepalivedStates[state], String(priority)] : [])],
    user,
    group,
    timeoutMs: timeoutS * 1000,
    environment: {
      BULKHEAD_CLUSTER: policy.cluster,
      BULKHEAD_NODE: node,
      BULKHEAD_RULE: rule.name,
      BULKHEAD_STATE: stateFor(hook, state),
      BULKHEAD_VIPS: addressesOf(policy, rule).join(" "),
    },
  };
}
