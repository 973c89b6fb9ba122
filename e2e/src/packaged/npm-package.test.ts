/** Installs the last commit with `npm install -g git+URL`, then runs a controller, the lab and agent updates outside any checkout. */
import { createHash, X509Certificate } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { chromium, type Page } from "@playwright/test";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { owner, servedBy, waitForHealthyPair, webHosts } from "../fleet.ts";
import { Background } from "../machines/background.ts";
import { checkout, nginxSite } from "../machines/manual.ts";
import { nextRelease } from "../machines/next-release.ts";
import { expectSuccess, startRequests, waitUntilOnline } from "../machines/steps.ts";
import { data, inClient, inNode, runProgram, until, url } from "../system.ts";

const work = dirname(data);
const prefix = join(work, "prefix");
const command = join(prefix, "bin/bulkhead");
const { port } = new URL(url);

const npm = (...args: string[]) =>
  expectSuccess(runProgram("npm", [...args, "--global", "--prefix", prefix]));
const bulkhead = (...args: string[]) => runProgram(command, ["--data", data, ...args]);

it("installs from the repository, without build dependencies", async () => {
  mkdirSync(work, { recursive: true });
  await npm("install", `git+file://${checkout}`);
  expect(await expectSuccess(bulkhead("--version"))).toMatch(/^\d+\.\d+\.\d+\n$/);
  const packages = readdirSync(join(prefix, "lib/node_modules/bulkhead/node_modules"));
  expect(packages.filter((name) => !name.startsWith("."))).toEqual([`node-linux-${process.arch}`]);
});

describe("the console in a browser", () => {
  const serverData = join(work, "server");
  const address = `https://127.0.0.1:${port}`;

  async function serve(...args: string[]): Promise<void> {
    const settings = ["--data", serverData, "--port", port, "--public-url", address, "--lifeline"];
    const server = new Background(command, ["server", ...settings, ...args], work);
    onTestFinished(() => server.stop());
    await server.waitForLine("controller ready");
  }

  /** A browser that trusts the controller's key, and no other. */
  async function open(link: string): Promise<Page> {
    const { publicKey } = new X509Certificate(readFileSync(join(serverData, "secrets/tls/server.crt")));
    const pin = createHash("sha256")
      .update(publicKey.export({ type: "spki", format: "der" }))
      .digest("base64");
    const browser = await chromium.launch({
      executablePath: process.env["CHROMIUM_PATH"] ?? "",
      args: ["--disable-background-networking", `--ignore-certificate-errors-spki-list=${pin}`],
    });
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto(link);
    await page.getByLabel("Email address").fill("ada@example.org");
    await page.getByLabel("Password").fill("two rooms and a wall");
    return page;
  }

  async function isLive(page: Page): Promise<void> {
    await page.locator("[data-link=live]").waitFor();
    await page.getByText("Set up your fleet").waitFor();
    const session = (await page.context().cookies()).find(({ name }) => name.includes("session"));
    expect(session).toMatchObject({ secure: true, httpOnly: true });
  }

  it("is live over the controller's built-in TLS", async () => {
    await serve("--certificate", "own");
    const output = await expectSuccess(runProgram(command, ["server", "--data", serverData, "setup-link"]));
    const page = await open(/https:\S+/.exec(output)?.[0] ?? output);
    await page.getByLabel("Name").fill("Ada Admin");
    await page.getByRole("button", { name: "Create administrator" }).click();
    await isLive(page);
  });

  it("is live behind nginx as documented", async () => {
    await serve("--host", "127.0.0.2", "--trusted-proxies", "127.0.0.1");
    const site = nginxSite(serverData)
      .replace("127.0.0.1:7700", `127.0.0.2:${port}`)
      .replace("listen 443", `listen 127.0.0.1:${port}`)
      .replace("listen [::]:443 ssl;", "");
    const file = join(work, "nginx.conf");
    writeFileSync(
      file,
      `daemon off; pid ${work}/nginx.pid; error_log stderr notice; events {} http { access_log off; ${site} }`,
    );
    const nginx = new Background("sh", ["-c", 'nginx -e stderr -c "$0" & read -r _; kill $!; wait', file]);
    onTestFinished(() => nginx.stop());
    await nginx.waitForLine("start worker process");
    const page = await open(`${address}/sign-in`);
    await page.getByRole("button", { name: "Sign in", exact: true }).click();
    await isLive(page);
  });
});

