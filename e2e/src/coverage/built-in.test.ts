/** The resource types with a server of their own, and those that only support one. DRBD and NFS are in `../vms`. */
import { describe } from "vitest";
import { database, testCells } from "./cells.ts";
import { testHarmlessLoad } from "./harmless.ts";
import { address, inQueue, testServer } from "./queue-group.ts";

describe("PostgreSQL", () => {
  const subject = { ...database, kind: "postgresql", disk: "/srv/sql" } as const;
  testCells(subject, () => testHarmlessLoad(subject));
});

const mqttConnect = String.raw`\x10\x0d\x00\x04MQTT\x04\x02\x00\x3c\x00\x01c`;
const broker = {
  ...inQueue,
  program: "mosquitto",
  request: `exec 3<>/dev/tcp/${address}/1883; printf '${mqttConnect}' >&3; read -rN 1 <&3`,
};

describe("Mosquitto", () => testCells({ ...broker, kind: "messageQueue" }));
describe("an address", () =>
  testCells({ ...broker, kind: "ipAddress", kill: `ip address del ${address}/24 dev eth0` }));
describe("a disk", () =>
  testCells({
    ...broker,
    kind: "filesystem",
    from: "db-2",
    request: "mountpoint /srv/queue",
    kill: "umount --lazy /srv/queue",
  }));

testServer("a name", {
  kind: "networkName",
  fields: "hostName: queue.example.org, ip: ip, update: hosts",
  program: "none",
  from: "db-2",
  request: "grep queue.example.org /etc/hosts",
  kill: "sed -i /queue.example.org/d /etc/hosts",
});

testServer("CUPS", {
  kind: "printSpooler",
  fields: "spoolDirectory: /srv/queue/spool",
  program: "cupsd",
  request: `curl -sS http://${address}:631/`,
  probe: "http: { port: 631, path: /, status: 200-499 }",
  install: "sed -i 's/^Listen localhost:631/Listen *:631/' /etc/cups/cupsd.conf",
});

testServer("chrony", {
  kind: "timeService",
  fields: "config: /etc/chrony/test.conf",
  program: "chronyd",
  request: String.raw`exec 3<>/dev/udp/${address}/123; printf '\x23%47s' x >&3; read -rN 1 <&3`,
  probe: "script: { command: /usr/bin/chronyc, args: [-n, tracking] }",
  // A node must not set the clock, which is this machine's.
  install: `printf 'allow\\nlocal\\n' >/etc/chrony/test.conf; mkdir /usr/lib/chrony-test; mv /usr/sbin/chronyd /usr/lib/chrony-test
printf '#!/bin/sh\\nexec /usr/lib/chrony-test/chronyd -x "$@"\\n' >/usr/sbin/chronyd; chmod +x /usr/sbin/chronyd`,
});

testServer("Samba", {
  kind: "smbShare",
  fields: "share: files, directory: /srv/queue/files",
  program: "smbd",
  request: `smbclient -N //${address}/files -c 'put /etc/hostname name'`,
  restart: "systemctl restart smbd",
  install: `printf '%s\\n' [global] 'map to guest = bad user' 'guest ok = yes' 'load printers = no' 'include = /run/bulkhead-samba/shares.conf' >/etc/samba/smb.conf
systemctl start smbd`,
  createData: "install -d -m 777 /srv/queue/files",
});
