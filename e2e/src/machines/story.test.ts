/** Machines of their own, from the first installation to the last trace, with nothing but what the README says. */
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { groupOwner, servedBy, wholePair } from "../fleet.ts";
import { data, inNode, lab, labData, until, url, vip } from "../system.ts";
import { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import { differences, type Picture, picture } from "./picture.ts";
import { checkout, leftOut } from "./readme.ts";
import { firstRelease, hasRelease, startRelease } from "./released.ts";
import {
  answers,
  apply,
  applyFirstFleet,
  enrol,
  install,
  installPackages,
  online,
  publicUrl,
  reboot,
  startController,
  tokenOfCommandLine,
  tokenOfConsole,
  uninstall,
  visits,
  webServer,
} from "./steps.ts";

const front = ["web-1", "web-2"];
const back = ["db-1", "db-2", "witness-1"];
const all = [...front, ...back];

/** As somebody has written it who began with the released version. */
const frontAlone = `
version: 1
wlbs:
  web:
    vips: [${vip}/24]
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24 }
    rules: { http: { ports: 80, protocol: tcp, affinity: none } }
`;

/** The system that the machines run: a release of Debian, bare; empty = that of this machine. */
const suite = process.env["BULKHEAD_SUITE"] ?? "";

/** Debian runs the engine as soon as it is installed, in a cluster without a second node. It stays off when the pair has gone. */
const isEngineOff = (line: string) => /^(gone: .*|new: unit )(corosync|pacemaker)/.test(line);

describe(`a story on machines of their own ${suite}`.trim(), () => {
  const before = new Map<string, Picture>();
  let system = "/";
  let machines: Background;
  let controller: Background | null = null;

  beforeAll(async () => {
    // The machines reach the controller through the lab's management network.
    mkdirSync(labData, { recursive: true });
    symlinkSync(join(data, "controller.sock"), join(labData, "controller.sock"));
    if (suite !== "") system = await bareSystem(suite);
    const words = ["up", "--data", labData, "--no-fleet", "--lifeline", "--system", system];
    machines = new Background(process.execPath, [join(checkout, "apps/lab/src/main.ts"), ...words]);
    const release = {
      release: firstRelease,
      directory: join(data, "released"),
      data,
      port: new URL(url).port,
      publicUrl,
    };
    const [released] = await Promise.all([
      hasRelease ? startRelease(release) : null,
      machines.says('"ready":true'),
    ]);
    controller = released ?? (await startController());
    await Promise.all(all.map((node) => inNode(node, ["systemctl", "is-system-running", "--wait"])));
    if (suite !== "") {
      await Promise.all(front.map((node) => installPackages(node, "front", suite)));
      await Promise.all(["db-1", "db-2"].map((node) => installPackages(node, "pair", suite)));
      await installPackages("witness-1", "witness", suite);
    }
    await Promise.all(front.map(webServer));
    await Promise.all(all.map(async (node) => before.set(node, await picture(node, system))));
  });
  afterAll(async () => {
    await controller?.stop();
    await machines.stop();
  });

  it.skipIf(!hasRelease)("serves with the released version", async () => {
    await until("the released controller to answer", answers, 120_000);
    await Promise.all(front.map(async (node) => enrol(node, await tokenOfConsole(node))));
    await online(front);
    await apply(frontAlone);
    await until("both hosts to serve", () => servedBy(front));
  });

  it.skipIf(!hasRelease)(
    "serves on while the controller is replaced and the agents are updated in place",
    async () => {
      const visited = await visits();
      await controller?.stop();
      controller = await startController();
      await online(front);
      await until("both hosts to serve", () => servedBy(front));
      for (const node of front) await install(node);
      await online(front);
      await until("both hosts to serve", () => servedBy(front));
      expect(await visited()).toMatch(/^0 of /);
    },
  );

  it("enrols the others and forms a pair that runs a service of systemd", async () => {
    const others = hasRelease ? back : all;
    await Promise.all(others.map(async (node) => enrol(node, await tokenOfCommandLine(node))));
    await online(all);
    await applyFirstFleet();
    await until("both hosts to serve", () => servedBy(front));
    await wholePair();
    expect(await groupOwner("intranet")).toBe("db-1");
    expect((await inNode("db-1", ["systemctl", "is-active", "nginx"])).stdout.trim()).toBe("active");
    expect((await inNode("client", ["curl", "-fsS", "http://10.77.0.50/"])).code).toBe(0);
  });

  it("has the rules that an agent leaves out if its nft refuses them", async () => {
    const { stdout } = await inNode("web-1", ["nft", "list", "chain", "netdev", "bulkhead", "in"]);
    expect(stdout, "copies of heartbeats").toContain('dup to "lo"');
    expect(stdout, "sieve").toContain("jhash");
  });

  it("is whole again after each restart of a machine", async () => {
    for (const together of [
      ["web-1", "db-1"],
      ["web-2", "witness-1"],
    ]) {
      await Promise.all(together.map(reboot));
      await until("both hosts to serve", () => servedBy(front));
      await wholePair();
    }
  });

  it("serves on when machines lose their power, and takes them back", async () => {
    const owner = await until("an owner", () => groupOwner("intranet"));
    const peer = owner === "db-1" ? "db-2" : "db-1";
    await lab({ verb: "kill", node: owner });
    await lab({ verb: "kill", node: "web-1" });
    await until("web-2 to serve alone", () => servedBy(["web-2"]));
    await until(
      "the peer to serve",
      async () => ((await groupOwner("intranet")) === peer ? true : null),
      120_000,
    );
    expect((await inNode("client", ["curl", "-fsS", `http://${vip}/whoami`])).stdout.trim()).toBe("web-2");
    expect((await inNode("client", ["curl", "-fsS", "http://10.77.0.50/"])).code).toBe(0);
    await lab({ verb: "heal", node: "web-1" });
    await lab({ verb: "heal", node: owner });
    await until("both hosts to serve", () => servedBy(front));
    await wholePair();
  });

  it("leaves every machine as it was", async () => {
    await apply("version: 1\n");
    await Promise.all(all.map(uninstall));
    const left = await Promise.all(
      all.map(async (node) =>
        differences(before.get(node) ?? [], await picture(node, system))
          .filter((line) => suite === "" || !isEngineOff(line))
          .map((line) => `${node} ${line}`),
      ),
    );
    expect(left.flat()).toEqual([]);
    expect(leftOut().filter((line) => suite !== "" || !line.startsWith("apt-get "))).toEqual([]);
  });
});
