/** One round: runs a scenario in a healthy lab, and records the client's view and Bulkhead's. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Random } from "@bulkhead/testkit/random";
import {
  applyEdited,
  hasBroker,
  restoreLab,
  servedBy,
  snapshot,
  waitForHealthyPair,
  webHosts,
} from "../fleet.ts";
import { bulkhead, type ProcessResult, query, tiers, until } from "../system.ts";
import {
  type Attempt,
  type Contacts,
  type IncidentRecord,
  incidentRecord,
  type Notification,
  type Period,
  type Sample,
  startClient,
  startSampling,
  storedOutages,
} from "./observers.ts";
import type { Scenario, Steps } from "./scenarios.ts";

export interface Recording extends Period, Partial<IncidentRecord> {
  name: string;
  kind: Scenario["kind"];
  /** The machine's one-minute load average. */
  load: number;
  services: { name: string; attempts: Attempt[]; stored: Period[] }[];
  samples: Sample[];
  notifications: Notification[];
  /** The result of `bulkhead status` during the fault. */
  status: (ProcessResult & Period) | null;
  /** The result of `bulkhead apply`, and whether the fleet file then had its previous content. */
  deployment: (ProcessResult & { isRestored: boolean }) | null;
  /** When a double fault began to be healed. */
  healedAt?: number;
  /** The machines that the incident's cause must name. */
  culprits?: string[];
  /** Why the scenario did not finish, or the lab did not recover. */
  error: string | null;
}

export const currentFile = async () => (await query<{ yaml: string }>("intent.current")).yaml;

async function applyFile(yaml: string): Promise<ProcessResult> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-truth-"));
  const file = join(directory, "fleet.yaml");
  await writeFile(file, yaml);
  const result = await bulkhead("apply", "-f", file, "--yes");
  await rm(directory, { recursive: true });
  return result;
}

async function servicesOf(tier: Scenario["tier"]): Promise<string[]> {
  if (tier === "front") return ["http", "admin"];
  return (await hasBroker()) ? ["sql", "queue"] : ["sql"];
}

export async function waitUntilUp(names: string[]): Promise<void> {
  await until("all three hosts to serve", () => servedBy(webHosts));
  if (tiers.includes("back")) await waitForHealthyPair();
  await until(`${names.join(" and ")} to be up`, async () => {
    const { services } = await snapshot();
    const others = services.filter(({ name, state }) => names.includes(name) && state !== "up");
    if (others.length > 0) throw new Error(JSON.stringify(others));
    return true;
  });
}

type StepResults = Pick<Recording, "name" | "status" | "deployment" | "healedAt" | "culprits">;

function stepsFor(results: StepResults, random: Random, file: string): Steps {
  return {
    random,
    note(detail) {
      results.name += ` ${detail}`;
    },
    async hold() {
      await delay(random.between(5500, 6500));
      const from = Date.now();
      results.status = { ...(await bulkhead("status")), from, to: Date.now() };
    },
    blame(...nodes) {
      results.culprits = nodes;
    },
    beginHealing() {
      results.healedAt = Date.now();
    },
    async command(...args) {
      const { code, stdout, stderr } = await bulkhead(...args);
      if (code !== 0) throw new Error(`bulkhead ${args.join(" ")} exited with ${code}: ${stdout}${stderr}`);
    },
    async deploy(edit) {
      const result = { ...(await applyFile(edit(file))), isRestored: (await currentFile()) === file };
      // A later deployment of the round must not hide a failure.
      if (!results.deployment?.code) results.deployment = result;
    },
  };
}

/** How long the client continues after the recovery, to catch an "up" that came too early. */
const afterMs = 1000;

/** Rejects only if the lab is not healthy before the round, or cannot be restored after it. */
export async function runRound(scenario: Scenario, random: Random, contacts: Contacts): Promise<Recording> {
  const { requests = {} } = scenario;
  const names = scenario.requests ? Object.keys(requests) : await servicesOf(scenario.tier);
  const requestOf = (name: string): string => requests[name] ?? name;
  const file = await currentFile();
  await scenario.prepare?.();
  await waitUntilUp(names);
  const results: StepResults = { name: scenario.name, status: null, deployment: null };
  const stopClient = await startClient(names.map(requestOf), scenario.from);
  const stopSampling = startSampling();
  const from = Date.now();
  const error = await scenario
    .run(stepsFor(results, random, file))
    .then(() => waitUntilUp(names))
    .then(
      () => null,
      (cause: unknown) => (cause instanceof Error ? cause.message : String(cause)),
    );
  await delay(afterMs);
  const to = Date.now();
  const [attempts, samples] = await Promise.all([stopClient(), stopSampling()]);
  const known = (await snapshot()).services;
  const services: Recording["services"] = [];
  for (const name of names) {
    const service = known.find((item) => item.name === name);
    if (service === undefined) throw new Error(`The snapshot has no service ${name}.`);
    services.push({
      name,
      attempts: attempts[requestOf(name)] ?? [],
      stored: await storedOutages(service, { from, to }),
    });
  }
  const incidents = await incidentRecord({ from, to });
  if ((await currentFile()) !== file) await applyEdited(() => file);
  await scenario.cleanUp?.();
  if (error !== null) await restoreLab();
  const notifications = contacts.received.splice(0);
  const load = Math.round(loadavg()[0] ?? 0);
  return {
    ...results,
    kind: scenario.kind,
    from,
    to,
    load,
    services,
    samples,
    ...incidents,
    notifications,
    error,
  };
}
