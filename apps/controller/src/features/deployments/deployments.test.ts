/** Refusals, halts and retries of plans and deployments. */

import type { DeploymentView } from "@bulkhead/api";
import { fleetJsonSchema } from "@bulkhead/spec";
import { beforeAll, describe, expect, it } from "vitest";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { must, type Outputs } from "../../testing/rig.ts";
import { mscsStatus, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { planHash } from "./planning/make-plan.ts";

const story = startStory();
beforeAll(() => story.joinAll(), 60_000);

it("serves the fleet file's JSON Schema without a sign-in", async () => {
  const response = await fetch(`${story.rig.controller.url}/schema/fleet.json`);
  expect(await response.json()).toEqual(fleetJsonSchema());
});

describe("plans that break the wall", () => {
  it("are refused with R1, stored and audited, and cannot be applied", async () => {
    const yaml = fleetYaml({ nodes: ["db-1", "web-2"] });
    const plan = await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml });
    expect(plan.data.report.plan).toBeNull();
    const line = yaml.split("\n").findIndex((text) => text.includes("nodes:")) + 1;
    expect(plan.data.report.refusals.filter(({ severity }) => severity === "error")).toMatchObject([
      { rule: "R1", line, conflict: { subject: { name: "web-2" } } },
    ]);
    const applied = await story.rig.mutate("deployments.start", {
      planId: plan.data.id,
      hash: plan.data.hash,
    });
    expect(applied.status).toBe(409);
    expect(applied.refusals.map(({ rule }) => rule)).toContain("R1");
    expect((await story.auditOf("plan.create"))[0]).toMatchObject({
      outcome: "refused",
      detail: { rules: expect.arrayContaining(["R1"]) },
    });
    expect((await story.auditOf("deployment.apply"))[0]).toMatchObject({ outcome: "refused" });
  });

  it("are refused with R4", async () => {
    const plan = await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", {
      yaml: fleetYaml({ groupIp: "10.77.0.100" }),
    });
    expect(plan.data.report.refusals.map(({ rule }) => rule)).toContain("R4");
  });

  it("report line and column if they cannot be parsed", async () => {
    const plan = await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", {
      yaml: "version: 1\nwlbs: 5\n",
    });
    expect(plan.data.problems[0]).toMatchObject({ line: 2, column: 7 });
    const applied = await story.rig.mutate("deployments.start", {
      planId: plan.data.id,
      hash: plan.data.hash,
    });
    expect(applied.refusals.map(({ rule }) => rule)).toEqual(["B-plan-unreadable"]);
  });
});