describe("the lab", () => {
  const all = [...webHosts, "db-1", "db-2", "witness-1"];
  let lab: Background | null = null;
  afterAll(() => lab?.stop());

  const versionOf = async (node: string) =>
    /releases\/(.*)-/.exec(await expectSuccess(inNode(node, ["readlink", "/opt/bulkhead/agent"])))?.[1];
  const versions = async () => [...new Set(await Promise.all(all.map(versionOf)))];

  async function publish(version: string, code = ""): Promise<void> {
    await expectSuccess(
      runProgram("sh", ["-c", nextRelease(join(prefix, "lib/node_modules/bulkhead"), version, code)]),
    );
    await until(
      "the controller to detect the new release",
      async () => (await expectSuccess(bulkhead("nodes", "--json"))).includes(version) || null,
    );
  }

  it("starts healthy, and survives a fault", async () => {
    const args = [
      "lab",
      "--data",
      data,
      "--port",
      port,
      "--pairs",
      "one",
      "--token-ms",
      "3000",
      "--announce",
      "--lifeline",
    ];
    lab = new Background(command, args, work);
    expect(await lab.waitForLine('"lab":')).toContain('"lab":true');
    await waitForHealthyPair();
    await expectSuccess(bulkhead("lab", "kill", "web-2"));
    await until("two hosts to serve", () => servedBy(["web-1", "web-3"]));
    await expectSuccess(bulkhead("lab", "heal", "web-2"));
    await until("all hosts to serve", () => servedBy(webHosts));
    await expectSuccess(
      bulkhead("lab", "exec", "client", "curl", "-fsS", "--retry", "10", "http://10.77.0.100/"),
    );
  });

  it("updates all agents under traffic: no connection fails or breaks, and the database keeps running", async () => {
    const database = async () =>
      inNode((await owner()) ?? "", ["head", "-3", "/srv/sql/data/postmaster.pid"]);
    const before = await expectSuccess(database());
    const holding = inClient<{ broken: boolean }[]>("hold.mjs", "30", "/tmp/stop-hold", "/tmp/held");
    const visited = await startRequests();
    await publish("99.0.0");
    expect(await expectSuccess(bulkhead("nodes", "update"))).toContain("All 6 agents are up to date.");
    expect(await visited()).toMatch(/^0 of /);
    await inNode("client", ["touch", "/tmp/stop-hold"]);
    expect((await holding).map(({ broken }) => broken)).toEqual(Array.from({ length: 30 }, () => false));
    expect(await versions()).toEqual(["99.0.0"]);
    await waitForHealthyPair();
    expect(await expectSuccess(database())).toBe(before);
  });

  it("rolls back a release that fails to start, and updates no other host", async () => {
    const visited = await startRequests();
    await publish("99.0.1", "process.exit(1)");
    const { code, stdout } = await bulkhead("nodes", "update", ...webHosts);
    expect(stdout).toContain("The agent is running its previous release: after 30 s it did not respond.");
    expect(stdout.match(/: updating/g)).toHaveLength(1);
    expect(code).toBe(1);
    await until("all hosts to serve", () => servedBy(webHosts));
    expect(await visited()).toMatch(/^0 of /);
    expect(await versions()).toEqual(["99.0.0"]);
  });

  it("updates an offline machine when it reconnects", async () => {
    await publish("99.0.2");
    await expectSuccess(bulkhead("lab", "kill", "web-3"));
    expect(await expectSuccess(bulkhead("nodes", "update", "web-3"))).toContain(
      "The node will be updated when it connects.",
    );
    await expectSuccess(bulkhead("lab", "heal", "web-3"));
    await until("web-3 to be updated", async () => (await versionOf("web-3")) === "99.0.2" || null, 120_000);
    await expectSuccess(bulkhead("nodes", "update", "web-3"));
  });

  it("starts the previous release after a power cut during an update", async () => {
    await publish("99.0.3", "process.exit(1)");
    const updating = bulkhead("nodes", "update", "web-2");
    await until(
      "web-2 to switch to the new release",
      async () => (await versionOf("web-2")) === "99.0.3" || null,
    );
    await until("web-2 to restart its agent", () =>
      expectSuccess(inNode("web-2", ["ls", "/var/lib/bulkhead/failed-update.json"])),
    );
    await expectSuccess(bulkhead("lab", "kill", "web-2"));
    await expectSuccess(bulkhead("lab", "heal", "web-2"));
    expect((await updating).stdout).toContain("the machine rebooted during the update");
    await waitUntilOnline(all);
    expect(await versionOf("web-2")).toBe("99.0.0");
  });
});

it("is removed by npm", async () => {
  await npm("uninstall", "bulkhead");
  expect(["bin", "lib/node_modules"].flatMap((name) => readdirSync(join(prefix, name)))).toEqual([]);
});
