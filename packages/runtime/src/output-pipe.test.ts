/** Output through a named pipe. */
import { existsSync } from "node:fs";
import { userInfo } from "node:os";
import { dirname } from "node:path";
import { expect, it } from "vitest";
import { openOutputPipe } from "./output-pipe.ts";
import { runCommand } from "./run-program.ts";

it.each([
  ['echo one >"$0"; (sleep 0.2; echo two >&3) 3>"$0"', "one\ntwo\n"],
  ['head -c 200000 /dev/zero >"$0"', "\0".repeat(200_000)],
  ["true", ""],
])("receives everything from %s, and leaves nothing", async (script, expected) => {
  let text = "";
  const pipe = await openOutputPipe(userInfo(), (piece) => (text += piece));
  await runCommand("sh", ["-c", script, pipe.path]);
  await pipe.close();
  expect(text).toBe(expected);
  expect(existsSync(dirname(pipe.path))).toBe(false);
});
