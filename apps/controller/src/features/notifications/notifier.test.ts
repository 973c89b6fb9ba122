/** Notifications are delivered exactly once over real SMTP and HTTP, even after the receiver or the controller was down. */
import "reflect-metadata";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import type { Contact } from "@bulkhead/core/contacts";
import type { Incident } from "@bulkhead/core/incidents";
import { startTestServer, type TestDatabase, type TestServer } from "@bulkhead/db/testing/database";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { SMTPServer } from "smtp-server";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { systemEvent } from "../../base/audit-events.ts";
import { selfSigned } from "../../testing/self-signed.ts";
import { eventually } from "../../testing/story.ts";
import { Notifier } from "./notifier.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

let server: TestServer;
let test: TestDatabase;
/** The running notifier, if any. */
let running: Notifier | null = null;
beforeAll(async () => {
  server = await startTestServer();
  test = await server.fresh();
});
afterAll(async () => {
  await test.close();
  await server.stop();
});

/** Stores an incident with its audit event, as `IncidentWatch` does. */
async function keep(id: string, text: string, endedAt: number | null = null): Promise<void> {
  const beganAt = Date.now() - 60_000;
  const trouble = { key: "k", severity: "error" as const, text, cure: "Repair it.", evidence: [] };
  const incident: Incident = {
    id,
    place: { kind: "wlbs", name: "web", nodes: ["web-1"] },
    beganAt,
    endedAt,
    troubles: [{ ...trouble, beganAt, endedAt }],
  };
  await change(async (tx) => tx.incidents.keep(incident));
  running?.hurry();
}

async function change(work: Parameters<typeof test.db.change>[0]): Promise<void> {
  await test.db.change(async (tx) => {
    await work(tx);
    const object = { kind: "test", name: "test" };
    tx.audit.append(systemEvent({ at: Date.now(), action: "test", object, outcome: "done" }));
  });
}

async function add(contact: Contact): Promise<void> {
  await change((tx) => tx.contacts.put(contact));
  onTestFinished(() => change((tx) => tx.contacts.remove(contact.name)));
}

/** Runs a notifier as the controller does, until the test ends or it is stopped. */
async function startNotifier(): Promise<{ notifier: Notifier; stop(): Promise<void> }> {
  const notifier = new Notifier({
    db: test.db,
    consoleUrl: "https://bulkhead.example.org",
    clock: systemClock,
    log: silentLogger,
  });
  await notifier.open();
  running = notifier;
  const timer = setInterval(() => notifier.check(), 50);
  const stop = async () => {
    clearInterval(timer);
    running = null;
    await notifier.settled();
  };
  onTestFinished(stop);
  return { notifier, stop };
}

it("a mail server that is first down and then full gets one email for the start and one for the end", async () => {
  const { cert, key } = await selfSigned();
  const mails: { raw: string; to: string[]; user: string | undefined; isSecure: boolean }[] = [];
  let refusals = 1;
  const start = (port: number) => {
    const smtp = new SMTPServer({
      cert,
      key,
      onAuth({ username, password }, _session, done) {
        done(password === "geheim" ? null : new Error("wrong password"), { user: username });
      },
      onData(stream, { envelope, user, secure }, done) {
        let raw = "";
        stream.on("data", (chunk) => (raw += String(chunk)));
        stream.on("end", () => {
          if (refusals-- > 0) return done(Object.assign(new Error("disk full"), { responseCode: 452 }));
          const to = envelope.rcptTo.map(({ address }) => address);
          mails.push({ raw, to, user: user as string, isSecure: secure });
          done(null, "queued as 4711");
        });
      },
    });
    smtp.on("error", () => {});
    return smtp.listen(port, "127.0.0.1");
  };
  const first = start(0);
  await once(first, "listening");
  const { port } = first.address() as AddressInfo;
  first.close();
  const settings = { from: "bulkhead@example.org", server: `127.0.0.1:${port}`, user: "u", ca: cert };
  const to = "ann@example.org, bob@example.org";
  await add({ name: "ops", kind: "mail", least: "warn", settings: { ...settings, to, password: "geheim" } });
  const { notifier, stop } = await startNotifier();
  await keep("i1", "web-1 is lost.\r\nBcc: eve@example.org\r\n\r\n<b>Zoë</b>");
  await eventually(() => expect(notifier.contacts[0]?.failing?.why).toContain("ECONNREFUSED"));
  const [row] = (await test.db.notices.open("ops")).map((notice) => notifier.whyUndelivered(notice));
  expect(row).toContain("the connection was refused");
  const again = start(port);
  onTestFinished(() => void again.close());
  await eventually(() => expect(notifier.contacts[0]?.failing?.why).toContain("452 disk full"));
  await eventually(() => expect(mails).toHaveLength(1));
  expect(await notifier.test("ops")).toContain("queued as 4711");
  await stop();
  await keep("i1", "web-1 is lost.", Date.now());
  const next = await startNotifier();
  await eventually(() => expect(mails).toHaveLength(3));
  await eventually(async () => expect(await test.db.notices.open("ops")).toEqual([]));
  expect(next.notifier.contacts).toMatchObject([{ failing: null }]);
  const [begin, trial, end] = mails;
  expect(begin).toMatchObject({ to: ["ann@example.org", "bob@example.org"], user: "u", isSecure: true });
  const head = begin?.raw.split("\r\n\r\n")[0] ?? "";
  expect(head).not.toMatch(/^bcc/im);
  expect(head).toMatch(/^Content-Type: text\/plain/m);
  expect(begin?.raw).toContain(
    "\r\n\r\nweb-1 is lost. Bcc: eve@example.org <b>Zo=C3=AB</b>\r\nHow to fix: Repair it.",
  );
  expect(begin?.raw.replaceAll("=\r\n", "")).toContain(
    "https://bulkhead.example.org/incidents?incident=3Di1",
  );
  expect(trial?.raw).toMatch(/^Subject: Test message from Bulkhead$/m);
  expect(end?.raw).toMatch(/^Subject: Resolved in web: web-1 is lost\.$/m);
  expect(end?.raw).toMatch(/^In-Reply-To: <i1\.begin@example\.org>$/m);
  expect((await test.db.notices.ofIncident("i1")).map(({ told }) => told.map(({ what }) => what))).toEqual([
    ["begin", "end"],
  ]);
});

