/** For faults on fake agents, the first screen names the root cause once, with its action, and the other pages agree. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, type Page, test } from "@playwright/test";
import { mutate, query } from "../src/system.ts";
import { clippedContent } from "./clipping.ts";
import { reportFault } from "./fake-fleet.ts";
import { nodeRow, serviceRow } from "./rows.ts";
import { hasLab, signIn } from "./session.ts";

test.skip(hasLab, "needs the fake agents");

interface Expected {
  cause: RegExp;
  action?: string;
  /** A name and its state. */
  service: [string, string];
  machine: [string, string];
}

/** The faults are defined in the controller's `testing/fake-faults.ts`. */
const faults: Record<string, Expected> = {
  "all-servers-stopped": {
    cause: /nginx.service (fails|is)/,
    action: "Restart nginx.service",
    service: ["web/http", "Down"],
    machine: ["web-2", "Failing"],
  },
  "one-server-stopped": {
    cause: /nginx.service (fails|is)/,
    action: "Restart nginx.service on web-2",
    service: ["web/http", "Degraded"],
    machine: ["web-2", "Failing"],
  },
  "host-lost": {
    cause: /web-3 is lost/,
    service: ["web/http", "Degraded"],
    machine: ["web-3", "Unreachable"],
  },
  "host-stopped": {
    cause: /web-2 is stopped/,
    action: "Start web-2",
    service: ["web/http", "Up"],
    machine: ["web-2", "In maintenance"],
  },
  "failed-over": {
    cause: /db-1 is down/,
    service: ["data/sql", "Degraded"],
    machine: ["db-1", "Unreachable"],
  },
  "failing-over": {
    cause: /data\/sql is failing over to db-2, because db-1 failed/,
    service: ["data/sql", "Down"],
    machine: ["db-1", "Unreachable"],
  },
  "not-fenced": {
    cause: /db-1 is lost: it must be fenced/,
    action: "Confirm that db-1 is off",
    service: ["data/sql", "Down"],
    machine: ["db-1", "Unreachable"],
  },
  "group-failed": {
    cause: /data\/queue is down: .*broker/,
    action: "Clear the failures of data/queue",
    service: ["data/queue", "Down"],
    machine: ["db-1", "Serving"],
  },
  "witness-lost": {
    cause: /witness-1 is not/,
    service: ["data/sql", "Up"],
    machine: ["witness-1", "Unreachable"],
  },
  "disk-full": { cause: /db-2 has no space left/, service: ["data/sql", "Up"], machine: ["db-2", "Failing"] },
  "maintenance-mode": {
    cause: /pair is in maintenance/,
    action: "Exit maintenance mode",
    service: ["data/sql", "Unknown"],
    machine: ["db-1", "Serving"],
  },
};

let page: Page;
const problems: string[] = [];
const whole = { ratio: 1 };

const header = () => page.getByRole("region", { name: "Fleet state" });
const cards = () => page.getByRole("region", { name: "Problems" }).locator(":scope > *");
const dialog = () => page.getByRole("dialog");

async function follow(name: string, heading = name): Promise<void> {
  await page
    .getByRole("link", { name: new RegExp(`^${name}( (needs|warning|state)|$)`) })
    .first()
    .click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText(heading);
}

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
});

test.afterEach(async () => {
  await reportFault("none");
  await follow("Overview");
  await expect(header()).toContainText("All services are up");
  expect(problems).toEqual([]);
});

test.afterAll(() => page.context().close());

for (const [
  fault,
  {
    cause,
    action,
    service: [id, state],
    machine: [node, nodeState],
  },
] of Object.entries(faults))
  test(`${fault}: one card on the first screen, and one state on every page`, async () => {
    const machine = page.locator(`[data-machine="${node}"] [data-role]`);
    await reportFault(fault);
    await expect(serviceRow(page, id).locator("[data-role]")).toHaveText(state);
    await expect(machine).toHaveText(nodeState);
    await expect(cards()).toHaveText([cause]);
    await expect(cards()).toBeInViewport(whole);
    await expect(page.getByRole("main").getByText(cause).filter({ visible: true })).toHaveCount(1);
    if (action) await expect(cards().getByRole("button", { name: action, exact: true })).toBeEnabled();
    for (const name of ["Front tier", "The wall", "Back tier"])
      await expect(page.getByRole("region", { name })).toBeInViewport(whole);
    await expect(header().locator("[data-role]")).not.toHaveAttribute("data-role", "ok");
    await expect(page).toHaveTitle(/(down|problem) · /);

    await follow("Machines");
    await expect(machine).toHaveText(nodeState);
    await follow("Services");
    await expect(nodeRow(page, id).getByRole("cell").nth(1)).toHaveText(state);
    for (const [link, heading] of [
      [id, id],
      ["Diagnostics", id.split("/")[0]],
    ] as const) {
      await follow(link, heading);
      await expect(page.locator(`[data-service="${id}"] [data-role]`)).toHaveText(state);
      await expect(cards()).toHaveText([cause]);
      await expect(machine.filter({ hasNotText: nodeState })).toHaveCount(0);
    }
  });

test("a dialog names the service by its ID, and lists each warning once", async () => {
  await reportFault("failed-over");
  await expect(cards()).toHaveText([/db-1 is down/]);
  await page.goto("/services/mscs?cluster=data&view=nodes");
  await page.getByRole("button", { name: "Actions for node db-2" }).click();
  await page.getByRole("menuitem", { name: "Pause and drain" }).click();
  await expect(dialog()).toContainText("This stops data/sql");
  await expect(dialog().getByRole("region", { name: "Expected effect" })).toContainText("data/sql");
  await expect(dialog().getByText("Clients of web/http are affected too")).toHaveCount(1);
  await expect(dialog()).not.toContainText(/(?<!data\/)(sql|queue)/);
  await page.keyboard.press("Escape");
});

