/**
 * Runs one health check against this host's service, on the dedicated IP. If the connection is refused, the service may
 * listen only on the virtual IP, so the check retries there, using it or loopback as the source address to stay on this host.
 */
import { networkInterfaces } from "node:os";
import type { ProbeCheck } from "@bulkhead/core/probes";
import type { CheckOutcome } from "@bulkhead/net";
import type { HookLauncher } from "@bulkhead/runtime";
import { loopbackFor, type ProbePlace, runProbe } from "@bulkhead/runtime/probes";
import type { ProbeTarget } from "../dependencies.ts";

/** Never rejects. */
export function runCheck(
  check: ProbeCheck,
  target: ProbeTarget,
  launcher: HookLauncher,
): Promise<CheckOutcome> {
  const { rule, timeoutMs } = target;
  return runProbe(check, {
    places: placesOf(target),
    environment: { BULKHEAD_RULE: rule },
    timeoutMs,
    launcher,
  });
}

function* placesOf({ dedicatedIp, vip, isVipForwarded }: ProbeTarget): Iterable<ProbePlace> {
  yield { address: dedicatedIp };
  if (isOwn(vip)) yield { address: vip, localAddress: isVipForwarded ? loopbackFor(vip) : vip };
}

/** A stopped host lacks the virtual IP. With `ip_nonlocal_bind`, a check over IPv6 would then leave the host. */
function isOwn(vip: string): boolean {
  const own = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
  return vip.startsWith("127.") || own.some(({ address }) => address === vip);
}
