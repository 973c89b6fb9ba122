/**
 * For each fault, the overview, the cluster's page, the service's page, the incident and the command line show the same state and
 * duration. Where Bulkhead can undo the fault, the test does so with buttons alone.
 */
import { expect, type Page, test } from "@playwright/test";
import { groupOwner, hasBroker, webHosts } from "../src/fleet.ts";
import { resetLab } from "../src/reset.ts";
import { bulkhead, lab, tiers, until } from "../src/system.ts";
import { startClient } from "../src/truth/observers.ts";
import { blockPort, unblock, waitUntilChecked } from "../src/truth/path-faults.ts";
import { shell, systemctl } from "../src/truth/scenarios.ts";
import {
  allServices,
  cellsOf,
  duration,
  expectOneOutage,
  expectOneState,
  incidentOf,
  servicePath,
  waitForState,
} from "./one-state.ts";
import { hasLab, inLab, signIn } from "./session.ts";

test.describe.configure({ timeout: 300_000 });
test.skip(!hasLab || !tiers.includes("back"), "needs the whole lab");

const pairNodes = ["db-1", "db-2"];
let page: Page;
const problems: string[] = [];

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
});

test.beforeEach(resetLab);

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await page.context().close();
});

async function allUp(): Promise<void> {
  for (const { id } of await allServices()) await waitForState(id, ({ state }) => state === "up");
}

async function command(...args: string[]): Promise<void> {
  expect(await bulkhead(...args)).toMatchObject({ code: 0 });
}

/** Waits for the state, and compares it everywhere. `place` is where the incident is; a state that an admin chose has none. */
async function expectState(id: string, state: string, place: string | null) {
  // A failover passes through other states, and a lost host first fails its share of the clients.
  const service = await waitForState(
    id,
    (one) => one.state === state && one.affectsClients === (state === "down"),
  );
  const incident = place === null ? null : await incidentOf(place, service.since);
  await expectOneState(page, service, incident);
}

async function expectOutage(id: string, place: string) {
  const { lastOutage } = await waitForState(
    id,
    ({ affectsClients, state }) => !affectsClients && state !== "unknown",
  );
  return await expectOneOutage(page, id, await incidentOf(place, lastOutage?.startedAt ?? Date.now()));
}

/** Presses the button on the service's page, confirms the dialog, and waits until every service is up. */
async function repair(id: string, button: string, confirm = button): Promise<void> {
  await page.goto(servicePath(id));
  await page.getByRole("button", { name: button, exact: true }).click();
  await page.getByRole("dialog").getByRole("button", { name: confirm, exact: true }).click();
  await expect(page.locator(`[data-service="${id}"]`)).toContainText(/^Up for/, { timeout: 120_000 });
  await allUp();
}

test("no history includes the time before its service first worked", async () => {
  await page.goto("/");
  const table = page.getByRole("table", { name: "Services" });
  await expect(table).toContainText("%");
  await expect(table).not.toContainText(/\d [hd] unknown/);
  for (const { id } of await allServices()) {
    const { periods } = JSON.parse((await bulkhead("availability", id, "--json")).stdout) as {
      periods: { state: string }[];
    };
    expect(periods[0]?.state, id).toMatch(/^(up|degraded)$/);
  }
});

