/**
 * Runs one health check against this host's service, on the dedicated IP. If the connection is refused, the service may
 * listen only on the virtual IP, so the check retries there, using it or loopback as the source address to stay on this host.
 */
import { networkInterfaces } from "node:os";
import type { ProbeCheck } from "@bulkhead/core/wlbs";
import { type CheckOutcome, type CheckTarget, checkHttp, checkTcp } from "@bulkhead/net";
import { runScript } from "@bulkhead/runtime";
import type { ProbeTarget } from "../dependencies.ts";
import { checkProcess } from "./process-check.ts";
import { checkUnit } from "./unit-check.ts";

/** Never rejects. */
export async function runCheck(check: ProbeCheck, target: ProbeTarget): Promise<CheckOutcome> {
  if (check.kind === "script") return runScriptCheck(check, target);
  if (check.kind === "unit") return { ...(await checkUnit(check.name)), refused: false };
  if (check.kind === "process") return { ...(await checkProcess(check.name)), refused: false };
  const { dedicatedIp, vip, timeoutMs } = target;
  const outcome = await checkAt({ address: dedicatedIp, port: check.port, timeoutMs }, check);
  if (!outcome.refused || isAbsentIpv6(vip)) return outcome;
  const loopback = vip.includes(":") ? "::1" : "127.0.0.1";
  const localAddress = target.isVipForwarded ? loopback : vip;
  const onVip = await checkAt({ address: vip, port: check.port, timeoutMs, localAddress }, check);
  // The virtual IP is absent while the host is stopped, so the first failure is more informative.
  return onVip.ok ? onVip : outcome;
}

/** With `ip_nonlocal_bind`, IPv6 sends from an address that the host does not have, so the check would leave the host. */
function isAbsentIpv6(vip: string): boolean {
  const own = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
  return vip.includes(":") && !own.some(({ address }) => address === vip);
}

function checkAt(target: CheckTarget, check: Extract<ProbeCheck, { port: number }>): Promise<CheckOutcome> {
  return check.kind === "tcp" ? checkTcp(target) : checkHttp(target, check);
}

async function runScriptCheck(
  { kind: _kind, ...program }: Extract<ProbeCheck, { kind: "script" }>,
  { rule, timeoutMs }: ProbeTarget,
): Promise<CheckOutcome> {
  const { exitCode, message, isUnasked } = await runScript({
    ...program,
    timeoutMs,
    environment: { BULKHEAD_RULE: rule },
  });
  return { ok: exitCode === 0, text: message, refused: false, ...(isUnasked ? { isUnasked } : {}) };
}
