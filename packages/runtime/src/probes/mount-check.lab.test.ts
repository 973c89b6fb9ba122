/** Mount probes against a real FUSE mount. `e2e/src/vms/uploads.test.ts` covers NFS and systemd. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ProbeOutcome } from "@bulkhead/core/probes";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createHookLauncher } from "../hook-launcher.ts";
import { readMountUsage } from "../mount-usage.ts";
import { checkMount } from "./mount-check.ts";

const canMount =
  process.getuid?.() === 0 && existsSync("/dev/fuse") && spawnSync("bindfs", ["--version"]).status === 0;

describe.skipIf(!canMount)("a mount probe", () => {
  let root: string;
  let path: string;
  let store: string;
  let servers: ChildProcess[];

  const check = (more: { path?: string; user?: string } = {}, timeoutMs = 30_000): Promise<ProbeOutcome> =>
    checkMount(
      createHookLauncher(),
      { kind: "mount", path, ...more },
      { timeoutMs, lockDirectory: join(root, "locks") },
    );
  const failure = (text: string): ProbeOutcome => ({ ok: false, text: `mount ${path} ${text}` });
  const timeout = (): ProbeOutcome => ({ ...failure("did not respond within 500 ms"), isTimeout: true });
  const mounts = (): number =>
    readFileSync("/proc/self/mountinfo", "utf8")
      .split("\n")
      .filter((line) => line.split(" ")[4]?.startsWith(root)).length;
  const attempts = (): string[] =>
    spawnSync("pgrep", ["-f", `^(sh|stat|rm|dd) .*${root}/`], { encoding: "utf8" }).stdout.match(/\d+/g) ??
    [];

  /** With these caches, the kernel answers `stat` for an hour without the server. */
  async function mount(source: string, target: string, ...options: string[]): Promise<ChildProcess> {
    const before = mounts();
    const caches = "attr_timeout=3600,entry_timeout=3600,negative_timeout=3600";
    const server = spawn("bindfs", ["-f", "-o", caches, ...options, source, target], { stdio: "ignore" });
    servers.push(server);
    await expect.poll(mounts, { timeout: 30_000 }).toBe(before + 1);
    return server;
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "mount-check-"));
    chmodSync(root, 0o755);
    [path, store, servers] = [join(root, "uploads; %n *"), join(root, "store"), []];
    for (const directory of [path, store, join(root, "upstream")]) mkdirSync(directory);
  });
  afterEach(() => {
    for (const server of servers) server.kill("SIGKILL");
    for (const target of [path, join(root, "upstream")]) spawnSync("umount", ["--lazy", "-c", target]);
    rmSync(root, { recursive: true });
  });

  it("passes on a mount, also through a link and for two rules at once, and leaves no file", async () => {
    await mount(store, path);
    symlinkSync(path, join(root, "link"));
    const paths = [path, path, `${path}/`, join(root, "link")];
    expect(await Promise.all(paths.map((each) => check({ path: each })))).toEqual(
      paths.map((each) => ({ ok: true, text: `mount ${each} is writable` })),
    );
    expect(readdirSync(store)).toEqual([]);
    expect(readdirSync(join(root, "locks")).filter((name) => name.startsWith("output"))).toEqual([]);
  });

  it("passes on a full share, and notes that it is full", async () => {
    const usage = (afterMs = 0): unknown => readMountUsage(Date.now() + afterMs, join(root, "locks"));
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", join(root, "upstream")]);
    await mount(join(root, "upstream"), path);
    expect(usage()).toEqual([]);
    await check();
    expect(usage()).toMatchObject([{ path, totalBytes: 2 ** 20, freeBytes: 2 ** 20 }]);
    writeFileSync(join(root, "upstream", "upload"), Buffer.alloc(2 ** 20));
    expect(await check()).toMatchObject({ ok: true });
    expect(usage()).toMatchObject([{ path, totalBytes: 2 ** 20, freeBytes: 0 }]);
    expect(usage(600_000)).toEqual([]);
  });

  it("fails on a plain directory and on a missing one", async () => {
    expect(await check()).toEqual(failure("is missing: nothing is mounted there"));
    rmSync(path, { recursive: true });
    expect(await check()).toEqual(failure("is not accessible: No such file or directory"));
  });

  it("fails if only the server knows that it is read-only", async () => {
    await mount(store, join(root, "upstream"), "-r");
    await mount(join(root, "upstream"), path);
    expect(await check()).toEqual(failure("is not writable: Read-only file system"));
  });

  it("fails once the server has exited", async () => {
    const server = await mount(store, path);
    expect(await check()).toMatchObject({ ok: true });
    server.kill("SIGKILL");
    await once(server, "exit");
    expect(await check()).toMatchObject({ ok: false, text: expect.stringContaining("not connected") });
  });

  it("writes as the directory's owner, or as the given user", async () => {
    chownSync(store, 4321, 4321);
    await mount(store, path);
    expect(await check()).toMatchObject({ ok: true });
    expect(await check({ user: "nobody" })).toEqual(failure("is not writable: Permission denied"));
    expect(await check({ user: "no-such-user" })).toMatchObject({ isUnasked: true });
    execFileSync("chmod", ["555", path]);
    expect(await check()).toEqual(failure("is not writable: Permission denied"));
  });

  it("times out while the server is stopped, and passes when it continues", async () => {
    const server = await mount(store, path);
    expect(await check()).toMatchObject({ ok: true });
    server.kill("SIGSTOP");
    expect(await check({}, 500)).toEqual(timeout());
    server.kill("SIGCONT");
    expect(await check()).toMatchObject({ ok: true });
  });

  it("leaves one process that cannot be killed, and passes on a new mount", async () => {
    // The outer server has accepted the request when it hangs, so the kernel waits for its answer.
    const upstream = await mount(store, join(root, "upstream"));
    await mount(join(root, "upstream"), path);
    expect(await check()).toMatchObject({ ok: true });
    upstream.kill("SIGSTOP");
    for (let round = 0; round < 5; round++) expect(await check({}, 500)).toEqual(timeout());
    await expect.poll(attempts).toHaveLength(1);
    execFileSync("umount", ["--lazy", "-c", path]);
    await mount(store, path);
    expect(await check()).toMatchObject({ ok: true });
  });
});
