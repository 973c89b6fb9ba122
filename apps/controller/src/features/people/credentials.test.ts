/** Credentials are listed with their issuer, can be revoked, and do not outlive the issuer's access or role. */
import type { NewToken, PersonLink } from "@bulkhead/api";
import { type Credential, issuerText } from "@bulkhead/core/people";
import { beforeAll, beforeEach, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { startStory } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";

const story = startStory();
const password = "correct horse battery";
const eve = { email: "eve@example.org", password };
const browser = new Visitor(story);

const secretOf = (url: string) => url.split("=")[1] ?? "";
const list = async (filter = {}) => (await story.rig.query<Credential[]>("credentials.list", filter)).data;
const oneTime = async () => (await list()).filter(({ kind }) => kind !== "api-token");
const use = async (url: string, email = eve.email) =>
  (await story.rig.mutate("setup.complete", { token: secretOf(url), name: "Someone", email, password }))
    .status;

async function tokenOf(issuer: Visitor, more = {}): Promise<{ id: string; script: Visitor }> {
  const { data } = await issuer.mutate<{ id: string; token: string }>("tokens.create", {
    name: "script",
    ...more,
  });
  return { id: data.id, script: new Visitor(story, data.token) };
}

/** Issues one of each kind. Returns a function that tries to use them all. */
async function issueAll(issuer: Visitor): Promise<() => Promise<number[]>> {
  const invitation = await issuer.mutate<PersonLink>("people.invite", {
    email: "new@example.org",
    role: "admin",
  });
  const reset = await issuer.mutate<PersonLink>("people.resetPassword", { email: "ada@example.org" });
  const enrolment = await issuer.mutate<NewToken>("nodes.createToken", { name: "mail-1" });
  expect(await oneTime()).toHaveLength(3);
  return async () => [
    await use(invitation.data.url),
    await use(reset.data.url),
    (await story.rig.agent("mail-1").enrol(enrolment.data.token)).status,
  ];
}
const allRefused = [422, 422, 409];

beforeAll(async () => {
  await story.deployAll();
  await use(story.rig.controller.setupUrl ?? "", "ada@example.org");
  await use((await story.rig.mutate<PersonLink>("people.invite", { ...eve, role: "admin" })).data.url);
  await browser.fetch("/api/auth/sign-in/email", eve);
});
beforeEach(async () => {
  await story.rig.mutate("people.setRole", { email: eve.email, role: "admin", clusters: null });
});

it("lists each with its issuer and without its secret, and revokes it", async () => {
  const { script } = await tokenOf(browser);
  const tryAll = await issueAll(script);
  const issued = await list({ issuer: eve.email });
  expect(issued.map((each) => `${each.kind} ${each.subject}: ${issuerText(each)}`).sort()).toEqual([
    "api-token script: eve@example.org",
    'enrolment-token mail-1: eve@example.org (token "script")',
    'invitation new@example.org: eve@example.org (token "script")',
    'password-reset ada@example.org: eve@example.org (token "script")',
  ]);
  expect((await story.rig.query("people.list")).data).toMatchObject([
    { email: "ada@example.org", linkIssuedBy: expect.stringContaining(eve.email) },
    { email: eve.email, linkIssuedBy: null },
    { email: "new@example.org", linkIssuedBy: expect.stringContaining(eve.email) },
  ]);
  const { out } = await commandLine(story)(["credentials"]);
  expect(out).toMatch(/^[0-9a-f]{12} +invitation +new@example.org +admin +eve@example.org/m);
  expect(out).toMatch(/API token +local CLI +admin +controller +never/);
  for (const { id } of issued)
    expect((await story.rig.mutate("credentials.revoke", { id })).status).toBe(200);
  expect(await tryAll()).toEqual(allRefused);
  expect((await script.query("session.me")).status).toBe(401);
  expect((await story.rig.mutate("credentials.revoke", { id: issued[0]?.id })).status).toBe(404);
});

it.each([{ role: "operator" }, { role: "admin", clusters: ["web"] }])(
  "revokes them for good when the role becomes %j",
  async (grant) => {
    const tryAll = await issueAll(browser);
    await story.rig.mutate("people.setRole", { email: eve.email, role: "admin" });
    expect(await oneTime(), "the role is the same").toHaveLength(3);
    await story.rig.mutate("people.setRole", { email: eve.email, ...grant });
    await story.rig.mutate("people.setRole", { email: eve.email, role: "admin", clusters: null });
    expect(await tryAll()).toEqual(allRefused);
    expect((await story.auditOf("credential.revoke"))[0]).toMatchObject({
      actor: { kind: "system" },
      detail: { why: expect.stringContaining("its issuer") },
    });
  },
);

it("ties them to the API token that issued them, but lets a script rotate its token", async () => {
  const { id, script } = await tokenOf(new Visitor(story, story.rig.token), { days: 1 });
  const tryAll = await issueAll(script);
  for (const { expiresAt } of await oneTime()) expect(expiresAt).toBeLessThanOrEqual(Date.now() + 86_400_000);
  const next = await tokenOf(script);
  await next.script.mutate("tokens.revoke", { id });
  const created = (await story.auditOf("token.create")).find(({ detail }) => detail["id"] === id);
  expect((await story.auditOf("token.revoke"))[0]).toMatchObject({ object: created?.object, detail: { id } });
  expect(await tryAll()).toEqual(allRefused);
  expect((await next.script.query("session.me")).status).toBe(200);
});

it("revokes the enrolment token of a name that has not enrolled", async () => {
  const { data } = await browser.mutate<NewToken>("nodes.createToken", { name: "mail-2" });
  expect((await story.rig.mutate("nodes.revoke", { name: "mail-2" })).status).toBe(200);
  expect((await story.rig.agent("mail-2").enrol(data.token)).body).toContain("was revoked");
  expect((await story.rig.mutate("nodes.revoke", { name: "mail-2" })).status).toBe(409);
});

it("leaves nothing of a person whose access ends, even while they issue more, and keeps that of others", async () => {
  const { script } = await tokenOf((await tokenOf(browser)).script);
  const tryAll = await issueAll(script);
  await browser.mutate("nodes.replace", { name: "web-1", confirm: true });
  await story.rig.mutate("people.invite", { email: "kept@example.org", role: "viewer" });
  const more = (n: number) => [
    script.mutate("tokens.create", { name: "late" }),
    browser.mutate("nodes.createToken", { name: `late-${n}` }),
    script.mutate("people.invite", { email: `late-${n}@example.org`, role: "admin" }),
  ];
  await Promise.all([...more(1), story.rig.mutate("people.end", eve), ...more(2), ...more(3)]);
  expect(await tryAll()).toEqual(allRefused);
  expect((await list()).map((each) => `${each.subject}: ${issuerText(each)}`)).toEqual([
    'kept@example.org: token "local CLI"',
    'script: token "script"',
    "local CLI: controller",
  ]);
});
