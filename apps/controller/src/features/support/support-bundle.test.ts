/** `bulkhead support-bundle`, on a controller that has a secret of every kind, and whose logs repeat them all. */
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NewToken, SupportBundle } from "@bulkhead/api";
import { afterAll, beforeAll, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { startEntraId } from "../../testing/entra-id.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { giveJournal } from "../../testing/journal.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";

const story = startStory();
const run = commandLine(story);
const folder = mkdtempSync(join(tmpdir(), "bulkhead-bundle-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Secrets that the controller knows. They are logged without anything that marks them as secret. */
const known: Record<string, string> = {
  fence: "Fence'invented/1",
  formerFence: "Former-invented-2",
  smtp: "Smtp-invented-3",
  webhookPath: "T0INVENTED4",
  webhookWords: "/plainwordhook",
  webhookSecret: "Signing-invented-5!",
  bearer: "Bearer-invented-6",
  oidc: "Oidc-invented-14",
  chat: "B0INVENTED7",
  collector: "Collector-invented-8",
  collectorKey: "K0INVENTED9",
};
const otherKey = generateKeyPairSync("ed25519")
  .privateKey.export({ type: "pkcs8", format: "pem" })
  .toString();
/** Secrets that it can only recognize by their context, or must leave out. */
const unknown = {
  app: "App-invented-10",
  url: "Url-invented-11",
  comment: "Comment-invented-12",
  typed: "typed-invented-13",
  key: otherKey.split("\n")[1] ?? "",
};

async function mutate<T>(path: string, input: object): Promise<T> {
  const { status, message, data } = await story.rig.mutate<T>(path, input);
  expect(status, `${path}: ${message}`).toBe(200);
  return data;
}

/** Nothing listens on port 1, so every delivery fails and is logged. */
async function addReceivers(): Promise<void> {
  const contact = (kind: string, settings: object, name = kind) =>
    mutate("alerts.setContact", { name, kind, settings });
  const mail = { to: "a@example.org", from: "b@example.org", server: "127.0.0.1:1", user: "u" };
  await contact("mail", { ...mail, password: known["smtp"] });
  const signed = { secret: known["webhookSecret"], bearer: known["bearer"] };
  await contact("webhook", { to: `https://127.0.0.1:1/hooks/${known["webhookPath"]}`, ...signed });
  await contact("webhook", { to: `https://127.0.0.1:1${known["webhookWords"]}` }, "plain");
  await contact("slack", { to: `https://127.0.0.1:1/services/${known["chat"]}` });
  await mutate("audit.sendTo", {
    url: `https://127.0.0.1:1/in?k=${known["collectorKey"]}`,
    token: known["collector"],
  });
}

async function addAccounts(): Promise<void> {
  const { rig } = story;
  const ada = { name: "Ada", email: "ada@example.org", password: "two rooms and a wall" };
  await mutate("setup.complete", { ...ada, token: rig.controller.setupUrl?.split("=")[1] });
  await new Visitor(story).fetch("/api/auth/sign-in/email", {
    email: `${unknown.typed}@example.org`,
    password: "x",
  });
  const entra = await startEntraId();
  await mutate("signIn.setProvider", {
    ...entra.client,
    clientSecret: known["oidc"],
    groups: [{ group: "ops", role: "admin" }],
  });
  entra.stop();
  known["apiToken"] = (await mutate<{ token: string }>("tokens.create", { name: "script" })).token;
  const { token } = await mutate<NewToken>("nodes.createToken", { machines: 2 });
  // The last part is the fingerprint of the controller's public key.
  known["enrollment"] = token.slice(0, token.lastIndexOf("."));
  known["cliToken"] = rig.token;
}

function addOwnKeys(): void {
  const read = (file: string) => readFileSync(join(story.rig.dataDir, "secrets", file), "utf8").trim();
  for (const file of ["auth.secret", "pg.password", "pg-app.password"]) known[file] = read(file);
  known["signing"] =
    read("signing.key")
      .split("\n")
      .find((line) => !line.startsWith("-")) ?? "";
  const [web, db] = ["web-1", "db-1"].map((name) => story.agent(name).secrets.at(-1));
  known["heartbeat"] = web?.heartbeatKeys?.[0]?.key ?? "";
  known["corosync"] = db?.corosyncAuthkey ?? "";
  known["witness"] = db?.witnessTls?.key.split("\n")[2] ?? "";
}

beforeAll(async () => {
  await story.joinAll();
  story.reportHealthy();
  // web-3 answers without a log.
  for (const name of ["web-1", "web-2", "db-1", "db-2", "witness-1"]) giveJournal(story.agent(name), {});
  for (const value of [known["formerFence"], known["fence"]])
    await mutate("secrets.set", { name: "ipmi", value });
  // biome-ignore lint/suspicious/noTemplateCurlyInString: a reference to a secret.
  const yaml = fleetYaml().replace("plug: db-1", "plug: db-1, passwd: '${secret:ipmi}'");
  await story.rig.deploy(`${yaml}# ${unknown.comment}\n`);
  await addReceivers();
  await addAccounts();
  addOwnKeys();
  const lines = [
    ...Object.values(known).map((value, index) => `value ${index} is ${value} today`),
    `DB_PASSWORD=${unknown.app} postgres://app:${unknown.url}@db/shop`,
    ...otherKey.split("\n"),
    "escape \x1b[2J\0",
  ];
  for (const name of ["web-1", "db-1"]) giveJournal(story.agent(name), { "bulkhead-agent.service": lines });
  // An event reaches the controller's log and the audit log.
  const message = lines.slice(0, Object.keys(known).length + 1).join(" ");
  story.agent("web-1").send({ type: "event", at: 1, kind: "agent.warning", message, objects: [] });
  await eventually(async () => expect(await story.auditOf("node.event")).toHaveLength(1));
  await story.agent("web-2").disconnect();
  await eventually(async () => expect((await story.auditOf("node.offline")).length).toBe(1));
}, 120_000);

it("writes a tar.gz without any secret, and lists what it could not get", async () => {
  const file = join(folder, "bundle.tar.gz");
  const { code, out, err } = await run(["support-bundle", "--output", file]);
  expect([code, err]).toEqual([0, ""]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  execFileSync("tar", ["-xzf", file, "--strip-components=1", "-C", folder]);
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) =>
    /\.(txt|json|log|yaml)$/.test(path),
  );
  const texts = Object.fromEntries(paths.map((path) => [path, readFileSync(join(folder, path), "utf8")]));

  for (const [kind, secret] of Object.entries({ ...known, ...unknown })) {
    expect(secret.length, kind).toBeGreaterThan(8);
    for (const part of [secret.slice(0, 12), secret.slice(-9)])
      expect(
        paths.filter((path) => texts[path]?.includes(part)),
        kind,
      ).toEqual([]);
  }
  const last = `value ${Object.keys(known).length - 1} is ******** today`;
  for (const path of ["nodes/web-1/bulkhead-agent.service.log", "controller.log", "audit.json"])
    expect(texts[path], path).toContain(last);
  expect(texts["nodes/db-1/bulkhead-agent.service.log"]).toContain("escape \\u001b[2J\\u0000\n");
  expect(texts["fleet.yaml"]).toContain("{secret:ipmi}");
  for (const path of paths) {
    if (path.endsWith(".json")) JSON.parse(texts[path] ?? "");
    if (path !== "README.txt") expect(texts["README.txt"]).toContain(path);
  }
  expect(paths).toEqual(expect.arrayContaining(["status.json", "nodes.json", "nodes/web-2/report.json"]));
  for (const text of [out, texts["README.txt"]])
    expect(text?.match(/Logs of .*?\./g)?.sort()).toEqual([
      "Logs of web-2: web-2 is not connected to the controller.",
      expect.stringMatching(/^Logs of web-3: Invalid log/),
    ]);
  expect(await story.auditOf("support.bundle")).toMatchObject([
    { detail: { files: paths.length, omitted: 2 } },
  ]);
});

it("takes the logs of a pair only, and is for admins of the whole fleet", async () => {
  const { files } = await mutate<SupportBundle>("support.bundle", { names: ["data"] });
  const nodes = files.flatMap(({ path }) => /^nodes\/([^/]+)/.exec(path)?.[1] ?? []);
  expect([...new Set(nodes)].sort()).toEqual(["db-1", "db-2", "witness-1"]);
  expect((await story.rig.mutate("support.bundle", { names: ["dat"] })).message).toContain(
    "Did you mean data?",
  );
  for (const grant of [{ role: "operator" }, { role: "admin", clusters: ["data"] }]) {
    const { token } = await mutate<{ token: string }>("tokens.create", { name: "other", ...grant });
    expect((await new Visitor(story, token).mutate("support.bundle", {})).status).toBe(403);
  }
});