test("a silenced machine is still shown as serving", async () => {
  const machine = page.locator('[data-machine="web-2"] [data-role]');
  await mutate("work.begin", { name: "web-2", reason: "New switch", forMs: 600_000 });
  await expect(machine).toHaveText("Serving, silenced");
  await follow("Machines");
  await expect(machine).toHaveText("Serving, silenced");
  await mutate("work.end", { name: "web-2" });
  await expect(machine).toHaveText("Serving");
});

test("a silenced machine that is off says so, also on a phone", async () => {
  const size = page.viewportSize() ?? { width: 1440, height: 900 };
  await mutate("work.begin", { name: "web-3", reason: "New disk", forMs: 600_000 });
  await reportFault("host-lost");
  await expect(page.locator('[data-machine="web-3"] [data-role]')).toHaveText("Unreachable, silenced");
  for (const width of [390, 1280]) {
    await page.setViewportSize({ ...size, width });
    expect(await clippedContent(page)).toEqual([]);
  }
  await page.setViewportSize(size);
  await mutate("work.end", { name: "web-3" });
});

test("a contact point is untested, then failing with the reason, and ready once a test arrives", async () => {
  test.slow();
  let status = 503;
  const server = createServer((_, response) => response.writeHead(status).end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const settings = { to: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  // The open incidents of earlier tests would be sent to it at once.
  await expect
    .poll(
      async () =>
        (await query<{ endedAt: number | null }[]>("incidents.list", {})).every(({ endedAt }) => endedAt),
      { timeout: 50_000 },
    )
    .toBe(true);
  await mutate("alerts.setContact", { name: "night", kind: "webhook", settings });
  await page.goto("/settings?page=contacts");
  const row = nodeRow(page, "night");
  await expect(row.locator("[data-role]")).toHaveText("Untested");
  await row.getByRole("button", { name: "Send test" }).click();
  await expect(page.getByText("The test message to night was not delivered")).toBeVisible();
  await page.reload();
  await expect(row).toContainText(/Failing.*it answered 503/);
  status = 200;
  await row.getByRole("button", { name: "Send test" }).click();
  await expect(row.locator("[data-role]")).toHaveText("Ready");
  await mutate("alerts.removeContact", { name: "night" });
  server.close();
});

test("a deployment that was rolled back says what happened to each host", async () => {
  const { yaml } = await query<{ yaml: string }>("intent.current");
  const plan = await mutate<{ id: string; hash: string }>("plans.create", {
    yaml: yaml.replace("/healthz", "/nope"),
  });
  const { id } = await mutate<{ id: string }>("deployments.start", {
    planId: plan.id,
    hash: plan.hash,
    confirm: true,
  });
  await page.goto(`/changes?id=${id}`);
  const nodes = page.locator("section", { has: page.getByRole("heading", { name: "Nodes" }) });
  await expect(nodes.getByRole("listitem")).toHaveText(
    [/web-1Rolled back/, /web-2Not changed/, /web-3Not changed/],
    { timeout: 50_000 },
  );
  await expect(nodes).toContainText("1 rolled back, 2 not changed");
  await expect
    .poll(() => query("deployments.get", { id }), { timeout: 50_000 })
    .toMatchObject({ state: "failed" });
});

test.describe("with PgBouncer, and without units", () => {
  let original = "";

  async function deploy(yaml: string): Promise<void> {
    const plan = await mutate<{ id: string; hash: string }>("plans.create", { yaml });
    const { id } = await mutate<{ id: string }>("deployments.start", {
      planId: plan.id,
      hash: plan.hash,
      confirm: true,
    });
    await expect
      .poll(() => query("deployments.get", { id }), { timeout: 50_000 })
      .toMatchObject({ state: "done" });
  }

  test.beforeAll(async () => {
    original = (await query<{ yaml: string }>("intent.current")).yaml;
    await deploy(original.replaceAll("unit: nginx.service, ", "").replace("uses:", "pgbouncer: true, uses:"));
  });

  test.afterAll(() => deploy(original));

  for (const fault of ["default-server-stopped", "all-servers-stopped"])
    test(`${fault}: two port rules share one card`, async () => {
      await reportFault(fault);
      await expect(cards()).toHaveText([/web\/http.*web\/admin|web\/admin.*web\/http/]);
    });

  test("a move disconnects only the direct clients", async () => {
    await follow("data/sql");
    await page.getByRole("button", { name: "Move group to db-2" }).click();
    await expect(dialog()).toHaveAccessibleName("Move data/sql to db-2");
    await expect(dialog()).toContainText("Clients of web/http stay connected to PgBouncer");
    await expect(dialog()).toContainText("Clients that connect to 10.77.0.50 directly must reconnect.");
    await expect(dialog()).not.toContainText("disconnected");
    await page.keyboard.press("Escape");
  });

  test("the doctor's note adds the unit to both port rules", async () => {
    await follow("Readiness");
    await page.getByText("A port rule does not name its server").click();
    await page.getByRole("button", { name: "Add nginx.service to the fleet file" }).click();
    await dialog().getByRole("button", { name: "Add to draft" }).click();
    await expect(dialog()).toHaveCount(0);
    await page.getByRole("button", { name: "Plan", exact: true }).click();
    for (const id of ["web/http", "web/admin"])
      await expect(page.getByText(new RegExp(`^${id}: .*unit.* to nginx.service`))).toBeVisible();
    await page.getByRole("button", { name: "Discard changes" }).click();
  });
});
