/** Roles on machines that people already depend on: each has its own firewall, pending updates, a running server and another language. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { keepJournalsOnFailure } from "../journals.ts";
import { inNode, until } from "../system.ts";
import type { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import { sh } from "./first-site.ts";
import { captureState, differences } from "./machine-state.ts";
import {
  bootOnly,
  expectSuccess,
  reboot,
  runInTerminal,
  runLocally,
  startController,
  startMachines,
  waitUntilOnline,
} from "./steps.ts";

const install = "DEBIAN_FRONTEND=noninteractive apt-get install -q --no-install-recommends";

/** Each opens the admin's port 8080 for good, and 8081 until the next boot. */
const firewalls = {
  nftables: `${install} nftables
mkdir -p /etc/nftables
cat >/etc/nftables/main.nft <<END
table inet site {
  set ports { type inet_service; elements = { 8080 }; }
  set trusted { type ifname; elements = { "lo" }; }
  chain input {
    type filter hook input priority 20
    ct state established,related accept
    iifname @trusted accept
    iif eth0 tcp dport @ports accept
    reject
  }
}
END
echo 'include "/etc/nftables/*.nft"' >/etc/nftables.conf
systemctl enable --now nftables
nft add element inet site ports { 8081 }`,
  iptables: `${install} iptables-persistent
cat >/etc/iptables/rules.v4 <<END
*filter
:INPUT DROP [0:0]
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -i lo -j ACCEPT
-A INPUT -p tcp -m tcp --dport 8080 -j ACCEPT
COMMIT
END
systemctl restart netfilter-persistent
iptables -A INPUT -p tcp --dport 8081 -j ACCEPT`,
  // Ubuntu's language packs put the catalog where ufw finds it.
  ufw: `${install} ufw
install -D /usr/share/ufw/messages/fr.mo /usr/share/ufw/locale/fr/LC_MESSAGES/ufw.mo
install -D /usr/share/ufw/messages/fr.mo /usr/share/ufw/messages/fr/LC_MESSAGES/ufw.mo
install -D /usr/share/ufw/messages/fr.mo /usr/share/locale/fr/LC_MESSAGES/ufw.mo
ufw allow 8080/tcp
ufw --force enable
systemctl enable ufw
LANGUAGE=fr LC_ALL=C ufw status | grep actif
iptables -I INPUT -p tcp --dport 8081 -j ACCEPT`,
  firewalld: `${install} firewalld
systemctl enable --now firewalld
# As with NetworkManager, only the running firewall knows the interface's zone.
cat >/etc/systemd/system/zone.service <<END
[Unit]
After=firewalld.service
[Service]
Type=oneshot
ExecStart=firewall-cmd --zone=work --change-interface=eth0
[Install]
WantedBy=multi-user.target
END
systemctl enable --now zone
firewall-cmd --zone=work --permanent --add-port=8080/tcp
firewall-cmd --zone=work --add-port=8080-8081/tcp`,
};

/** A repository with newer versions of installed packages that the roles name. Their upgrade would restart the server. */
const pendingUpdates = `${install} nftables openssl
mkdir -p /srv/updates; cd /srv/updates
for name in nftables openssl; do
  mkdir -p $name/DEBIAN
  printf 'Package: %s\\nVersion: 99\\nArchitecture: all\\nMaintainer: Admin\\nDescription: Newer\\n' $name >$name/DEBIAN/control
  printf '#!/bin/sh\\nsystemctl restart nginx\\n' | install /dev/stdin $name/DEBIAN/postinst
  dpkg-deb --build $name
  { cat $name/DEBIAN/control; printf 'Filename: %s\\nSize: %s\\n\\n' $name.deb $(stat -c %s $name.deb); } >>Packages
done
echo 'deb [trusted=yes] file:/srv/updates ./' >/etc/apt/sources.list.d/updates.list
apt-get update -qq || true
apt-get --simulate upgrade | grep '^Inst openssl .*(99'`;