it("a webhook that rejects one incident and fails on another still gets the rest once, signed", async () => {
  const secret = "a secret of this test";
  const taken: string[] = [];
  const seen: { headers: IncomingHttpHeaders; body: string }[] = [];
  const http = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => (body += String(chunk)));
    request.on("end", () => {
      seen.push({ headers: request.headers, body });
      const { type, data } = JSON.parse(body) as { type: string; data: Incident };
      if (data.id === "bad") return void request.socket.destroy();
      response.setHeader("date", new Date(Date.now() + 420_000).toUTCString());
      if (data.id === "odd") return void response.writeHead(500).end("cannot read this <b>one</b>");
      taken.push(`${type} ${data.id}`);
      response.writeHead(204).end();
    });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void http.close());
  await once(http, "listening");
  const to = `http://127.0.0.1:${(http.address() as AddressInfo).port}/in`;
  await keep("odd", "Something odd.");
  await add({ name: "hook", kind: "webhook", least: "warn", settings: { to, secret } });
  await keep("i2", "web-2 is lost.");
  const { notifier, stop } = await startNotifier();
  await eventually(() => expect(taken).toEqual(["incident.begin i2"]));
  const why = "it answered 500 Internal Server Error: cannot read this <b>one</b>. Its clock is 7 min ahead";
  await eventually(() => expect(notifier.contacts[0]?.failing?.why).toContain(why));
  await stop();
  await keep("bad", "Something bad.");
  await keep("i2", "web-2 is lost.", Date.now());
  await keep("short", "A short one.");
  await keep("short", "A short one.", Date.now());
  await startNotifier();
  await eventually(() => expect(taken).toHaveLength(3));
  expect(taken.slice(1).sort()).toEqual(["incident.end i2", "incident.end short"]);
  for (const { headers, body } of seen) {
    const signed = `${headers["webhook-id"]}.${headers["webhook-timestamp"]}.${body}`;
    const expected = createHmac("sha256", secret).update(signed).digest("base64");
    expect(headers["webhook-signature"]).toBe(`v1,${expected}`);
  }
});

it("a rejected recipient fails a test and the contact point, but the others get each email once", async () => {
  const subjects: string[] = [];
  const smtp = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    onRcptTo: ({ address }, _session, done) =>
      done(
        address.startsWith("gone") ? Object.assign(new Error("no such user"), { responseCode: 550 }) : null,
      ),
    onData(stream, _session, done) {
      let raw = "";
      stream.on("data", (chunk) => (raw += String(chunk)));
      stream.on("end", () => {
        subjects.push(/^Subject: (.*)/m.exec(raw)?.[1] ?? "");
        done();
      });
    },
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void smtp.close());
  await once(smtp, "listening");
  const settings = {
    from: "bulkhead@example.org",
    to: "ann@example.org, gone@example.org",
    server: `127.0.0.1:${(smtp.address() as AddressInfo).port}`,
    encryption: "none",
  };
  await add({ name: "team", kind: "mail", least: "warn", settings });
  await keep("partly", "web-3 is lost.");
  const { notifier } = await startNotifier();
  const why = "the server rejected gone@example.org (550 no such user)";
  await eventually(() => expect(notifier.contacts).toMatchObject([{ state: "failing", failing: { why } }]));
  await expect(notifier.test("team")).rejects.toThrow(why);
  await keep("partly", "web-3 is lost.", Date.now());
  await eventually(async () =>
    expect(await test.db.notices.ofIncident("partly")).toMatchObject([{ isOver: true }]),
  );
  expect(subjects.filter((subject) => subject.includes("web-3"))).toHaveLength(2);
  expect(notifier.contacts).toMatchObject([{ state: "failing" }]);
});
