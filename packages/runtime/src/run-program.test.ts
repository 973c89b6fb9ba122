/** The limits on a program's time and output. */
import { expect, it } from "vitest";
import { type ProgramOptions, runCommand, runProgram } from "./run-program.ts";

const sh = (script: string, options: Partial<ProgramOptions>) =>
  runProgram("sh", ["-c", script], {
    env: process.env,
    timeoutMs: 60_000,
    outputLimitBytes: 4,
    atLimit: "abandon",
    ...options,
  });

it("runs a program without a shell, and returns a null exit code if it is missing", async () => {
  expect(await runCommand("echo", ["$HOME;", "a b"])).toEqual({
    code: 0,
    stdout: "$HOME; a b\n",
    stderr: "",
  });
  expect(await runCommand("sh", ["-c", "exit 3"])).toMatchObject({ code: 3 });
  expect(await runCommand("no-such-program-here", [])).toMatchObject({ code: null });
  await expect(runCommand("echo", ["\0"])).rejects.toThrow("null bytes");
});

it.each([
  [{ atLimit: "abandon" }, { code: null, stdout: "1234" }],
  [{ atLimit: "kill" }, { code: 0, stdout: "1234" }],
  [{ isFile: true }, { code: 0, stdout: "123456\xff" }],
] as const)("limits the output with %o", async (options, result) => {
  expect(await sh("printf '123456\\377'", options)).toMatchObject(result);
});

it("reports no success for an abandoned program, and does not wait for its children", async () => {
  const child = "(while echo >&2; do sleep 0.1; done) &";
  expect(await sh(`${child} exit 0`, { timeoutMs: 300, outputLimitBytes: 1e6 })).toMatchObject({
    code: null,
  });
});

it("interrupts a program, and waits for it", async () => {
  const abort = new AbortController();
  const done = sh("exec sleep 60", { signal: abort.signal });
  abort.abort();
  expect(await done).toMatchObject({ code: null });
});
