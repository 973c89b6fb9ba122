/** Installs the servers that receive alerts, metrics and the audit log in the integration tests. */
import { installSystemPackages } from "../apt.ts";
import { attempt } from "../run.ts";

const receiverPackages = [
  "rsyslog",
  "rsyslog-gnutls",
  "rsyslog-openssl",
  "python3-aiosmtpd",
  "webhook",
  "prometheus",
  "prometheus-alertmanager",
];

export async function installReceivers(): Promise<void> {
  const packages: string[] = [];
  for (const name of receiverPackages) {
    const { stdout } = await attempt("dpkg-query", ["--status", name]);
    if (!stdout.includes("ok installed")) packages.push(name);
  }
  await installSystemPackages({ packages, purpose: "the tests of alerts and metrics", assumeYes: true });
}
