/** The steps of docs/guides/move-an-application-in.md, with the guide's own commands. */
import { type Document, parse, parseDocument } from "yaml";
import { awaitFollowers } from "../databases/following.ts";
import { typed } from "../databases/site.ts";
import { waitForHealthyPair, webHosts } from "../fleet.ts";
import { pair, sh, witness } from "../machines/first-site.ts";
import { copyDirectory } from "../postgresql/guides.ts";
import { vip } from "../system.ts";
import {
  asRoot,
  controller,
  databaseAddress,
  guide,
  oldServer,
  password,
  pointSiteAt,
  publish,
  siteName,
  write,
} from "./machines.ts";
import { allIsUp } from "./shown.ts";

export const onHosts = (script: string): Promise<string[]> =>
  Promise.all(webHosts.map((host) => asRoot(host, script)));

const type = (text: string, ...answers: string[]): Promise<string> =>
  typed(guide.block(text).trim(), { answers });

async function editFleet(edit: (file: Document) => void): Promise<void> {
  const file = parseDocument(await sh(controller, "bulkhead export"));
  edit(file);
  await write(controller, "/root/fleet.yaml", String(file));
  await typed(`${guide.block("bulkhead apply").trim()} --yes`);
}

export async function moveDatabase(): Promise<void> {
  const answers = ["2", pair.join(" "), witness, databaseAddress, "n", "yes"];
  // The guide sets up the backups after the move.
  await typed(`${guide.block("bulkhead init\n").trim()} --no-backup`, { answers });
  await waitForHealthyPair();
  const admit = `setsid --wait ${guide.block("createuser")}`;
  await sh(oldServer, admit, `${password}\n${password}\n`);
  await typed(`${guide.block("database follow").trim()} --yes`, { answers: [password] });
  await awaitFollowers();
  await asRoot(oldServer, guide.block("wgDBserver"));
  await typed(`${guide.block("database cutover").trim()} --yes`);
}

export async function shareState(): Promise<void> {
  for (const step of ["wgSessionCacheType", "umask 077", "images.old"])
    await asRoot(oldServer, guide.block(step));
}

export async function setUpHosts(): Promise<void> {
  await asRoot(oldServer, guide.block("tar -czPf"));
  for (const host of webHosts) await copyDirectory(oldServer, host, "/root/wiki.tar.gz");
  await onHosts(guide.block("tar -xzPf"));
}

export async function deploySite(): Promise<void> {
  await type("init --site-url", "1", webHosts.join(" "), vip, "n", "yes");
  await editFleet((file) => {
    const rule = ["wlbs", "web", "rules", "site"];
    const { probes, uses } = parse(guide.block("mount: {").replace("...", "")) as {
      probes: object[];
      uses: string[];
    };
    file.setIn([...rule, "probes"], [file.getIn([...rule, "probe"]), ...probes.slice(1)]);
    file.deleteIn([...rule, "probe"]);
    file.setIn([...rule, "uses"], uses);
    file.setIn(["wlbs", "web", "heartbeat"], "virtual");
    file.setIn(["mscs", "data", "timing"], "virtual");
  });
  await allIsUp();
  await pointSiteAt(vip);
}

export const serials = (): Promise<string[]> =>
  onHosts(
    `openssl s_client -connect localhost:443 -servername ${siteName} </dev/null | openssl x509 -noout -serial`,
  );

export async function issueCertificates(): Promise<void> {
  await onHosts(guide.block("show_account"));
  for (const host of webHosts) await asRoot(host, guide.block("--force-renewal"));
}

export async function addWorker(): Promise<void> {
  await asRoot(oldServer, guide.block(/^systemctl disable --now mediawiki-jobrunner/));
  const { workers } = parse(guide.block("workers:")) as { workers: object };
  await editFleet((file) => file.setIn(["wlbs", "web", "workers"], workers));
}

export async function prepareReleases(): Promise<void> {
  await publish("1.0");
  const timer = `began=$(date +%s%3N); trap 'echo $(($(date +%s%3N) - began)) >>/run/lab/script-ms' EXIT`;
  const script = guide.block("pipefail").replace("pipefail", () => `pipefail\n${timer}`);
  for (const host of webHosts) await write(host, "/etc/bulkhead/release", script);
  await onHosts(guide.block("chmod 755"));
}
