/** The outside servers that a pair follows. They run on the client's machine, which has several addresses. */
import { sh } from "../machines/first-site.ts";
import { shopTables } from "../replicated/admin.ts";
import { until } from "../system.ts";

export const password = "correct:horse\\battery";
export const singleServer = "10.77.0.200";
export const patroniMembers = ["10.77.0.201", "10.77.0.202"];

const access = [
  "local all all trust",
  "host shop shop 10.77.0.0/24 trust",
  "host all,replication copier 10.77.0.0/24 scram-sha-256",
];
const schema = `CREATE ROLE copier LOGIN REPLICATION IN ROLE pg_monitor PASSWORD '${password}'; CREATE ROLE shop LOGIN; CREATE DATABASE shop OWNER shop;
\\connect shop shop
${shopTables};`;

/** Replaces any previous one. */
export async function startSingleServer(): Promise<void> {
  await sh(
    "client",
    `pg_dropcluster --stop 17 main; pg_createcluster 17 main -o max_connections=120 -- --no-sync
    echo "listen_addresses = '${singleServer}'" >>/etc/postgresql/17/main/postgresql.conf
    cat >/etc/postgresql/17/main/pg_hba.conf; systemctl start postgresql@17-main`,
    access.join("\n"),
  );
  await sh("client", "psql -Xq -U postgres -v ON_ERROR_STOP=1", schema);
}

export const stopSingleServer = (): Promise<string> => sh("client", "systemctl stop postgresql@17-main");

const patroniSettings = (member: string): object => ({
  scope: "old",
  name: member,
  restapi: { listen: `${member}:8008`, connect_address: `${member}:8008` },
  etcd3: { hosts: ["127.0.0.1:2379"] },
  bootstrap: { dcs: { ttl: 20, loop_wait: 1, retry_timeout: 3, synchronous_mode: true } },
  postgresql: {
    listen: `${member}:5432`,
    connect_address: `${member}:5432`,
    use_unix_socket: true,
    data_dir: `/var/lib/postgresql/${member}/data`,
    bin_dir: "/usr/lib/postgresql/17/bin",
    pgpass: `/var/lib/postgresql/${member}/pgpass`,
    authentication: {
      superuser: { username: "postgres" },
      replication: { username: "own", password: "own" },
    },
    parameters: {
      unix_socket_directories: `/var/lib/postgresql/${member}`,
      ssl: "on",
      ssl_cert_file: "/etc/ssl/certs/ssl-cert-snakeoil.pem",
      ssl_key_file: "/etc/ssl/private/ssl-cert-snakeoil.key",
    },
    pg_hba: [...access, "local replication all trust", "host replication own all trust"],
  },
});

async function memberThatIs(role: "primary" | "sync"): Promise<string | null> {
  for (const member of patroniMembers)
    if ((await sh("client", `curl -fs http://${member}:8008/${role} || :`)) !== "") return member;
  return null;
}

export async function patroniRoles(): Promise<{ leader: string; standby: string }> {
  const standby = await until("Patroni's synchronous standby", () => memberThatIs("sync"), 180_000);
  return { standby, leader: await until("Patroni's leader", () => memberThatIs("primary")) };
}

export async function startPatroni(): Promise<void> {
  await sh(
    "client",
    "apt-get install --no-install-recommends patroni etcd-server python3-etcd; systemctl start etcd",
  );
  for (const member of patroniMembers) {
    const home = `/var/lib/postgresql/${member}`;
    const start = `systemd-run -q --unit patroni-${member} --uid postgres -p KillMode=process patroni ${home}/patroni.yml`;
    const script = `install -d -o postgres ${home}; cat >${home}/patroni.yml; ${start}`;
    await sh("client", script, JSON.stringify(patroniSettings(member)));
  }
  const { leader } = await patroniRoles();
  await sh("client", `psql -Xq -h /var/lib/postgresql/${leader} -U postgres -v ON_ERROR_STOP=1`, schema);
}

export async function switchPatroniOver(): Promise<void> {
  const { leader, standby } = await patroniRoles();
  const body = JSON.stringify({ leader, candidate: standby });
  await sh("client", `curl -fsS -d '${body}' http://${leader}:8008/switchover`);
  await until("the switchover", async () => (await patroniRoles()).leader === standby || null);
}

export const stopPatroni = (member: string): Promise<string> =>
  sh("client", `systemctl stop patroni-${member}`);
