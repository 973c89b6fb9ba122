/** Finding keepalived, and undoing a switch without the controller. `e2e/src/lab/keepalived.test.ts` uses the real program. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { WlbsPolicy, WlbsStatus } from "@bulkhead/core/wlbs";
import { switchLeaseMs } from "@bulkhead/protocol";
import { silentLogger } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ipvsAddresses } from "../machine/network.ts";
import { detectKeepalived } from "./detect.ts";
import { KeepalivedSwitch } from "./keepalived-switch.ts";
import { switchRecordFile } from "./switch-record.ts";

const vip = "192.0.2.100";
let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "bh-keepalived-"));
});
afterEach(() => rmSync(root, { recursive: true }));

function write(files: Record<string, string>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}

describe("detection", () => {
  const instance = `vrrp_instance web {\n virtual_ipaddress {\n ${vip}/24\n }\n}\n`;
  const daemon = (args: string, unit = "keepalived.service", uid = 0) => ({
    "proc/7/comm": "keepalived\n",
    "proc/7/status": `Name:\tkeepalived\nUid:\t${uid}\t${uid}\n`,
    "proc/7/cmdline": `keepalived ${args}`.replaceAll(" ", "\0"),
    "proc/7/cgroup": `0::/system.slice/${unit}\n`,
  });

  test.each(["-f /etc/k/a.conf", "-n -f/etc/k/a.conf", "-nf /etc/k/a.conf", "--use-file=/etc/k/a.conf"])(
    "%s, with includes",
    async (args) => {
      const main =
        "include parts/*.conf\nvirtual_server 192.0.2.7 80 {\n}\nstatic_ipaddress {\n 192.0.2.8/24\n}\n";
      write({ ...daemon(args), "etc/k/a.conf": main, "etc/k/parts/web.conf": instance });
      expect(await detectKeepalived(root)).toEqual({
        state: "running",
        units: ["keepalived.service"],
        vips: [vip],
        otherAddresses: ["192.0.2.8", "192.0.2.7"],
      });
    },
  );

  test("another unit is never stopped, and a missing configuration is reported", async () => {
    write(daemon("-n", "cron.service"));
    expect(await detectKeepalived(root)).toMatchObject({
      units: [],
      vips: [],
      problem: expect.stringContaining("cannot be read"),
    });
  });

  test("a process of another user does not count, but a unit that starts at boot does", async () => {
    const wants = "etc/systemd/system/multi-user.target.wants";
    write({
      ...daemon("-n", "keepalived.service", 1000),
      "etc/keepalived/keepalived.conf": instance,
      [`${wants}/other`]: "",
    });
    expect(await detectKeepalived(root)).toBeUndefined();
    symlinkSync("/nowhere", join(root, wants, "keepalived.service"));
    expect(await detectKeepalived(root)).toMatchObject({ state: "enabled", vips: [vip] });
  });

  test("virtual servers of IPVS", () => {
    const text =
      "TCP  C0000264:0050 rr\n  -> C0000201:0050 Route 1 0 0\nUDP  [fd00:0000:0000:0000:0000:0000:0000:0100]:0035 rr\n";
    expect(ipvsAddresses(text)).toEqual([vip, "fd00::100"]);
  });
});

describe("a master's part of a switch", () => {
  function setUp() {
    const clock = new ManualClock();
    const machine = { isRunning: true, isEnabled: true, isStarted: false };
    const calls: string[] = [];
    const startAgent = () =>
      new KeepalivedSwitch({
        node: "web-1",
        clock,
        log: silentLogger,
        file: switchRecordFile(join(root, "switch.json")),
        detect: async () =>
          machine.isRunning
            ? { state: "running", units: ["keepalived.service"], vips: [vip], otherAddresses: [] }
            : undefined,
        addresses: () =>
          machine.isRunning || machine.isStarted
            ? [{ interface: "eth0", address: vip, prefixLength: 24 }]
            : [],
        ipvsAddresses: () => [],
        policy: () => ({ cluster: "web", vips: [{ address: vip }] }) as WlbsPolicy,
        hostStatus: () =>
          ({ state: machine.isStarted ? "converged" : "stopped", members: [] }) as unknown as WlbsStatus,
        async systemctl(verb = "") {
          calls.push(verb);
          if (verb === "start" || verb === "stop") machine.isRunning = verb === "start";
          if (verb === "enable" || verb === "disable") machine.isEnabled = verb === "enable";
          return machine.isEnabled ? "enabled\n" : "disabled\n";
        },
        async host(verb) {
          if (verb !== "wlbs.trial") machine.isStarted = verb === "wlbs.start";
          return { code: "ok", message: "" };
        },
        onEnd() {},
      });
    const agent = startAgent();
    const send = async (id: string, ...steps: object[]) => {
      for (const step of steps) await agent.step({ step: JSON.stringify({ id, ...step }) });
    };
    return { clock, machine, calls, agent, startAgent, send };
  }
  const begin = (to: string) => ({ kind: "begin", to, vips: [vip] });
  const forward = [begin("cluster"), { kind: "start-host", isQuiet: false }];
  const before = { isRunning: true, isEnabled: true, isStarted: false };
  const after = { isRunning: false, isEnabled: false, isStarted: true };

  test("is undone when the controller falls silent, and cannot be committed afterward", async () => {
    const { clock, machine, agent, send } = setUp();
    expect(await agent.whyNotStart()).toContain("bulkhead wlbs switch web");
    await send("a", ...forward);
    expect(machine).toEqual({ ...after, isEnabled: true });
    clock.turn(switchLeaseMs);
    await expect(send("a", { kind: "commit" })).rejects.toThrow("has undone its part");
    await expect.poll(() => machine).toEqual(before);
  });

  test("is undone by the next agent", async () => {
    const { clock, machine, startAgent, send } = setUp();
    await send("a", ...forward);
    startAgent();
    clock.turn(1);
    await expect.poll(() => machine).toEqual(before);
  });

  test("lasts once it is committed, and a way back that fails returns to it", async () => {
    const { clock, machine, agent, send } = setUp();
    await send("a", ...forward, { kind: "commit" });
    clock.turn(switchLeaseMs);
    const back = [begin("keepalived"), { kind: "start-keepalived", isFirst: true }];
    await send("b", ...back, { kind: "undo", isFirst: true });
    expect([machine, await agent.facts()]).toMatchObject([after, { state: "replaced", wasMaster: true }]);
    await send("c", ...back, { kind: "commit" });
    expect(machine).toEqual(before);
  });

  test("a master whose clients may have moved is restarted, so that it announces its address", async () => {
    const { calls, send } = setUp();
    await send("a", begin("cluster"), { kind: "stop-backup" }, { kind: "undo", isFirst: false });
    expect(calls.filter((call) => call === "restart" || call === "stop")).toEqual([]);
    await send("b", begin("cluster"), { kind: "yield" }, { kind: "undo", isFirst: true });
    expect(calls).toContain("restart");
  });
});
