import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { runScript } from "./run-script.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "bh-script-"));
  chmodSync(directory, 0o777);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function script(text: string): string {
  const path = join(directory, "probe.sh");
  writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  chmodSync(path, 0o755);
  return path;
}
const run = (command: string, timeoutMs = 20_000, args: string[] = []) =>
  runScript({ command, args, timeoutMs, environment: { BULKHEAD_RULE: "web" } });

test("keeps the output of scripts that exit at the same time", async () => {
  const messages: string[] = [];
  const repeat = async () => {
    for (let count = 0; count < 10; count += 1)
      messages.push((await run("/bin/echo", 20_000, ["up"])).message);
  };
  await Promise.all(Array.from({ length: 6 }, repeat));
  expect(messages).toEqual(Array(60).fill("up"));
});

test("returns the exit code and last line, and passes arguments verbatim", async () => {
  const path = script('echo first; echo "$BULKHEAD_RULE $1" >&2; exit 3');
  expect(await run(path, 20_000, ["a b; c"])).toEqual({ exitCode: 3, message: "web a b; c" });
  expect(await run(script("exit 0"))).toEqual({ exitCode: 0, message: "exit code 0" });
});

test("a script inherits none of our privileges, priority or environment", async () => {
  const { message } = await run(script('echo "$(id -u) $(nice) ${HOME:-none}"'));
  const uid = process.getuid?.() === 0 ? 65_534 : process.getuid?.();
  expect(message).toBe(`${uid} 0 none`);
});

test("a script that times out is killed along with its children", async () => {
  const mark = join(directory, "pid");
  const { exitCode, message } = await run(script(`sleep 600 & echo $! > ${mark}; wait`), 1_000);
  expect({ exitCode, message }).toEqual({ exitCode: null, message: "timed out after 1000 ms" });
  const pid = readFileSync(mark, "utf8").trim();
  await expect.poll(() => isRunning(pid), { timeout: 10_000 }).toBe(false);
});

/** A process that has exited but not been reaped still exists as a zombie. */
function isRunning(pid: string): boolean {
  if (!existsSync(`/proc/${pid}/stat`)) return false;
  return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
}

test("reports why a script cannot be started", async () => {
  expect(await run(join(directory, "none"))).toEqual({
    exitCode: null,
    message: "no such file",
    isUnasked: true,
  });
});

test.skipIf(process.getuid?.() !== 0)(
  "a script runs as the given user and group, which must exist",
  async () => {
    const command = script('echo "$(id -un) $(id -Gn)"');
    const as = async (user: string, group: string | null) =>
      (await runScript({ command, args: [], timeoutMs: 20_000, environment: {}, user, group })).message;
    expect([await as("root", null), await as("daemon", "root")]).toEqual(["root root", "daemon root"]);
    expect([await as("no-such", null), await as("root", "no-such")]).toEqual([
      "user no-such does not exist",
      "group no-such does not exist",
    ]);
  },
);
