/**
 * Each URL is given to psql and to the controller's client. Both must reach the same server in the same way,
 * or both must fail.
 */
import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { ExternalServer, postgresProgram } from "../testing/external-server.ts";
import { NoConnection, openClient } from "./connect.ts";
import { InvalidDatabaseUrl } from "./url.ts";

const question = `select concat_ws(' ', current_setting('port'), current_user, current_database(), ssl, version, client_dn,
  current_setting('work_mem')) as answer from pg_stat_ssl where pid = pg_backend_pid()`;

const access = `local all all trust
local replication all trust
hostssl all certified 127.0.0.1/32 cert
hostssl all only_tls 127.0.0.1/32 scram-sha-256
hostnossl all only_plain 127.0.0.1/32 scram-sha-256
host all cleartext 127.0.0.1/32 password
host all trusted 127.0.0.1/32 trust
host all owner 127.0.0.1/32 scram-sha-256
`;

const modes = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];
const targets = ["read-write", "read-only", "primary", "standby", "prefer-standby"];

/**
 * TLS is the primary, with a certificate for localhost. PLAIN is its standby, without TLS. Nothing listens on
 * DOWN.
 */
const cases = [
  ...modes.flatMap((mode) => [
    ...["localhost:TLS", "127.0.0.1:TLS", "localhost:PLAIN"].flatMap((server) =>
      ["", "&sslrootcert=DIR/ca.crt", "&sslrootcert=DIR/other.crt", "&sslrootcert=DIR/missing.crt"].map(
        (root) => `owner:secret@${server}/fleet?sslmode=${mode}${root}`,
      ),
    ),
    ...["only_tls", "only_plain"].map(
      (user) => `${user}:secret@localhost:TLS/fleet?sslmode=${mode}&sslrootcert=DIR/ca.crt`,
    ),
  ]),
  ...targets.flatMap((target) =>
    ["TLS", "PLAIN", "PLAIN,localhost:TLS", "DOWN,localhost:TLS,localhost:PLAIN"].map(
      (ports) => `owner:secret@localhost:${ports}/fleet?target_session_attrs=${target}`,
    ),
  ),
  ...["scram-sha-256", "password", "none", "!password", "!none"].flatMap((method) =>
    ["owner", "cleartext", "trusted"].map(
      (user) => `${user}:secret@localhost:TLS/fleet?require_auth=${method}`,
    ),
  ),
  ...[
    "owner:secret@localhost:TLS",
    "owner:secret@localhost:PLAIN",
    "cleartext:secret@localhost:TLS",
    "trusted@localhost:TLS",
  ].map((server) => `${server}/fleet?channel_binding=require`),
  ...[
    "",
    "ssl=true",
    "sslmode=bogus",
    "bogus=1",
    "sslmode",
    "sslrootcert=system",
    "sslmode=require&sslnegotiation=direct",
    "sslnegotiation=direct",
    "ssl_max_protocol_version=TLSv1.2",
    "sslmode=verify-full&sslrootcert=DIR/ca.crt&hostaddr=127.0.0.1",
    "sslmode=verify-full&sslrootcert=DIR/ca.crt&hostaddr=127.0.0.1&host=other.invalid",
    "sslmode=verify-ca&sslrootcert=DIR/ca.crt&sslcrl=DIR/revoked.crl",
    "sslmode=verify-ca&sslrootcert=DIR/ca.crt&sslcrl=DIR/empty.crl",
    "options=-c%20work_mem%3D7MB",
    "dbname=postgres&user=trusted",
    "user=certified&sslcert=DIR/client.crt&sslkey=DIR/client.key",
    "user=certified&sslcert=DIR/client.crt&sslkey=DIR/locked.key&sslpassword=a+b%20c",
    "user=certified&sslcert=DIR/client.crt&sslkey=DIR/client.key&sslcertmode=disable",
    "user=certified",
  ].map((query) => `owner:secret@localhost:TLS/fleet?${query}`),
  "owner:secret@localhost:DOWN,localhost:TLS/fleet",
  "owner:wrong@localhost:TLS,localhost:PLAIN/fleet",
  "owner:secret@localhost:PLAIN,localhost:TLS/fleet?sslmode=require",
  "owner:s%65cret@/fleet?host=localhost,localhost&port=DOWN,TLS",
  "owner@/fleet?host=SOCKET&port=TLS&sslmode=require",
  "owner@localhost:TLS/fleet",
  "owner@localhost:TLS/fleet?passfile=DIR/passwords",
  "owner:secret@localhost:TLS",
  "?service=fleet",
  "?service=missing",
];

