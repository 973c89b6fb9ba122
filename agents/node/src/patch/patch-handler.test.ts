/** Every program that these tests run is below a temporary root, and systemd is a fake, so nothing can update or reboot this machine. */
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type PatchReport, patchOutputBytesMax, type ReleaseCall } from "@bulkhead/protocol";
import type { RunCommand } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { readInstalled } from "../base/installed-version.ts";
import { type NodePaths, nodePaths } from "../base/paths.ts";
import { createPatchHandler, type PatchHandler } from "./patch-handler.ts";
import { type RunOptions, runUpdate } from "./run-update.ts";

const id = "5e2b004b";
let paths: NodePaths;
let commands: string[];
let unit: string | null;
let handle: PatchHandler;

const run: RunCommand = async (file, args) => {
  const state = `ActiveState=${unit === null ? "inactive" : "active"}\nDescription=${unit}\n`;
  if (args[0] === "show") return { code: 0, stdout: state, stderr: "" };
  commands.push(file === "systemctl" ? args.join(" ") : file);
  unit = args.find((arg) => arg.startsWith("--description="))?.slice("--description=".length) ?? unit;
  return { code: 0, stdout: "", stderr: "" };
};

function startAgent(): void {
  const reboot = { state: "none", reason: null } as const;
  const facts = async () => ({ name: "Linux", bootId: "first", bootedAt: 0, reboot });
  handle = createPatchHandler({ paths, program: "agent.mjs", facts, run });
}

beforeEach(() => {
  paths = nodePaths(mkdtempSync(join(tmpdir(), "bulkhead-patch-")));
  mkdirSync(join(paths.root, "proc"));
  [commands, unit] = [[], null];
  startAgent();
});
afterEach(() => rmSync(paths.root, { recursive: true, force: true }));

function install(path: string, text: string): string {
  const file = join(paths.root, path);
  mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
  writeFileSync(file, text, { mode: 0o755 });
  return file;
}

const script = (body: string): string => install("etc/bulkhead/patch.d/mine", `#!/bin/sh\n${body}\n`);
type Report = Omit<PatchReport, "output"> & { output: string };
const status = async () => (await handle("patch.status", { id })).data as Report;

async function update(
  args: Record<string, string> = { script: "mine" },
  options: RunOptions = {},
): Promise<Report> {
  expect(await handle("patch.start", { id, ...args })).toMatchObject({ code: "ok" });
  await runUpdate(paths, id, options);
  unit = null;
  return status();
}

