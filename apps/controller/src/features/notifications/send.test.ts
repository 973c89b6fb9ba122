/** Checks each kind of notification against its receiver's specification. */

import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import {
  type Contact,
  digestOf,
  messageOf,
  type NotificationKind,
  signingSecretWarning,
  withStoredSecrets,
} from "@bulkhead/core/contacts";
import type { Incident } from "@bulkhead/core/incidents";
import { SMTPServer } from "smtp-server";
import { Webhook } from "standardwebhooks";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { ehloName } from "./mail-connection.ts";
import { digestSenders, sendNotification } from "./send.ts";

const bodies: { path: string | undefined; body: string; headers: IncomingHttpHeaders }[] = [];
const server = createServer((request, response) => {
  let body = "";
  request.on("data", (chunk) => (body += String(chunk)));
  request.on("end", () => {
    bodies.push({ path: request.url, body, headers: request.headers });
    response.end("ok");
  });
});
beforeAll(async () => void (await once(server.listen(0, "127.0.0.1"), "listening")));
afterAll(() => void server.close());

const trouble = {
  key: "k",
  severity: "warn" as const,
  text: "<!channel> [click](https://evil.example) *now*",
  cure: null,
  evidence: [],
  beganAt: 0,
  endedAt: null,
};
const incident: Incident = {
  id: "i",
  place: { kind: "mscs", name: "data", nodes: [] },
  beganAt: 0,
  endedAt: null,
  troubles: [trouble],
};

async function sent(
  kind: Contact["kind"],
  of: { what: NotificationKind; incident: Incident } = { what: "begin", incident },
  settings: Contact["settings"] = {},
): Promise<{ path?: string; json: never; body: string; headers: Record<string, string> }> {
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const contact: Contact = { name: "x", kind, least: "warn", settings: { to, ...settings } };
  const news = { ...of, url: "https://bulkhead.example.org/alerts" };
  const letter = { ...news, message: messageOf(news) };
  expect(await sendNotification(contact, letter, new AbortController().signal)).toBe("200 OK");
  const { path = "", body = "", headers } = bodies.at(-1) ?? {};
  return { path, json: JSON.parse(body) as never, body, headers: headers as Record<string, string> };
}

it("Slack gets an attachment without mentions", async () => {
  const { json } = await sent("slack");
  expect(json).toMatchObject({
    attachments: [{ text: expect.stringMatching(/^&lt;!channel&gt; /), mrkdwn_in: [] }],
  });
});

it("Teams gets a card with text runs, which have no markup", async () => {
  const { json } = await sent("teams");
  const [{ content }] = (json as { attachments: [{ content: { body: { type: string }[] } }] }).attachments;
  expect(new Set(content.body.map(({ type }) => type))).toEqual(new Set(["RichTextBlock"]));
  expect(JSON.stringify(content.body)).toContain(trouble.text);
});

it("Alertmanager gets one alert, and the warning is resolved when it becomes an error", async () => {
  const error = { ...incident, troubles: [{ ...trouble, severity: "error" as const }] };
  const states = async (of: Incident, what: NotificationKind) => {
    const { path, json } = await sent("alertmanager", { what, incident: of });
    expect(path).toBe("/api/v2/alerts");
    return (json as { labels: { severity: string }; endsAt: string }[]).map(({ labels, endsAt }) => {
      const minutes = Math.round((Date.parse(endsAt) - Date.now()) / 60_000);
      return `${labels.severity} ${minutes <= 0 ? "is over" : `lasts ${minutes} min`}`;
    });
  };
  expect(await states(incident, "begin")).toEqual(["warning lasts 5 min"]);
  expect(await states(error, "worse")).toEqual(["critical lasts 5 min", "warning is over"]);
  expect(await states({ ...error, endedAt: 5 }, "end")).toEqual(["critical is over"]);
});

it.each([
  { name: "many problems", length: 100, text: "x".repeat(400), note: /\d\d more problems are listed/ },
  { name: "one huge problem", length: 1, text: "😀".repeat(40_000), note: /😀…/ },
  { name: "wide and escaped characters", length: 3, text: '日"<&'.repeat(9_000), note: /….*2 more problems/ },
])("chats get a message within their limits: $name", async ({ length, text, note }) => {
  const troubles = Array.from({ length }, () => ({ ...trouble, text }));
  const place = { ...incident.place, name: "&".repeat(100) };
  const of = { what: "begin" as const, incident: { ...incident, place, troubles } };
  const teams = await sent("teams", of);
  expect(Math.max(Buffer.byteLength(teams.body), 2 * teams.body.length)).toBeLessThan(28_000);
  expect(teams.body).toContain("Action.OpenUrl");
  const slack = await sent("slack", of);
  const [attachment] = (slack.json as { attachments: [{ text: string; footer: string }] }).attachments;
  expect(attachment.text.length).toBeLessThanOrEqual(7_000);
  expect(attachment.footer).toMatch(/^Pair (&amp;){58}…$/);
  for (const { body } of [teams, slack]) {
    expect(body).toMatch(note);
    expect(body, "half a character").not.toMatch(/\\ud[89a-f]/i);
  }
});

