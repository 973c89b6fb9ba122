/** Refuses an oversized cluster or pair before the other checks run, because some of them are quadratic. */
import type { RefusalMessage } from "../refusals.ts";
import type { Intent } from "../types.ts";
import { checkLimits } from "./mscs-group-checks.ts";
import { checkR8, hostsMax } from "./wlbs-host-checks.ts";
import { checkR10, rulesMax } from "./wlbs-rule-checks.ts";
import { checkVips, vipsMax } from "./wlbs-vip-checks.ts";

export function checkSizes(intent: Intent): RefusalMessage[] {
  const isOversized = Object.values(intent.wlbs).some(
    ({ hosts, vips, rules }) =>
      Object.keys(hosts).length > hostsMax || vips.length > vipsMax || Object.keys(rules).length > rulesMax,
  );
  const checks = [...(isOversized ? [checkR8, checkVips, checkR10] : []), checkLimits];
  return checks.flatMap((check) => check(intent));
}
