/** Invitations, roles, and the removal of an account with all of its credentials. */
import type { PersonLink } from "@bulkhead/api";
import type { RoleId } from "@bulkhead/core/people";
import { describe, expect, it } from "vitest";
import type { Outputs } from "../../testing/rig.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();
const password = "correct horse battery";

const tokenOf = (link: string) => new URL(link).searchParams.get("token") ?? "";
const use = (link: string, name: string, newPassword = password) =>
  story.rig.mutate("setup.complete", {
    token: tokenOf(link),
    name,
    email: "whatever@example.org",
    password: newPassword,
  });
const invite = async (email: string, role: RoleId) =>
  (await story.rig.mutate<PersonLink>("people.invite", { email, role })).data.url;
const people = async () => (await story.rig.query<Outputs["people"]["list"]>("people.list")).data;

/** Returns a new session's cookie, or "" if the sign-in is refused. */
async function signIn(email: string, withPassword = password): Promise<string> {
  const response = await fetch(`${story.rig.controller.url}/api/auth/sign-in/email`, {
    method: "POST",
    headers: { "content-type": "application/json", origin: story.rig.controller.url },
    body: JSON.stringify({ email, password: withPassword }),
  });
  return response.headers.getSetCookie()[0]?.split(";")[0] ?? "";
}

async function statusOf(path: string, headers: Record<string, string>, body?: unknown): Promise<number> {
  const { url } = story.rig.controller;
  const send = body === undefined ? {} : { method: "POST", body: JSON.stringify({ json: body }) };
  const all = { "content-type": "application/json", origin: url, ...headers };
  return (await fetch(`${url}/trpc/${path}`, { headers: all, ...send })).status;
}

describe("an invitation", () => {
  it("needs an admin who is there", async () => {
    const early = await story.rig.mutate("people.invite", { email: "bob@example.org", role: "viewer" });
    expect(early.refusals[0]?.rule).toBe("B-no-admin");
    const token = tokenOf(story.rig.controller.setupUrl ?? "");
    const ada = { token, name: "Ada", email: "Ada@example.org", password };
    expect((await story.rig.mutate("setup.complete", ada)).status).toBe(200);
  });

  it("makes one account, with its own address and role", async () => {
    const former = await invite("bob@example.org", "admin");
    const link = await invite("Bob@Example.org", "viewer");
    expect(await people()).toMatchObject([
      { email: "ada@example.org", role: "admin", invitedUntil: null },
      { email: "bob@example.org", name: null, role: "viewer" },
    ]);
    expect((await story.rig.query("setup.link", { token: tokenOf(link) })).data).toEqual({
      email: "bob@example.org",
      name: null,
      role: "viewer",
    });
    expect((await use(former, "Bob")).refusals[0]?.rule, "a newer one has replaced it").toBe("B-setup-token");
    const both = await Promise.all([use(link, "Bob"), use(link, "Eve")]);
    expect(both.map(({ status }) => status).sort()).toEqual([200, 422]);
    expect((await use(link, "Eve")).status).toBe(422);
    expect(await people()).toMatchObject([
      {},
      { email: "bob@example.org", role: "viewer", invitedUntil: null },
    ]);
    const joined = (await story.auditOf("people.join")).find(({ outcome }) => outcome === "done");
    const bob = await story.store((tx) => tx.people.find("bob@example.org"));
    expect(joined?.actor).toEqual({ kind: "user", id: bob?.id, name: bob?.name });
    const again = await story.rig.mutate("people.invite", { email: "bob@example.org", role: "admin" });
    expect(again.refusals[0]?.rule).toBe("B-known-person");
  });

  it("can be withdrawn", async () => {
    const link = await invite("carl@example.org", "viewer");
    expect((await story.rig.mutate("people.end", { email: "carl@example.org" })).status).toBe(200);
    expect((await use(link, "Carl")).status).toBe(422);
    expect((await story.rig.mutate("people.end", { email: "carl@example.org" })).status).toBe(404);
  });
});

