/**
 * Runs a controller against Debian's servers for mail, webhooks, syslog and alerts. They all hang when an incident opens. When it ends, they
 * are first down and then full, and the controller restarts. Nothing may be lost or sent twice.
 */
import "reflect-metadata";
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { closeAfterMs } from "@bulkhead/core/incidents";
import { Webhook } from "standardwebhooks";
import { expect, it, onTestFinished, vi } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { daemon, installed } from "../../testing/daemon.ts";
import { type Outputs, startRig } from "../../testing/rig.ts";
import { rsyslog } from "../../testing/rsyslog.ts";
import { selfSigned } from "../../testing/self-signed.ts";
import { storyOn } from "../../testing/story.ts";
import { advanceMonotonicClock } from "../../testing/test-clock.ts";
import { passTime, useTimeTravel } from "../../testing/time-travel.ts";

useTimeTravel();
const soon = (check: () => unknown, skippedMs = 0) =>
  vi.waitFor(check, { timeout: 120_000 - skippedMs, interval: 250 });
const secret = `whsec_${btoa("a secret of this test")}`;
const programs = ["aiosmtpd", "webhook", "rsyslogd", "prometheus-alertmanager"];

async function servers(directory: string) {
  const file = (name: string) => join(directory, name);
  const { cert, key } = await selfSigned();
  writeFileSync(file("cert.pem"), cert);
  writeFileSync(file("key.pem"), key);
  mkdirSync(file("spool"));
  const hook = {
    id: "in",
    "execute-command": "/bin/sh",
    "include-command-output-in-response": true,
    "pass-arguments-to-command": [
      ...["-c", `printf '%s\\t%s\\t%s\\t%s\\n' "$@" >> "$0"`, file("spool/hooks")].map((name) => ({
        source: "string",
        name,
      })),
      ...["id", "timestamp", "signature"].map((name) => ({ source: "header", name: `webhook-${name}` })),
      { source: "raw-request-body" },
    ],
  };
  writeFileSync(file("hooks.json"), JSON.stringify([hook]));
  writeFileSync(file("routes.yml"), "route: { receiver: nobody }\nreceivers: [{ name: nobody }]\n");
  const [certFile, keyFile] = [file("cert.pem"), file("key.pem")];
  return {
    ca: cert,
    mail: await daemon("aiosmtpd", (port) => [
      "-n",
      `--listen=127.0.0.1:${port}`,
      `--tlscert=${certFile}`,
      `--tlskey=${keyFile}`,
      "--class=aiosmtpd.handlers.Mailbox",
      file("spool/mail"),
    ]),
    webhook: await daemon("webhook", (port) => [
      "-ip=127.0.0.1",
      `-port=${port}`,
      "-secure",
      `-cert=${certFile}`,
      `-key=${keyFile}`,
      `-hooks=${file("hooks.json")}`,
    ]),
    alertmanager: await daemon("prometheus-alertmanager", (port) => [
      `--web.listen-address=127.0.0.1:${port}`,
      "--cluster.listen-address=",
      `--config.file=${file("routes.yml")}`,
      `--storage.path=${file("alerts")}`,
    ]),
    syslog: await rsyslog(directory),
  };
}

it.runIf(programs.every(installed))("every server gets everything once", { timeout: 600_000 }, async () => {
  const rig = await startRig();
  onTestFinished(() => rig.close());
  const story = storyOn(() => rig);
  const file = (name: string) => join(rig.dataDir, name);
  const { ca, ...all } = await servers(rig.dataDir);
  const { mail, webhook, alertmanager, syslog } = all;
  for (const server of Object.values(all)) await server.start();
  const contacts = {
    mail: { to: "ops@example.org", from: "bulkhead@example.org", server: mail.address, ca },
    webhook: { to: `https://${webhook.address}/hooks/in`, secret, ca },
    alertmanager: { to: `http://${alertmanager.address}` },
  };
  for (const [kind, settings] of Object.entries(contacts))
    await rig.mutate("alerts.setContact", { name: kind, kind, least: "warn", settings });
  const troubles = async () => {
    const told = (await rig.query<Outputs["alerts"]["contacts"]>("alerts.contacts")).data;
    const sent = (await rig.query<Outputs["audit"]["targets"]>("audit.targets")).data;
    return [...told, ...sent].flatMap(({ failing }) => failing?.why ?? []);
  };
  const untilFailing = (length: number, why = /./, skippedMs = 0) =>
    soon(
      async () => expect(await troubles()).toEqual(Array.from({ length }, () => expect.stringMatching(why))),
      skippedMs,
    );
  const alerts = async () => (await fetch(`${contacts.alertmanager.to}/api/v2/alerts`)).json();

  for (const server of Object.values(all)) server.signal("SIGSTOP");
  await rig.mutate("audit.sendTo", { url: `syslog+tls://${syslog.address}`, authority: ca, format: "ocsf" });
  await rig.restart(() => writeFileSync(file("audit-seen.json"), "damaged"));
  // Skips most of the startup period without incidents. The rest lets syslog time out first, so its retry hangs when the servers continue.
  // The wall clock must not run ahead before the incident ends, or Alertmanager would get an end time in its future.
  const startupMs = 10_000;
  advanceMonotonicClock(startupMs);
  await untilFailing(4, /answer within|connection timed out/, startupMs);
  for (const server of Object.values(all)) server.signal("SIGCONT");
  await untilFailing(0);
  expect(await alerts()).toMatchObject([
    { labels: { alertname: "BulkheadIncident", severity: "critical", kind: "audit" } },
  ]);

  for (const server of [mail, webhook, syslog]) await server.stop();
  await rig.mutate("audit.accept", { reason: "Zoë\n<13>1 was it" });
  await passTime(story, closeAfterMs);
  await untilFailing(3, /the connection was refused/, closeAfterMs);
  await soon(async () => expect(await alerts()).toEqual([]));
  await rig.controller.stop();
  for (const server of [mail, webhook, syslog]) await server.start();
  await rig.restart(() => renameSync(file("spool"), file("away")));
  await untilFailing(2, /500/);
  renameSync(file("away"), file("spool"));
  await untilFailing(0);

  const mails = readdirSync(file("spool/mail/new")).map((name) =>
    readFileSync(file(`spool/mail/new/${name}`), "utf8"),
  );
  expect(mails.map((text) => /^Subject: (.*?):/m.exec(text)?.[1]).sort()).toEqual([
    "Error in the audit log",
    "Resolved in the audit log",
  ]);
  const hooks = readFileSync(file("spool/hooks"), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => {
      const [id = "", timestamp = "", signature = "", body = ""] = line.split("\t");
      return new Webhook(secret).verify(body, {
        "webhook-id": id,
        "webhook-timestamp": timestamp,
        "webhook-signature": signature,
      });
    });
  expect(hooks).toMatchObject([{ type: "incident.begin" }, { type: "incident.end" }]);
  const { seq: length } = (await rig.query<Outputs["audit"]["head"]>("audit.head")).data;
  await soon(() => {
    const events = syslog
      .received()
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line.slice(line.indexOf(" "))));
    expect(events.map(({ metadata }) => metadata.sequence)).toEqual(
      Array.from({ length }, (_, index) => index + 1),
    );
  });
  const bulkhead = commandLine(story);
  await bulkhead(["audit", "export", "-o", file("export")]);
  expect(
    (await bulkhead(["audit", "verify", file("export"), "--checkpoints", file("rsyslog.log")])).out,
  ).toContain("Signed up to");
});
