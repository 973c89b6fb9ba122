import { spawn } from "node:child_process";
import { once } from "node:events";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it, onTestFinished, vi } from "vitest";
import { createLostChildCheck } from "./lost-children.ts";

/** Like Pacemaker, it collects a child only on SIGCHLD. The first child's signal comes before the handler is set. */
const daemonScript = `
  $| = 1;
  if ($ARGV[0] eq "exited") {
    my $child = fork or exit;
    1 until do { open my $stat, "/proc/$child/stat"; <$stat> =~ /\\) Z/ };
  } else {
    fork or do { <STDIN>; exit };
  }
  $SIG{CHLD} = sub { wait; exit };
  print "ready";
  <STDIN>;`;

async function daemonWith(child: "exited" | "running", name = "pacemaker-fenced") {
  const daemon = spawn("perl", ["-e", daemonScript, child]);
  const kill = vi.spyOn(process, "kill");
  onTestFinished(() => {
    kill.mockRestore();
    daemon.stdin.end();
  });
  await once(daemon.stdout, "data");
  let now = 0;
  const check = createLostChildCheck(
    { clock: { monotonicMs: () => now }, log: silentLogger },
    async (names) => names.map((each) => ({ name: each, running: true, pid: daemon.pid ?? null })),
  );
  const checkAt = (second: number) => {
    now = second * 1000;
    return check([{ name, running: true }]);
  };
  return { exit: once(daemon, "exit"), kill, checkAt };
}

it.each(["pacemaker-fenced", "pacemaker-controld"])(
  "makes %s collect a child that stays a zombie",
  async (name) => {
    const { exit, kill, checkAt } = await daemonWith("exited", name);
    await checkAt(0);
    await checkAt(1);
    expect(kill).not.toHaveBeenCalled();
    await checkAt(5);
    expect(await exit).toEqual([0, null]);
  },
);

it("leaves a daemon alone while its child runs", async () => {
  const { kill, checkAt } = await daemonWith("running");
  for (const second of [0, 5, 10]) await checkAt(second);
  expect(kill).not.toHaveBeenCalled();
});

it("warns once if it cannot list a daemon's children", async () => {
  const warn = vi.fn();
  let now = 0;
  const check = createLostChildCheck(
    { clock: { monotonicMs: () => now }, log: { ...silentLogger, warn } },
    async (names) => names.map((name) => ({ name, running: true, pid: 2 ** 31 - 1 })),
  );
  for (now of [0, 5_000]) await check([{ name: "pacemaker-fenced", running: true }]);
  expect(warn.mock.calls).toEqual([[{ error: expect.stringContaining("ENOENT") }, expect.any(String)]]);
});
