/** SeaweedFS from conda-forge, as an S3 service with TLS on a lab machine. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { sh } from "../machines/first-site.ts";
import { sharedFile } from "../machines/installed.ts";
import { expectSuccess } from "../machines/steps.ts";
import { labData, runProgram, until } from "../system.ts";

const name = "s3.example.test";
export const s3 = {
  endpoint: `${name}:8443`,
  bucket: "backups",
  accessKey: "backup",
  secretKey: "a/secret+key",
  caFile: "/etc/s3-ca.crt",
};

/**
 * At its start, each part of SeaweedFS connects to the master twice. If the master then removes the first connection last, it takes
 * a whole core until it restarts (https://github.com/seaweedfs/seaweedfs/issues/10892).
 */
async function isSpinning(host: string): Promise<boolean> {
  const log = await sh(host, "journalctl -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID s3)");
  const latest = new Map(
    [...log.matchAll(/ ([+-]) client (\S+)/g)].map(([, sign, client]) => [client, sign]),
  );
  return [...latest.values()].includes("-");
}

/** `clients` get its name and its certificate. */
export async function startS3(
  clients: readonly string[],
  host = "web-1",
  address = "10.77.0.1",
): Promise<void> {
  const prefix = join(labData, "seaweedfs");
  const source = ["--override-channels", "--channel", "conda-forge", "seaweedfs"];
  await expectSuccess(runProgram("micromamba", ["create", "--yes", "--prefix", prefix, ...source]));
  copyFileSync(join(prefix, "bin/weed"), sharedFile(host, "weed"));
  const credentials = [{ accessKey: s3.accessKey, secretKey: s3.secretKey }];
  await sh(
    host,
    `mkdir /var/s3; cd /var/s3; cat >users.json
    openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -subj /CN=${name} -addext subjectAltName=DNS:${name}
    systemd-run -q --unit s3 -p KillSignal=SIGKILL --same-dir /run/lab/weed server -dir=. -ip=${address} -master.telemetry=false -master.volumeSizeLimitMB=64 \\
      -volume.max=32 -volume.port=8380 -s3 -s3.port.https=8443 -s3.config=users.json -s3.cert.file=certificate -s3.key.file=key`,
    JSON.stringify({ identities: [{ name: "backup", credentials, actions: ["Admin"] }] }),
  );
  const certificate = await sh(host, "cat /var/s3/certificate");
  for (const node of [host, ...clients])
    await sh(node, `cat >${s3.caFile}; echo '${address} ${name}' >>/etc/hosts`, certificate);
  const curl = `curl -fsS --cacert ${s3.caFile} --aws-sigv4 aws:amz:us-east-1:s3 --user '${s3.accessKey}:${s3.secretKey}'`;
  const request = (options: string): Promise<string> =>
    until("the S3 service", () => sh(host, `${curl} ${options}`), 120_000);
  for (let starts = 1; ; starts += 1) {
    await request(`https://${s3.endpoint}/`);
    if (!(await isSpinning(host))) break;
    if (starts === 5) throw new Error("SeaweedFS is caught in its busy loop after every start.");
    await sh(host, "systemctl restart s3");
  }
  await request(`-X PUT https://${s3.endpoint}/${s3.bucket}`);
}
