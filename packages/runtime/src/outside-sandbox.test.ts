/** Running programs outside the sandbox: in a transient unit under systemd, and directly otherwise. */
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { type Execute, execute } from "./execute.ts";
import { unsandboxed } from "./outside-sandbox.ts";

function recording() {
  const lines: string[][] = [];
  const run: Execute = (command, args) => {
    lines.push([command, ...args]);
    return Promise.resolve({ code: 0, stdout: "", stderr: "" });
  };
  return { lines, run };
}

it("runs the program directly if there is no sandbox", async () => {
  const { lines, run } = recording();
  await unsandboxed(run)("lsblk", ["--json"]);
  expect(lines).toEqual([["lsblk", "--json"]]);
});

/** Runs the unit's command as systemd would: without the caller's input and output. */
async function inUnit(...call: Parameters<Execute>) {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-unit-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  let words: readonly string[] = [];
  const systemdRun: Execute = async (_, args) => {
    words = args;
    const [program = "", ...rest] = args.slice(args.indexOf("--") + 1);
    return { code: (await execute(program, rest)).code, stdout: "", stderr: "" };
  };
  const result = await unsandboxed(systemdRun, directory)(...call);
  expect(await readdir(directory)).toEqual([]);
  return { ...result, words };
}

it("uses a unit with a time limit and the C locale, and passes no descriptors", async () => {
  const { words } = await inUnit("true", [], { timeoutMs: 5_000, timeZone: "UTC" });
  expect(words).toEqual(
    expect.arrayContaining(["--property=RuntimeMaxSec=5000ms", "--setenv=LC_ALL=C", "--setenv=TZ=UTC"]),
  );
  expect(words).not.toContain("--pipe");
});

it("preserves arguments, input, output and the exit code, and gives systemd nothing to escape", async () => {
  const args = ["/srv/$HOME/a b", ";", "", "%n", "it's", '"\\', "a\nb", "`id`", "é"];
  const script = 'printf "%s|" "$@"; cat >&2; exit 3';
  const { words, ...result } = await inUnit("sh", ["-c", script, "sh", ...args], { stdin: "passwd=x\n" });
  expect(result).toEqual({ code: 3, stdout: `${args.join("|")}|`, stderr: "passwd=x\n" });
  expect(words.join(" ")).not.toMatch(/[$;%\\\n]|passwd/);
});

it("names a missing program", async () => {
  expect(await inUnit("/no/such", [])).toMatchObject({
    code: 127,
    stderr: expect.stringMatching(/^sh: .*\/no\/such/),
  });
});