test("every web server is stopped, and two clicks repair them", inLab, async () => {
  await systemctl(webHosts, "stop", "nginx");
  try {
    await expectState("web/http", "down", "web");
    await page.goto("/");
    const cards = page.getByRole("region", { name: "Problems" });
    await expect(cards.getByRole("figure")).toContainText(/Stopped .*(nginx|web server)/);
    await cards.getByRole("button", { name: "Restart nginx.service" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Restart", exact: true }).click();
    await expect(page.getByRole("dialog").getByRole("alert")).toHaveCount(webHosts.length, {
      timeout: 60_000,
    });
    await allUp();
    await page.getByRole("link", { name: "View in audit log" }).click();
    await expect(page.getByRole("main")).toContainText("Ada Admin restarted nginx.service on web-2");
  } finally {
    await systemctl(webHosts, "start", "nginx");
  }
  await expectOutage("web/http", "web");
});

test("a group is offline, and a button brings it online", async () => {
  await command("mscs", "offline", "data:queue", "--yes");
  await expectState("data/queue", "off", null);
  await repair("data/queue", "Bring data/queue online", "Bring online");
});

test("every host is stopped, and a button starts them", async () => {
  await command("wlbs", "stop", "web", "--yes");
  await expectState("web/http", "off", null);
  await repair("web/http", "Start all hosts");
});

test("a rule is disabled, and a button enables it", async () => {
  await command("wlbs", "disable", "web", "all:80", "--yes");
  await expectState("web/http", "off", null);
  await repair("web/http", "Enable web/http", "Enable rule on all hosts");
});

test("a pair is in maintenance mode, and a button ends it", async () => {
  await command("mscs", "maintenance", "data", "on");
  await expectState("data/sql", "unknown", null);
  await repair("data/sql", "Exit maintenance mode");
});

test("a host loses power", async () => {
  await lab({ verb: "kill", node: "web-3" });
  await expectState("web/http", "degraded", "web");
});

test("the database's node loses power, and the outage is as long as a client's", async () => {
  const node = await until("sql to have an owner", () => groupOwner("sql"));
  const stopClient = await startClient(["sql"]);
  const killedAt = Date.now();
  await lab({ verb: "kill", node });
  await waitForState("data/sql", ({ lastOutage }) => (lastOutage?.endedAt ?? 0) > killedAt);
  // Fencing reboots the node, so the state with only one node is too brief to compare.
  await allUp();
  await expectState("data/sql", "up", null);
  const { from, to } = await expectOutage("data/sql", "data");
  await page.goto("/services/mscs?cluster=data&view=history");
  const failovers = page.getByRole("table", { name: "Failovers of data" });
  await expect(cellsOf(failovers, /sql/).nth(3)).toHaveText(duration(to - from));
  const { stdout } = await bulkhead("mscs", "history", "data", "--group", "sql");
  expect(stdout.split("\n")[1]).toContain(` ${duration(to - from)} `);

  const { sql = [] } = await stopClient();
  const served = sql.filter(({ result }) => result === "served").map(({ doneAt }) => doneAt);
  const middle = (from + to) / 2;
  const offsets = [
    from - Math.max(...served.filter((at) => at < middle)),
    to - Math.min(...served.filter((at) => at > middle)),
  ];
  console.log(
    `outage of ${to - from} ms; its start and end differ from the client's by ${offsets.join(" and ")} ms`,
  );
  for (const ms of offsets) expect(Math.abs(ms)).toBeLessThan(2_000);
});

test("a group starts on neither node, and a button starts it again", async () => {
  test.skip(!(await hasBroker()), "needs Mosquitto");
  const node = await until("queue to have an owner", () => groupOwner("queue"));
  await shell(pairNodes, "mount --bind /bin/false /usr/sbin/mosquitto");
  try {
    await lab({ verb: "kill-process", node, name: "mosquitto" });
    await waitForState("data/queue", ({ reason }) => reason.includes("either node"));
    await expectState("data/queue", "down", "data");
  } finally {
    await shell(pairNodes, "umount -l /usr/sbin/mosquitto");
  }
  await repair("data/queue", "Clear the failures of data/queue", "Clear failures");
  await expectOutage("data/queue", "data");
});

test("a firewall blocks the database, which only outside checks notice, and the site that uses it is down too", async () => {
  await waitUntilChecked("data/sql");
  await blockPort(pairNodes, 5432);
  try {
    await expectState("data/sql", "down", "data");
    await expectState("web/http", "down", null);
  } finally {
    await unblock(pairNodes);
  }
  await expectOutage("data/sql", "data");
});

test("every agent of a pair is silent, and only the outside checks show that it serves", async () => {
  await systemctl(pairNodes, "stop", "bulkhead-agent");
  try {
    await waitForState("data/sql", ({ reason }) =>
      reason.startsWith("the outside checks pass; neither node"),
    );
    await expectState("data/sql", "degraded", "data");
  } finally {
    await systemctl(pairNodes, "start", "bulkhead-agent");
  }
});
