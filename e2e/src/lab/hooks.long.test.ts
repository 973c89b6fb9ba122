/** Hooks and probes of programs, on real agents under systemd and its sandbox. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, hosts, servedBy, snapshot, webHosts } from "../fleet.ts";
import { bulkhead, inNode, lab, tiers, until, vip } from "../system.ts";
import { currentFile, waitUntilUp } from "../truth/round.ts";
import { replacing, shell, systemctl } from "../truth/scenarios.ts";

const patiently = { timeout: 90_000, interval: 250 };
const sh = async (node: string, script: string) => (await inNode(node, ["sh", "-c", script])).stdout.trim();
const client = (port: number) =>
  sh(
    "client",
    `/run/lab/node -e 'setTimeout(process.exit, 3000); fetch("http://${vip}:${port}/whoami").then((r) => r.text()).then(console.log).finally(process.exit)'`,
  );
const problems = async () => (await bulkhead("problems")).stdout.replace(/\s+/g, " ");
const service = async (name: string) => (await snapshot()).services.find((each) => each.name === name);

/** The agent's sandbox hides /root and /tmp, and makes /run read-only. */
const notify = `#!/bin/sh
echo "$*" >> /tmp/notified
echo "$BULKHEAD_STATE" > /run/notified
echo "now $3 as $(id -un)"
[ ! -e /run/hang ] || { setsid sleep 777 & sleep 777; }
[ ! -e /run/fail ] || exit 7
`;
const notifyHook = "{ command: /root/notify, args: [INSTANCE, VI_1], keepalivedArgs: true, user: root }";

async function restoreHosts(): Promise<void> {
  await lab({ verb: "heal", node: "web-1" });
  await shell(webHosts, "rm -f /run/hang /run/fail; systemctl start nginx bulkhead-agent");
  await bulkhead("wlbs", "start", "web");
  await until("all three hosts to serve", () => servedBy(webHosts));
}