it("a role counts from the next request on, and for the tokens of the person", async () => {
  const cookie = await signIn("bob@example.org");
  expect((await people())[1]?.lastSignInAt).toBeGreaterThan(Date.now() - 60_000);
  const order = { name: "bob's" };
  expect(await statusOf("tokens.create", { cookie }, order)).toBe(403);
  await story.rig.mutate("people.setRole", { email: "bob@example.org", role: "admin" });
  expect(await statusOf("tokens.create", { cookie }, order)).toBe(200);
  await story.rig.mutate("people.setRole", { email: "bob@example.org", role: "operator" });
  const { data } = await story.rig.query<Outputs["tokens"]["list"]>("tokens.list");
  expect(data.map(({ name, role }) => [name, role])).toEqual([
    ["local CLI", "admin"],
    ["bob's", "operator"],
  ]);
});

it("who loses access loses sessions, tokens and open streams at once", async () => {
  const { url } = story.rig.controller;
  const cookie = await signIn("bob@example.org");
  const stream = fetch(`${url}/trpc/fleet.live`, { headers: { cookie } }).then((response) => response.text());
  expect(await statusOf("session.me", { cookie })).toBe(200);
  expect((await story.rig.mutate("people.end", { email: "bob@example.org" })).status).toBe(200);
  expect(await statusOf("session.me", { cookie })).toBe(401);
  expect(await signIn("bob@example.org")).toBe("");
  const { data } = await story.rig.query<Outputs["tokens"]["list"]>("tokens.list");
  expect(data.map(({ name }) => name)).toEqual(["local CLI"]);
  expect(await stream).toContain("UNAUTHORIZED");
});

it("nobody can take away the last admin, not even two at once", async () => {
  const alone = await story.rig.mutate("people.end", { email: "ada@example.org" });
  expect(alone.refusals[0]?.rule).toBe("B-last-admin");
  const lower = { email: "ada@example.org", role: "viewer" };
  expect((await story.rig.mutate("people.setRole", lower)).refusals[0]?.rule).toBe("B-last-admin");
  await use(await invite("dora@example.org", "admin"), "Dora");
  const both = await Promise.all([
    story.rig.mutate("people.setRole", lower),
    story.rig.mutate("people.end", { email: "dora@example.org" }),
  ]);
  expect(both.map(({ status }) => status).sort()).toEqual([200, 409]);
  expect((await people()).filter(({ role }) => role === "admin")).toHaveLength(1);
});

it("a new password comes by a link that works once, or by knowing the present one", async () => {
  const email = (await people())[0]?.email ?? "";
  const cookie = await signIn(email);
  const { data } = await story.rig.mutate<PersonLink>("people.resetPassword", { email });
  expect(await statusOf("session.me", { cookie }), "nothing has changed yet").toBe(200);
  expect((await use(data.url, "x", "another long sentence")).status).toBe(200);
  expect(await statusOf("session.me", { cookie })).toBe(401);
  expect((await use(data.url, "x", "yet another sentence")).status).toBe(422);
  expect(await signIn(email)).toBe("");
  const fresh = await signIn(email, "another long sentence");
  const change = (currentPassword: string) =>
    fetch(`${story.rig.controller.url}/api/auth/change-password`, {
      method: "POST",
      headers: { "content-type": "application/json", origin: story.rig.controller.url, cookie: fresh },
      body: JSON.stringify({ currentPassword, newPassword: password, revokeOtherSessions: true }),
    });
  expect((await change("a wrong one")).status).toBe(400);
  expect((await change("another long sentence")).status).toBe(200);
  expect(await signIn(email)).not.toBe("");
  await eventually(async () => {
    const changes = await story.auditOf("session.change-password");
    expect(changes.map(({ outcome }) => outcome)).toEqual(["done", "refused"]);
  });
});
