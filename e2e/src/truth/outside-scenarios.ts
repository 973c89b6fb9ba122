/** A fault at each layer between client and server, and noise that must not raise an alarm. */
import { setTimeout as delay } from "node:timers/promises";
import { applyEdited, webHosts } from "../fleet.ts";
import { inClient, lab, outputOf, vip } from "../system.ts";
import { blockPort, filter, unblock, waitUntilChecked } from "./path-faults.ts";
import { ownerOf, pick, replacing, type Scenario, type Steps, shell } from "./scenarios.ts";

/** Longer than the 15 s for which an outage may be shown as up. */
const holdMs = 20_000;

type Fault = Pick<Scenario, "name"> &
  Partial<Scenario> & {
    /** Resolves to the function that undoes it. */
    inject(steps: Steps): Promise<() => Promise<unknown>>;
  };

function scenario({ inject, prepare, ...fault }: Fault): Scenario {
  const { requests = { http: "http" } } = fault;
  return {
    kind: "outside",
    tier: "sql" in requests ? "back" : "front",
    isSlow: true,
    ...fault,
    requests,
    async prepare() {
      await prepare?.();
      for (const id of ["web/http", "web/admin", "data/sql"]) await waitUntilChecked(id);
    },
    async run(steps) {
      const undo = await inject(steps);
      await delay(holdMs);
      await undo();
    },
  };
}

async function script(nodes: string[], text: string, undo: string): Promise<() => Promise<void>> {
  await shell(nodes, text);
  return () => shell(nodes, undo);
}

async function blocked(nodes: string[], port: number): Promise<() => Promise<void>> {
  await blockPort(nodes, port);
  return () => unblock(nodes);
}

async function firewalled(nodes: string[]): Promise<() => Promise<void>> {
  await filter(nodes, "input", "tcp sport { 80, 8081 } drop");
  return () => unblock(nodes);
}

const strictArp = `nft 'add table arp strict; add chain arp strict in { type filter hook input priority 0; }; add rule arp strict in @nh,64,8 & 1 == 1 drop'
ip neigh flush to ${vip}`;

const dedicatedNginx = `sed -e "s/listen 80 /listen $(hostname -i):80 /" -e '/include/d' /run/lab/src/apps/lab/files/nginx.conf > /run/dedicated.conf
systemctl stop nginx
systemd-run --collect --unit dedicated nginx -e stderr -c /run/dedicated.conf`;

const key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
const certificates = `cd /run; openssl req -x509 ${key} -keyout ca.key -out ca.pem -subj /CN=Lab -days 400
openssl req ${key} -keyout site.key -out site.csr -subj /CN=shop.test; echo subjectAltName=IP:${vip} > site.ext
for days in 300 0; do { openssl x509 -req -in site.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days $days -extfile site.ext; cat site.key; } > site-$days.pem; done`;
const tlsNginx = `cat > /run/tls.pem; cat > /run/tls.conf <<END
daemon off; pid /run/tls.pid; error_log stderr; events {}
http { access_log off; server { listen 443 ssl; ssl_certificate /run/tls.pem; ssl_certificate_key /run/tls.pem; return 200 '$(hostname)\\n'; } }
END
systemd-run --collect --unit tls nginx -e stderr -c /run/tls.conf`;

async function installCertificate(node: string, days: number, text: string): Promise<void> {
  await outputOf(node, ["sh", "-ec", text], await outputOf("client", ["cat", `/run/site-${days}.pem`]));
}

const reloadTls = (node: string, days: number) =>
  installCertificate(node, days, "cat > /run/tls.pem; kill -HUP $(cat /run/tls.pid)");

const alterShop = (change: string) => `psql -XqU postgres -h /run/postgresql -c 'ALTER ROLE shop ${change}'`;

