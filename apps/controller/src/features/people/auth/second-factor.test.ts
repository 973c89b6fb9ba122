/** An authenticator app from its setup to its loss. Passkeys need a browser: `e2e/browser/sign-in.long.spec.ts`. */

import { join } from "node:path";
import type { PlanView } from "@bulkhead/api";
import { eventText } from "@bulkhead/core/incidents";
import { codeStep } from "@bulkhead/core/people";
import { appCode } from "@bulkhead/testkit/identity/app-code";
import { beforeAll, beforeEach, expect, it } from "vitest";
import { commandLine, terminal } from "../../../testing/command-line.ts";
import { fleetYaml } from "../../../testing/fleet-file.ts";
import { eventually, startStory } from "../../../testing/story.ts";
import { useTimeTravel } from "../../../testing/time-travel.ts";
import { Visitor } from "../../../testing/visitor.ts";

const pass = useTimeTravel();
const story = startStory();
const [run, typed] = [commandLine(story), terminal(story)];
const ada = { name: "Ada", email: "ada@example.org", password: "correct horse battery" };
const stopAll = { cluster: "web", verb: "stop", confirm: true };
let browser: Visitor;
let key = "";
let recovery: string[] = [];

async function withPassword(): Promise<Visitor> {
  const visitor = new Visitor(story);
  expect((await visitor.fetch("/api/auth/sign-in/email", ada)).status).toBe(200);
  return visitor;
}

async function give(visitor: Visitor, code = ""): Promise<number> {
  const { path, body } = codeStep(code);
  return (await visitor.fetch(`/api/auth/${path}`, body)).status;
}

beforeAll(async () => {
  process.env["XDG_CONFIG_HOME"] = join(story.rig.dataDir, "config");
  await story.rig.mutate("setup.complete", { ...ada, token: story.rig.controller.setupUrl?.split("=")[1] });
  await story.deployAll();
  browser = await withPassword();
  return () => delete process.env["XDG_CONFIG_HOME"];
});
beforeEach(() => pass(6));

it("is not asked of who has none, until an admin requires it", async () => {
  expect((await browser.mutate("wlbs.command", stopAll)).status).toBe(200);
  expect((await run(["users", "require-second-factor", "admins"])).out).toBe(
    "Second factor required for: admins",
  );
  expect((await browser.query("fleet.snapshot")).rule).toBe("B-second-factor");
  for (const path of [
    "/metrics",
    "/api/audit/export?format=csv",
    "/api/validation/x",
    "/api/auth/device?user_code=X",
  ])
    expect((await browser.fetch(path)).status, path).toBe(403);
  expect((await browser.query("session.factors")).data).toMatchObject({ isRequired: true });
});

it("counts from its first code, which ends the sessions that had only the password", async () => {
  const other = await withPassword();
  const made = (await (await browser.fetch("/api/auth/two-factor/enable", ada)).json()) as {
    totpURI: string;
    backupCodes: string[];
  };
  [key, recovery] = [new URL(made.totpURI).searchParams.get("secret") ?? "", made.backupCodes];
  expect(await give(browser, recovery[0])).toBe(401);
  expect(await give(browser, appCode(key))).toBe(200);
  expect((await browser.mutate("wlbs.command", stopAll)).status).toBe(200);
  expect((await other.query("session.me")).status).toBe(401);
  expect(await story.auditOf("factor.add")).toMatchObject([{ object: { name: ada.email }, outcome: "done" }]);
});

it("takes each code and each recovery code once", async () => {
  for (const code of [appCode(key), recovery.pop()]) {
    const both = [await withPassword(), await withPassword()];
    await Promise.all(both.map((visitor) => give(visitor, code)));
    const answers = await Promise.all(both.map((visitor) => visitor.query("session.me")));
    expect(answers.map(({ status }) => status).sort()).toEqual([200, 401]);
  }
  const done = (await story.auditOf("session.sign-in")).filter(({ outcome }) => outcome === "done");
  for (const event of done) {
    expect(event.actor.name).toMatch(/@example\.org$/);
    expect(eventText(event)).toMatch(/^[^@]+ signed in\.$/);
  }
  expect(done.map(({ detail }) => detail["by"])).toEqual([
    "recovery code",
    "authenticator app",
    "password",
    "password",
  ]);
});

it("is asked again before a service ends or access changes, and never of a token", async () => {
  const plan = (
    await browser.mutate<PlanView>("plans.create", {
      yaml: fleetYaml({ vip: "10.77.0.101" }),
      override: ["R32"],
    })
  ).data;
  const grave = {
    "wlbs.command": { cluster: "web", verb: "disable", target: "all" },
    "mscs.command": {
      cluster: "data",
      order: { verb: "offline", object: { kind: "group", name: "sql" } },
      confirm: true,
    },
    "deployments.start": { planId: plan.id, hash: plan.hash },
    "tokens.create": { name: "mine" },
    "signIn.requireFactor": { of: "nobody" },
  };
  for (const [path, input] of Object.entries(grave))
    expect((await browser.mutate(path, input)).rule, path).toBe("B-ask-again");
  expect((await browser.fetch("/api/auth/two-factor/disable", ada)).status).toBe(403);
  expect((await browser.fetch("/api/auth/two-factor/get-totp-uri", ada)).status).toBe(404);
  const stopOne = (confirm = false) =>
    browser.mutate("wlbs.command", { cluster: "web", host: "web-1", verb: "stop", confirm });
  await eventually(async () => expect((await stopOne()).status).toBe(200));
  expect((await story.rig.mutate("wlbs.command", stopAll)).status).toBe(200);
  for (const name of ["web-2", "web-3"]) await story.agent(name).disconnect();
  pass(1);
  await eventually(async () => expect((await stopOne()).rule, "the last host").toBe("B-ask-again"));
  expect(await give(browser, appCode(key))).toBe(200);
  expect((await stopOne(true)).status).toBe(200);
  expect(await story.auditOf("session.confirm")).toMatchObject([{ outcome: "done" }]);
});

it("the command line asks for it, at the sign-in and again", async () => {
  const { url } = story.rig.controller;
  const login = await typed(
    ["login", url, "--email", ada.email],
    `${ada.password}\nmistyped\n${appCode(key, 1)}\n`,
  );
  expect(login.out).toMatch(/is incorrect.*Signed in to/s);
  pass(6);
  const invite = ["--url", url, "users", "invite", "bob@example.org"];
  expect((await run(invite)).err).toContain("For scripts, use an API token");
  expect((await typed(invite, `${appCode(key, 1)}\n`)).out).toMatch(
    /Confirm your identity.*This link can be used once/s,
  );
});

it("five wrong codes end a session", async () => {
  for (let tries = 0; tries < 5; tries++) expect(await give(browser, appCode(key, -10))).toBe(401);
  expect((await browser.query("session.me")).status).toBe(401);
});

it("a sign-in outlasts a restart; a lost factor is reset on the controller's machine", async () => {
  const lost = await withPassword();
  await story.rig.restart();
  expect(await give(lost, appCode(key))).toBe(200);
  expect((await run(["users", "reset-second-factor", ada.email])).code).toBe(0);
  expect((await lost.query("session.me")).status).toBe(401);
  expect((await (await withPassword()).query("session.me")).data).toMatchObject({ owes: "factor" });
});
