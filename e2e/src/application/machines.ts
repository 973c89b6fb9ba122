/** The guide's starting point: a wiki on one server, enrolled machines, an ACME authority, S3 storage and a build server. */
import { afterAll, beforeAll, beforeEach } from "vitest";
import { s3, startS3 } from "../databases/s3.ts";
import { owner, webHosts } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import type { Background } from "../machines/background.ts";
import { bareSystem } from "../machines/bare-system.ts";
import { pair, witness } from "../machines/first-site.ts";
import { buildPackage, enrollAsPrinted, installController, runOn } from "../machines/installed.ts";
import { bootOnly, setUpWebServer, startMachines, waitUntilOnline } from "../machines/steps.ts";
import { copyDirectory, Guide } from "../postgresql/guides.ts";
import { installed, outputOf, until } from "../system.ts";

export const controller = witness;
export const oldServer = "db-3";
const oldAddress = "10.77.0.13";
const [storage, storageAddress] = ["db-4", "10.77.0.14"];
export const siteName = "wiki.example.org";
export const password = "correct-horse-battery";
export const databaseAddress = "10.77.0.50";
const servers = [oldServer, ...webHosts];

export const guide = new Guide("docs/guides/move-an-application-in.md", {
  "192.0.2.51": databaseAddress,
  "192.0.2.0": "10.77.0.0",
  "old.example.org": oldAddress,
  "s3.example.org": s3.endpoint,
  "wiki-uploads": s3.bucket,
  ACCESS_KEY: s3.accessKey,
  SECRET_KEY: s3.secretKey,
  "https://builds.example.org": `http://${storageAddress}`,
});

/** Runs a script as root in the home directory, and stops at its first error. */
export const asRoot = (node: string, script: string): Promise<string> =>
  runOn(node, `cd; export DEBIAN_FRONTEND=noninteractive; set -e\n${script}`);

export const write = (node: string, file: string, text: string): Promise<string> =>
  outputOf(node, ["sh", "-c", 'cat >"$0"', file], text);

export async function rowsOf(query: string): Promise<string[]> {
  const psql = ["runuser", "-u", "postgres", "--", "psql", "-XAt", "wiki", "-c", query];
  return (await outputOf(await until("a primary", owner), psql)).trim().split("\n");
}

/** Stands in for DNS. */
export const pointSiteAt = (address: string): Promise<string> =>
  asRoot("client", `sed -i '/ ${siteName}$/d' /etc/hosts; echo ${address} ${siteName} >>/etc/hosts`);

/** `code` is PHP that each request runs. The version's migration notes that it ran. */
export async function publish(version: string, code = ""): Promise<void> {
  const header = `if (PHP_SAPI !== "cli") header("X-Version: ${version}");`;
  await write(storage, "/tmp/settings.php", `<?php ${header} ${code}`);
  const migration = `CREATE TABLE IF NOT EXISTS migrations (version text);\nINSERT INTO migrations VALUES ('${version}');\n`;
  await write(storage, "/tmp/migrate.sql", migration);
  await asRoot(storage, `tar -C /tmp -czf /var/www/html/wiki-${version}.tar.gz settings.php migrate.sql`);
}

const trust = (node: string, files: string): Promise<string> =>
  asRoot(node, `cp ${files} /usr/local/share/ca-certificates; update-ca-certificates`);

/** Every challenge is really checked, because the authority reuses no authorization. */
async function startAuthority(): Promise<void> {
  const pebble = {
    listenAddress: ":14000",
    managementListenAddress: ":15000",
    certificate: "/etc/acme/api.crt",
    privateKey: "/root/api.key",
    httpPort: 80,
  };
  await asRoot(
    "client",
    `apt-get install --no-install-recommends pebble; mkdir /etc/acme; echo '${JSON.stringify({ pebble })}' >pebble.json
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=client -addext subjectAltName=DNS:client -keyout api.key -out /etc/acme/api.crt
    systemd-run -u pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 pebble -config /root/pebble.json
    curl -fsS --retry 8 --retry-connrefused --cacert /etc/acme/api.crt https://client:15000/roots/0 >/etc/acme/root.crt`,
  );
  for (const node of [...servers, ...pair, witness]) await copyDirectory("client", node, "/etc/acme");
  await Promise.all([...servers, ...pair, witness, "client"].map((node) => trust(node, "/etc/acme/*.crt")));
}

