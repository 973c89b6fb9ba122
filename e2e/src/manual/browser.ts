/** A browser on this machine that shows the console of the example site's controller, for the manual's screenshots. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { chromium, expect, type Page } from "@playwright/test";
import { sh } from "../machines/first-site.ts";
import { runOn, sharedFile } from "../machines/installed.ts";
import { checkout } from "../machines/manual.ts";
import { isRenewing } from "./outputs.ts";
import { controller } from "./site.ts";

/** The lab has no route to this machine, so the connections pass through a socket in the node's shared directory. */
async function startRelay(): Promise<{ port: number; close(): void }> {
  const socket = "--socket-property=SocketMode=0600 --socket-property=ListenStream=/run/lab/console.sock";
  await sh(controller, `systemd-run ${socket} /usr/lib/systemd/systemd-socket-proxyd 127.0.0.1:7700`);
  const server = createServer((browser) => {
    const node = connect(sharedFile(controller, "console.sock"));
    browser.pipe(node).pipe(browser);
    browser.on("error", () => node.destroy());
    node.on("error", () => browser.destroy());
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

/** Creates the first admin, and gives `use` a page that is signed in. */
export async function inConsole(use: (page: Page) => Promise<void>): Promise<void> {
  const [link = ""] = /https:\S+/.exec(await runOn(controller, "bulkhead server setup-link")) ?? [];
  const { origin, host } = new URL(link);
  const relay = await startRelay();
  const browser = await chromium.launch({
    executablePath: process.env["CHROMIUM_PATH"] ?? "/usr/bin/chromium-headless-shell",
    args: [
      "--disable-background-networking",
      "--disable-gpu",
      `--host-resolver-rules=MAP ${host} 127.0.0.1:${relay.port}`,
    ],
  });
  try {
    const viewport = { width: 1280, height: 720 };
    const page = await browser.newPage({ baseURL: origin, viewport, ignoreHTTPSErrors: true });
    await page.goto(link);
    await page.getByLabel("Email address").fill("admin@example.org");
    await page.getByLabel("Name").fill("Admin");
    await page.getByLabel("Password").fill("two rooms and a wall");
    await page.getByRole("button", { name: "Create administrator" }).click();
    await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible({ timeout: 30_000 });
    await use(page);
  } finally {
    await browser.close();
    relay.close();
  }
}

/** Opens a page of the console, and saves it as `file` once it shows `text`. */
export async function screenshot(
  page: Page,
  { path, text, file }: { path: string; text: string | RegExp; file: string },
): Promise<void> {
  await page.goto(path);
  await expect(page.getByRole("main")).toContainText(text, { timeout: 30_000 });
  if (isRenewing) await page.screenshot({ path: join(checkout, file), animations: "disabled" });
}