// Only a lab with both tiers runs systemd.
describe.skipIf(!tiers.includes("back"))("on hosts with systemd", () => {
  let original: string;
  let file: string;
  const withAdmin = (fields: string) => () => replacing("mode: single,", `mode: single, ${fields},`)(file);
  const deploy = async (fields: string) =>
    expect(await applyEdited(withAdmin(fields))).toMatchObject({ state: "done" });
  const notified = (node: string) => sh(node, "cut -d ' ' -f 3 /tmp/notified | xargs");
  const expectNotified = (...states: string[]) =>
    expect.poll(() => Promise.all(webHosts.map(notified)), patiently).toEqual(states);
  const forget = () => shell(webHosts, "rm -f /tmp/notified");
  const deployNotify = async (hook = notifyHook) => {
    await deploy(`hooks: [${hook}]`);
    await expectNotified("MASTER", "BACKUP", "BACKUP");
    await forget();
  };

  beforeAll(async () => {
    original = await currentFile();
    // On a busy machine, fast heartbeats cause takeovers of their own, which run hooks.
    file = replacing(/heartbeat: default/, "heartbeat: { periodMs: 500, tolerance: 6 }")(original);
    expect(await applyEdited(() => file)).toMatchObject({ state: "done" });
    await restoreHosts();
    for (const node of webHosts)
      await inNode(node, ["sh", "-c", "cat > /root/notify; chmod 755 /root/notify"], notify);
  });
  afterEach(async () => {
    await restoreHosts();
    expect(await applyEdited(() => file)).toMatchObject({ state: "done" });
    await waitUntilUp(["http", "admin"]);
    await forget();
  });
  afterAll(async () => {
    await shell(webHosts, "rm -f /root/notify /run/notified");
    await applyEdited(() => original);
  });

  it("a hanging hook delays no takeover, and is killed with its children", async () => {
    await deployNotify(notifyHook.replace("user:", "timeoutS: 30, user:"));
    await shell(["web-2"], "touch /run/hang");
    await lab({ verb: "freeze", node: "web-1" });
    const sleepers = () => sh("web-2", "pgrep -cxf 'sleep 777'");
    await expect.poll(async () => [await client(8081), await sleepers()], patiently).toEqual(["web-2", "2"]);
    // A reload makes systemd parse the unit again, including the command that kills the children.
    await shell(["web-2"], "rm /run/hang; systemctl daemon-reload");
    await lab({ verb: "heal", node: "web-1" });
    await expect.poll(async () => [await client(8081), await sleepers()], patiently).toEqual(["web-1", "2"]);

    await expect
      .poll(problems, patiently)
      .toContain("Hook /root/notify of web/admin failed on web-2 in state serving: timed out after 30 s");
    await expectNotified("MASTER", "MASTER BACKUP", "");
    expect([
      await sleepers(),
      await sh("web-2", "systemctl list-units --all --no-legend 'bulkhead-hook-*'"),
    ]).toEqual(["0", ""]);
  });

  it("a restart of the agent runs no hook, and a stop runs the last one", async () => {
    await deployNotify();
    await systemctl(["web-3"], "restart", "bulkhead-agent");
    await restoreHosts();
    await systemctl(["web-3"], "kill", "--kill-whom=main", "--signal=KILL", "bulkhead-agent");
    await expect
      .poll(() => sh("web-3", "bulkhead-agent wlbs query"), patiently)
      .toContain("Host 3 converged");
    await systemctl(["web-1"], "stop", "bulkhead-agent");
    expect(await sh("web-1", "cat /tmp/notified /run/notified")).toBe("INSTANCE VI_1 STOP 254\nstopped");
    await expectNotified("STOP", "MASTER", "");
    await systemctl(["web-1"], "start", "bulkhead-agent");
    await expectNotified("STOP MASTER", "MASTER BACKUP", "");
  });

  it("a failed hook is a problem with its output, until a reload succeeds", async () => {
    await shell(["web-2"], "touch /run/fail");
    await deployNotify();
    await expect.poll(problems, patiently).toContain("failed on web-2 in state standby: exit code 7");
    expect((await bulkhead("wlbs", "findings", "web")).stdout).toContain("now BACKUP as root");
    expect(await sh("web-2", "journalctl -u bulkhead-agent -o cat")).toContain(
      "hook output: now BACKUP as root",
    );
    await shell(["web-2"], "rm /run/fail");
    await bulkhead("wlbs", "reload", "web:web-2");
    await expectNotified("", "BACKUP", "");
    await expect.poll(problems, patiently).not.toContain("Hook");
  });

  it("hooks start and stop units, get their arguments unchanged, and may leave a daemon", async () => {
    await shell(
      webHosts,
      "printf '[Service]\\nExecStart=/bin/sleep 888\\n' > /run/systemd/system/single.service; systemctl daemon-reload",
    );
    const unit = (when: string, verb: string) =>
      `{ when: ${when}, command: /bin/systemctl, args: [${verb}, single], user: root }`;
    const words = ["$HOME", "%n", "a 'b'", "", ";"];
    const script = 'printf "%s|" "$(id -un)" "$@" > /tmp/words; sleep 999 &';
    const last = `{ when: serving, command: /bin/sh, args: ${JSON.stringify(["-c", script, "sh", ...words])}, user: daemon }`;
    await deploy(`hooks: [${unit("serving", "start")}, ${unit("not-serving", "stop")}, ${last}]`);
    const units = () => Promise.all(webHosts.map((node) => sh(node, "systemctl is-active single")));
    await expect.poll(units, patiently).toEqual(["active", "inactive", "inactive"]);
    await expect.poll(() => sh("web-1", "cat /tmp/words"), patiently).toBe(`daemon|${words.join("|")}|`);
    await bulkhead("wlbs", "drainstop", "web:web-1", "--wait");
    await expect.poll(units, patiently).toEqual(["inactive", "active", "inactive"]);
    expect(await sh("web-1", "pgrep -cxf 'sleep 999'")).toBe("1");
    await shell(
      webHosts,
      "systemctl stop single; systemctl kill 'bulkhead-hook-*'; rm -f /tmp/words /run/systemd/system/single.service",
    );
  });

  it("a reboot runs the last hook, and the first one afterward", async () => {
    await deploy(
      `hooks: [{ command: /bin/sh, args: [-c, 'echo $BULKHEAD_STATE >> /var/lib/states'], user: root }]`,
    );
    const states = () => sh("web-3", "xargs < /var/lib/states");
    await expect.poll(states, patiently).toBe("standby");
    await inNode("web-3", [
      "systemd-run",
      "--on-active=1",
      "--timer-property=AccuracySec=100ms",
      "systemctl",
      "reboot",
    ]);
    await expect.poll(() => states().catch(() => ""), patiently).toBe("standby stopped standby");
    await shell(webHosts, "rm /var/lib/states");
  });

  it.each([
    ["{ command: /root/missing, user: root }", "the file does not exist"],
    ["{ command: /bin/true, user: no-such }", "user no-such does not exist"],
  ])("the deployment of %s fails", async (hook, why) => {
    const result = await applyEdited(withAdmin(`hooks: [${hook}]`));
    expect(result.state).not.toBe("done");
    expect(JSON.stringify(result)).toContain(why);
    expect(await client(8081)).toBe("web-1");
  });

  it("each of several probes moves the clients, and is named", async () => {
    await shell(
      webHosts,
      "cp /bin/sleep /run/worker; systemd-run -q --collect --unit=worker /run/worker 3600",
    );
    const script =
      "{ script: { command: /bin/sh, args: [-c, 'id -un; test ! -e /run/fail'], user: daemon, periodMs: 3000, timeoutMs: 3000 } }";
    await deploy(`probes: [{ unit: { name: nginx } }, { process: { name: worker } }, ${script}]`);
    const failure = async () =>
      (await hosts())[0]?.status?.rules.find(({ name }) => name === "admin")?.healthText;
    for (const [fault, repair, text] of [
      ["systemctl stop nginx", "systemctl start nginx", "unit nginx is inactive"],
      [
        "systemctl kill -s STOP worker",
        "systemctl kill -s CONT worker",
        "process worker is stopped by a signal",
      ],
      ["touch /run/fail", "rm /run/fail", "/bin/sh: daemon"],
    ] as const) {
      await shell(["web-1"], fault);
      await expect
        .poll(async () => [await failure(), await client(8081)], patiently)
        .toEqual([text, "web-2"]);
      const shown = text === "/bin/sh: daemon" ? `"${text}"` : text;
      await expect.poll(async () => (await service("admin"))?.reason, patiently).toContain(`web-1: ${shown}`);
      await shell(["web-1"], repair);
      await expect.poll(() => client(8081), patiently).toBe("web-1");
    }
    await applyEdited(() => file);
    await shell(webHosts, "systemctl stop worker; rm /run/worker");
  });

  it("a passing probe does not hide that nothing listens", async () => {
    const probes =
      "[{ unit: { name: nginx } }, { process: { name: nginx } }, { script: { command: /bin/true } }]";
    await applyEdited(
      replacing(/^( +)rules:\n/m, `$&$1  app: { ports: 9000, protocol: tcp, probes: ${probes} }\n`),
    );
    await expect
      .poll(() => service("app"), patiently)
      .toMatchObject({ state: "down", reason: "nothing listens on the TCP port on any host" });
    expect(await client(9000)).toBe("");
    await shell(
      webHosts,
      `systemd-run -q --collect --unit=app /run/lab/node -e 'http.createServer((_, r) => r.end("app")).listen(9000)'`,
    );
    await expect
      .poll(async () => [(await service("app"))?.state, await client(9000)], patiently)
      .toEqual(["up", "app"]);
    await systemctl(webHosts, "stop", "app");
  });
});
