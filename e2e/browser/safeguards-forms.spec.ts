/** On fake agents: every form is submitted empty, blank and too long, and answers in Bulkhead's words. */
import { expect, type Locator, type Page, test } from "@playwright/test";
import { mutate, query } from "../src/system.ts";
import { settle, withoutRefusals } from "./mutations.ts";
import { actionButtons, openPage, paths } from "./pages.ts";
import { hasLab, signIn } from "./session.ts";

test.skip(hasLab, "needs the fake agents");
test.describe.configure({ timeout: 300_000 });

/** The words of zod, better-auth and JavaScript itself. */
const foreign =
  /.*(Too (small|big)|Invalid (input|option|string|email|key|ISO|IPv|URL|body|time|Date)|expected \w+ to|Unrecognized key|\[(body|query)|Password too|Internal error|\bNaN\b|\bundefined\b|\[object |"code":).*/;
const values = ["", "   ", "x".repeat(1_100)];
const opener =
  /^(Add (contact|secret|target)|Connect a|Enroll a|Run a drill|New controller|Release$|Set up$|Accept)/;

/** Forms that a URL opens, besides those of `paths`. */
const formPaths = [
  ...["vip", "host", "rule", "worker"].map((what) => `/services/wlbs/edit?cluster=web&what=${what}`),
  ...["group", "resource&group=sql"].map((what) => `/services/mscs/edit?cluster=data&what=${what}`),
  "/incidents?work=web",
  "/changes?patch",
];
const visited = process.env["BULKHEAD_LONG"]
  ? paths
  : paths.filter((path) =>
      /settings|targets|id=web|ask|edit|services.new|machines$|changes$|readiness$/.test(path),
    );

const problems: string[] = [];

test.afterEach(() => {
  expect(withoutRefusals(problems)).toEqual([]);
});

/** Without the browser's own limits, so that each value reaches Bulkhead. A string, because this package has no DOM types. */
const fillAndSubmit = (value: string): string => `(form) => {
  form.noValidate = true;
  for (const field of form.querySelectorAll("input:not([type=checkbox], [type=radio], [type=file]), textarea")) {
    if (field.disabled || field.readOnly) continue;
    Object.getOwnPropertyDescriptor(Object.getPrototypeOf(field), "value").set.call(field, ${JSON.stringify(value)});
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
  return new Promise((done) => setTimeout(done)).then(() => form.requestSubmit());
}`;

/** Returns what the page has answered. `reopen` is needed after a value that the form accepts. */
async function submitEach(page: Page, form: Locator, reopen: () => Promise<void>): Promise<string[]> {
  const answers: string[] = [];
  for (const value of values) {
    if (!(await form.isVisible())) await reopen();
    const submit = await page.evaluateHandle(`(${fillAndSubmit(value)})`);
    await form.evaluate((element, run) => (run as (form: unknown) => unknown)(element), submit);
    await settle(page);
    await expect(page.locator("form button[type=submit]:disabled")).toHaveCount(0);
    answers.push(await page.locator("body").innerText());
  }
  return answers;
}

const foreignIn = (where: string, answers: readonly string[]): string[] =>
  answers.flatMap((text) => foreign.exec(text)?.[0].slice(0, 200) ?? []).map((line) => `${where}: ${line}`);

test("no form shows a validator's text", async ({ browser }) => {
  const page = await signIn(browser, problems);
  const incidents = await query<{ id: string }[]>("incidents.list", { limit: 1 });
  const [found, tried]: [string[], string[]] = [[], []];
  const tryForm = async (name: string, form: Locator, reopen: () => Promise<void>): Promise<void> => {
    tried.push(name);
    found.push(...foreignIn(name, await submitEach(page, form, reopen)));
  };
  // Adding a passkey waits for a device, and its name is optional.
  const forms = page.locator("form:visible").filter({ hasNotText: "Add passkey" });
  for (const path of [...visited, ...formPaths, ...incidents.map(({ id }) => `/incidents?incident=${id}`)]) {
    const open = (): Promise<void> => openPage(page, path);
    await open();
    const buttons = actionButtons(page).and(page.getByRole("button", { name: opener }));
    for (const name of new Set(await buttons.allInnerTexts())) {
      const click = (): Promise<void> =>
        page.getByRole("button", { name: name.trim(), exact: true }).first().click();
      const close = async (): Promise<void> => {
        await page.keyboard.press("Escape");
        await expect(page.getByRole("dialog")).toHaveCount(0);
      };
      await click();
      await expect(page.getByRole("dialog").locator("form")).toBeVisible();
      await tryForm(name.trim(), page.getByRole("dialog").locator("form"), () => close().then(click));
      await close();
    }
    if (formPaths.includes(path)) await expect(forms).toBeVisible();
    for (const form of await forms.all()) await tryForm(path, form, open);
  }
  expect(found).toEqual([]);
  expect(tried).toEqual(
    expect.arrayContaining([
      ...formPaths,
      ...["users", "tokens", "profile"].map((name) => `/settings?page=${name}`),
      "Add contact point",
      "Add secret",
      "Add target",
      "Connect a provider",
      "Enroll a machine",
      "Run a drill",
    ]),
  );
  await page.context().close();
});

test("nor do the pages for signing in and joining", async ({ browser }) => {
  const page = await signIn(browser, problems);
  const { url } = await mutate<{ url: string }>("people.invite", {
    email: "una@example.org",
    role: "viewer",
  });
  for (const path of ["/device", url, "/sign-in"]) {
    if (path === url) await page.context().clearCookies();
    const open = async (): Promise<void> => {
      await page.goto(path);
      await expect(page.locator("form")).toBeVisible();
    };
    await open();
    expect(foreignIn(path, await submitEach(page, page.locator("form"), open))).toEqual([]);
    await expect(page.getByRole("main").getByRole("alert").first()).toBeVisible();
  }
  await page.context().close();
});
