/**
 * Turns the running nodes into a fleet the way an admin would: runs the install script with a single-use token on each node, then
 * plans and deploys the lab's fleet file.
 */

import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { hasBackupProgram } from "../backup-program.ts";
import { hasBroker } from "../broker.ts";
import { errorText } from "../error-text.ts";
import type { LabNode } from "../node.ts";
import { hasPooler } from "../pooler.ts";
import { postgresBinDir } from "../postgres-bin-dir.ts";
import { progress } from "../progress.ts";
import { isReplicated, network, type PairChoice, type Tier } from "../topology.ts";
import { until } from "../until.ts";
import { controllerReady, download, mutate, query } from "./controller-client.ts";
import { buildFleetFile, buildRecommendedFile } from "./fleet-file.ts";
import { connectShop } from "./shop-database.ts";

export interface BringUpOptions {
  nodes: Map<string, LabNode>;
  tiers: Tier[];
  pairs: PairChoice;
  router: boolean;
  tokenMs: number | null;
  /** The lab's `files` directory. The fleet file is in its parent. */
  files: string;
}

interface Refusal {
  rule: string;
  message: string;
  cure: string;
}

/** The fields of the controller's snapshot that the lab reads. */
interface Snapshot {
  nodes: { name: string; online: boolean; machineId: string }[];
  wlbs: { name: string; state: string; why: string | null }[];
  mscs: {
    name: string;
    why: string | null;
    view: { groups: { name: string; state: string }[] } | null;
    protection: { isProtected: boolean; why: string[] };
  }[];
}

const controllerUrl = `http://${network.controllerAddress}:${network.controllerPort}`;
const snapshot = () => query<Snapshot>("fleet.snapshot");

/** The controller may have been started at the same time as the lab. */
export async function awaitController(): Promise<void> {
  await until("the controller", controllerReady, { timeoutMs: 120_000, everyMs: 100 });
}

/**
 * Enrolls all nodes, applies the fleet file, and waits until the front tier has converged and every group is online.
 * Rejects if enrollment fails. Later failures are returned instead, so that the lab stays up for troubleshooting.
 */
export async function bringUpFleet(options: BringUpOptions): Promise<string[]> {
  const managed = [...options.nodes.values()].filter(({ spec }) => spec.managed);
  await progress("enrolment", () => enrollAll(managed));
  await progress("agents", () => awaitAgents(managed));
  const problems: string[] = [];
  const note = (error: unknown) => void problems.push(errorText(error));
  const { planHash } = await query<{ planHash: string | null }>("intent.current");
  if (planHash === null) await progress("fleet file", () => applyFleetFile(options)).catch(note);
  if (problems.length > 0) return problems;
  await progress("front tier", awaitFront).catch(note);
  if (options.tiers.includes("back")) await progress("back tier", awaitBack).catch(note);
  if (problems.length > 0 || options.pairs !== "recommended") return problems;
  // A fleet that was deployed without root has no pair.
  if (!options.tiers.includes("back") || (await snapshot()).mscs.length === 0) return problems;
  const hosts = managed.filter(({ spec }) => spec.kind === "web");
  await progress("shop's database", () => connectShop(hosts, options.files)).catch(note);
  await progress("replica", awaitProtection).catch(note);
  return problems;
}

async function enrollAll(nodes: LabNode[]): Promise<void> {
  const known = new Map((await snapshot()).nodes.map((node) => [node.name, node.machineId]));
  await Promise.all(nodes.map((node) => enroll(node, known.get(node.spec.name))));
}

async function awaitAgents(nodes: LabNode[]): Promise<void> {
  await until(
    "all nodes to be online",
    async () => {
      const online = (await snapshot()).nodes.filter((node) => node.online).map((node) => node.name);
      const missing = nodes.filter(({ spec }) => !online.includes(spec.name)).map(({ spec }) => spec.name);
      if (missing.length > 0) throw new Error(`Not online yet: ${missing.join(", ")}.`);
      return true;
    },
    { timeoutMs: 30_000, everyMs: 200 },
  );
}

/**
 * Runs the install script. A node that is already enrolled keeps its identity, and is skipped if its agent is the version that
 * the controller serves.
 */
async function enroll(node: LabNode, knownMachineId: string | undefined): Promise<void> {
  const { stdout: machineId } = await node.exec(["cat", "/etc/machine-id"]);
  const identity = await node.exec(["test", "-s", "/var/lib/bulkhead/identity.json"]);
  const known = identity.code === 0 && knownMachineId === machineId.trim();
  if (known && (await isCurrent(node))) return;
  const settings = known ? [] : ["BULKHEAD_TOKEN_FILE=/run/bulkhead-token"];
  // An identity that the controller does not know is left over from an earlier use of this data directory.
  if (!known && identity.code === 0) settings.push("BULKHEAD_REENROL=1");
  if (!known) await writeToken(node);
  const install = `curl -fsSL ${controllerUrl}/install.sh | ${settings.join(" ")} sh`;
  const result = await node.exec(["bash", "--norc", "-o", "pipefail", "-c", install], "", 180_000);
  await node.exec(["rm", "-f", "/run/bulkhead-token"]);
  if (result.code !== 0) {
    const output = (result.stderr || result.stdout).trim().slice(-500);
    throw new Error(`Installing the agent on ${node.spec.name} failed: ${output}`);
  }
}

