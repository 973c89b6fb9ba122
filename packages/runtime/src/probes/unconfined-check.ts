/** Runs a script probe outside the agent's sandbox, in the same way as a hook. */

import type { ProbeCheck } from "@bulkhead/core/probes";
import type { CheckOutcome } from "@bulkhead/net";
import type { HookLauncher } from "../hook-launcher.ts";

/** The launcher's shell cannot find or execute the script. */
const startFailures = [126, 127];
const keptCharacters = 4_096;

export interface ScriptContext {
  environment: Record<string, string>;
  timeoutMs: number;
}

/** Never rejects. */
export async function runUnconfined(
  launcher: HookLauncher,
  { command, args, user = "nobody", group }: Extract<ProbeCheck, { kind: "script" }>,
  { environment, timeoutMs }: ScriptContext,
): Promise<CheckOutcome> {
  let output = "";
  const onOutput = (piece: string): void => {
    output = (output + piece).slice(-keptCharacters);
  };
  const failure = await launcher.run(
    {
      command,
      args,
      user,
      group: group ?? null,
      timeoutMs,
      environment,
      isProbe: true,
    },
    { signal: new AbortController().signal, onOutput },
  );
  const lastLine = (output.trim().split("\n").at(-1) ?? "").slice(0, 200);
  if (failure === null) return { ok: true, text: lastLine || "exit code 0", refused: false };
  const hasRun =
    failure.hasStarted &&
    !(
      startFailures.includes(failure.exitCode ?? 0) &&
      output.startsWith("/bin/sh: ") &&
      output.includes(` ${command}: `)
    );
  const text = (failure.exitCode !== undefined && lastLine) || failure.text;
  return { ok: false, text, refused: false, ...(!hasRun && { isUnasked: true }) };
}
