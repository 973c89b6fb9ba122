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
    systemd-run -q --unit s3 --same-dir /run/lab/weed server -dir=. -ip=${address} -master.telemetry=false -master.volumeSizeLimitMB=64 \\
      -volume.max=32 -volume.port=8380 -s3 -s3.port.https=8443 -s3.config=users.json -s3.cert.file=certificate -s3.key.file=key`,
    JSON.stringify({ identities: [{ name: "backup", credentials, actions: ["Admin"] }] }),
  );
  const certificate = await sh(host, "cat /var/s3/certificate");
  for (const node of [host, ...clients])
    await sh(node, `cat >${s3.caFile}; echo '${address} ${name}' >>/etc/hosts`, certificate);
  const curl = `curl -fsS --cacert ${s3.caFile} --aws-sigv4 aws:amz:us-east-1:s3 --user '${s3.accessKey}:${s3.secretKey}'`;
  await until("the bucket", () => sh(host, `${curl} -X PUT https://${s3.endpoint}/${s3.bucket}`), 120_000);
}
