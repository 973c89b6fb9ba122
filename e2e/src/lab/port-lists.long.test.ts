/** A service on several ports: sessions stay on one host through drains and rejoins, and no host serves before its probe passes. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, restoreLab, webHosts } from "../fleet.ts";
import { bulkhead, inClient, inNode, query, tiers, until, vip } from "../system.ts";

const server = `for (const port of [2121, 20500]) require("net").createServer((socket) => socket.on("error", () => {}).resume().write(require("os").hostname())).listen(port)`;
const rule = "files: { ports: [2121, 20000-20999], protocol: tcp, affinity: single, probe: { tcp: {} } }";

const serve = (node: string) =>
  inNode(node, ["systemd-run", "--collect", "--unit=files", "/run/lab/node", "-e", server]);
const stopServing = (node: string) => inNode(node, ["systemctl", "stop", "files"]);
const sessions = (seconds: number) =>
  inClient<{ hosts: string[]; strays: string[] }>("sessions.mjs", vip, "2121", "20500", `${seconds}`);

const findings = (wanted: RegExp) =>
  until(`problems that match ${wanted}`, async () => {
    const { stdout } = await bulkhead("wlbs", "findings", "web");
    if (!wanted.test(stdout)) throw new Error(stdout);
    return stdout;
  });

/** Runs `action` once all 16 control connections are open, and returns the sessions' results. */
async function sessionsDuring(action: () => Promise<unknown>) {
  const running = sessions(15);
  await until("the control connections", async () => {
    const { stdout } = await inNode("client", ["ss", "-Htn", "state", "established", "dport", "=", ":2121"]);
    return stdout.trim().split("\n").length === 16 ? true : null;
  });
  await action();
  return running;
}

describe.skipIf(!tiers.includes("front")).each(["multicast", "direct"])("a port list in %s mode", (mode) => {
  let before = "";
  beforeAll(async () => {
    await restoreLab();
    before = (await query<{ yaml: string }>("intent.current")).yaml;
    for (const node of webHosts) await serve(node);
    // Use slow heartbeats: on a busy machine, a starved host would drop out of the cluster and lose its sessions.
    const edit = (yaml: string) =>
      yaml
        .replace("mode: multicast", `mode: ${mode}`)
        .replace(/heartbeat: \w+/, "heartbeat: nlb")
        .replace(/^( +)rules:\n/m, `$&$1  ${rule}\n`);
    expect(await applyEdited(edit)).toMatchObject({ why: null });
    await findings(/^No problems found in web\./);
  }, 180_000);
  afterAll(async () => {
    for (const node of webHosts) await stopServing(node);
    await applyEdited(() => before);
    await restoreLab();
  }, 180_000);

  it("keeps open sessions on a draining host, and finishes the drain when they close", async () => {
    const seen = await sessionsDuring(() => inNode("web-3", ["bulkhead-agent", "wlbs", "drainstop"]));
    expect(seen).toEqual({ hosts: webHosts, strays: [] });
    await findings(/host-stopped: web-3/);
  }, 120_000);

  it("gives a started host no clients while its server is down, and reports why", async () => {
    await stopServing("web-3");
    const started = sessions(4);
    await inNode("web-3", ["bulkhead-agent", "wlbs", "start"]);
    expect(await started).toEqual({ hosts: ["web-1", "web-2"], strays: [] });
    await findings(/probe-fails: web-3 takes no new clients of web\/files/);
    expect(await sessions(1)).toEqual({ hosts: ["web-1", "web-2"], strays: [] });
  }, 120_000);

  it("keeps open sessions in place when the host returns, and moves their clients afterward", async () => {
    const seen = await sessionsDuring(() => serve("web-3"));
    expect(seen).toEqual({ hosts: ["web-1", "web-2"], strays: [] });
    await findings(/^No problems found in web\./);
    await until("web-3 to get its clients back", async () =>
      (await sessions(0)).hosts.includes("web-3") ? true : null,
    );
    expect(await sessions(2)).toEqual({ hosts: webHosts, strays: [] });
  }, 120_000);
});
