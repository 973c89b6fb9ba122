/** Makes one attempt of a probe against this node's own server. */
import type { ProbeCheck } from "@bulkhead/core/probes";
import { type CheckOutcome, type CheckTarget, checkHttp, checkTcp } from "@bulkhead/net/checks";
import type { HookLauncher } from "../hook-launcher.ts";
import { runScript } from "../run-script.ts";
import { checkMount } from "./mount-check.ts";
import { checkProcess } from "./process-check.ts";
import { runUnconfined, type ScriptContext } from "./unconfined-check.ts";
import { checkUnit } from "./unit-check.ts";

export type ProbePlace = Pick<CheckTarget, "address" | "localAddress">;

interface ProbeContext extends ScriptContext {
  /** Where the server may listen. The first place that doesn't refuse the connection decides. */
  places: Iterable<ProbePlace>;
  launcher: HookLauncher;
}

/** Never rejects. */
export async function runProbe(
  check: ProbeCheck,
  { places, launcher, ...context }: ProbeContext,
): Promise<CheckOutcome> {
  if (check.kind === "unit") return { ...(await checkUnit(check.name)), refused: false };
  if (check.kind === "process") return { ...(await checkProcess(check.name)), refused: false };
  if (check.kind === "mount") return { ...(await checkMount(launcher, check, context)), refused: false };
  if (check.kind === "script") {
    if (check.sandbox === false) return runUnconfined(launcher, check, context);
    const { exitCode, message, isUnasked } = await runScript({ ...check, ...context });
    return { ok: exitCode === 0, text: message, refused: false, ...(isUnasked && { isUnasked }) };
  }
  for (const place of places) {
    const target = { ...place, port: check.port, timeoutMs: context.timeoutMs };
    const outcome = await (check.kind === "tcp" ? checkTcp(target, check) : checkHttp(target, check));
    if (!outcome.refused) return outcome;
  }
  return { ok: false, text: "connection refused", refused: true };
}

export const loopbackFor = (address: string): string => (address.includes(":") ? "::1" : "127.0.0.1");
