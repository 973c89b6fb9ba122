/** Starts jobs on a story's controller, and holds each at a known point by withholding what an agent would report. */
import type { DeploymentView, JobView, PlanView } from "@bulkhead/api";
import { releaseName, type ToController } from "@bulkhead/protocol";
import { expect } from "vitest";
import type { FakeAgent } from "../../../testing/fake-agent.ts";
import { addressOf, mailNodes } from "../../../testing/fleet-file.ts";
import { eventually, type Story } from "../../../testing/story.ts";
import { servedRelease } from "../../agent-updates/served-release.ts";

export interface PausedJob {
  id: string;
  /** Lets the agent report what it withheld. */
  unpause(): void;
}

/** Nodes without a service, whose agents can update themselves. */
export const spareNodes = mailNodes;
const oldRelease = "0.1.0-0123456789ab";

export function newRelease(): string {
  const release = servedRelease();
  if (!release) throw new Error("Build the agent first: node agents/node/build.mjs");
  return releaseName(release);
}

export async function joinSpareNodes(story: Story): Promise<void> {
  for (const name of spareNodes) {
    const agent = story.rig.agent(name);
    const machine = { machineId: `machine-${name}`, hostname: name, address: addressOf(name) };
    agent.speaker = { ...machine, instance: `instance-${name}`, controller: agent.baseUrl };
    await agent.enrol((await story.rig.mutate<{ token: string }>("nodes.createToken", { name })).data.token);
    agent.connect();
    story.agents.set(name, agent);
    await eventually(() => expect(agent.isWelcome).toBe(true));
  }
}

function setRelease(agent: FakeAgent, release: string): void {
  Object.defineProperty(agent, "inventory", { value: { ...agent.inventory, release }, configurable: true });
  agent.reportInventory();
}

export const getJob = async ({ rig }: Story, id: string): Promise<JobView> =>
  (await rig.query<JobView>("jobs.get", { id })).data;

export async function newestJob({ rig }: Story, kind: JobView["kind"]): Promise<JobView> {
  const [job] = (await rig.query<JobView[]>("jobs.list", { kind, limit: 1 })).data;
  if (!job) throw new Error(`There is no ${kind} job.`);
  return job;
}

export const finishedJob = (story: Story, id: string): Promise<JobView> =>
  eventually(async () => {
    const job = await getJob(story, id);
    expect(job.state, JSON.stringify(job.steps)).not.toBe("running");
    return job;
  });

/** The key IDs in the host's bundles, such as "2+1" for signing with key 2 and also accepting key 1. Omits repeats. */
export function keyHistory({ secrets }: FakeAgent): string[] {
  const keys = secrets.map((each) => each?.heartbeatKeys?.map(({ id }) => id).join("+") ?? "");
  return keys.filter((ids, index) => ids !== keys[index - 1]);
}

/** Resolves once the agent has accepted a bundle for which `isPaused` holds, without reporting that. */
function withholdResult(agent: FakeAgent, isPaused = () => true): Promise<() => void> {
  const send = agent.send.bind(agent);
  const held: ToController[] = [];
  const unpause = () => {
    agent.send = send;
    for (const frame of held) send(frame);
  };
  return new Promise((resolve) => {
    agent.send = (frame) => {
      if (frame.type !== "bundleResult" || !isPaused()) return send(frame);
      held.push(frame);
      resolve(unpause);
    };
  });
}

export async function startDeployment({ rig }: Story, yaml: string): Promise<string> {
  const { data: plan } = await rig.mutate<PlanView>("plans.create", { yaml });
  return (
    await rig.mutate<DeploymentView>("deployments.start", { planId: plan.id, hash: plan.hash, confirm: true })
  ).data.id;
}

/** Pauses when this node has been sent its policy. */
export async function pausedDeployment(story: Story, yaml: string, node: string): Promise<PausedJob> {
  const paused = withholdResult(story.agent(node));
  return { id: await startDeployment(story, yaml), unpause: await paused };
}

/** Pauses when web-1 has been sent its bundle for this step. */
export async function pausedRotation(story: Story, step: "add" | "sign"): Promise<PausedJob> {
  const host = story.agent("web-1");
  const signingKeyId = () => host.secrets.at(-1)?.heartbeatKeys?.[0]?.id;
  const before = signingKeyId();
  const paused = withholdResult(host, () => step === "add" || signingKeyId() !== before);
  expect((await story.rig.mutate("clusters.rotateKey", { cluster: "web" })).message).toBe("");
  return { unpause: await paused, id: (await newestJob(story, "key-rotation")).id };
}

/** Pauses when the first spare node has accepted the command to update. The second has not been sent one. */
export async function pausedUpdate(story: Story): Promise<PausedJob> {
  const agents = spareNodes.map((name) => story.agent(name));
  let isPaused = true;
  for (const agent of agents) {
    setRelease(agent, oldRelease);
    agent.commands.length = 0;
    agent.answer = () => {
      if (!isPaused) setRelease(agent, newRelease());
      return { code: "ok", message: "" };
    };
  }
  await eventually(async () => {
    const { data } = await story.rig.mutate<{ nodes: string[] }>("nodes.update", { names: spareNodes });
    expect(data.nodes).toEqual(spareNodes);
  });
  await eventually(() => expect(updateCommands(story)).toEqual([1, 0]));
  const unpause = () => {
    isPaused = false;
    for (const agent of agents) if (agent.commands.length > 0) setRelease(agent, newRelease());
  };
  return { id: (await newestJob(story, "agent-update")).id, unpause };
}

/** How many update commands each spare node has received. */
export const updateCommands = (story: Story): number[] =>
  spareNodes.map((name) => story.agent(name).commands.filter(({ verb }) => verb === "node.update").length);
