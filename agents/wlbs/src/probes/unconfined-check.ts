/** Runs a script probe outside the agent's sandbox, in the same way as a hook. */
import type { ProbeCheck } from "@bulkhead/core/wlbs";
import type { CheckOutcome } from "@bulkhead/net";
import type { HookLauncher } from "@bulkhead/runtime";
import type { ProbeTarget } from "../dependencies.ts";

/** Any other failure means that the script did not start. */
const scriptFailure = /^(exit code|killed by|timed out)/;
/** The launcher's shell cannot find or execute the script. */
const startFailure = /^exit code 12[67]$/;
const keptCharacters = 4_096;

/** Never rejects. */
export async function runUnconfined(
  launcher: HookLauncher,
  { command, args, user = "nobody", group }: Extract<ProbeCheck, { kind: "script" }>,
  { rule, timeoutMs }: ProbeTarget,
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
      environment: { BULKHEAD_RULE: rule },
      isProbe: true,
    },
    { signal: new AbortController().signal, onOutput },
  );
  const lastLine = (output.trim().split("\n").at(-1) ?? "").slice(0, 200);
  if (failure === null) return { ok: true, text: lastLine || "exit code 0", refused: false };
  const hasRun =
    scriptFailure.test(failure) &&
    !(startFailure.test(failure) && output.startsWith("/bin/sh: ") && output.includes(` ${command}: `));
  const text = (failure.startsWith("exit code") && lastLine) || failure;
  return { ok: false, text, refused: false, ...(!hasRun && { isUnasked: true }) };
}
