/**
 * Audit events are forwarded in order and at least once, even after a receiver outage: to a syslog server over TLS (rsyslog,
 * where this machine has it) and at an HTTP collector.
 */
import "reflect-metadata";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer as createTlsServer, type Server } from "node:tls";
import { afterAll, beforeAll, expect, it } from "vitest";
import { commandLine } from "../../../testing/command-line.ts";
import { freePort, installed } from "../../../testing/daemon.ts";
import type { Outputs } from "../../../testing/rig.ts";
import { rsyslog } from "../../../testing/rsyslog.ts";
import { selfSigned } from "../../../testing/self-signed.ts";
import { eventually, startStory } from "../../../testing/story.ts";

const story = startStory();
const bulkhead = commandLine(story);
const directory = mkdtempSync(join(tmpdir(), "bulkhead-forward-"));
const file = (name: string) => join(directory, name);
const rsyslogd = installed("rsyslogd");

beforeAll(async () => {
  const { cert, key } = await selfSigned();
  writeFileSync(file("cert.pem"), cert);
  writeFileSync(file("key.pem"), key);
});
afterAll(() => rmSync(directory, { recursive: true }));

interface Receiver {
  address: string;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** One event per line. */
  received(): string;
}

function nodeReceiver(port: number, wantsCertificate = false): Receiver {
  let text = "";
  let server: Server;
  return {
    address: `127.0.0.1:${port}`,
    async start() {
      const options = { cert: readFileSync(file("cert.pem")), key: readFileSync(file("key.pem")) };
      const clients = { requestCert: wantsCertificate, rejectUnauthorized: false, ca: options.cert };
      server = createTlsServer({ ...options, ...clients }, (socket) => {
        // Like rsyslog, it checks the client after the handshake.
        if (wantsCertificate && !socket.authorized) return void socket.destroy();
        socket.on("data", (chunk) => (text += String(chunk))).on("error", () => {});
      }).listen(port, "127.0.0.1");
      await once(server, "listening");
    },
    async stop() {
      await new Promise((resolve) => server.close(resolve));
    },
    received: () => text,
  };
}

/** Deduplicates events, in order of first arrival. */
const numbers = (text: string) => [
  ...new Set([...text.matchAll(/"prevHash":"[0-9a-f]{64}","seq":(\d+)\}/g)].map(([, seq]) => Number(seq))),
];
const headSeq = async () => (await story.rig.query<{ seq: number }>("audit.head")).data.seq;

async function untilAllIsThere(received: () => string): Promise<void> {
  const seq = await headSeq();
  await eventually(() => expect(numbers(received()).length).toBeGreaterThanOrEqual(seq));
  const found = numbers(received());
  expect(found).toEqual(found.map((_, index) => index + 1));
}

it(`a syslog server (${rsyslogd ? "rsyslog" : "of this test"}) gets every event, also those of the time when it was away`, async () => {
  const receiver = rsyslogd ? await rsyslog(directory) : nodeReceiver(await freePort());
  const url = `syslog+tls://${receiver.address}`;
  await receiver.start();
  expect(await bulkhead(["audit", "send-to", url, "--ca", file("cert.pem")])).toMatchObject({ code: 0 });
  await untilAllIsThere(receiver.received);
  await receiver.stop();
  await story.rig.mutate("tokens.create", { name: "meanwhile" });
  const isFailing = async () => {
    const { data } = await story.rig.query<Outputs["audit"]["targets"]>("audit.targets");
    expect(data[0]?.failing?.why).toContain("ECONNREFUSED");
  };
  await eventually(isFailing);
  expect((await bulkhead(["audit", "targets"])).out).toMatch(/failing since .*ECONNREFUSED/);
  await receiver.start();
  await untilAllIsThere(receiver.received);
  expect(receiver.received()).toContain("token.create");
  await story.rig.mutate("audit.stopSending", { url });
  await receiver.stop();
});

it("a server that requires a client certificate gets the whole log once the target has one", async () => {
  const receiver = nodeReceiver(await freePort(), true);
  const url = `syslog+tls://${receiver.address}`;
  const targets = async () => (await story.rig.query<Outputs["audit"]["targets"]>("audit.targets")).data;
  const [certificate = "", key = ""] = ["cert.pem", "key.pem"].map((name) =>
    readFileSync(file(name), "utf8"),
  );
  await receiver.start();
  await story.rig.mutate("audit.sendTo", { url, authority: certificate });
  const failing = { why: expect.stringContaining("--cert and --key") };
  await eventually(async () => expect(await targets()).toMatchObject([{ sentSeq: 0, failing }]));
  const wrong = { certificate, key: (await selfSigned()).key };
  expect((await story.rig.mutate("audit.sendTo", { url, clientCertificate: wrong })).message).toContain(
    "doesn't match",
  );
  const added = await bulkhead([
    "audit",
    "send-to",
    url,
    "--cert",
    file("cert.pem"),
    "--key",
    file("key.pem"),
  ]);
  expect(added.out).toMatch(/CN=test, valid until .*, SHA1(:[\dA-F]{2}){20}$/m);
  // It is stored, and stays if it isn't named.
  await story.rig.mutate("audit.sendTo", { url });
  await untilAllIsThere(receiver.received);
  expect(JSON.stringify([await targets(), receiver.received()])).not.toContain(key.split("\n")[1]);
  await story.rig.mutate("audit.stopSending", { url });
  await receiver.stop();
});

it("a new target gets its type from the URL, and an existing one keeps its type", async () => {
  const url = `http://127.0.0.1:${await freePort()}/audit/_bulk`;
  const sendTo = (input: object) =>
    story.rig.mutate<Outputs["audit"]["sendTo"]>("audit.sendTo", { url, ...input });
  expect((await sendTo({})).data.type).toBe("elasticsearch");
  await sendTo({ type: "generic" });
  expect((await sendTo({})).data.type).toBe("generic");
  expect((await sendTo({ type: "splunk" })).message).toContain("/services/collector/event");
  expect((await sendTo({ url: url.replace("/audit", "") })).message).toContain("does not include an index");
  await story.rig.mutate("audit.stopSending", { url });
});

it("an HTTP collector that fails gets everything in the end, and the token", async () => {
  writeFileSync(file("token"), "let-me-in\n");
  let text = "";
  let failures = 3;
  const server = createHttpServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => (body += String(chunk)));
    request.on("end", () => {
      const isGood = request.headers.authorization === "Bearer let-me-in" && failures-- <= 0;
      if (isGood) text += body;
      response.writeHead(isGood ? 204 : 503).end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/in`;
  await bulkhead(["audit", "send-to", url, "--bearer-file", file("token")]);
  await untilAllIsThere(() => text);
  expect((await story.rig.mutate("audit.sendTo", { url, after: 99_999 })).message).toContain(
    "The audit log ends at event",
  );
  // Token and place stay.
  await story.rig.mutate("audit.sendTo", { url });
  await story.rig.restart();
  await untilAllIsThere(() => text);
  expect(numbers(text).length * 2, "a restart does not start over").toBeGreaterThan(text.split("\n").length);
  await story.rig.mutate("audit.stopSending", { url });
  server.closeAllConnections();
  server.close();
});

it.each([
  [["send-to", "http://siem.example.org/"], 2, /Use https/],
  [["stop-sending", "https://siem.example.org/"], 1, /was not found/],
])("audit %j is refused with the fix", async (words, code, text) => {
  expect(await bulkhead(["audit", ...words])).toMatchObject({ code, err: expect.stringMatching(text) });
});
