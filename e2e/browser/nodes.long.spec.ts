/** A node's page with its logs, and the enroll dialog with a token for several machines. */
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { expect, type Page, test } from "@playwright/test";
import { inNode } from "../src/system.ts";
import { hasLab, signIn } from "./session.ts";

test.describe.configure({ mode: "serial" });

const problems: string[] = [];
let page: Page;

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
});
test.afterAll(() => expect(problems).toEqual([]));

test("a host's name leads to its page, whose commands appear in its history", async () => {
  test.skip(!hasLab);
  await page.goto("/services/wlbs?cluster=web");
  await page.getByRole("table", { name: "Hosts of web" }).getByRole("link", { name: "web-2" }).click();
  await expect(page.getByRole("heading", { name: "web-2", level: 1 })).toBeVisible();
  await expect(page.locator("dl[aria-label='Machine']")).toContainText(/Uptime\d+ (s|min|h)/);
  await expect(page.locator("dl[aria-label='Network interfaces']")).toContainText("virtual IP");
  await page.getByRole("button", { name: "Actions for web-2" }).click();
  await page.getByRole("menuitem", { name: /^Reload/ }).click();
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /^Reload/ })
    .click();
  await expect(page.getByRole("dialog")).toContainText("reapplied");
  await page.keyboard.press("Escape");
  await page.getByRole("link", { name: "History" }).click();
  await expect(page.getByRole("table", { name: "Audit records" })).toContainText(
    "Ada Admin reloaded the policy of web-2",
  );
});

test("new log lines appear, and markup, escapes and a megabyte of text stay text", async () => {
  test.skip(!hasLab);
  await page.goto("/machines?node=web-2&view=logs");
  const log = page.getByRole("log", { name: "Logs of web-2" });
  await expect(log).toContainText("connected to the controller");
  const script = String.raw`echo '<img src=x onerror=alert(1)>'; printf '\033[2J\377\n'; head -c 1048576 /dev/zero | tr '\0' x; echo; echo password=invented; sleep 1`;
  await inNode("web-2", ["sh", "-c", "cat >/run/noise"], script);
  await inNode("web-2", ["systemd-run", "--wait", "--collect", "--unit=bulkhead-patch", "sh", "/run/noise"]);
  await page.getByLabel("Unit").selectOption("bulkhead-patch.service");
  for (const text of ["<img src=x onerror=alert(1)>", "\\u001b[2J\ufffd", "xxx [cut]", "password=********"])
    await expect(log).toContainText(text);
  await expect(log.locator("img")).toHaveCount(0);
  expect(await log.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
  await page.getByLabel("Filter these lines").fill("onerror");
  await expect(log).not.toContainText("[cut]");
});

test("the enroll dialog shows the packages, and the machines as they arrive", async () => {
  await page.goto("/machines?enrol");
  const dialog = page.getByRole("dialog");
  await dialog.getByText("Several machines").click();
  await dialog.getByLabel("Number of machines").fill("0");
  await dialog.getByRole("button", { name: "Create token" }).click();
  await expect(dialog.getByRole("alert")).toHaveText("Enter a number from 1 to 1000.");
  await dialog.getByLabel("Number of machines").fill("3");
  await dialog.getByRole("button", { name: "Create token" }).click();
  await expect(dialog.getByLabel("Package command")).toHaveText(/^apt-get install .* nftables$/);
  await dialog.getByLabel("Purpose").selectOption("Witness");
  await dialog.getByLabel("Distribution").selectOption("SUSE");
  await expect(dialog.getByLabel("Package command")).toHaveText(
    /^sh -c '.* zypper install .*' - corosync-qnetd /,
  );

  const token = await dialog.getByLabel("Enrollment token").textContent();
  const text = ({ publicKey }: { publicKey: KeyObject }) =>
    publicKey.export({ type: "spki", format: "der" }).toString("base64");
  const enroll = (hostname: string) => {
    const inventory = {
      machineId: hostname,
      hostname,
      agentVersion: "0.6.0",
      kernel: "6",
      addresses: [],
      servicesSeen: [],
    };
    const keys = {
      signingKey: text(generateKeyPairSync("ed25519")),
      sealingKey: text(generateKeyPairSync("x25519")),
    };
    return page.request.post("/agent/enrol", { data: { token, inventory, ...keys } });
  };
  await expect(await enroll("guest-1")).toBeOK();
  await expect(dialog.getByRole("status")).toContainText("1 of 3 machines enrolled");
  await expect(dialog.getByRole("list", { name: "Enrolled machines" })).toContainText("guest-1");
  await dialog.getByRole("button", { name: "Revoke token" }).click();
  await expect(dialog.getByRole("status")).toContainText("The token was revoked");
  expect((await enroll("guest-2")).status()).toBe(409);

  await page.goto("/machines?node=guest-1&view=logs");
  await expect(page.getByText("Cannot read the logs of guest-1")).toBeVisible();
  await page.goto("/machines");
  await page.getByRole("button", { name: "Actions for guest-1" }).click();
  await page.getByRole("menuitem", { name: "Revoke node" }).click();
  await page.getByLabel("Type guest-1 to revoke it").fill("guest-1");
  await page.getByRole("button", { name: "Revoke node" }).click();
  await expect(page.getByText("guest-1 was revoked").first()).toBeVisible();
});
