/** Passkeys, an authenticator app and single sign-on, from a user's point of view. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { appCode } from "@bulkhead/testkit/identity/app-code";
import { startProvider } from "@bulkhead/testkit/identity/provider";
import { expect, type Page, test } from "@playwright/test";
import { connectAsOwner } from "../src/database.ts";
import { data, mutate, url } from "../src/system.ts";
import { hasLab } from "./session.ts";

/** Passkeys require a hostname. This also makes the provider on 127.0.0.1 cross-site. */
const baseURL = url.replace("127.0.0.1", "localhost");
const pia = { email: "pia@example.org", password: "something she knows" };
const problems: string[] = [];
let page: Page;

const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
const shows = (name: string) => expect(page.getByRole("heading", { name, exact: true })).toBeVisible();

async function tenMinutesPass(): Promise<void> {
  const database = await connectAsOwner();
  await database.query(
    `update "Session" set "provedAt" = "provedAt" - interval '10 minutes'; delete from "RateLimit"`,
  );
  await database.end();
}

async function signOut(): Promise<void> {
  await page.getByRole("button", { name: /^Account: / }).click();
  await page.getByRole("menuitem", { name: "Sign out" }).click();
  await shows("Sign in to Bulkhead");
  // The live stream may have redirected first, adding a `next` parameter.
  await page.goto("/sign-in");
}

test.describe.configure({ mode: "serial", timeout: 120_000 });

test.beforeAll(async ({ browser }) => {
  await tenMinutesPass();
  page = await (await browser.newContext({ baseURL })).newPage();
  page.on("pageerror", ({ message }) => problems.push(message));
  const device = await page.context().newCDPSession(page);
  await device.send("WebAuthn.enable");
  await device.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      transport: "internal",
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
    },
  });
});

test.afterEach(() => expect(problems).toEqual([]));

test.afterAll(async () => {
  await mutate("signIn.requireFactor", { of: "nobody" });
  await mutate("signIn.removeProvider", {});
  await page.context().close();
});

test("a new admin must add a passkey, and then the password alone is not enough", async () => {
  await mutate("signIn.requireFactor", { of: "admins" });
  const link = await mutate<{ url: string }>("people.invite", { email: pia.email, role: "admin" });
  await page.goto(`/setup${new URL(link.url).search}`);
  await page.getByLabel("Name").fill("Pia Passkey");
  await page.getByLabel("Password").fill(pia.password);
  await press("Create account");
  await page.getByLabel("Passkey name").fill("laptop");
  await press("Add passkey");
  await press("Continue");
  await shows("Overview");
  await signOut();
  await page.getByLabel("Email address").fill(pia.email);
  await page.getByLabel("Password").fill(pia.password);
  await press("Sign in");
  await shows("Confirm your identity");
  expect((await page.request.get("/trpc/session.me")).status()).toBe(401);
  await press("Use a passkey");
  await shows("Overview");
});

test("the admin adds an app and a provider, and another user signs in through it in the browser and CLI", async () => {
  const provider = await startProvider(`${baseURL}/api/auth/callback/sso`);
  try {
    await provider.set({ groups: { otto: ["web team"] } });
    await page.goto("/settings");
    await tenMinutesPass();
    await press("Set up");
    await page.getByLabel("Your password").fill(pia.password);
    await press("Next");
    await press("Use a passkey");
    const key = await page.getByLabel("Key", { exact: true }).innerText();
    await page.getByLabel("Code from the app").fill(appCode(key));
    // The session is replaced, so the page reopens its stream. The recovery codes must stay visible.
    await Promise.all([page.waitForRequest(/fleet\.changes/), press("Next")]);
    await press("I have saved them");

    await tenMinutesPass();
    await page.getByRole("link", { name: "Sign-in", exact: true }).click();
    await press("Connect a provider");
    await page.getByLabel("Issuer").fill(provider.client.issuer);
    await page.getByLabel("Client ID").fill(provider.client.clientId);
    await page.getByLabel("Client secret").fill(provider.client.clientSecret);
    await page.getByLabel("Name of group 1").fill("web team");
    await page.getByLabel("Role of group 1").selectOption("operator");
    if (hasLab) {
      await press("Clusters for group 1: whole fleet");
      await page.getByText("Selected clusters").click();
      await page.getByRole("checkbox", { name: "web", exact: true }).check();
      await press("Done");
    }
    await press("Save");
    await expect(page.getByLabel("Code", { exact: true })).toBeFocused();
    await page.keyboard.press("Escape");
    await press("Save");
    await page.getByLabel("Code", { exact: true }).fill(appCode(key, 1));
    await press("Confirm");
    await expect(page.getByText("web team: operator")).toBeVisible();

    await signOut();
    await provider.set({ isAway: true });
    await press("Continue with single sign-on");
    await expect(page.getByText("cannot reach the provider")).toBeVisible();
    await provider.set({ isAway: false });
    await press("Continue with single sign-on");
    await atProvider(page);
    await shows("Overview");
    if (hasLab) {
      await page.goto("/machines");
      await expect(page.getByRole("main")).toContainText("web-1");
      await expect(page.getByRole("main")).not.toContainText("db-1");
    }
    await letCommandLineIn();
  } finally {
    await provider.stop();
  }
});

async function atProvider(window: Page): Promise<void> {
  await window.getByLabel("User", { exact: true }).fill("otto");
  await window.keyboard.press("Enter");
}

async function letCommandLineIn(): Promise<void> {
  const program = join(import.meta.dirname, "../../apps/cli/bin/bulkhead.mjs");
  const login = spawn(process.execPath, [program, "login", baseURL, "--browser"], {
    env: { ...process.env, XDG_CONFIG_HOME: join(data, "otto") },
  });
  const ended = once(login, "close");
  let output = "";
  for (const stream of [login.stdout, login.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  try {
    await expect.poll(() => output).toContain(" and enter ");
    const [, address = "", code = ""] = /Open (\S+) and enter (\S+)/.exec(output) ?? [];
    await page.goto(address);
    await page.getByLabel("Code from the terminal").fill(code);
    await press("Allow");
    const [popup] = await Promise.all([
      page.context().waitForEvent("page"),
      press("Sign in again with single sign-on"),
    ]);
    await atProvider(popup);
    await ended;
    expect(output).toContain("as otto@example.org");
  } finally {
    login.kill();
  }
}
