/** Which notifications are sent, their text, and the validation of contact points. */
import { expect, it } from "vitest";
import type { Incident, IncidentProblem } from "../incidents/index.ts";
import {
  type Contact,
  contactChange,
  messageOf,
  messageText,
  nextNotification,
  notificationId,
  refuseContact,
  refuseOverwrite,
  reportedOutages,
  type SentNotification,
  severityOf,
  testIncident,
  withStoredSecrets,
} from "./index.ts";

const trouble = (change: Partial<IncidentProblem> = {}): IncidentProblem => ({
  key: "silence web-2",
  severity: "error",
  text: "web-2 is lost.",
  cure: "Check its power.",
  evidence: [],
  beganAt: 0,
  endedAt: null,
  ...change,
});
const incident = (change: Partial<Incident> = {}): Incident => ({
  id: "wlbs-web-1",
  place: { kind: "wlbs", name: "web", nodes: ["web-1", "web-2"] },
  beganAt: 0,
  endedAt: null,
  troubles: [trouble()],
  ...change,
});
const warning = incident({ troubles: [trouble({ severity: "warn" })] });
const told = (...news: [SentNotification["what"], SentNotification["severity"]][]): SentNotification[] =>
  news.map(([what, severity]) => ({ what, severity, at: 1, answer: "OK" }));

it("notifies once each of the start, the escalation and the end", () => {
  expect(nextNotification(warning, [], "warn")).toBe("begin");
  expect(nextNotification(warning, told(["begin", "warn"]), "warn")).toBeNull();
  expect(nextNotification(incident(), told(["begin", "warn"]), "warn")).toBe("worse");
  expect(nextNotification(incident(), told(["begin", "warn"], ["worse", "error"]), "warn")).toBeNull();
  expect(nextNotification(incident({ endedAt: 5 }), told(["begin", "error"]), "warn")).toBe("end");
  expect(
    nextNotification(incident({ endedAt: 5 }), told(["begin", "error"], ["end", "error"]), "warn"),
  ).toBeNull();
});

it("sends only the end of an incident that is already over, and no warnings to an errors-only contact", () => {
  expect(nextNotification(incident({ endedAt: 5 }), [], "warn")).toBe("end");
  expect(nextNotification(warning, [], "error")).toBeNull();
  expect(nextNotification(incident(), [], "error")).toBe("begin");
});

it("notifies of every further outage, and once when the services are back", () => {
  const sent: SentNotification[] = [];
  const send = (troubles: IncidentProblem[], change: Partial<Incident> = {}) => {
    const now = incident({ troubles, ...change });
    const what = nextNotification(now, sent, "error");
    const at = change.restoredAt ?? 1;
    if (what) sent.push({ what, severity: severityOf(now), outages: reportedOutages(now), at, answer: "OK" });
    return what;
  };
  const service = { id: "web/http", title: "web port 80", reason: "nothing listens" };
  const [other, down] = [trouble(), trouble({ key: "http", service })];
  const over = { ...down, endedAt: 5 };
  expect(send([other])).toBe("begin");
  expect(send([other, over])).toBe("worse");
  expect(send([other, down])).toBe("worse");
  expect(send([other, down])).toBeNull();
  expect(send([other, over])).toBeNull();
  const rest = [trouble({ severity: "warn" }), over];
  expect(send(rest, { restoredAt: 50 })).toBe("restored");
  expect(send(rest, { restoredAt: 50 })).toBeNull();
  expect(send([...rest, { ...down, beganAt: 60 }], { restoredAt: 50 })).toBe("worse");
  expect(notificationId({ what: "worse", earlier: 1 })).not.toBe(notificationId({ what: "worse" }));
});

it("lists the problems worst first, with their fixes, place and time", () => {
  const troubles = [trouble({ severity: "warn", text: "A probe fails.", cure: null }), trouble()];
  const message = messageOf({ what: "begin", incident: incident({ troubles }), url: "https://x/alerts" });
  expect(message.title).toBe("Error in web: web-2 is lost.");
  expect(messageText(message)).toMatch(
    /^web-2 is lost\.\nHow to fix: Check its power\.\n\nA probe fails\.\n\nWLBS cluster web\nSince 1970-01-01 \d\d:00:00 \S+\n\nhttps:\/\/x\/alerts$/,
  );
  const over = incident({ endedAt: 120_000, troubles: [trouble({ endedAt: 60_000 })] });
  const end = messageOf({ what: "end", incident: over, url: null });
  expect(end.title).toBe("Resolved in web: web-2 is lost.");
  expect(messageText(end)).toMatch(
    /^Resolved after 60 s: web-2 is lost\.\n\nWLBS cluster web\nFrom .+ \(open for 2 min\)$/,
  );
  expect(messageOf({ what: "test", incident: testIncident(1), url: null }).title).toMatch(/^Test/);
});

