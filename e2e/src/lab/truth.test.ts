/** What Bulkhead reports must match what a real client experiences. `npm run bench:truth` runs the same scenarios at random. */
import { setTimeout as delay } from "node:timers/promises";
import { randomFrom } from "@bulkhead/testkit/random";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { owner, snapshot, steadyTraffic } from "../fleet.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, lab, tiers, until } from "../system.ts";
import { scenarioNamed } from "../truth/catalog.ts";
import { judge, roundText } from "../truth/judge.ts";
import { addContacts, type Contacts, type Notification, waitForNoIncident } from "../truth/observers.ts";
import { type Recording, runRound } from "../truth/round.ts";
import { type Scenario, shell } from "../truth/scenarios.ts";

const statesOf = ({ samples }: Recording, service: string): string[] =>
  samples.flatMap(({ services }) =>
    services.filter(({ name }) => name === service).map(({ state }) => state),
  );

const failuresOf = ({ services }: Recording) =>
  services.flatMap(({ attempts }) => attempts).filter(({ result }) => result !== "served");

/** Pauses each host's agent for a second, after its offset in ms. */
async function stallAgents(offsets: Record<string, number>): Promise<void> {
  const start = Date.now() + 1000;
  const script = (offset: number) => `pid=$(systemctl show -P MainPID bulkhead-agent)
    while [ $(date +%s%3N) -lt ${start + offset} ]; do sleep 0.01; done
    kill -STOP $pid; sleep 1; kill -CONT $pid`;
  await Promise.all(Object.entries(offsets).map(([node, offset]) => shell([node], script(offset))));
}

describe.skipIf(!tiers.includes("front"))("reports against a client's record", () => {
  const hasPair = tiers.includes("back");
  let contacts: Contacts;

  /** Runs a scenario, and asserts that it misses no goal of the benchmark, other than for speed. */
  async function run(scenario: Scenario) {
    if (scenario.kind !== "harmful") await waitForNoIncident();
    const recording = await runRound(scenario, randomFrom(1), contacts);
    const verdict = judge(recording);
    console.log(roundText(recording, verdict));
    expect(verdict.misses.filter(({ measure }) => measure !== "harm").map(({ text }) => text)).toEqual([]);
    return { ...recording, ...verdict };
  }

  beforeAll(async () => {
    contacts = await addContacts();
  });
  beforeEach(async () => {
    await resetLab();
    await steadyTraffic("stop");
    contacts.received.length = 0;
  });
  afterAll(() => contacts.close());

  it("shows a disabled rule as off, and notifies no contact point", { tags: "long" }, async () => {
    const round = await run(scenarioNamed("rule-disabled"));
    expect(round.outages).toBe(1);
    expect(statesOf(round, "http")).toContain("off");
    expect(round.status?.stdout).toMatch(/port 80.*\boff\b/);
    expect(round.status?.code).toBe(3);
  });

  it("notifies no contact point when a drained host reboots", { tags: "long" }, async () => {
    let text = "";
    const reboot = scenarioNamed("drained-reboot");
    const round = await run({
      ...reboot,
      run: (steps) =>
        reboot.run({
          ...steps,
          async hold() {
            await steps.hold();
            text = (await bulkhead("wlbs", "query", "web")).stdout;
          },
        }),
    });
    expect(failuresOf(round)).toEqual([]);
    expect(round.notifications).toEqual([]);
    expect(text).toMatch(/web-\d.* stopped/);
    expect(text).not.toMatch(/\b\d+ d\b/);
  });

  it.skipIf(!hasPair)(
    "deploys a group without resources, and keeps the others serving",
    { tags: "long" },
    async () => {
      const round = await run(scenarioNamed("empty-group"));
      expect(round.deployment?.stdout).toMatch(/: done/);
      expect(failuresOf(round)).toEqual([]);
    },
  );

  it("notifies an errors-only contact point while no host has a web server", async () => {
    const round = await run(scenarioNamed("nginx-all"));
    expect(round.outages).toBe(2);
    for (const service of ["http", "admin"]) expect(statesOf(round, service)).toContain("down");
    expect(round.status?.code).toBe(6);
    const page = round.notifications.find(({ contact }) => contact === "errors");
    expect(page?.title).toMatch(/down/);
    expect(page?.at).toBeLessThan(Math.max(...failuresOf(round).map(({ at }) => at)));
  });

  it.each([
    ["two hosts stall", () => stallAgents({ "web-1": 0, "web-3": 250 })],
    ["the default host loses power", () => lab({ verb: "kill", node: "web-1" })],
  ])("reports no split when %s", { tags: "long" }, async (_, inject) => {
    const messages = new Set<string>();
    await inject();
    // Longer than the controller trusts a silent host's last report.
    for (const end = Date.now() + 6000; Date.now() < end; await delay(100))
      for (const { code, message } of (await snapshot()).problems)
        if (code === "two-coordinators") messages.add(message);
    expect([...messages]).toEqual([]);
  });

  it("rolls back a wrong probe path after the first host", async () => {
    const round = await run(scenarioNamed("wrong-probe-path"));
    expect(round.harm?.nodes).toHaveLength(1);
    expect(round.deployment?.stdout).toMatch(/stopped working on web-\d.*404/s);
    expect(failuresOf(round)).toEqual([]);
  });

  it.each(["wrong-first-probe", "wrong-port", "rename-wrong-probe", "split-wrong-probe"])(
    "rolls back %s before any client fails, and reports no outage",
    { tags: "long" },
    async (name) => {
      const round = await run(scenarioNamed(name));
      expect(failuresOf(round)).toEqual([]);
      expect(round.services.flatMap(({ stored }) => stored)).toEqual([]);
      expect(round.notifications.filter(({ title }) => / is down/.test(title))).toEqual([]);
    },
  );

  it.each(["nginx-hung", "nginx-loopback"])(
    "shows both rules as down during %s",
    { tags: "long" },
    async (name) => {
      const round = await run(scenarioNamed(name));
      for (const service of ["http", "admin"]) expect(statesOf(round, service)).toContain("down");
    },
  );

  it.skipIf(!hasPair)("reports where a group runs after a failover", { tags: "long" }, async () => {
    const round = await run(scenarioNamed("node-power"));
    expect(statesOf(round, "sql")).toContain("down");
    const isResolution = ({ type, title }: Notification) => type === "incident.end" && /\bdb-\d/.test(title);
    const { title } = await until(
      "the resolution",
      async () => contacts.received.find(isResolution) ?? null,
      120_000,
    );
    expect(title).toMatch(new RegExp(`sql.* failed over to ${await owner()} .*interruption`));
  });
});
