/** The state of port rules whose evidence is weak or missing, against what a client gets. */
import { afterEach, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, restoreLab, snapshot, webHosts } from "../fleet.ts";
import { bulkhead, inNode, tiers, vip } from "../system.ts";
import { finished, startDeployment } from "../truth/deployments.ts";
import { currentFile, waitUntilUp } from "../truth/round.ts";
import { replacing, shell, systemctl } from "../truth/scenarios.ts";

const node = "/run/lab/node";
const withRule = (rule: string) => replacing(/^( +)rules:\n/m, `$&$1  ${rule}\n`);

async function expectService(name: string, state: string, reason: RegExp): Promise<void> {
  const service = async () => (await snapshot()).services.find((item) => item.name === name);
  await expect
    .poll(service, { timeout: 60_000, interval: 250 })
    .toMatchObject({ state, reason: expect.stringMatching(reason) });
}

async function succeeds(script: string): Promise<boolean> {
  return (await inNode("client", [node, "-e", `setTimeout(process.exit, 3000, 1); ${script}`])).code === 0;
}
const servesHttp = (port: number) =>
  succeeds(`fetch("http://${vip}:${port}/whoami").then(({ ok }) => process.exit(ok ? 0 : 1))`);
const echoesUdp = () =>
  succeeds(`dgram.createSocket("udp4", () => process.exit(0)).send("ping", 7000, "${vip}")`);

describe.skipIf(!tiers.includes("front"))("the state of a port rule", () => {
  let file: string;

  beforeAll(async () => {
    await restoreLab();
    await waitUntilUp(["http"]);
    file = await currentFile();
  });
  afterEach(async () => {
    await systemctl(webHosts, "start", "nginx");
    await restoreLab();
    if ((await currentFile()) !== file)
      expect(await applyEdited(() => file)).toMatchObject({ state: "done" });
    await waitUntilUp(["http", "admin"]);
  });

  it("is unknown while a container's port is forwarded, and down once it no longer is", async () => {
    // Docker's rules, with nginx in place of the container.
    const published = `DOCKER ! -i docker0 -p tcp --dport 9000 -j DNAT --to-destination ${vip}:8081`;
    const iptables = "iptables-nft -t nat";
    await shell(
      webHosts,
      `${iptables} -N DOCKER; ${iptables} -A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER; ${iptables} -A ${published}`,
    );
    try {
      await applyEdited(withRule("app: { ports: 9000, protocol: tcp }"));
      await expectService("app", "unknown", /may be forwarded/);
      expect([await servesHttp(9000), (await bulkhead("status", "web/app")).code]).toEqual([true, 4]);
      await shell(webHosts, `${iptables} -D ${published}`);
      await expectService("app", "down", /nothing listens/);
      expect(await servesHttp(9000)).toBe(false);
    } finally {
      await shell(webHosts, "nft delete table ip nat");
    }
  });

  it("follows the socket of a UDP server", async () => {
    const echo = `const s = dgram.createSocket("udp4", (m, r) => s.send(m, r.port, r.address)).bind(7000, "${vip}")`;
    await applyEdited(withRule("game: { ports: 7000, protocol: udp }"));
    await expectService("game", "down", /nothing listens on the UDP port/);
    await shell(webHosts, `systemd-run --collect --unit echo ${node} -e '${echo}'`);
    await expectService("game", "up", /served by 3 hosts/);
    expect(await echoesUdp()).toBe(true);
    await systemctl(webHosts, "stop", "echo");
    await expectService("game", "down", /nothing listens on the UDP port/);
    expect(await echoesUdp()).toBe(false);
  });

  it("is unknown while a wrong probe is kept on all hosts, and down if the server then stops", async () => {
    const wrong = replacing("/healthz", "/nope")(file);
    for (const _ of ["the first host", "the others"])
      await finished(await startDeployment(wrong, { rollback: false }));
    await expectService("http", "unknown", /has never passed .*404.* on web-1, web-2 and web-3/);
    expect(await servesHttp(80)).toBe(true);
    await systemctl(webHosts, "stop", "nginx");
    await expectService("http", "down", /nginx.service fails the health check on every host/);
  });

  it("is down, by the outside checks, while all agents hang", async () => {
    const signal = (name: string) => systemctl(webHosts, "kill", "--signal", name, "bulkhead-agent");
    await signal("SIGSTOP");
    try {
      await expectService(
        "http",
        "down",
        /^all new clients fail, as seen from outside .*no host of web is reporting/,
      );
      expect([await servesHttp(80), (await bulkhead("status", "web")).code]).toEqual([false, 6]);
      expect((await bulkhead("problems", "--json")).stdout).toContain("service-down");
    } finally {
      await signal("SIGCONT");
    }
  });
});
