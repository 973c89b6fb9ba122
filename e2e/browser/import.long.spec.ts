/** The import from keepalived: pasted and uploaded files become a cluster in the draft, and its plan is accepted. */
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { expect, type Page, test } from "@playwright/test";
import { signIn } from "./session.ts";

const machines = { "proxy-1": "10.88.0.1", "proxy-2": "10.88.0.2" };
const password = "Tr0ub4dor";
const config = (priority: number, peer: string) => `vrrp_instance SHOP {
  interface eth0
  priority ${priority}
  authentication { auth_pass ${password} }
  unicast_peer { ${peer} }
  notify_master "/usr/local/bin/announce '<img src=x onerror=alert(1)>'"
  virtual_ipaddress { 10.88.0.100 }
  garp_master_dealy 5
  include conf.d/*.conf
}`;
const upload = (name: string, text: string) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });

const problems: string[] = [];
let page: Page;

const call = (procedure: string, json: object) =>
  page.evaluate<{ result: { data: { json: { token: string } } } }>(
    `fetch("/trpc/${procedure}", { method: "POST", headers: { "content-type": "application/json" }, body: ${JSON.stringify(JSON.stringify({ json }))} }).then((response) => response.json())`,
  );

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
  const text = ({ publicKey }: { publicKey: KeyObject }) =>
    publicKey.export({ type: "spki", format: "der" }).toString("base64");
  for (const [name, address] of Object.entries(machines)) {
    const { token } = (await call("nodes.createToken", { name })).result.data.json;
    const addresses = [{ interface: "eth0", address, prefixLength: 24 }];
    const agent = { agentVersion: "0.6.0", servicesSeen: [] };
    const inventory = { machineId: name, hostname: name, kernel: "6", addresses, ...agent };
    const keys = {
      signingKey: text(generateKeyPairSync("ed25519")),
      sealingKey: text(generateKeyPairSync("x25519")),
    };
    await expect(await page.request.post("/agent/enrol", { data: { token, inventory, ...keys } })).toBeOK();
  }
});

test.afterAll(async () => {
  for (const name of Object.keys(machines)) await call("nodes.revoke", { name });
  expect(problems).toEqual([]);
});

test("two hosts' files become a cluster in the draft", { tag: "@long" }, async () => {
  const sent: string[] = [];
  page.on("request", (request) => sent.push(request.url() + (request.postData() ?? "")));
  await page.goto("/services");
  await page.getByRole("link", { name: "Import from keepalived" }).click();
  const host = (number: number) => page.getByRole("group", { name: `Host #${number}` });
  await host(1).getByLabel("Configuration").fill("version: 1");
  await expect(page.getByRole("main").getByRole("alert")).toContainText(
    "this is not a keepalived configuration",
  );
  await host(1).getByLabel("Configuration").fill(config(100, machines["proxy-2"]));
  await host(2)
    .getByLabel("Open file")
    .setInputFiles(upload("keepalived.conf", config(150, machines["proxy-1"])));
  const warnings = page.getByRole("list", { name: "Check before you switch" });
  await expect(warnings).toContainText('#2/keepalived.conf:9: No file was found for "include conf.d/*.conf"');
  for (const number of [1, 2])
    await host(number)
      .getByLabel("Add included files")
      .setInputFiles(upload("delay.conf", "preempt_delay 20"));
  const fleetFile = page.getByLabel("Imported fleet file");
  await expect(fleetFile).toContainText("failbackDelayS: 20");
  await expect(warnings).toHaveCount(0);
  await expect(fleetFile).toContainText("proxy-2: { id: 1, dedicatedIp: 10.88.0.2/24 }");
  await expect(fleetFile).toContainText("<img src=x onerror=alert(1)>");
  await expect(page.getByRole("list", { name: "No equivalent" })).toContainText(
    "Did you mean garp_master_delay?",
  );
  await expect(page.getByRole("list", { name: "Behaves differently" })).toContainText("auth_pass ********");

  await page.setViewportSize({ width: 390, height: 844 });
  await expect
    .poll(() => page.evaluate("document.documentElement.scrollWidth - innerWidth"))
    .toBeLessThanOrEqual(0);
  await page.setViewportSize({ width: 1440, height: 900 });

  await page.getByRole("button", { name: "Add to draft" }).click();
  await expect(page.getByRole("list", { name: "Changes in your draft" })).toHaveText(
    "Import proxy from keepalived",
  );
  await expect(page.getByRole("region", { name: "Diff against the deployed fleet file" })).toContainText(
    "# needs nothing from switches",
  );
  await page.getByRole("button", { name: "Plan", exact: true }).click();
  await expect(page.locator("main")).toContainText("Ready to apply");
  await page.getByRole("button", { name: "Discard changes" }).click();
  expect(sent.join()).not.toContain(password);
});
