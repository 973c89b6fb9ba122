/** Progress and cancellation for each kind of job, on a real controller with simulated agents. */
import type { DeploymentView, JobView } from "@bulkhead/api";
import { beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml, withPowerWait } from "../../testing/fleet-file.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";
import {
  finishedJob,
  getJob,
  joinSpareNodes,
  keyHistory,
  newestJob,
  pausedDeployment,
  pausedRotation,
  pausedUpdate,
  startDeployment,
  updateCommands,
} from "./testing/paused-jobs.ts";

const story = startStory();
beforeAll(async () => {
  await joinSpareNodes(story);
  await story.deployAll();
}, 60_000);

const cancel = (id: string) => story.rig.mutate<JobView>("jobs.cancel", { id });
const steps = ({ steps: all }: JobView) => all.map(({ name, state }) => `${name}: ${state}`);
const withPort = (port: number, yaml = fleetYaml()) => yaml.replace("ports: 80", `ports: ${port}`);
const portOf = (name: string) => {
  const policy = story.agent(name).bundles.at(-1)?.policy;
  return policy?.service === "wlbs" ? policy.wlbs.rules[0]?.startPort : null;
};

async function userWith(role: string, clusters: string[] | null): Promise<Visitor> {
  const { data } = await story.rig.mutate<{ token: string }>("tokens.create", { name: role, role, clusters });
  return new Visitor(story, data.token);
}

describe("canceling a deployment", () => {
  it("sends nothing more, says which nodes have the policy, and can be finished by applying again", async () => {
    const { id, unpause } = await pausedDeployment(story, withPort(81), "web-2");
    await eventually(async () =>
      expect((await getJob(story, id)).steps).toMatchObject([
        { name: "WLBS cluster web", state: "running", message: "Waiting for web-2 to accept the policy." },
      ]),
    );
    expect((await cancel(id)).data.canceledBy).toBe("local CLI");
    const job = await finishedJob(story, id);
    expect(job).toMatchObject({ state: "canceled", cancel: null });
    expect(job.message).toMatch(
      /^Canceled by local CLI\. web-1 and web-3 have the new policy\. web-2 was sent the new policy and may still apply it\. Health was not verified for: WLBS cluster web\..+ retry this deployment/,
    );
    expect(await story.rig.ended(id)).toMatchObject({
      state: "failed",
      canceledBy: "local CLI",
      why: job.message,
    });
    unpause();

    const early = await pausedDeployment(story, withPort(82), "web-1");
    const [bulkhead, shortId] = [commandLine(story), early.id.slice(0, 8)];
    expect((await bulkhead(["jobs"])).out).toMatch(
      new RegExp(`\\n${shortId} +running +0/1 .+ Deployment ${shortId}`),
    );
    expect(await bulkhead(["jobs", "cancel", shortId])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/: canceled\n.+web-2 and web-3 were not sent the new policy\./s),
    });
    early.unpause();
    await eventually(async () =>
      expect((await story.rig.ended(early.id)).nodes.map(({ state }) => state)).toEqual([
        "accepted",
        "waiting",
        "waiting",
      ]),
    );
    expect(["web-1", "web-2", "web-3"].map(portOf)).toEqual([82, 81, 81]);
    expect(await story.rig.deploy(withPort(82))).toMatchObject({ state: "done", why: null });
    expect(["web-1", "web-2", "web-3"].map(portOf)).toEqual([82, 82, 82]);
  });

  it("is refused once the job has finished, and both attempts are audited", async () => {
    const { id } = await newestJob(story, "deployment");
    expect(await cancel(id)).toMatchObject({ status: 409, refusals: [{ rule: "B-job-cancel" }] });
    expect((await cancel("unknown")).status).toBe(404);
    expect((await story.auditOf("job.cancel")).slice(0, 2)).toMatchObject([
      { outcome: "refused", object: { kind: "job", name: id } },
      { outcome: "done", actor: { name: "local CLI" }, detail: { kind: "deployment", cluster: "web" } },
    ]);
  });

  it("takes a queued one out of the queue without disturbing the one ahead of it", async () => {
    const first = await pausedDeployment(story, withPort(83), "web-1");
    const queued = await startDeployment(story, withPort(666));
    expect((await getJob(story, queued)).steps).toMatchObject([
      { state: "queued", message: `Queued behind deployment ${first.id.slice(0, 8)} by local CLI.` },
    ]);
    await cancel(queued);
    expect(steps(await finishedJob(story, queued))).toEqual(["WLBS cluster web: pending"]);
    first.unpause();
    expect((await finishedJob(story, first.id)).state).toBe("done");
    expect(["web-1", "web-2", "web-3"].map(portOf)).toEqual([83, 83, 83]);
    expect((await story.rig.deploy(fleetYaml())).state).toBe("done");
  });

  it("requires the deploy permission on every cluster that it affects", async () => {
    const [operator, webAdmin, dataAdmin] = [
      await userWith("operator", null),
      await userWith("admin", ["web"]),
      await userWith("admin", ["data"]),
    ];
    const both = await pausedDeployment(story, withPort(84, withPowerWait(2)), "web-1");
    expect((await operator.mutate("jobs.cancel", both)).rule).toBe("B-role");
    expect((await webAdmin.mutate("jobs.cancel", both)).rule).toBe("B-role-limit");
    expect(steps((await webAdmin.query<JobView>("jobs.get", both)).data)).toEqual([
      "WLBS cluster web: running",
    ]);
    both.unpause();
    expect(await finishedJob(story, both.id)).toMatchObject({ state: "done", message: null });

    const own = await pausedDeployment(story, withPowerWait(2), "web-1");
    expect((await dataAdmin.mutate("jobs.cancel", own)).status).toBe(404);
    expect((await dataAdmin.query<JobView[]>("jobs.list", { limit: 1 })).data[0]?.id).toBe(both.id);
    expect((await webAdmin.mutate("jobs.cancel", own)).status).toBe(200);
    expect((await finishedJob(story, own.id)).state).toBe("canceled");
    own.unpause();
    expect((await story.rig.deploy(fleetYaml())).state).toBe("done");
  });
});