describe.skipIf(!existsSync(postgresProgram("psql")))("a URL behaves as it does in psql", () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-psql-"));
  const [primary, standby] = [new ExternalServer(), new ExternalServer()];
  const file = (name: string) => join(directory, name);
  const openssl = (words: string, ...more: string[]) =>
    execFileSync("openssl", [...words.split(" "), ...more], { cwd: directory, stdio: "pipe" });

  beforeAll(async () => {
    const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    for (const name of ["ca", "other"])
      openssl(`${request} -subj /CN=${name} -keyout ${name}.key -out ${name}.crt`);
    for (const [name, subject] of Object.entries({ server: "localhost", client: "certified" }))
      openssl(
        `${request} -subj /CN=${subject} -keyout ${name}.key -out ${name}.crt -CA ca.crt -CAkey ca.key`,
      );
    openssl("pkey -in client.key -aes128 -out locked.key -passout", "pass:a+b c");
    writeFileSync(file("index"), "");
    writeFileSync(
      file("ca.conf"),
      "[ca]\ndefault_ca=c\n[c]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=1\n",
    );
    for (const step of ["-gencrl -out empty.crl", "-revoke server.crt", "-gencrl -out revoked.crl"])
      openssl(`ca -config ca.conf -cert ca.crt -keyfile ca.key ${step}`);
    await primary.create();
    for (const user of ["certified", "only_tls", "only_plain", "cleartext", "trusted"])
      await primary.sql(`create role ${user} login password 'secret'`);
    primary.write("pg_hba.conf", access);
    await standby.follow(primary);
    for (const name of ["ca.crt", "server.crt", "server.key"])
      primary.write(name, readFileSync(file(name), "utf8"));
    primary.write("postgresql.auto.conf", "ssl = on\nssl_ca_file = 'ca.crt'\n");
    await primary.control("restart");
    writeFileSync(file("passwords"), "localhost:*:other:owner:wrong\nlocalhost:*:fleet:owner:secret\n", {
      mode: 0o600,
    });
    writeFileSync(
      file(".pg_service.conf"),
      `[fleet]\nhost=localhost\nport=${primary.port}\nuser=trusted\ndbname=fleet\n`,
    );
  }, 120_000);
  afterEach(() => vi.unstubAllEnvs());
  afterAll(async () => {
    await Promise.all([primary.remove(), standby.remove()]);
    rmSync(directory, { recursive: true });
  });

  async function compare(written: string, home = directory): Promise<string> {
    vi.stubEnv("HOME", home);
    const values: Record<string, string | number> = {
      TLS: primary.port,
      PLAIN: standby.port,
      DOWN: 1,
      DIR: directory,
      SOCKET: primary.directory,
    };
    const url = `postgresql://${written.replace(/\b(TLS|PLAIN|DOWN|DIR|SOCKET)\b/g, (name) => String(values[name]))}`;
    const psql = await promisify(execFile)(postgresProgram("psql"), ["-XAtw", "-c", question, url]).then(
      ({ stdout }) => stdout.trim(),
      () => "fails",
    );
    const client = await openClient(url, { isReadOnly: true }).catch((error: unknown) => {
      if (error instanceof NoConnection || error instanceof InvalidDatabaseUrl) return null;
      throw error;
    });
    const ours = (await client?.query<{ answer: string }>(question))?.rows[0]?.answer ?? "fails";
    await client?.end();
    expect(ours).toBe(psql);
    return ours;
  }

  it.each(cases)("%s", async (url) => void (await compare(url)));

  it("also with the environment and the files in the home directory", async () => {
    const url = "owner:secret@localhost:TLS/fleet";
    expect(await compare(url)).toContain("owner fleet t TLSv1.3");
    vi.stubEnv("PGSSLMODE", "disable");
    expect(await compare(url)).toContain("owner fleet f");
    mkdirSync(file("home/.postgresql"), { recursive: true });
    writeFileSync(file("home/.postgresql/root.crt"), readFileSync(file("other.crt")));
    expect(await compare(`${url}?sslmode=require`, file("home"))).toBe("fails");
  });
});