it("keeps the title on one line, whatever the message contains", () => {
  const troubles = [trouble({ text: `x\r\nBcc: all@example.org\n${"y".repeat(500)}` })];
  const { title } = messageOf({ what: "begin", incident: incident({ troubles }), url: null });
  expect(title).toMatch(/^Error in web: x Bcc: all@example\.org y+…$/);
  expect(title).toHaveLength(200);
});

const mail: Contact = {
  name: "ops",
  kind: "mail",
  least: "warn",
  settings: {
    to: "ann@example.org, bob@example.org",
    from: "bulkhead@example.org",
    server: "mail.example.org",
    user: "u",
    password: "geheim",
  },
};
const hook = (settings: Contact["settings"]): Contact => ({ ...mail, kind: "webhook", settings });
const messages = (contact: Contact) =>
  refuseContact(contact).map(({ message, cure }) => `${message}. ${cure}`);

it("accepts valid settings", () => {
  for (const server of ["mail.example.org:25", "[fd00::1]:587", "10.0.0.1"])
    expect(messages({ ...mail, settings: { ...mail.settings, server } })).toEqual([]);
  for (const to of ["https://example.org", "https://example.org:8443/in?a=b", "http://am.lan:9093"])
    expect(messages(hook({ to }))).toEqual([]);
  expect(messages(hook({ to: "http://127.0.0.1/x", bearer: "t" }))).toEqual([]);
});

it.each([
  [{ ...mail, settings: {} }, /^"To" is required\. Enter addresses/],
  [
    { ...mail, settings: { ...mail.settings, to: "ann@example.org bob" } },
    /Invalid value for "To": "ann@example.org bob"/,
  ],
  [{ ...mail, settings: { ...mail.settings, from: "a@b\nBcc: c@d" } }, /Invalid value for "From"/],
  [{ ...mail, settings: { ...mail.settings, server: "smtp://mail" } }, /Enter HOST or HOST:PORT/],
  [{ ...mail, settings: { ...mail.settings, encryption: "ssl" } }, /Choose one of: starttls, tls, none/],
  [{ ...mail, settings: { ...mail.settings, encryption: "none" } }, /password would be sent unencrypted/],
  [{ ...mail, settings: { ...mail.settings, cc: "x" } }, /has no setting "cc"/],
  [hook({ to: "example.org" }), /https:\/\/HOST\/PATH/],
  [
    { ...hook({ to: "http://hooks.example.org/x" }), kind: "slack" as const },
    /Invalid value for "Webhook URL"\. Paste the complete/,
  ],
  [hook({ to: "https://ann:pw@example.org/" }), /without a user name or password/],
  [hook({ to: "https://example.org:99999/" }), /99999 is not a valid port/],
  [hook({ to: "http://example.org/", bearer: "t" }), /password or token would be sent unencrypted/],
  [
    hook({ to: "https://example.org/", secret: "short" }),
    /Invalid value for "Signing secret"\. Enter at least 16/,
  ],
])("refuses %j with a fix", (contact, problem) => {
  expect(messages(contact)[0]).toMatch(problem);
});

it("keeps a secret only if the server is unchanged, and never logs it", () => {
  const { password: _password, ...open } = mail.settings;
  const changed = withStoredSecrets(
    { ...mail, settings: { ...open, to: "ops@example.org", user: " " } },
    mail,
  );
  expect(changed.settings).toMatchObject({ to: "ops@example.org", password: "geheim" });
  expect(changed.settings).not.toHaveProperty("user");
  const moved = withStoredSecrets({ ...mail, settings: { ...open, server: "elsewhere.example.org" } }, mail);
  expect(moved.settings).not.toHaveProperty("password");
  const { from, to } = contactChange(mail, { ...mail, settings: { ...mail.settings, password: "anders" } });
  expect([from, to]).toMatchObject([{ password: "a secret" }, { password: "a new secret" }]);
});

it("treats a new secret address as another server", () => {
  const watch = (settings: Contact["settings"]): Contact => ({ ...mail, kind: "deadman", settings });
  const before = watch({ to: "https://example.org/a", bearer: "t" });
  const rulesOf = (contact: Contact, replace?: boolean) =>
    refuseOverwrite(contact, before, replace).map(({ rule }) => rule);
  expect(rulesOf(watch({ to: "" }))).toEqual([]);
  expect(rulesOf(before, false)).toEqual(["B-contact-exists"]);
  expect(rulesOf(watch({ to: "https://example.org/b" }))).toEqual(["B-contact-exists"]);
  expect(rulesOf(watch({ to: "https://example.org/b" }), true)).toEqual(["B-contact"]);
  expect(
    withStoredSecrets(watch({ to: "https://example.org/b", bearer: "" }), before).settings,
  ).not.toHaveProperty("bearer");
});
