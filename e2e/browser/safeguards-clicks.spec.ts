/** On fake agents: no double click or held key confirms anything, or sends it twice. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, type Locator, type Page, test } from "@playwright/test";
import { mutate, query } from "../src/system.ts";
import { reportFault } from "./fake-fleet.ts";
import { recordMutations, settle } from "./mutations.ts";
import { actionButtons, openPage, paths } from "./pages.ts";
import { hasLab, signIn } from "./session.ts";

test.skip(hasLab, "needs the fake agents");
test.describe.configure({ timeout: 300_000 });

const destructive =
  /^(Remove|Revoke|Disconnect|Forget|Reset second|Stop|Drain|Suspend|Disable|Take|Move|Restart|Pause|Evict|Rebuild|Replace machine|Rotate|Fence|Simulate a|Undo|Discard)/;
/** "Remove host" opens a form that only changes the draft, and a log's "Pause" only stops its refresh. */
const isHarmless = (path: string, label: string): boolean =>
  label === "Remove host" || (label === "Pause" && path.endsWith("view=logs"));
/** CI visits the pages that have such buttons, and the long tests all. */
const visited = process.env["BULKHEAD_LONG"]
  ? paths
  : paths.filter((path) => /settings|targets|id=web|view=(groups|hosts|overview)/.test(path));

let page: Page;
let sent: string[];
const problems: string[] = [];

/** Answers an OpenID provider's discovery, and accepts the audit log. */
const server = createServer((request, response) => {
  request.resume();
  const issuer = `http://${request.headers.host}`;
  const endpoints = { authorization_endpoint: issuer, token_endpoint: issuer, jwks_uri: issuer };
  response.setHeader("content-type", "application/json").end(JSON.stringify({ issuer, ...endpoints }));
});

test.beforeAll(async ({ browser }) => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const invitation = await mutate<{ url: string }>("people.invite", {
    email: "vera@example.org",
    role: "viewer",
  });
  const token = new URL(invitation.url).searchParams.get("token");
  await mutate("setup.complete", {
    token,
    name: "Vera",
    email: "vera@example.org",
    password: "only looks at things",
  });
  await mutate("people.invite", { email: "ivo@example.org", role: "viewer" });
  await mutate("secrets.set", { name: "spare", value: "sesame" });
  await mutate("alerts.setContact", { name: "spare", kind: "webhook", settings: { to: url } });
  await mutate("audit.sendTo", { url });
  const groups = [{ group: "ops", role: "viewer" }];
  await mutate("signIn.setProvider", { issuer: url, clientId: "bulkhead", clientSecret: "sesame", groups });
  page = await signIn(browser, problems);
  sent = recordMutations(page);
});

test.beforeEach(() => void sent.splice(0));

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await reportFault("none");
  await page.context().close();
  server.close();
});

const dialog = (): Locator => page.getByRole("dialog");
const labelOf = async (control: Locator): Promise<string> =>
  (await control.innerText()).trim().split("\n")[0] ?? "";

/** The worst case: the dialog opens in time, with its last button under the pointer. */
async function doubleClick(control: Locator): Promise<void> {
  await control.click();
  await expect(dialog(), `the dialog of ${control.toString()} on ${page.url()}`).toBeVisible();
  await dialog().getByRole("button").last().hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
}

async function holdEnter(): Promise<void> {
  for (let repeat = 0; repeat < 6; repeat++) {
    await page.keyboard.down("Enter");
    await settle(page);
  }
  await page.keyboard.up("Enter");
}

