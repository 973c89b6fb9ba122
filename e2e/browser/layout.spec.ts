/** On fake agents: every page is readable on a phone, on a desktop and in both themes, and the overview's strips and tooltips work. */
import { expect, type Page, test } from "@playwright/test";
import { clippedContent } from "./clipping.ts";
import { faintText } from "./contrast.ts";
import { reportFault } from "./fake-fleet.ts";
import { openPage, paths } from "./pages.ts";
import { hasLab, signIn } from "./session.ts";

// The tests set faults on the fake agents, which a lab lacks. CI runs them in the part `forms`.
test.skip(hasLab, "needs the fake agents");
test.describe.configure({ timeout: 240_000 });

const phone = { width: 390, height: 844 };
const desktop = { width: 1440, height: 900 };

/** Pages whose URL contains an ID, by a page that links to them. */
const linkedPages = [
  ["/services?id=web/http", "/incidents?incident="],
  ["/changes", "/changes?id="],
] as const;

let page: Page;
const problems: string[] = [];

const open = (path: string): Promise<void> => openPage(page, path);

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
  // A fault gives the tables their longest texts, and opens an incident.
  await reportFault("with-history");
});

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await reportFault("none");
  await page.context().close();
});

test("the overview explains the tiers once, and then in tooltips for the keyboard, a mouse and a finger", async ({
  browser,
}) => {
  const explanation = page.getByText(/^WLBS: /);
  await expect(explanation).toBeVisible();
  await expect(page.getByText("no machine or address is in both tiers")).toBeVisible();
  await open("/");
  await expect(page.getByText("The wall is intact")).toBeVisible();
  await expect(explanation).toBeHidden();
  await expect(page.getByText("no machine or address is in both tiers")).toBeHidden();

  await page.getByRole("button", { name: "About the front tier" }).focus();
  await expect(explanation).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(explanation).toBeHidden();
  await page.getByRole("button", { name: "About the back tier" }).hover();
  await expect(page.getByRole("tooltip")).toHaveText(/^MSCS: /);

  const storageState = await page.context().storageState();
  const context = await browser.newContext({ storageState, viewport: phone, hasTouch: true });
  const touched = await context.newPage();
  await touched.goto("/");
  await touched.getByRole("button", { name: "About the wall" }).tap();
  await expect(touched.getByRole("tooltip")).toHaveText(/^The wall separates the tiers/);
  expect(await clippedContent(touched)).toEqual([]);
  await touched.getByRole("heading", { name: "Front tier" }).tap();
  await expect(touched.getByRole("tooltip")).toHaveCount(0);
  await context.close();
});

test("the strips of new services show the rest of the day as no data, and line up", async () => {
  for (const path of ["/", "/services"]) {
    await open(path);
    const strips = page.locator("[data-strip]");
    await expect(strips).toHaveText(Array(4).fill("no data"));
    const boxes = await Promise.all((await strips.all()).map((strip) => strip.boundingBox()));
    expect(new Set(boxes.map((box) => `${box?.x} ${box?.width}`)).size).toBe(1);
  }
});

test("events are sentences that name their subject", async () => {
  await open("/services?id=web/http");
  const events = page.getByRole("table", { name: "Events" });
  await expect(events).toContainText(/web\/http is down: nginx.service /);
  await expect(events).toContainText(/ started deployment \w+\./);
  await open("/services/wlbs?cluster=web&view=history");
  await expect(page.getByRole("table")).toContainText("web converged because web-3 joined.");
  await open("/services/mscs?cluster=data&view=history");
  await expect(page.getByRole("table")).toContainText("data/sql moved from db-2 to db-1.");
});

test("no page is cut off on a phone or on a desktop, or has faint text in either theme", async () => {
  const all = [...paths];
  for (const [path, prefix] of linkedPages) {
    await open(path);
    const link = page.locator(`main a[href^="${prefix}"]`).first();
    all.push((await link.getAttribute("href", { timeout: 30_000 })) ?? prefix);
  }
  const found: string[] = [];
  for (const path of all) {
    await open(path);
    for (const size of [phone, desktop]) {
      await page.setViewportSize(size);
      // Charts follow the new width a moment later.
      await expect(async () => expect(await clippedContent(page)).toEqual([]))
        .toPass({ timeout: 2_000 })
        .catch(async () =>
          found.push(`${path} at ${size.width} px: ${(await clippedContent(page)).join("; ")}`),
        );
    }
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      await expect(page.locator("html")).toHaveAttribute("data-theme", colorScheme);
      found.push(...(await faintText(page)).map((text) => `${path} in ${colorScheme}: ${text}`));
    }
  }
  expect(found).toEqual([]);
});

test("on a phone, a menu sorts a table, and a table with columns would be noticed", async () => {
  await page.setViewportSize(phone);
  await open("/machines");
  await page.getByLabel("Sort machines").selectOption("Machine, descending");
  await expect(page.locator("tbody > tr").first()).toContainText("witness-1");
  await page.evaluate(`document.querySelector("table").classList.remove("card-table")`);
  expect((await clippedContent(page)).join()).toContain("is cut off");
});
