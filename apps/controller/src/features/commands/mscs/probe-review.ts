/** A command that starts servers is done once they pass their probes. */
import type { MscsPolicy, PairCommand } from "@bulkhead/core/mscs";
import {
  firstPassMaxMs,
  hasFailedToStart,
  isStarting,
  probedGroups,
  type Service,
  serviceSentence,
} from "@bulkhead/core/services";
import type { Review } from "../../cluster-events/operation-reviews.ts";
import { firstOf } from "./first-of.ts";
import type { MscsServiceOptions } from "./pairs.ts";

/** Call it before the command is sent. The pair itself recovers a server that fails, so nothing is undone. */
export function afterProbes(
  options: MscsServiceOptions,
  { policy, order }: { policy: MscsPolicy; order: PairCommand },
  next: Review | null,
): Review | null {
  const { verifier } = options;
  const groups = probedGroups(policy, order, verifier.of(policy.cluster));
  if (groups.length === 0) return next;
  const services = (): Service[] =>
    verifier.of(policy.cluster).filter(({ name }) => groups.some((group) => group.name === name));
  return async () => {
    await firstOf(options, () => !services().some(isStarting) || null, firstPassMaxMs(groups));
    const failed = services().filter(hasFailedToStart);
    return failed.length > 0
      ? failed.map((one) => serviceSentence(one)).join(" ")
      : ((await next?.()) ?? null);
  };
}
