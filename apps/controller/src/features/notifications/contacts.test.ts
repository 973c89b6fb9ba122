/** Managing contact points through the API and the CLI: permissions, masking and audit events. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import type { Outputs } from "../../testing/rig.ts";
import { startStory } from "../../testing/story.ts";

const story = startStory();
const bulkhead = commandLine(story);
const directory = mkdtempSync(join(tmpdir(), "bulkhead-contacts-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("adds, tests and removes a contact point without ever showing its secret", async () => {
  const server = createServer((request, response) => {
    const isKnown = request.headers.authorization === "Bearer open-sesame";
    response.writeHead(isKnown ? 202 : 401).end(isKnown ? "" : "who are you?");
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const add = ["alerts", "add", "webhook", "duty", "--to", to];
  expect(await bulkhead(add)).toMatchObject({ code: 0, out: expect.stringContaining("alerts test duty") });
  expect((await bulkhead(["alerts"])).out).toMatch(/duty .* untested/);
  expect(await bulkhead(["alerts", "test", "duty"])).toMatchObject({
    code: 1,
    out: "Test message not delivered: it answered 401 Unauthorized: who are you?",
  });
  const file = join(directory, "token");
  writeFileSync(file, "open-sesame\n");
  await bulkhead([...add, "--bearer-file", file]);
  await bulkhead([...add, "--errors-only"]);
  expect(await bulkhead(["alerts", "test", "duty"])).toMatchObject({
    code: 0,
    out: "Test message delivered: 202 Accepted",
  });
  const { data } = await story.rig.query<Outputs["alerts"]["contacts"]>("alerts.contacts");
  expect(data).toMatchObject([{ name: "duty", least: "error", settings: { to }, secrets: ["bearer"] }]);
  expect((await bulkhead(["alerts"])).out).toMatch(/duty +webhook +http\S+ +errors +ready/);
  const records = await story.rig.query<Outputs["audit"]["list"]>("audit.list", { object: "duty" });
  expect(records.data.map(({ action, outcome }) => `${action} ${outcome}`)).toEqual([
    "alerts.test-contact done",
    "alerts.set-contact done",
    "alerts.set-contact done",
    "alerts.test-contact failed",
    "alerts.set-contact done",
  ]);
  expect(JSON.stringify([data, records.data])).not.toContain("sesame");
  expect((await bulkhead(["alerts", "remove", "duty"])).code).toBe(0);
  expect((await bulkhead(["alerts"])).out).toContain("No contact points");
});

it("is failing from a failed test until a message arrives, also after a restart", async () => {
  let status = 500;
  const server = createServer((_, response) => response.writeHead(status).end()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const set = (change: object) =>
    story.rig.mutate("alerts.setContact", { name: "night", kind: "webhook", settings: { to }, ...change });
  const state = async () => {
    const { data } = await story.rig.query<Outputs["alerts"]["contacts"]>("alerts.contacts");
    return [data[0]?.state, ...(await story.snapshot()).problems.map(({ code }) => code)];
  };
  await set({});
  await story.rig.mutate("alerts.testContact", { name: "night" });
  await set({ least: "error" });
  await story.rig.restart();
  expect(await state()).toEqual(["failing", "contact-failing"]);
  expect((await bulkhead(["alerts"])).out).toMatch(/failing since .*: it answered 500/);
  status = 200;
  await story.rig.mutate("alerts.testContact", { name: "night" });
  await story.rig.restart();
  expect(await state()).toEqual(["ready"]);
  await set({ settings: { to, bearer: "new" } });
  await story.rig.restart();
  expect(await state()).toEqual(["untested"]);
  await story.rig.mutate("alerts.removeContact", { name: "night" });
});

it("replaces another contact point, or drops a secret, only when asked to", async () => {
  const file = join(directory, "secret");
  writeFileSync(file, "open-sesame\n");
  const add = (to: string, ...more: string[]) =>
    bulkhead(["alerts", "add", "webhook", "pager", "--to", `http://127.0.0.1:9/${to}`, ...more]);
  const stored = async () => (await story.rig.query<Outputs["alerts"]["contacts"]>("alerts.contacts")).data;
  await add("old", "--bearer-file", file);
  expect(await add("new")).toMatchObject({
    code: 1,
    err: expect.stringMatching(/already exists.*--replace/s),
  });
  expect(await add("new", "--replace")).toMatchObject({
    code: 2,
    err: expect.stringContaining("needs the bearer token again"),
  });
  const otherKind = { name: "pager", kind: "alertmanager", settings: { to: "http://127.0.0.1:9/old" } };
  expect((await story.rig.mutate("alerts.setContact", otherKind)).status).toBe(409);
  expect(await stored()).toMatchObject([
    { kind: "webhook", settings: { to: "http://127.0.0.1:9/old" }, secrets: ["bearer"] },
  ]);
  expect((await add("new", "--replace", "--bearer-file", "/dev/null")).code).toBe(0);
  expect(await stored()).toMatchObject([{ settings: { to: "http://127.0.0.1:9/new" }, secrets: [] }]);

  const twins = ["a", "b"].map((path) =>
    story.rig.mutate("alerts.setContact", {
      name: "twin",
      kind: "webhook",
      settings: { to: `http://127.0.0.1:9/${path}` },
    }),
  );
  expect((await Promise.all(twins)).map(({ status }) => status).sort((a, b) => a - b)).toEqual([200, 409]);
});

it.each([
  [["add", "webhook", "x", "--to", "example.org"], 2, /https:\/\/HOST\/PATH/],
  [["add", "mail", "x", "--to", "a@b"], 2, /--from/],
  [["test", "nobody"], 1, /Contact point nobody was not found/],
  [["remove", "nobody"], 1, /Contact point nobody was not found/],
])("alerts %j is refused with a fix", async (words, code, text) => {
  expect(await bulkhead(["alerts", ...words])).toMatchObject({ code, err: expect.stringMatching(text) });
});
