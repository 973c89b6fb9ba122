/** Script probes outside the sandbox, with real programs. `e2e/src/lab/keepalived.test.ts` covers systemd. */

import { expect, test } from "vitest";
import { createHookLauncher } from "../hook-launcher.ts";
import { runUnconfined } from "./unconfined-check.ts";

const target = { environment: { BULKHEAD_RULE: "web" }, timeoutMs: 30_000 };

test.each([
  ["/bin/sh", 'test "$BULKHEAD_RULE" = web', { ok: true, text: "exit code 0" }],
  ["/bin/sh", "exit 127", { ok: false, text: "exit code 127" }],
  ["/bin/sh", "kill -9 $$", { ok: false, text: "killed by SIGKILL" }],
  ["/no/such/script", "", { ok: false, text: "no such file", isUnasked: true }],
])("%s %s", async (command, script, outcome) => {
  const result = await runUnconfined(
    createHookLauncher(),
    { kind: "script", command, args: ["-c", script] },
    target,
  );
  expect(result).toEqual({ ...outcome, refused: false });
});