const server = `rm -f /etc/systemd/system/nginx.service /etc/systemd/system/*.wants/shop.service
echo 'server { listen 8080; listen 8081; listen 8082; listen 443; listen 5403; return 200; }' >/etc/nginx/conf.d/own.conf
systemctl daemon-reload; systemctl reenable nginx; systemctl restart nginx`;

const language = "echo LANGUAGE=fr >>/etc/locale.conf; systemctl set-environment LANGUAGE=fr";

const machines = [
  { node: "web-1", address: "10.77.0.1", role: "front", port: 443, firewall: "nftables" },
  { node: "web-2", address: "10.77.0.2", role: "front", port: 443, firewall: "ufw" },
  { node: "witness-1", address: "10.77.0.20", role: "witness", port: 5403, firewall: "iptables" },
  { node: "db-1", address: "10.77.0.11", role: "postgresql", port: 5432, firewall: "firewalld" },
] as const;

let system = "";
const running: Background[] = [];

beforeAll(async () => {
  system = await bareSystem("trixie", ["iptables-persistent", "firewalld", "ufw"]);
  const lab = startMachines("--system", system);
  running.push(lab, await startController());
  await bootOnly(
    lab,
    machines.map(({ node }) => node),
  );
});
beforeEach(keepJournalsOnFailure);
afterAll(async () => {
  for (const each of running.reverse()) await each.stop();
});

describe.each(machines)("the role $role behind $firewall", ({ node, address, role, port, firewall }) => {
  const isOpen = async (each: number) =>
    (await inNode("client", ["timeout", "1", "bash", "-c", `: </dev/tcp/${address}/${each}`])).code === 0;
  const open = async () => {
    const ports = [port, 8080, 8081, 8082];
    const found = await Promise.all(ports.map(isOpen));
    return ports.filter((_, at) => found[at]);
  };
  const servers = () => sh(node, "pgrep -o nginx; pgrep -o postgres || true; dpkg-query -W nftables openssl");
  const prepare = `export LANGUAGE=fr; bulkhead-agent prepare ${role} --yes`;

  it("opens its ports, and restarts, upgrades and closes nothing", async () => {
    const database = `${install} postgresql; echo "listen_addresses = '*'" >$(echo /etc/postgresql/*/main/conf.d)/own.conf; systemctl restart postgresql`;
    for (const script of [
      server,
      role === "postgresql" ? database : "",
      firewalls[firewall],
      pendingUpdates,
      language,
    ])
      await sh(node, script);
    expect(await open()).toEqual([8080, 8081]);
    const before = await servers();

    const printed = await runLocally(`bulkhead nodes token ${node} --role ${role}`);
    const [command, token] = [/curl .*$/m, /bh1\.\S+/].map((pattern) => pattern.exec(printed)?.[0] ?? "");
    const screen = await expectSuccess(runInTerminal(node, `export LANGUAGE=fr; ${command}`, `${token}\ny`));
    console.log(screen);

    expect(screen.split("\n").length).toBeLessThan(40);
    expect(await open()).toEqual([port, 8080, 8081]);
    expect(await servers()).toBe(before);
    await waitUntilOnline([node]);
    expect(JSON.parse(await runLocally(`bulkhead nodes show ${node} --json`))).toMatchObject({
      preparedAs: role,
    });
  });

  it("changes nothing the second time", async () => {
    // Packet counters and the database's own files change all the time.
    const state = async () =>
      (await captureState(node, system))
        .filter((line) => !line.includes("/var/lib/postgresql/"))
        .map((line) => line.replace(/counter packets \d+ bytes \d+/, ""));
    const [before, processes] = [await state(), await servers()];
    await sh(node, prepare);
    expect(differences(before, await state())).toEqual([]);
    expect(await servers()).toBe(processes);
  });

  it("has the admin's rules and its own after a reboot", async () => {
    await reboot(node);
    await sh(node, "systemctl is-system-running --wait || true");
    if (role === "postgresql") await sh(node, "! pgrep postgres; systemctl start postgresql");
    await until("the role's port", async () => (await isOpen(port)) || null);
    expect(await open()).toEqual([port, 8080]);
  });
});
