/** Asks systemd whether a unit is active, with the same result as `systemctl is-active`. */

import type { ProbeOutcome } from "@bulkhead/core/probes";
import { type RunCommand, runCommand } from "../run-program.ts";

const activeStates = ["active", "reloading", "refreshing"];

/** The probe's timeout does not apply: a slow systemd, for example during a reload, says nothing about the service. */
export async function checkUnit(name: string, run: RunCommand = runCommand): Promise<ProbeOutcome> {
  const { stdout, stderr } = await run("systemctl", ["show", "--property=LoadState,ActiveState", "--", name]);
  const state = /^ActiveState=(.+)$/m.exec(stdout)?.[1];
  if (state === undefined)
    return { ok: false, text: stderr.trim().slice(0, 200) || "systemd does not respond", isUnasked: true };
  const ok = activeStates.includes(state);
  const isMissing = !ok && stdout.includes("LoadState=not-found");
  return {
    ok,
    text: `unit ${name} ${isMissing ? "does not exist" : state === "failed" ? "has failed" : `is ${state}`}`,
  };
}
