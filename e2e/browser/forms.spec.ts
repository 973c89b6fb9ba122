/** The forms and the draft that they share, on fake agents with the lab's fleet file. Nothing is applied: `day-one.long.spec.ts` does that. */
import { expect, type Page, test } from "@playwright/test";
import { signIn } from "./session.ts";

test.describe.configure({ mode: "serial", timeout: 180_000 });

let page: Page;
const problems: string[] = [];

const changes = () => page.getByRole("list", { name: "Changes in your draft" }).getByRole("listitem");
const diff = () => page.getByRole("region", { name: "Diff against the deployed fleet file" });
const addToDraft = (on: Page) => on.getByRole("button", { name: "Add to draft" }).click();

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
});

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await page.context().close();
});

test("forms in two tabs add to one draft, which every page shows", async () => {
  const tab = await page.context().newPage();
  await tab.goto("/services/wlbs/edit?what=weights&cluster=web&name=http");
  await tab.getByLabel("Weight of web-1").fill("100");

  await page.goto("/services/wlbs?cluster=web&view=rules");
  await page.getByRole("link", { name: "Add port rule" }).click();
  await page.getByLabel("Name", { exact: true }).fill("https");
  await page.getByLabel("Ports").fill("80, 443");
  await addToDraft(page);
  await expect(page.getByText("Rule http already covers 80.")).toBeVisible();
  await page.getByLabel("Ports").fill("443");
  await addToDraft(page);
  await expect(tab.getByRole("region", { name: "Your draft" })).toContainText("1 change");

  await addToDraft(tab);
  await expect(changes()).toHaveText(["Add port rule https to web", /weights of port rule web\/http/]);
  await tab.close();
  await page.goto("/machines");
  await page.getByRole("link", { name: "Review draft" }).click();
  for (const text of ["ports: 443", "web-1: 100"]) await expect(diff()).toContainText(text);
});

test("a machine of the other tier is unavailable, and the picker says why", async () => {
  await page.getByRole("link", { name: "New cluster" }).click();
  const database = page.getByRole("checkbox", { name: "db-1" });
  await expect(database).toBeDisabled();
  await expect(database).toHaveAccessibleDescription(/node of pair data.*both tiers/);
  await page.goBack();
});

test("a new cluster and a new pair start with settings for production", async () => {
  const field = (label: string) => page.getByLabel(label, { exact: true });
  await page.getByRole("link", { name: "New cluster" }).click();
  await page.getByText("More cluster settings").click();
  await expect(field("Delivery mode")).toHaveValue("direct");
  await expect(field("Heartbeat transport")).toHaveValue("unicast");
  await expect(field("Heartbeat")).toHaveValue("virtual");
  await page.goBack();

  await page.getByRole("link", { name: "New pair" }).click();
  await expect(field("Timing")).toHaveValue("virtual");
  await field("Fence agent").fill("fence_ipmilan");
  await expect(page.getByText("Watchdog fencing needs a witness.")).toBeVisible();
  await field("Witness").selectOption("witness-1");
  await expect(field("Watchdog fencing")).toBeChecked();
  await field("Watchdog fencing").uncheck();
  await expect(page.getByText("The pair will not fail over if a server loses power")).toBeVisible();
  await field("Fence agent").fill("fence_apc_snmp");
  await field("Fence agent").fill("fence_redfish");
  await expect(field("Watchdog fencing")).not.toBeChecked();
  await page.goBack();
});

test("the configuration shows the default of a setting that the file omits", async () => {
  const tab = await page.context().newPage();
  await tab.goto("/services/wlbs?cluster=web&view=setup");
  await expect(tab.getByRole("main")).toContainText("Heartbeat transportmulticast");
  await tab.close();
});

test("removing a host offers a drain and cleans up the rules that name it", async () => {
  await page.getByRole("link", { name: "web-1", exact: true }).click();
  await page.getByRole("button", { name: "Remove host" }).click();
  await expect(page.getByRole("button", { name: "Drain web-1 first" })).toBeVisible();
  await addToDraft(page);
  await expect(changes().last()).toHaveText(
    "Remove host web-1 from web, and from its port rules: http and admin",
  );
});

test("the wizard creates a group that can be planned with the earlier changes", async () => {
  await page.getByRole("link", { name: "New group" }).click();
  await page.getByLabel("Name", { exact: true }).fill("spare");
  await page.getByLabel("Address", { exact: true }).fill("10.77.0.100");
  await page.getByLabel("Keep data on a shared disk").uncheck();
  await page.getByLabel("Service", { exact: true }).selectOption("none");
  await addToDraft(page);
  await expect(page.getByText("10.77.0.100 is already a virtual IP of cluster web.")).toBeVisible();
  await page.getByLabel("Address", { exact: true }).fill("10.77.0.59");
  await addToDraft(page);
  await expect(diff()).toContainText("address: 10.77.0.59/24");
  await page.getByRole("button", { name: "Plan", exact: true }).click();
  await expect(page.locator("main")).toContainText("Ready to apply: ");
});

test("the last change can be undone, and a discarded draft restored", async () => {
  await page.getByRole("button", { name: "Undo last change" }).click();
  await expect(diff()).not.toContainText("spare");
  await page.getByRole("button", { name: "Discard changes" }).click();
  await expect(page.getByRole("region", { name: "Your draft" })).toHaveCount(0);
  await page.getByRole("button", { name: "Restore draft" }).click();
  await expect(changes()).toHaveCount(3);
});