describe("an update", () => {
  it.each([
    [1, "failed"],
    [null, "interrupted"],
  ])("whose start exits with %s is %s, and is not started again", async (code, state) => {
    script("true");
    const facts = async () => ({
      name: "Linux",
      bootId: "first",
      bootedAt: 0,
      reboot: { state: "none", reason: null } as const,
    });
    const failing: RunCommand = async (file, args) =>
      file === "systemd-run" ? { code, stdout: "", stderr: "Too many units" } : run(file, args);
    handle = createPatchHandler({ paths, program: "agent.mjs", facts, run: failing });
    expect(await handle("patch.start", { id, script: "mine" })).toMatchObject({ code: "ok" });
    expect(await status()).toMatchObject({
      state,
      failure: code && expect.stringContaining("Too many units"),
    });
    expect(await handle("patch.start", { id, script: "mine" })).toMatchObject({ code: "already" });
  });

  it("is found by the description that agent 0.6.0 gave its unit, even with a corrupt record", async () => {
    mkdirSync(paths.patches, { recursive: true });
    writeFileSync(join(paths.patches, `${id}.json`), "torn");
    unit = `Bulkhead patch run ${id}`;
    expect((await status()).state).toBe("running");
    unit = null;
    expect((await status()).state).toBe("interrupted");
    expect(await handle("patch.start", { id, script: "mine" })).toMatchObject({ code: "already" });
  });

  it("runs once, however often it is requested", async () => {
    script("echo hello");
    expect((await status()).state).toBe("absent");
    await Promise.all([1, 2].map(() => handle("patch.start", { id, script: "mine" })));
    startAgent();
    expect((await status()).state).toBe("running");
    await runUpdate(paths, id);
    await expect(runUpdate(paths, id)).rejects.toThrow("EEXIST");
    unit = null;
    expect(await handle("patch.start", { id, script: "mine" })).toMatchObject({ code: "already" });
    expect(await status()).toMatchObject({ state: "done", output: expect.stringMatching(/mine\nhello\n$/) });
    expect(commands).toEqual(["systemd-run"]);
  });

  it("is interrupted if its unit ends without a result", async () => {
    script("true");
    await handle("patch.start", { id, script: "mine" });
    unit = null;
    expect((await status()).state).toBe("interrupted");
  });

  it("keeps another update and a reboot from starting", async () => {
    script("true");
    await handle("patch.start", { id, script: "mine" });
    expect(await handle("patch.start", { id: "aa", script: "mine" })).toMatchObject({ code: "refused" });
    expect(await handle("patch.reboot", { bootId: "first" })).toMatchObject({ code: "refused" });
    expect(commands).toEqual(["systemd-run"]);
  });

  it("fails instead of waiting for an answer", async () => {
    script("printf 'Continue? [y/N] '; read answer");
    const failure =
      "mine exited with code 1. It seems to have asked a question, but an update gets no input.";
    expect(await update()).toMatchObject({ state: "failed", failure });
  });

  it("keeps only the end of a flood of output", async () => {
    script("yes 0123456789 | head -c 5000000; echo; echo last");
    const { output } = await update();
    expect(output).toMatch(/^\[Earlier output omitted.*\n0123456789\n[^]*\nlast\n$/);
    expect(output.length).toBeLessThan(patchOutputBytesMax + 200);
    expect(statSync(join(paths.patches, `${id}.log`)).size).toBeLessThanOrEqual(2 * 1024 * 1024);
  });

  it("only checks the processes if there is nothing to install", async () => {
    install("etc/os-release", "ID=debian\n");
    install("usr/bin/apt-get", "#!/bin/sh\nexit 1\n");
    expect(await update({ update: "none" })).toMatchObject({
      state: "done",
      output: "",
      reboot: { state: "none" },
    });
  });

  it("does not rule out a reboot if a process cannot be inspected", async () => {
    script("true");
    mkdirSync(join(paths.root, "proc/7/maps"), { recursive: true });
    expect(await update()).toMatchObject({ state: "done", reboot: { state: "unknown" } });
  });

  it.each([
    [["corosync", "corosync-qdevice"], "rm corosync-qdevice", ["corosync", "corosync-qdevice"]],
    [["corosync", "corosync-qdevice"], "rm corosync-qdevice; false", ["corosync", "corosync-qdevice"]],
    [["corosync", "corosync-qdevice"], "rm corosync corosync-qdevice", []],
    [["corosync"], "true", ["corosync"]],
  ])("with the units %j and the script %j leaves %j running", async (before, body, after) => {
    const units = join(paths.root, "units");
    for (const name of before) install(`units/${name}`, "");
    install("usr/bin/systemctl", `#!/bin/sh\n[ $1 != start ] || touch ${units}/$2\ntest -e ${units}/$2\n`);
    script(`cd ${units} && ${body}`);
    await update();
    expect(readdirSync(units)).toEqual(after);
  });

  it("is not run without the agent's record", async () => {
    await expect(runUpdate(paths, id)).rejects.toThrow("No update");
    expect(await handle("patch.start", { id: "../x" })).toMatchObject({ code: "refused" });
    expect(readdirSync(paths.root)).toEqual(["proc"]);
  });
});

describe("the package manager", () => {
  it.each([
    ["ubuntu", "apt-get", 0, [/Error-Mode=any update$/, /-y .*--force-confold --with-new-pkgs upgrade$/]],
    ["rhel", "dnf", 0, [/repoquery --installed/, /--assumeyes --refresh upgrade$/]],
    ["sles", "zypper", 102, [/--non-interactive refresh$/, /--non-interactive update/]],
  ])("of %s is %s", async (...[os, program, code, lines]) => {
    install("etc/os-release", `ID=${os}\n`);
    install(`usr/bin/${program}`, `#!/bin/sh\n[ "$2" != update ] || exit ${code}\n`);
    const { state, output } = await update({});
    expect([state, output.trim().split("\n")]).toEqual([
      "done",
      lines.map((line) => expect.stringMatching(line)),
    ]);
  });

  it("runs again after zypper has updated itself, but only once", async () => {
    install("etc/os-release", "ID=sles\n");
    install("usr/bin/zypper", '#!/bin/sh\n[ "$2" != update ] || exit 103\n');
    const { failure, output } = await update({});
    expect([failure, output.match(/ update /g)?.length]).toEqual(["zypper exited with code 103.", 2]);
  });

  it("updates from the High Availability repository that packages came from", async () => {
    install("etc/os-release", "ID=rhel\n");
    const used = "anaconda epel-testing rhel-9-for-x86_64-highavailability-rpms";
    install("usr/bin/dnf", `#!/bin/sh\n[ "$2" != repoquery ] || printf '%s \\n' ${used}\n`);
    expect((await update({})).output.match(/\S+enabled=1/g)).toEqual([
      "--setopt=rhel-9-for-x86_64-highavailability-rpms.enabled=1",
    ]);
  });

  it.each([
    [
      "debian",
      "apt-get",
      "The following packages have been kept back:\n  a b\n  c\n0 upgraded",
      0,
      "kept back: a, b, c.",
    ],
    ["rhel", "dnf", "Ignoring repositories: a, b", 0, "unreachable repositories: a, b."],
    ["rhel", "dnf", "Error in POSTIN scriptlet in rpm package a", 0, "script failed in: a."],
    ["rhel", "dnf", "Skipping packages with broken dependencies:", 0, "skipped packages"],
    ["sles", "zypper", "The following package update will NOT be installed:\n  a", 0, "kept back: a."],
    ["sles", "zypper", "error: lua script failed: boom", 0, "a package script failed"],
    ["sles", "zypper", "", 107, "a package script failed"],
  ])("of %s warns if %s prints %j and exits with %i", async (...[os, program, text, code, warning]) => {
    install("etc/os-release", `ID=${os}\n`);
    install(`usr/bin/${program}`, `#!/bin/sh\necho '${text}'\n[ "$2" != update ] || exit ${code}\n`);
    expect(await update({})).toMatchObject({ state: "done", warnings: [expect.stringContaining(warning)] });
  });

  const aptLock =
    "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7 (apt-get)\nE: Unable to lock directory /var/lib/apt/lists/";

  describe.each([
    ["debian", "apt-get", 100],
    ["rhel", "dnf", 200],
    ["sles", "zypper", 7],
  ])("of %s, while it is locked,", (os, program, code) => {
    let lock: string;
    beforeEach(() => {
      install("etc/os-release", `ID=${os}\n`);
      lock = install("lock", aptLock);
      install(`usr/bin/${program}`, `#!/bin/sh\n[ -e ${lock} ] || exit 0\ncat ${lock} >&2\nexit ${code}\n`);
    });

    it("waits", async () => {
      expect((await update({}, { pause: async () => rmSync(lock) })).state).toBe("done");
    });

    it("gives up before the run does", async () => {
      expect(await update({ timeoutS: "1" })).toMatchObject({ state: "failed", isUnchanged: true });
    });

    it("can be stopped", async () => {
      const stop = new AbortController();
      const { failure } = await update({}, { signal: stop.signal, pause: async () => stop.abort() });
      expect(failure).toBe(`${program} was stopped.`);
    });
  });

  it("is not repeated if a package script has met a lock", async () => {
    install("etc/os-release", "ID=debian\n");
    const text = `${aptLock}\nE: Sub-process /usr/bin/dpkg returned an error code (1)`;
    install("usr/bin/apt-get", `#!/bin/sh\necho '${text}' >&2\nexit 100\n`);
    expect(await update({})).toMatchObject({ state: "failed", isUnchanged: false });
  });

  it("is never looked for outside the agent's root", async () => {
    install("etc/os-release", "ID=debian\n");
    expect((await handle("patch.check", { update: "packages" })).message).toContain("no apt, dnf or zypper");
  });
});

it.each([
  ["other", 0o755, 0o755, "does not exist"],
  ["../mine", 0o755, 0o755, "without a path"],
  ["mine --now", 0o755, 0o755, "without a path or arguments"],
  ["mine", 0o644, 0o755, "is not executable"],
  ["mine", 0o775, 0o755, "Users other than root can change"],
  ["mine", 0o755, 0o777, "Users other than root can change"],
])("refuses the script %j with modes %o and %o", async (...[name, mode, directoryMode, why]) => {
  const file = script("true");
  chmodSync(file, mode);
  chmodSync(dirname(file), directoryMode);
  const result = await handle("patch.start", { id, script: name });
  expect([result, commands]).toEqual([{ code: "refused", message: expect.stringContaining(why) }, []]);
});

it("reboots only the boot that the controller names", async () => {
  expect(await handle("patch.reboot", { bootId: "earlier" })).toMatchObject({ code: "already" });
  expect(await handle("patch.reboot", { bootId: "first" })).toMatchObject({ code: "ok" });
  expect(commands).toEqual(["reboot"]);
});

describe("a release", () => {
  const base = { phase: "install", cluster: "web", node: "web-1", version: "2", previous: "1", timeoutS: 60 };
  const request = (call: Partial<ReleaseCall>, id: string): ReturnType<PatchHandler> =>
    handle("patch.release", { id, call: JSON.stringify({ ...base, ...call }) });

  async function release(body: string, call: Partial<ReleaseCall> = {}, id = "1"): Promise<Report> {
    install("etc/bulkhead/release", `#!/bin/sh\n${body}\n`);
    expect(await request(call, id)).toMatchObject({ code: "ok" });
    await runUpdate(paths, id);
    unit = null;
    return (await handle("patch.status", { id })).data as Report;
  }

  it.each(["1.10", "$(id) %n 'a' \"b\" \\ ü"])(
    "passes the version %s unchanged, and records it",
    async (version) => {
      const print =
        'printf "%s|" "$@" "$BULKHEAD_VERSION" "$BULKHEAD_PREVIOUS_VERSION" "$BULKHEAD_CLUSTER" "$BULKHEAD_NODE"';
      const output = `install|${version}|${version}|1|web|web-1|`;
      expect(await release(print, { version })).toMatchObject({ state: "done", output });
      expect(readInstalled(paths.installedVersion)).toEqual({ cluster: "web", version, unfinished: null });
    },
  );

  it("migrates once, also after a restart of the agent, and records no version for it", async () => {
    await release("true", { phase: "migrate" });
    startAgent();
    expect(await request({ phase: "migrate" }, "1")).toMatchObject({ code: "already" });
    expect(readInstalled(paths.installedVersion)).toBeNull();
  });

  it("names only a migration's database sessions, and sets no option that PgBouncer refuses", async () => {
    const print = 'printf "%s|" "$PGAPPNAME" "$PGOPTIONS"';
    expect((await release(print, { phase: "migrate" })).output).toBe("bulkhead-migration-web||");
    expect((await release(print, {}, "2")).output).toBe("||");
  });

  it("kills an installation at its timeout, and records it as unfinished", async () => {
    await release("true");
    const report = await release("sleep 600", { version: "3", timeoutS: 1 }, "2");
    expect(report).toMatchObject({ state: "failed", failure: expect.stringContaining("killed after 1 s") });
    expect(readInstalled(paths.installedVersion)).toEqual({ cluster: "web", version: "2", unfinished: "3" });
  });

  it("refuses a missing script, one that others can change, and an invalid version", async () => {
    expect(await request({}, "1")).toMatchObject({ code: "refused" });
    const file = install("etc/bulkhead/release", "#!/bin/sh\n");
    expect(await request({ version: "--help" }, "1")).toMatchObject({ code: "refused" });
    chmodSync(file, 0o775);
    expect(await request({}, "1")).toMatchObject({ code: "refused" });
    expect(commands).toEqual([]);
  });
});
