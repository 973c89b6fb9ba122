/** Follows the recipes for HAProxy and for a scheduled job in docs/guides/operate.md. */
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { deploy, snapshot, webHosts } from "../fleet.ts";
import { Guide } from "../postgresql/guides.ts";
import { nodes, patience, protectedPair, sh, sql } from "../replicated/pair.ts";
import { resetLab } from "../reset.ts";
import { inNode, outputOf, vip } from "../system.ts";

const guide = new Guide("docs/guides/operate.md", {
  proxy: "site",
  "192.0.2.31": "10.77.0.2",
  "192.0.2.32": "10.77.0.3",
});
const addRule = () => deploy((yaml) => yaml.replace(/^( +)rules:\n/m, `$&$1  ${guide.block("affinity")}`));
const onHosts = (script: string) => Promise.all(webHosts.map((host) => sh(host, script)));

beforeEach(resetLab);

it("runs a scheduled job only on the primary, also after a move", async () => {
  await sql(
    (await protectedPair()).primary,
    "CREATE OR REPLACE PROCEDURE nightly() LANGUAGE sql AS 'SELECT 1'",
  );
  const job = guide.block("nightly").replace(/^.*? postgres /, "");
  for (const isMoved of [false, true]) {
    if (isMoved) await cli(0, "move", "sql");
    const { primary } = await protectedPair();
    for (const node of nodes)
      expect((await inNode(node, ["runuser", "-l", "postgres", "-c", job])).stdout).toBe(
        node === primary ? "CALL\n" : "",
      );
  }
});

it("serves through HAProxy during a reload, and without a host whose HAProxy has stopped", async () => {
  onTestFinished(
    async () =>
      void (await onHosts("systemctl stop haproxy; sed -i '/^listen site/,$d' /etc/haproxy/haproxy.cfg")),
  );
  for (const host of webHosts)
    await outputOf(host, ["tee", "-a", "/etc/haproxy/haproxy.cfg"], guide.block("listen site"));
  await onHosts("systemctl start haproxy");
  await addRule();
  const requests = () =>
    sh("client", `for n in $(seq 100); do curl -fsS -m 3 http://${vip}:8090/whoami; done`);
  const [hosts] = await Promise.all([requests(), onHosts("systemctl reload haproxy")]);
  expect(new Set(hosts.split("\n"))).toEqual(new Set(["web-2", "web-3"]));
  await sh("web-1", "systemctl stop haproxy");
  await expect
    .poll(async () => (await snapshot()).services.find(({ name }) => name === "site"), patience)
    .toMatchObject({ state: "degraded", affectsClients: false });
  expect((await requests()).split("\n")).toHaveLength(100);
});