test("a rename shows its cost first, and updates the references", async () => {
  const name = page.getByLabel("Name", { exact: true });
  await page.goto("/services/mscs/edit?what=resource&cluster=data&group=sql&resource=disk");
  await name.fill("IP");
  await addToDraft(page);
  await expect(page.getByText("ip already exists.")).toBeVisible();
  await name.fill("volume");
  await expect(page.getByRole("list", { name: "Effects" })).toContainText("disk stops and starts");
  await addToDraft(page);
  await expect(changes().last()).toHaveText("Rename resource data/sql/disk to volume");
  await expect(diff()).toContainText(/dependsOn: \[[^\]]*volume/);

  await page.getByRole("link", { name: "Group sql" }).click();
  await name.fill("main");
  await expect(page.getByRole("list", { name: "Effects" })).toContainText("Clients are interrupted");
  await addToDraft(page);
  await expect(changes().last()).toHaveText("Rename group data/sql to main");
  await page.getByRole("button", { name: "Plan", exact: true }).click();
  await expect(page.locator("main")).toContainText("Ready to apply: ");
});

test("a fence password goes into a secret, and never into the draft", async () => {
  const dialog = page.getByRole("dialog");
  const store = async (value: string) => {
    for (const label of ["Value", "Confirm value"])
      await dialog.getByLabel(label, { exact: true }).fill(value);
    await dialog.getByRole("button", { name: "Store secret" }).click();
    await expect(dialog).toHaveCount(0);
  };
  await page.getByRole("link", { name: "Edit pair data" }).click();
  await expect(page.getByLabel("Name", { exact: true }).first()).not.toBeEditable();
  const parameters = page.getByLabel("Parameters for both nodes");
  await parameters.fill(`${await parameters.inputValue()}\npasswd=hunter2`);
  await addToDraft(page);
  await expect(page.getByText("The fleet file cannot contain passwd.")).toBeVisible();
  await page.getByRole("button", { name: "Use a secret in Parameters for both nodes" }).click();
  await dialog.getByLabel("Secret name").fill("bmc");
  await store("hunter2");
  await expect(page.getByText("Secret bmc is set.")).toBeVisible();
  await addToDraft(page);
  await expect(diff()).toContainText("{secret:bmc}");
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain("hunter2");

  await page.goto("/settings?page=secrets");
  const row = page.getByRole("row", { name: /^bmc data not deployed/ });
  await row.getByRole("button", { name: "Replace value" }).click();
  await store("hunter3");
  await expect(row.getByRole("cell", { name: "2", exact: true })).toBeVisible();
  await row.getByRole("button", { name: "Remove" }).click();
  await dialog.getByRole("button", { name: "Remove" }).click();
  await expect(dialog).toHaveCount(0);
  await expect(row).toHaveCount(0);
});

test("New service refuses a taken address, and shows the plan for a free one", async ({ browser }) => {
  const own = await signIn(browser, problems);
  await own.goto("/services/new");
  for (const name of ["web-1", "web-2", "web-3"]) await own.getByRole("checkbox", { name }).check();
  const propose = async (address: string) => {
    await own.getByLabel("Which address?").fill(address);
    await own.getByRole("button", { name: "Show the plan" }).click();
  };
  await propose("10.77.0.50");
  await expect(own.getByText("10.77.0.50 is already the address of group sql")).toBeVisible();
  await propose("10.77.0.101");
  await expect(own.getByRole("group", { name: "Cluster web" })).toContainText("10.77.0.101/24");
  await expect(own.locator("main")).toContainText("Ready to apply: ");
  await own.context().close();
});

test("New service shows what each host answers for a URL, before the plan", async ({ browser }) => {
  const own = await signIn(browser, problems);
  await own.goto("/services/new");
  for (const name of ["web-1", "web-2", "web-3"]) await own.getByRole("checkbox", { name }).check();
  await own.getByLabel("Which address?").fill("10.77.0.101");
  const tryUrl = async (url: string, text: string) => {
    await own.getByLabel("Which URL?").fill(url);
    await own.getByRole("button", { name: "Try the URL" }).click();
    await expect(own.getByText(text)).toBeVisible();
  };
  await tryUrl("admin:secret@shop.example.org", "Remove the user name and password");
  await tryUrl("shop.example.org/stopped", "web-3: http://shop.example.org/stopped returns status 502");
  // This cluster's rules serve an IPv4 and an IPv6 address.
  await tryUrl("shop.example.org", "this URL gets no rule or probe of its own");
  await own.getByRole("button", { name: "Show the plan" }).click();
  await expect(own.locator("main")).toContainText("Ready to apply: ");
  await expect(own.getByRole("group", { name: "Cluster web" })).toContainText("10.77.0.101/24");
  await own.context().close();
});

test("signing out asks about the draft, and leaves none in the browser", async ({ browser }) => {
  // A request that is under way during the sign-out fails, which is no fault of the page.
  const own = await signIn(browser, []);
  await own.goto("/services/wlbs/edit?what=weights&cluster=web&name=http");
  await own.getByLabel("Weight of web-1").fill("100");
  await addToDraft(own);
  await expect(own.getByRole("list", { name: "Changes in your draft" })).toBeVisible();
  const stored = async (): Promise<string> => JSON.stringify((await own.context().storageState()).origins);
  const signOut = async (answer: "accept" | "dismiss"): Promise<void> => {
    own.once("dialog", (dialog) => void dialog[answer]());
    await own.getByRole("button", { name: /^Account/ }).click();
    await own.getByRole("menuitem", { name: "Sign out" }).click();
  };
  await signOut("dismiss");
  expect(await stored()).toContain("web-1: 100");
  await signOut("accept");
  await expect(own).toHaveURL(/\/sign-in/);
  expect(await stored()).not.toContain("web-1");
  await own.context().close();
});
