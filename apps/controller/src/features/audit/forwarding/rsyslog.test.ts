/**
 * Debian's rsyslog with each TLS driver and authentication mode: it stores every event that counts as delivered, and a refused client is
 * reported.
 */
import "reflect-metadata";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { auditRecords } from "../../../testing/audit-records.ts";
import { installed } from "../../../testing/daemon.ts";
import type { Outputs } from "../../../testing/rig.ts";
import { rsyslog } from "../../../testing/rsyslog.ts";
import { eventually, startStory } from "../../../testing/story.ts";
import { senderOf } from "./senders.ts";

const story = startStory();
const directory = mkdtempSync(join(tmpdir(), "bulkhead-rsyslog-"));
const file = (name: string) => join(directory, name);
const text = (name: string) => readFileSync(file(name), "utf8");
const client = (name: string) => ({ certificate: text(`${name}.crt`), key: text(`${name}.key`) });

function makeCertificate(name: string, extra = ""): void {
  const words = `req -x509 -newkey rsa:2048 -noenc -days 1 -subj /CN=${name} -out ${name}.crt -keyout ${name}.key ${extra}`;
  execFileSync("openssl", words.trim().split(" "), { cwd: directory, stdio: "pipe" });
}

beforeAll(() => {
  const issued = "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false";
  makeCertificate("ca");
  makeCertificate("server", `${issued} -addext subjectAltName=IP:127.0.0.1`);
  makeCertificate("bulkhead.example.org", issued);
  makeCertificate("colleague.example.org", issued);
  makeCertificate("stranger.example.org");
});
afterAll(() => rmSync(directory, { recursive: true }));

const byName = 'permittedPeer="bulkhead.example.org"';
const byFingerprint = () =>
  `permittedPeer="SHA1:${new X509Certificate(text("bulkhead.example.org.crt")).fingerprint}"`;
const others = [null, "stranger.example.org", "colleague.example.org"];
const modes = [
  { mode: "anon", peers: () => "", refused: [], accepted: null },
  { mode: "x509/certvalid", peers: () => "", refused: others.slice(0, 2), accepted: "bulkhead.example.org" },
  { mode: "x509/name", peers: () => byName, refused: others, accepted: "bulkhead.example.org" },
  { mode: "x509/fingerprint", peers: byFingerprint, refused: others, accepted: "bulkhead.example.org" },
  { mode: "default", peers: () => byName, refused: others, accepted: "bulkhead.example.org" },
];

async function start(driver: string, authentication: string) {
  const home = mkdtempSync(file("server-"));
  copyFileSync(file("server.crt"), join(home, "cert.pem"));
  copyFileSync(file("server.key"), join(home, "key.pem"));
  const server = await rsyslog(home, { driver, authentication, ca: file("ca.crt") });
  await server.start();
  const target = (name: string | null) => ({
    url: `syslog+tls://${server.address}`,
    authority: text("ca.crt"),
    clientCertificate: name === null ? null : client(name),
  });
  /** Past the controller, which would pause between attempts. */
  const send = (name: string | null, events: number) => {
    const sender = senderOf({ ...target(name), type: "generic", format: "ndjson", token: null });
    const batch = auditRecords(events).map((record) => ({ seq: record.seq, text: sender.encode(record) }));
    return sender.send(batch, new AbortController().signal);
  };
  const stored = () => [...server.received().matchAll(/"seq":(\d+)\}$/gm)].map(([, seq]) => Number(seq));
  return { server, target, send, stored };
}

const status = async () => (await story.rig.query<Outputs["audit"]["targets"]>("audit.targets")).data[0];

const drivers = process.env["BULKHEAD_LONG"] === "1" ? ["gtls", "ossl"] : ["ossl"];

describe.runIf(installed("rsyslogd")).each(drivers)("rsyslog with %s", (driver) => {
  it.each(modes)("authentication $mode", async ({ mode, peers, refused, accepted }) => {
    const authMode = mode === "default" ? "" : `streamDriver.authMode="${mode}"`;
    const { target, send, stored } = await start(driver, `${authMode} ${peers()}`);
    onTestFinished(async () => void (await story.rig.mutate("audit.stopSending", { url: target(null).url })));
    // With ossl, whether rsyslog 8.2302 checks name and fingerprint depends on timing. The last test covers that.
    for (const name of refused.slice(0, driver === "ossl" ? 2 : undefined)) {
      for (let attempt = 0; attempt < 42; attempt++)
        await expect(send(name, attempt % 2 === 0 ? 1 : 200)).rejects.toThrow("without accepting the events");
      expect((await story.rig.mutate("audit.sendTo", target(name))).status).toBe(200);
      const failing = { why: expect.stringContaining(name ?? "--cert and --key") };
      await eventually(async () => expect(await status()).toMatchObject({ sentSeq: 0, failing }));
    }
    expect(stored()).toEqual([]);
    await story.rig.mutate("audit.sendTo", target(accepted));
    await eventually(async () => {
      const { seq } = (await story.rig.query<Outputs["audit"]["head"]>("audit.head")).data;
      expect(await status()).toMatchObject({ sentSeq: seq, failing: null });
      expect(stored().toSorted((a, b) => a - b)).toEqual(
        Array.from({ length: seq }, (_, index) => index + 1),
      );
    });
  });

  it.each([0, 2_000])(
    "it stores what counts as delivered if it stalls %i ms in the handshake",
    async (stallMs) => {
      const { server, send, stored } = await start(driver, byName);
      const stall = (message: unknown) =>
        (message as { socket: Socket }).socket.prependOnceListener("data", () => {
          server.signal("SIGSTOP");
          setTimeout(() => server.signal("SIGCONT"), stallMs);
        });
      subscribe("net.client.socket", stall);
      onTestFinished(() => void unsubscribe("net.client.socket", stall));
      await expect(send("stranger.example.org", 1)).rejects.toThrow("without accepting the events");
      const delivered = await send("colleague.example.org", 1).then(
        () => [1],
        () => [],
      );
      await send("bulkhead.example.org", 2);
      await eventually(() => expect(stored()).toEqual([...delivered, 1, 2]));
    },
  );
});