async function writeToken(node: LabNode): Promise<void> {
  const name = node.spec.name;
  const { token } = await mutate<{ token: string }>("nodes.createToken", { name, ttlMinutes: 15 });
  await node.exec(["sh", "-c", "umask 077; cat > /run/bulkhead-token"], token);
}

/** The directory name of the installed release ends with the agent's digest. */
async function isCurrent(node: LabNode): Promise<boolean> {
  const release = await node.exec(["readlink", "/opt/bulkhead/agent"]);
  const { sha256 } = JSON.parse(await download("/agent/manifest.json")) as { sha256: string };
  return release.stdout.trim().endsWith(sha256.slice(0, 12));
}

async function fleetFile({ files, tiers, pairs, router, tokenMs }: BringUpOptions): Promise<string> {
  const read = (name: string): Promise<string> => readFile(join(files, "..", name), "utf8");
  const parts = { hasBackTier: tiers.includes("back"), hasPooler: hasPooler(), hasRouter: router, tokenMs };
  if (pairs === "recommended")
    return buildRecommendedFile({
      ...parts,
      file: await read("fleet-recommended.yaml"),
      hasBackups: hasBackupProgram(),
    });
  return buildFleetFile({
    ...parts,
    file: await read("fleet.yaml"),
    secondPair: await read("fleet-pair-2.yaml"),
    replicatedGroups: isReplicated(pairs) ? await read("fleet-replicated.yaml") : null,
    hasSecondPair: pairs === "two",
    hasBroker: hasBroker(),
    postgresPrograms: postgresBinDir(),
  });
}

/** Stores the backups' encryption key. Nothing is deployed yet, so no repository can depend on an earlier one. */
async function createSecrets(yaml: string): Promise<void> {
  for (const [, name] of yaml.matchAll(/\$\{secret:([\w-]+)\}/g))
    await mutate("secrets.set", { name, cluster: "data", value: randomBytes(32).toString("hex") });
}

async function applyFleetFile(options: BringUpOptions): Promise<void> {
  const yaml = await fleetFile(options);
  await createSecrets(yaml);
  const plan = await mutate<{ id: string; hash: string; report: { refusals: Refusal[]; plan: unknown } }>(
    "plans.create",
    { yaml },
  );
  if (plan.report.plan === null)
    throw new Error(`The lab's fleet file was rejected: ${explain(plan.report.refusals)}`);
  const started = await mutate<{ id: string } | { refusals: Refusal[] }>("deployments.start", {
    planId: plan.id,
    hash: plan.hash,
    confirm: true,
  });
  if ("refusals" in started) throw new Error(`The deployment was rejected: ${explain(started.refusals)}`);
  const ended = await until("the deployment to finish", () => finishedDeployment(started.id), {
    timeoutMs: 120_000,
    everyMs: 200,
  });
  if (ended.state !== "done")
    throw new Error(`The deployment did not succeed (${ended.state}): ${ended.why}`);
}

interface Deployment {
  state: "running" | "done" | "refused" | "failed";
  why: string | null;
}

/** Rejects with its progress while the deployment is running. */
async function finishedDeployment(id: string): Promise<Deployment> {
  const deployment = await query<Deployment>("deployments.get", { id });
  if (deployment.state === "running") throw new Error(deployment.why ?? "It is running.");
  return deployment;
}

async function awaitFront(): Promise<void> {
  const converged = async () => {
    const waiting = (await snapshot()).wlbs.find(({ state }) => state !== "converged");
    if (waiting !== undefined) throw new Error(`${waiting.name} is ${waiting.state}: ${waiting.why}`);
    return true as const;
  };
  await until("the front tier to converge", converged, { timeoutMs: 60_000, everyMs: 200 });
}

async function awaitBack(): Promise<void> {
  const online = async () => {
    for (const cluster of (await snapshot()).mscs) {
      const groups = cluster.view?.groups ?? [];
      const waiting = groups.find(({ state }) => state !== "online");
      if (groups.length === 0)
        throw new Error(`${cluster.name}: no groups reported yet. ${cluster.why ?? ""}`);
      if (waiting !== undefined)
        throw new Error(`Group ${waiting.name} is ${waiting.state}. ${cluster.why ?? ""}`);
    }
    return true as const;
  };
  await until("the groups to come online", online, { timeoutMs: 120_000, everyMs: 200 });
}

/** The database serves before its replica can take over, and the README has people power off the primary next. */
async function awaitProtection(): Promise<void> {
  const isProtected = async () => {
    const waiting = (await snapshot()).mscs.find(({ protection }) => !protection.isProtected);
    if (waiting !== undefined) throw new Error(waiting.protection.why.join(" "));
    return true as const;
  };
  await until("the pair to be protected", isProtected, { timeoutMs: 120_000, everyMs: 200 });
}

function explain(refusals: Refusal[]): string {
  return refusals.map(({ rule, message, cure }) => `${rule}: ${message}. ${cure}`).join(" ");
}
