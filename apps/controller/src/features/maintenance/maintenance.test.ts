/** A maintenance window silences the problems that it covers, and no others. */
import type { WlbsSnapshot } from "@bulkhead/api";
import { wlbsHostCondition } from "@bulkhead/api/conditions";
import { isAlert } from "@bulkhead/core/problems";
import { beforeAll, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import type { Outputs } from "../../testing/rig.ts";
import { wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { withMaintenanceWindows } from "../status/under-maintenance.ts";

const story = startStory();
const bulkhead = commandLine(story);
beforeAll(() => story.deployAll(), 60_000);

const work = (name: string) => ({ name, reason: "New disk", by: "Ada", beganAt: 0, until: 10 ** 12 });
const wrongOn = (fleet: Outputs["fleet"]["snapshot"]) =>
  fleet.problems
    .filter(isAlert)
    .map(({ message }) => message)
    .sort();

it("silences the node under maintenance, but not other nodes", async () => {
  const web2 = story.agent("web-2");
  const db2 = story.agent("db-2");
  await Promise.all([web2.disconnect(), db2.disconnect()]);
  await eventually(async () => expect(wrongOn(await story.snapshot()).join()).toMatch(/db-2.*web-2/));
  const fleet = await story.snapshot();
  const calm = withMaintenanceWindows(fleet, [work("web-2")]);
  const [cluster] = calm.wlbs as [WlbsSnapshot];
  expect(wrongOn(calm).join()).not.toContain("web-2");
  expect(wrongOn(calm).join()).toContain("db-2");
  const host = cluster.hosts.find(({ node }) => node === "web-2");
  expect(host && wlbsHostCondition(cluster, host, calm.at)).toMatchObject({
    role: "off",
    word: "Maintenance window",
  });
  expect(cluster.plannedWork?.reason).toMatch(/^New disk/);
  const both = withMaintenanceWindows(fleet, [work("web"), work("db-2")]);
  expect(wrongOn(both)).toEqual([]);
  expect(both.mscs.map(({ plannedWork }) => plannedWork?.name)).toEqual(["db-2"]);
  web2.connect();
  db2.connect();
});

it("a host that hears no other has no problem if they are stopped or in maintenance", async () => {
  const finding = {
    kind: "alone",
    severity: "warn" as const,
    text: "web-1 is alone.",
    cure: "",
    evidence: [],
    since: 1,
  };
  const alone = (fleet: Outputs["fleet"]["snapshot"]) =>
    fleet.problems.filter(({ code }) => code === "alone");
  const startedAt = Date.now();
  story.agent("web-1").status = wlbsStatus({ findings: [finding] });
  story.agent("web-2").status = wlbsStatus({ hostId: 2, state: "stopped" });
  story.agent("web-3").status = wlbsStatus({ hostId: 3, state: "suspended" });
  const summary = (fleet: Outputs["fleet"]["snapshot"]) => [
    fleet.wlbs[0]?.findings.length,
    fleet.wlbs[0]?.hosts.map(({ status }) => status?.state),
    alone(fleet),
  ];
  await eventually(async () =>
    expect(summary(await story.snapshot())).toEqual([1, ["converged", "stopped", "suspended"], []]),
  );
  story.agent("web-3").status = wlbsStatus({ hostId: 3, state: "converging", since: startedAt });
  const fleet = await eventually(async () => {
    const now = await story.snapshot();
    expect(alone(now).map(({ since }) => since >= startedAt)).toEqual([true]);
    return now;
  });
  expect(alone(withMaintenanceWindows(fleet, [work("web-2")])).map(isAlert)).toEqual([true]);
  expect(alone(withMaintenanceWindows(fleet, [work("web-3")])).map(isAlert)).toEqual([false]);
  story.reportHealthy();
});

it("a window survives a restart and can be ended early", async () => {
  const begun = await bulkhead(["silence", "WEB-2", "--for", "2h", "--reason", "New disk"]);
  expect(begun).toMatchObject({ code: 0, out: expect.stringContaining("Alerts for web-2 are silenced") });
  await story.rig.restart();
  expect((await bulkhead(["silence"])).out).toMatch(/web-2 .* local CLI +New disk/);
  expect((await bulkhead(["silence", "end", "web-2"])).code).toBe(0);
  expect((await bulkhead(["silence"])).out).toContain("No maintenance windows");
  expect((await story.auditOf("work.begin"))[0]).toMatchObject({ object: { name: "web-2" } });
});

it.each([
  [["web-9", "--for", "2h", "--reason", "x"], 1, /"web-9" was not found\. Choose one of: .*web-1/],
  [["web-1", "--for", "soon", "--reason", "x"], 2, /from 1m to 30d/],
  [["web-1", "--for", "2h"], 2, /--reason/],
  [["end", "web-1"], 1, /There are none/],
])("silence %j is refused with a fix", async (words, code, text) => {
  expect(await bulkhead(["silence", ...words])).toMatchObject({ code, err: expect.stringMatching(text) });
});