describe("canceling a key rotation", () => {
  const hosts = () => ["web-1", "web-2", "web-3"].map((name) => story.agent(name));

  it("discards the new key while no host signs with it", async () => {
    const { id, unpause } = await pausedRotation(story, "add");
    const [child] = (await story.rig.query<DeploymentView[]>("deployments.list", { limit: 1 })).data;
    expect((await cancel(child?.id ?? "")).refusals[0]?.reason).toBe(`It is part of job ${id.slice(0, 8)}.`);
    await cancel(id);
    expect(await finishedJob(story, id)).toMatchObject({
      state: "canceled",
      message: expect.stringContaining("Key 2 was discarded before any host signed with it"),
    });
    expect((await story.snapshot()).wlbs[0]?.keyRotation).toBeNull();
    unpause();
    expect((await story.rig.deploy(withPort(85))).state).toBe("done");
    for (const host of hosts()) expect(keyHistory(host)).toEqual(["1", "1+2", "1"]);
  });

  it("is refused once hosts may sign with the new key, and the rotation then completes", async () => {
    const discarded = hosts()[0]?.secrets.at(-2)?.heartbeatKeys?.[1];
    const { id, unpause } = await pausedRotation(story, "sign");
    const { refusals } = await cancel(id);
    expect(refusals[0]?.reason).toContain("may already be signing with the new key");
    expect((await getJob(story, id)).cancel?.refusal).toEqual(refusals[0]);
    unpause();
    expect(await finishedJob(story, id)).toMatchObject({ state: "done", message: "All hosts use key 2." });
    for (const host of hosts()) expect(keyHistory(host).slice(3)).toEqual(["1+2", "2+1", "2"]);
    const current = hosts()[0]?.secrets.at(-1)?.heartbeatKeys?.[0];
    expect([discarded?.id, current?.id, discarded?.key === current?.key]).toEqual([2, 2, false]);
  });
});

it("canceling an agent update lets the started node finish, and starts no other", async () => {
  const { id, unpause } = await pausedUpdate(story);
  expect((await cancel(id)).data).toMatchObject({ state: "running", canceledBy: "local CLI" });
  expect((await cancel(id)).refusals[0]?.reason).toBe("local CLI has already canceled it.");
  unpause();
  const job = await finishedJob(story, id);
  expect([job.state, ...steps(job)]).toEqual(["canceled", "mail-1: done", "mail-2: pending"]);
  expect(job.message).toContain("Updated: mail-1. Not started: mail-2.");
  expect(updateCommands(story)).toEqual([1, 0]);
  expect((await story.snapshot()).nodes.find(({ name }) => name === "mail-2")?.agent?.state).toBe("outdated");
});

it("lists jobs newest first, page by page, without the deployments of a key rotation", async () => {
  const list = async (query: object) => (await story.rig.query<JobView[]>("jobs.list", query)).data;
  const [update, rotation] = await list({ limit: 2 });
  expect([update?.kind, rotation?.kind]).toEqual(["agent-update", "key-rotation"]);
  expect(await list({ limit: 2, before: rotation?.id })).toMatchObject([
    { kind: "deployment", state: "done" },
    { kind: "key-rotation", state: "canceled" },
  ]);
  expect(await list({ state: "running" })).toEqual([]);
});