const hook = (secret: string): Contact => ({
  name: "x",
  kind: "webhook",
  least: "warn",
  settings: { secret },
});
const signed = (secret: string, before: Contact | null = null) =>
  sent("webhook", undefined, withStoredSecrets(hook(secret), before).settings);
const textSignature = (secret: string, { headers, body }: Awaited<ReturnType<typeof sent>>) =>
  `v1,${createHmac("sha256", secret).update(`${headers["webhook-id"]}.${headers["webhook-timestamp"]}.${body}`).digest("base64")}`;
const key = btoa("thirty-two bytes of key material");
const hex = "0123456789abcdef0123456789abcdef";

it.each([`whsec_${key}`, key, hex, `whsec_${hex}\nwhsec_${key}`])(
  "the Standard Webhooks library verifies with %j",
  async (setting) => {
    const { body, headers } = await signed(setting);
    for (const secret of setting.split("\n"))
      expect(new Webhook(secret).verify(body, headers)).toMatchObject({ type: "incident.begin" });
    expect(headers["webhook-id"]).not.toContain(".");
    expect(signingSecretWarning(withStoredSecrets(hook(setting), null).settings["secret"])).toBeNull();
  },
);

it("a secret without whsec_ still signs as text, and a stored secret keeps its signature", async () => {
  const added = await signed(hex);
  expect(added.headers["webhook-signature"]?.split(" ")).toContain(textSignature(hex, added));
  const stored = await signed(hex, hook(hex));
  expect(stored.headers["webhook-signature"]).toBe(textSignature(hex, stored));
  for (const secret of [hex, "correct-horse-battery", "whsec_not-base64-at-all"])
    expect(signingSecretWarning(secret)).toContain("can't verify");
});

it.each([
  [["ctl.example.org", "bulkhead.example.org"], "192.0.2.1", "ctl.example.org"],
  [["localhost.localdomain", "bulkhead.example.org"], "192.0.2.1", "bulkhead.example.org"],
  [["ctl", "198.51.100.1"], "192.0.2.1", "[192.0.2.1]"],
  [["ctl", ""], "2001:db8::1", "[IPv6:2001:db8::1]"],
])("EHLO for the names %j from %s is %s", (names, address, expected) => {
  expect(ehloName(names, address)).toBe(expected);
});

it("EHLO uses the configured name, or else a fully qualified one", async () => {
  const names: string[] = [];
  const smtp = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    disableReverseLookup: true,
    onMailFrom(_from, { hostNameAppearsAs }, done) {
      names.push(hostNameAppearsAs);
      done();
    },
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void smtp.close());
  await once(smtp, "listening");
  const address = `127.0.0.1:${(smtp.address() as AddressInfo).port}`;
  const news = { what: "begin" as const, incident, url: "https://bulkhead.example.org:7700/alerts" };
  for (const more of [{}, { ehlo: "out.example.org" }]) {
    const settings = {
      to: "ops@example.org",
      from: "bulkhead@example.org",
      server: address,
      encryption: "none",
      ...more,
    };
    await sendNotification(
      { name: "x", kind: "mail", least: "warn", settings },
      { ...news, message: messageOf(news) },
      new AbortController().signal,
    );
  }
  expect(names).toEqual([expect.stringMatching(/^[a-z][\w-]*(\.[\w-]+)+$/), "out.example.org"]);
});

it("a digest is an email outside every incident's thread", async () => {
  const mails: string[] = [];
  const smtp = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    disableReverseLookup: true,
    onData(stream, _session, done) {
      let raw = "";
      stream.on("data", (chunk) => (raw += String(chunk)));
      stream.on("end", () => done(null, `queued as ${mails.push(raw)}`));
    },
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void smtp.close());
  await once(smtp, "listening");
  const address = `127.0.0.1:${(smtp.address() as AddressInfo).port}`;
  const settings = {
    to: "ops@example.org",
    from: "bulkhead@example.org",
    server: address,
    encryption: "none",
  };
  const one = messageOf({ what: "begin", incident, url: null });
  await digestSenders.mail?.(
    { name: "x", kind: "mail", least: "warn", settings },
    { id: "digest.1", message: digestOf([one, one], null) },
    new AbortController().signal,
  );
  expect(mails).toEqual([expect.stringMatching(/^Subject: 2 incidents: 2 warnings$/m)]);
  expect(mails[0]).toMatch(/^Message-ID: <digest\.1@example\.org>$/m);
  expect(mails[0]).not.toMatch(/^In-Reply-To/m);
});