describe("a deployment", () => {
  it("requires the plan's hash", async () => {
    const plan = await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml: fleetYaml() });
    const applied = await story.rig.mutate("deployments.start", {
      planId: plan.data.id,
      hash: "0".repeat(64),
    });
    expect(applied.refusals.map(({ rule }) => rule)).toEqual(["B-plan-hash"]);
  });

  it("halts a WLBS cluster when its canary refuses, while the pair continues", async () => {
    await story.agent("web-3").disconnect();
    story.agent("web-1").refuseWith = {
      rule: "R3",
      severity: "error",
      objects: [],
      message: "m",
      reason: "r",
      cure: "c",
    };
    for (const name of ["db-1", "db-2"]) story.agent(name).status = mscsStatus(name);
    const ended = await story.rig.deploy(fleetYaml());
    expect(ended.state).toBe("refused");
    expect(ended.why).toContain("web-1 refused its policy (R3");
    const states = Object.fromEntries(ended.nodes.map(({ node, state }) => [node, state]));
    expect(states).toEqual({
      "web-1": "refused",
      "web-2": "waiting",
      "web-3": "waiting",
      "db-1": "accepted",
      "db-2": "accepted",
      "witness-1": "accepted",
    });
    expect(story.agent("web-2").bundles).toEqual([]);
  });

  it("that was halted is not pushed to a host that connects", async () => {
    story.agent("web-3").connect();
    await eventually(() => must(story.agent("web-3").isWelcome, "web-3 is back"));
    await eventually(async () =>
      must(
        (await story.snapshot()).nodes.every(({ online }) => online),
        "all online",
      ),
    );
    expect(story.agent("web-3").bundles).toEqual([]);
  });

  it("is retried with new generations for the nodes that lag behind", async () => {
    story.agent("web-1").refuseWith = null;
    for (const name of ["web-1", "web-2", "web-3"])
      story.agent(name).status = wlbsStatus({ isDefaultHost: name === "web-1" });
    const ended = await story.rig.deploy(fleetYaml());
    expect(ended).toMatchObject({ state: "done", why: null });
    expect(ended.nodes.map(({ node, generation }) => `${node} ${generation}`).sort()).toEqual([
      "web-1 2",
      "web-2 2",
      "web-3 2",
    ]);
    const keys = ["web-1", "web-2", "web-3"].map(
      (name) => story.agent(name).secrets.at(-1)?.heartbeatKeys?.[0]?.key,
    );
    expect(new Set(keys).size).toBe(1);
    expect(keys[0]).toMatch(/^[A-Za-z0-9+/]{43}=$/);
    expect(story.agent("db-1").secrets.at(-1)?.corosyncAuthkey).toBe(
      story.agent("db-2").secrets.at(-1)?.corosyncAuthkey,
    );
    // The witness gets only the certificate with which it authenticates to the pair.
    expect(Object.keys(story.agent("witness-1").secrets.at(-1) ?? {})).toEqual(["witnessTls"]);
  });

  it("uses a hash that a viewer cannot compute from the plan and a guessed password", async () => {
    const create = () =>
      story.rig.mutate<{ id: string; hash: string }>("plans.create", {
        yaml: fleetYaml({ groupIp: "10.77.0.58" }),
      });
    const [{ data }, again] = [await create(), await create()];
    const row = await story.store(({ plans }) => plans.get(data.id));
    expect(again.data.hash).toBe(data.hash);
    expect(data.hash).not.toBe(planHash(row!.report.plan!));
  });

  it("of a plan that an earlier version worded differently is accepted", async () => {
    const made = await story.rig.mutate<{ id: string }>("plans.create", {
      yaml: fleetYaml({ groupIp: "10.77.0.59" }),
    });
    const request = await story.store(async ({ plans }) => {
      const row = (await plans.get(made.data.id))!;
      for (const change of row.report.plan!.changes) change.lines = ["lorem"];
      const [planId, hash] = [crypto.randomUUID(), planHash(row.report.plan!)];
      expect(hash).not.toBe(row.hash);
      await plans.create({ ...row, id: planId, hash });
      return { planId, hash, confirm: true };
    });
    const started = await story.rig.mutate<{ id: string }>("deployments.start", request);
    expect(started.refusals).toEqual([]);
    expect(await story.rig.ended(started.data.id)).toMatchObject({ state: "done" });
  });

  it("of a stale plan is refused, so that two admins do not overwrite each other", async () => {
    const mine = await story.rig.mutate<Outputs["plans"]["create"]>("plans.create", {
      yaml: fleetYaml({ webHosts: ["web-1", "web-2"] }),
    });
    await story.rig.deploy(fleetYaml({ groupIp: "10.77.0.51" }));
    const applied = await story.rig.mutate("deployments.start", {
      planId: mine.data.id,
      hash: mine.data.hash,
    });
    expect(applied.status).toBe(409);
    expect(applied.refusals.map(({ rule }) => rule)).toEqual(["B-stale-plan"]);
    expect(
      (await story.rig.query<Outputs["plans"]["get"]>("plans.get", { id: mine.data.id })).data.stale,
    ).toBe(true);
  });

  it("succeeds for only one of two simultaneous requests", async () => {
    const plans = await Promise.all(
      ["10.77.0.52", "10.77.0.53"].map((groupIp) =>
        story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml: fleetYaml({ groupIp }) }),
      ),
    );
    const results = await Promise.all(
      plans.map(({ data }) =>
        story.rig.mutate<DeploymentView>("deployments.start", {
          planId: data.id,
          hash: data.hash,
          confirm: true,
        }),
      ),
    );
    expect(results.map(({ status }) => status).sort()).toEqual([200, 409]);
    const made = results.find(({ status }) => status === 200);
    expect((await story.rig.ended(made?.data.id ?? "")).state).toBe("done");
  });

  it("reaches an offline host as soon as it connects", async () => {
    const web2 = story.agent("web-2");
    await web2.disconnect();
    const ended = await story.rig.deploy(fleetYaml());
    expect(ended.state).toBe("done");
    expect(ended.why).toContain("web-2 was not connected");
    web2.connect();
    await eventually(async () => {
      const { data } = await story.rig.query<DeploymentView>("deployments.get", { id: ended.id });
      expect(data.nodes.find(({ node }) => node === "web-2")?.state).toBe("accepted");
    });
    const { nodes } = await story.snapshot();
    const generation = nodes.find(({ name }) => name === "web-2")?.generation;
    expect(generation?.applied).toBe(generation?.desired);
  });
});
