/** After an older database is restored, the nodes' actual policies are respected, and the next deployment succeeds on the first try. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fleetYaml } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();

/** Backs up the database, deploys these ports, and restores the backup. */
async function restoreBefore(ports: readonly number[], away: readonly string[] = []): Promise<void> {
  const { rig } = story;
  const place = join(rig.dataDir, "postgres");
  await rig.restart(() => execFileSync("cp", ["-a", place, `${place}.backup`]));
  await everybodyBack();
  for (const port of ports) await rig.deploy(fleetYaml().replace("ports: 80", `ports: ${port}`));
  await rig.restart(() => {
    execFileSync("rm", ["-r", place]);
    execFileSync("mv", [`${place}.backup`, place]);
  });
  await everybodyBack(away);
}

async function everybodyBack(except: readonly string[] = []): Promise<void> {
  for (const [name, agent] of story.agents) {
    agent.baseUrl = story.rig.controller.url;
    await agent.disconnect();
    if (!except.includes(name)) agent.connect();
  }
  await eventually(async () => {
    const { nodes } = await story.snapshot();
    expect(nodes.filter(({ online }) => !online).map(({ name }) => name)).toEqual(except);
  });
}

it("releases a node that the new fleet file omits, even if the backup has no deployments", async () => {
  await story.joinAll();
  story.reportHealthy();
  await restoreBefore([80]);
  await eventually(async () =>
    expect((await story.snapshot()).nodes.filter(({ stray }) => stray)).toHaveLength(story.agents.size),
  );
  await story.rig.deploy(fleetYaml({ webHosts: ["web-1", "web-2"] }));
  expect(story.agent("web-3").bundles.at(-1)?.policy.service).toBe("none");
  expect((await story.snapshot()).nodes.flatMap(({ stray }) => stray ?? [])).toEqual([]);
});

it("reports the nodes as drifted, shows the differences, and plans and deploys the change", async () => {
  await story.deployAll();
  await restoreBefore([81, 82, 83, 84]);
  const { rig } = story;
  await eventually(async () => {
    const web = (await story.snapshot()).nodes.find(({ name }) => name === "web-1");
    expect(web?.stray?.generation).toBe(7);
    expect(web?.stray?.differences).toEqual(["web/http: ports change from 80 to 84"]);
  });
  const plan = await rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml: fleetYaml() });
  expect(plan.data.report.plan?.changes.map(({ node, lines }) => [node, lines])).toEqual(
    ["web-1", "web-2", "web-3"].map((node) => [node, ["web/http: ports change from 84 to 80"]]),
  );
  const yaml = fleetYaml({ groupIp: "10.77.0.51" });
  const { data: own } = await rig.mutate<Outputs["plans"]["create"]>("plans.create", {
    yaml,
    only: ["data"],
  });
  const started = await rig.mutate<{ id: string }>("deployments.start", {
    planId: own.id,
    hash: own.hash,
    confirm: true,
  });
  expect((await rig.ended(started.data.id)).state).toBe("done");
  expect(story.agent("web-1").bundles.at(-1)?.policy).toMatchObject({ wlbs: { rules: [{ startPort: 84 }] } });
  const { state, why, nodes } = await rig.deploy(fleetYaml());
  expect({ state, why }).toEqual({ state: "done", why: null });
  expect(nodes.find(({ node }) => node === "web-1")?.generation).toBe(9);
  expect((await story.snapshot()).nodes.flatMap(({ stray }) => stray ?? [])).toEqual([]);
});