test("a double click on any destructive button or menu item only opens its dialog", async () => {
  const tried = new Set<string>();
  const check = async (path: string, label: string, click: () => Promise<void>): Promise<void> => {
    tried.add(`${path} ${label}`);
    const address = page.url();
    await click();
    await settle(page);
    expect(sent, `${label} on ${path}`).toEqual([]);
    await expect(dialog(), `${label} on ${path}`).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(dialog()).toHaveCount(0);
    if (page.url() !== address) await openPage(page, path);
  };
  const untried = async (path: string, controls: Locator): Promise<string[]> => {
    const labels = await Promise.all((await controls.all()).map(labelOf));
    return [...new Set(labels)].filter(
      (label) => destructive.test(label) && !isHarmless(path, label) && !tried.has(`${path} ${label}`),
    );
  };
  for (const path of visited.filter((one) => !one.includes("/edit"))) {
    await openPage(page, path);
    const buttons = actionButtons(page);
    for (const label of await untried(path, buttons)) {
      const button = buttons.and(page.getByRole("button", { name: label, exact: true })).first();
      await check(path, label, () => doubleClick(button));
    }
    // The menus of a table's rows have the same items.
    const menus = await page.locator("main [aria-haspopup=menu]").all();
    for (const menu of menus.slice(0, 2)) {
      const items = page.getByRole("menuitem", { disabled: false });
      await menu.click();
      await expect(page.getByRole("menu")).toBeVisible();
      const labels = await untried(path, items);
      await page.keyboard.press("Escape");
      await expect(page.getByRole("menu")).toHaveCount(0);
      for (const label of labels) {
        await menu.click();
        await check(path, label, () => doubleClick(page.getByRole("menuitem", { name: label, exact: true })));
      }
    }
  }
  expect([...tried]).toEqual(
    expect.arrayContaining([
      "/settings?page=users Revoke access",
      "/settings?page=users Revoke invitation",
      "/settings?page=sign-in Disconnect",
      "/settings?page=tokens Revoke",
      "/settings?page=secrets Remove",
      "/settings?page=contacts Remove",
      "/audit?show=targets Remove",
      "/services?id=web/http Move clients away",
      "/services/wlbs?cluster=web&view=hosts Stop host",
    ]),
  );
});

test("each removal withstands a double click and a held Enter, and is then sent once", async () => {
  for (const [path, row, label, procedure] of [
    ["/settings?page=users", "Vera", "Revoke access", "people.end"],
    ["/settings?page=users", "ivo@", "Revoke invitation", "people.end"],
    ["/settings?page=secrets", "spare", "Remove", "secrets.remove"],
    ["/settings?page=contacts", "spare", "Remove", "alerts.removeContact"],
    ["/audit?show=targets", "127.0.0.1", "Remove", "audit.stopSending"],
    ["/settings?page=sign-in", null, "Disconnect", "signIn.removeProvider"],
  ] as const) {
    await openPage(page, path);
    const within = row === null ? page : page.getByRole("row").filter({ hasText: row });
    const button = within.getByRole("button", { name: label, exact: true });
    await button.dblclick();
    await expect(dialog()).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(dialog()).toHaveCount(0);
    await button.focus();
    await holdEnter();
    expect(sent).toEqual([]);
    await dialog().getByRole("button", { name: label }).dblclick();
    await expect(dialog()).toHaveCount(0);
    await expect(button).toHaveCount(0);
    expect(sent.splice(0)).toEqual([procedure]);
  }
});

test("a note is stored once, however it is submitted", async () => {
  await reportFault("all-servers-stopped");
  const newest = async (): Promise<string | undefined> =>
    (await query<{ id: string }[]>("incidents.list", {}))[0]?.id;
  await expect.poll(newest).toBeDefined();
  await openPage(page, `/incidents?incident=${await newest()}`);
  const [note, add] = [page.getByLabel("Note"), page.getByRole("button", { name: "Add note" })];
  const submitTwice = `[1, 2].forEach(() => document.querySelector("main form").requestSubmit())`;
  for (const [text, submit] of [
    ["By double click", () => add.dblclick()],
    ["By a held key", holdEnter],
    ["Before React has rendered", () => page.evaluate(submitTwice)],
  ] as const) {
    await note.fill(text);
    await submit();
    await expect(note).toHaveValue("");
    await expect(add).toBeEnabled();
    await expect(page.getByText(text)).toHaveCount(1);
    expect(sent.splice(0)).toEqual(["incidents.addNote"]);
  }
});
