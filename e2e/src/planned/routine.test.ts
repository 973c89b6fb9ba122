/** Follows docs/guides/routine-work.md, with certbot against a test authority in the lab. */
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { deploy, snapshot, webHosts } from "../fleet.ts";
import { copyDirectory, Guide } from "../postgresql/guides.ts";
import { nodes, patience, protectedPair, sh, sql } from "../replicated/pair.ts";
import { resetLab } from "../reset.ts";
import { inNode, outputOf, vip } from "../system.ts";

const guide = new Guide("docs/guides/routine-work.md", {
  "192.168.1.11": "10.77.0.1",
  "192.168.1.31": "10.77.0.2",
  "192.168.1.32": "10.77.0.3",
});
const addRule = () => deploy((yaml) => yaml.replace(/^( +)rules:\n/m, `$&$1  ${guide.block("affinity")}`));
const onHosts = (script: string) => Promise.all(webHosts.map((host) => sh(host, script)));

beforeEach(resetLab);

it("renews a certificate, whichever host the authority reaches", async () => {
  onTestFinished(
    async () =>
      void (await Promise.all([
        onHosts("systemctl stop site sshd-test"),
        sh("client", "systemctl stop authority"),
      ])),
  );
  await sh(
    "web-1",
    "rm -rf /root/.ssh /etc/letsencrypt/*/; mkdir -m 700 /root/.ssh; cd /root/.ssh; ssh-keygen -qt ed25519 -N '' -f id_ed25519; cp *.pub authorized_keys; echo StrictHostKeyChecking=accept-new >config",
  );
  const site = `pid /run/site.pid; events {} http { access_log off; server { listen 8090; location /healthz { return 200; } ${guide.block("location")} } }`;
  for (const host of webHosts) {
    await copyDirectory("web-1", host, "/root/.ssh");
    await outputOf(host, ["tee", "/run/site.conf"], site);
  }
  await onHosts(`mkdir -p /run/sshd; chmod 700 /root; systemd-run -G -u sshd-test -p Type=notify /usr/sbin/sshd -D
    systemd-run -G -u site -p Type=forking -p 'ExecReload=kill -HUP $MAINPID' nginx -e stderr -c /run/site.conf`);
  await addRule();
  const pebble = {
    listenAddress: ":14000",
    certificate: "/tmp/ca.crt",
    privateKey: "/tmp/ca.key",
    httpPort: 8090,
  };
  await sh(
    "client",
    `echo ${vip} shop.example.org >>/etc/hosts; echo '${JSON.stringify({ pebble })}' >/tmp/pebble.json
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=client -addext subjectAltName=DNS:client -keyout /tmp/ca.key -out /tmp/ca.crt
    systemd-run -G -u authority -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 pebble -config /tmp/pebble.json`,
  );
  await copyDirectory("client", "web-1", "/tmp/ca.crt");
  await sh(
    "web-1",
    `printf '%s\\n' server=https://client:14000/dir agree-tos=true register-unsafely-without-email=true non-interactive=true >/etc/letsencrypt/cli.ini`,
  );
  const renew = "certbot renew --force-renewal --no-random-sleep-on-renew";
  const serials = new Set<string>();
  for (const command of [guide.block("certbot").replace("reload nginx", "reload site"), renew, renew]) {
    await sh("web-1", `export REQUESTS_CA_BUNDLE=/tmp/ca.crt; ${command}`);
    const found = new Set(await onHosts("openssl x509 -noout -serial -in /etc/ssl/private/fullchain.pem"));
    expect(found.size).toBe(1);
    serials.add([...found].join());
  }
  expect(serials.size).toBe(3);
});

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