/** Each response names its host. */
async function prepareServer(node: string): Promise<void> {
  await setUpWebServer(node);
  await asRoot(node, `echo 'add_header X-Host $hostname always;' >/etc/nginx/conf.d/host.conf`);
}

async function installWiki(): Promise<void> {
  const maintenance = "php /var/lib/mediawiki/maintenance/run.php";
  const certbot = [
    "server=https://client:14000/dir",
    "agree-tos=true",
    "register-unsafely-without-email=true",
  ];
  await pointSiteAt(oldAddress);
  await asRoot(
    oldServer,
    `apt-get install --no-install-recommends php-fpm php-pgsql php-apcu mediawiki certbot postgresql
    pg_conftool 17 main set listen_addresses '*'; systemctl restart postgresql
    runuser -u postgres -- psql -c "CREATE ROLE wiki LOGIN PASSWORD '${password}'" -c 'CREATE DATABASE wiki OWNER wiki'
    ${maintenance} install --dbtype postgres --dbserver 127.0.0.1 --dbname wiki --dbuser wiki --dbpass ${password} --installdbuser wiki \\
      --installdbpass ${password} --server https://${siteName} --scriptpath '' --pass ${password} --confpath /etc/mediawiki Wiki Admin
    echo '$wgEnableUploads = true; $wgJobRunRate = 0; $wgRateLimits = [];' >>/etc/mediawiki/LocalSettings.php
    for n in $(seq 0 9); do ${maintenance} createAndPromote User$n ${password}; done
    printf '%s\\n' ${certbot.join(" ")} non-interactive=true >>/etc/letsencrypt/cli.ini
    certbot certonly --webroot -w /var/www/html -d ${siteName}`,
  );
  await write(oldServer, "/etc/nginx/sites-available/default", guide.block("ssl_certificate"));
  await asRoot(oldServer, "systemctl restart nginx mediawiki-jobrunner");
}

export function useOldSite(): void {
  let machines: Background | undefined;
  const roles = { witness: [witness], front: webHosts, postgresql: pair };
  const enrolled = Object.values(roles).flat();
  async function boot(): Promise<void> {
    const system = await bareSystem("trixie", [
      "mediawiki php-fpm php-pgsql php-apcu php-intl certbot s3fs pebble ssl-cert",
    ]);
    machines = startMachines("--system", system, "--pairs", "two");
    await bootOnly(machines, [...enrolled, oldServer, storage]);
    for (const node of [...enrolled, oldServer, "client"])
      await write(node, "/etc/dpkg/dpkg.cfg.d/lab", "force-unsafe-io\n");
  }
  async function enroll(file: string): Promise<void> {
    installed.node = controller;
    await installController(controller, file);
    await Promise.all(
      Object.entries(roles).flatMap(([role, nodes]) =>
        nodes.map((node) => enrollAsPrinted(controller, node, role)),
      ),
    );
    await waitUntilOnline(enrolled);
  }
  async function startStorage(): Promise<void> {
    await Promise.all([startS3(servers, storage, storageAddress), setUpWebServer(storage)]);
    await Promise.all(servers.map((node) => trust(node, s3.caFile)));
  }
  beforeAll(async () => {
    const [file] = await Promise.all([buildPackage(undefined, false), boot()]);
    await Promise.all([startAuthority(), ...servers.map(prepareServer)]);
    await Promise.all([enroll(file), installWiki(), startStorage()]);
  }, 1_200_000);
  beforeEach(keepJournalsOnFailure);
  afterAll(() => machines?.stop());
}