const faults: Fault[] = [
  {
    name: "router-arp",
    from: "remote",
    inject: () => script(["router"], strictArp, `nft delete table arp strict; ip neigh flush to ${vip}`),
  },
  {
    name: "router-route",
    from: "remote",
    inject: () => script(["router"], `ip route add blackhole ${vip}`, `ip route del blackhole ${vip}`),
  },
  {
    name: "host-route",
    from: "remote",
    inject: (steps) =>
      script(
        [pick(steps, webHosts)],
        "ip route del 10.79.0.0/24",
        "ip route add 10.79.0.0/24 via 10.77.0.254",
      ),
  },
  {
    name: "router-mtu",
    from: "remote",
    async inject() {
      await filter(["router"], "output", "icmp type destination-unreachable drop");
      return script(
        ["router"],
        "ip link set eth1 mtu 128",
        "ip link set eth1 mtu 1500; nft delete table inet fault",
      );
    },
  },
  { name: "firewall-all", inject: () => blocked(webHosts, 80) },
  { name: "firewall-one", inject: (steps) => blocked([pick(steps, webHosts)], 80) },
  {
    name: "firewall-database",
    requests: { sql: "sql" },
    inject: async (steps) => blocked([await ownerOf(steps, "sql")], 5432),
  },
  {
    name: "bind-address",
    inject: (steps) =>
      script([pick(steps, webHosts)], dedicatedNginx, "systemctl stop dedicated; systemctl start nginx"),
  },
  {
    name: "certificate",
    requests: { tls: "tls" },
    async prepare() {
      await shell(["client"], certificates);
      for (const node of webHosts) await installCertificate(node, 300, tlsNginx);
      const rule = `tls: { vip: ${vip}, ports: 443, protocol: tcp, affinity: none, probe: { https: { path: / } } }`;
      await applyEdited(replacing(/^( +)rules:\n/m, `$&$1  ${rule}\n`));
    },
    cleanUp: () => shell(webHosts, "systemctl stop tls"),
    async inject(steps) {
      const node = pick(steps, webHosts);
      await reloadTls(node, 0);
      return () => reloadTls(node, 300);
    },
  },
  {
    name: "login",
    requests: { sql: "sql" },
    async prepare() {
      await applyEdited(replacing(/^( +)sql:\n/m, "$&$1  outsideCheck: { postgresql: { user: shop } }\n"));
    },
    inject: async (steps) => script([await ownerOf(steps, "sql")], alterShop("NOLOGIN"), alterShop("LOGIN")),
  },
  {
    name: "dependency",
    requests: { http: "page" },
    inject: async (steps) => blocked([await ownerOf(steps, "sql")], 5432),
  },
];

const site = { http: "http", admin: "admin" };

const noise: Fault[] = [
  {
    name: "observer-dead",
    from: "remote",
    async inject() {
      await lab({ verb: "kill", node: "spare-1" });
      return () => lab({ verb: "heal", node: "spare-1" });
    },
  },
  {
    name: "observer-slow",
    from: "remote",
    async inject() {
      const stall =
        "while :; do systemctl kill -s STOP bulkhead-agent; sleep 3; systemctl kill -s CONT bulkhead-agent; sleep 0.05; done";
      await outputOf("spare-1", ["sh", "-c", "cat > /run/stall.sh"], stall);
      return script(
        ["spare-1"],
        "systemd-run --collect --unit stall -p RuntimeMaxSec=60 sh /run/stall.sh",
        "systemctl stop stall; systemctl kill -s CONT bulkhead-agent",
      );
    },
  },
  { name: "observer-firewalled", from: "remote", inject: () => firewalled(["spare-1", "witness-1"]) },
  { name: "tier-firewalled", inject: () => firewalled(["db-1", "db-2", "witness-1"]) },
  {
    name: "scan-and-flood",
    async inject() {
      await filter(["client"], "input", "tcp dport 20000-29999 drop");
      const flooding = inClient("flood.mjs", String(holdMs));
      return async () => {
        try {
          await flooding;
        } finally {
          await unblock(["client"]);
        }
      };
    },
  },
];

export const outsideScenarios: readonly Scenario[] = [
  ...faults.map(scenario),
  ...noise.map((fault) => scenario({ ...fault, kind: "noise", requests: site })),
];
