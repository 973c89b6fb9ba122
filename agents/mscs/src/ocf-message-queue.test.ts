/** Runs `ocf:bulkhead:message-queue` with a real Mosquitto in a temporary directory. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { parseXml } from "@bulkhead/pacemaker";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runOcf } from "./testing/ocf.ts";

const canRun = process.getuid?.() === 0 && existsSync("/usr/sbin/mosquitto");

function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const address = server.address();
      server.close(() => resolve(typeof address === "object" && address !== null ? address.port : 0));
    });
  });
}

/** Logs in as an anonymous MQTT client. Resolves with null if the broker hangs up instead of answering. */
function logIn(port: number): Promise<Socket | null> {
  return new Promise((resolve) => {
    const client = connect(port, "127.0.0.1");
    client.once("data", () => resolve(client));
    client.once("close", () => resolve(null));
    client.on("error", () => undefined);
    client.write(Buffer.from("100c00044d5154540402003c0000", "hex"));
  });
}

describe.skipIf(!canRun)("ocf:bulkhead:message-queue with mosquitto", () => {
  const home = mkdtempSync("/var/tmp/bulkhead-ocf-");
  const data = join(home, "data");
  const run = `/run/bulkhead-message-queue/test-message-queue-${process.pid}`;
  let parameters: Record<string, string> = {};
  const runAction = (action: string, change: Record<string, string> = {}, level?: number) =>
    runOcf("message-queue", action, {
      parameters: { ...parameters, ...change },
      ...(level === undefined ? {} : { level }),
    });
  const pid = () => Number(readFileSync(join(run, "pid"), "utf8"));

  beforeAll(async () => {
    parameters = { broker: "mosquitto", data_directory: data, port: String(await freePort()) };
    execFileSync("chmod", ["755", home]);
    mkdirSync(join(data, "conf.d"), { recursive: true });
    writeFileSync(join(data, "conf.d/open.conf"), "allow_anonymous true\n");
    execFileSync("chown", ["-R", "mosquitto", data]);
  });
  afterAll(async () => {
    await runAction("stop");
    rmSync(home, { recursive: true, force: true });
    rmSync(run, { recursive: true, force: true });
  });

  it("prints OCF metadata", async () => {
    const { code, stdout } = await runAction("meta-data");
    expect(code).toBe(0);
    expect(parseXml(stdout, "resource-agent").name).toBe("resource-agent");
  });

  it("starts, monitors and stops idempotently", async () => {
    expect((await runAction("monitor")).code).toBe(7);
    expect(await runAction("start")).toMatchObject({ code: 0, reason: "" });
    const first = pid();
    expect((await runAction("start")).code).toBe(0);
    expect(pid()).toBe(first);
    expect((await runAction("monitor")).code).toBe(0);
    expect(await runAction("monitor", {}, 10)).toMatchObject({ code: 0, reason: "" });
    expect((await runAction("stop")).code).toBe(0);
    expect((await runAction("monitor")).code).toBe(7);
    expect((await runAction("stop")).code).toBe(0);
  });

  it("only warns about a broker that is out of connections", async () => {
    await runAction("stop");
    await runOcf("message-queue", "start", { parameters, filesMax: 20 });
    const first = pid();
    expect((await runAction("monitor", {}, 10)).code).toBe(0);
    // More clients than the broker has file descriptors for. In a burst, it could refuse the last ones before it frees that check's descriptor.
    const clients = [];
    for (let count = 0; count < 20; count += 1) clients.push(await logIn(Number(parameters["port"])));
    expect(clients.at(-1)).toBeNull();
    expect(await runAction("monitor", {}, 10)).toMatchObject({
      code: 190,
      reason: expect.stringContaining("is alive, but hung up"),
    });
    for (const client of clients) client?.destroy();
    await expect.poll(async () => (await runAction("monitor", {}, 10)).code).toBe(0);
    expect(pid()).toBe(first);
    await runAction("stop");
  });

  it("detects a killed broker and a hung one", async () => {
    await runAction("start");
    process.kill(pid(), "SIGKILL");
    await expect.poll(async () => (await runAction("monitor")).code).toBe(7);
    await runAction("start");
    process.kill(pid(), "SIGSTOP");
    expect((await runAction("monitor")).code).toBe(0);
    expect(await runAction("monitor", {}, 10)).toMatchObject({
      code: 1,
      reason: expect.stringContaining("does not answer"),
    });
    const stopped = await runAction("stop");
    expect(stopped.code).toBe(0);
    expect(JSON.stringify(stopped), "it is woken up, not killed").not.toContain("Killed");
    expect((await runAction("monitor")).code).toBe(7);
  });

  it("reports configuration errors", async () => {
    expect(await runAction("validate-all", { broker: "pigeon" })).toMatchObject({
      code: 6,
      reason: expect.stringContaining("pigeon"),
    });
    expect((await runAction("validate-all", { port: "many" })).code).toBe(6);
    expect(await runAction("start", { data_directory: "/nowhere" })).toMatchObject({
      code: 6,
      reason: expect.stringContaining("/nowhere"),
    });
    expect((await runAction("dance")).code).toBe(3);
    const closed = join(home, "closed");
    mkdirSync(closed, { mode: 0o700 });
    expect(await runAction("start", { data_directory: closed })).toMatchObject({
      code: 6,
      reason: `mosquitto may not write to ${closed}: chown -R mosquitto: ${closed}`,
    });
  });

  it("fails the start if the broker exits immediately", async () => {
    writeFileSync(join(data, "conf.d/broken.conf"), "nonsense yes\n");
    expect((await runAction("start")).code).toBe(1);
    rmSync(join(data, "conf.d/broken.conf"));
  });
});
