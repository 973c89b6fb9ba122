/**
 * `npm run bench:controller` (docs/internals/benchmarks.md): a controller and its database with a fleet of simulated agents that speak the real
 * protocol, each side in processes of its own.
 */
import { once } from "node:events";
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import type {
  DeploymentView,
  FleetSnapshot,
  PlanView,
  ServiceAvailability,
  ServiceMetrics,
} from "@bulkhead/api";
import { closeAfterMs } from "@bulkhead/core/incidents";
import { incidentDelayMs } from "@bulkhead/core/problems";
import { openDatabase, startEmbeddedPostgres } from "@bulkhead/db";
import { BenchController } from "@bulkhead/db/testing/bench/controller";
import { createLinkServer, type LinkConnection } from "@bulkhead/net";
import type { Row } from "@bulkhead/testkit/results/rows";
import { tableText } from "@bulkhead/testkit/results/table";
import superjson, { type SuperJSONResult } from "superjson";
import { Agents, type AgentsView } from "./agents.ts";
import { clustersOf, type FleetSettings, fleetText, type Machine, observers } from "./fleet.ts";
import { makeReports } from "./host-reports.ts";
import { Mailbox } from "./mailbox.ts";
import { planHosts, planPairs } from "./plans.ts";

const { values } = parseArgs({
  options: {
    agents: { type: "string", default: "200" },
    seconds: { type: "string", default: "10" },
    profile: { type: "string" },
    only: { type: "string" },
  },
});
const count = Number(values.agents);
const lookMs = Number(values.seconds) * 1_000;

const isSelected = (phase: string): boolean => values.only?.split(",").includes(phase) ?? true;
/** The goals for CPU time and memory are those of 1,000 agents, and grow with larger fleets. */
const scale = Math.max(1, count / 1_000);

const say = (text: string): void => void process.stderr.write(`  ${text}\n`);

/** Agents also try the address of a controller that is stopped, which is no failure of the running one. */
const isLoss = (closeReason: string): boolean => !closeReason.includes("ECONNREFUSED");

interface Told {
  unit: string;
  value: number | readonly number[];
  /** The goal; absent for an informational result. */
  atMost?: number;
}

class Bench {
  readonly rows: Row[] = [];
  readonly #agents = new Agents();
  readonly #directory: string;
  readonly #databaseUrl: string;
  readonly #mailbox = new Mailbox();
  #controller: BenchController;

  constructor(directory: string, databaseUrl: string) {
    this.#directory = directory;
    this.#databaseUrl = databaseUrl;
    this.#controller = this.#startController();
  }

  async run(): Promise<void> {
    await this.#controller.ready();
    if (isSelected("plan")) this.#plans();
    say(`Enrolling ${count} machines`);
    await this.#join(clustersOf(count).flatMap(({ hosts }) => hosts));
    say("The first deployment");
    await this.#deploy({ affinity: "none" });
    // Restart first, because a controller that created its database uses different memory than one that opened it.
    await this.#restart();
    if (isSelected("rest")) await this.#rest();
    if (isSelected("history")) await this.#history();
    if (isSelected("console")) await this.#console();
    if (isSelected("deploy")) await this.#deployment();
    // A controller that is killed leaves no profile.
    if (isSelected("takeover") && !values.profile) await this.#takeover();
    if (!["outside", "outage", "degraded"].some(isSelected)) return;
    await this.#join(observers);
    if (isSelected("outside")) await this.#outsideChecks();
    else await this.#deploy({ affinity: "none", hasObservers: true });
    await this.#call("alerts.setContact", {
      name: "ops",
      kind: "mail",
      settings: await this.#mailbox.open(),
    });
    if (isSelected("outage")) await this.#outage();
    if (isSelected("degraded")) await this.#degraded();
  }

  async end(): Promise<void> {
    this.#mailbox.close();
    await this.#agents.end();
    await this.#controller.stop();
  }

  #startController(port = 0, name = "controller"): BenchController {
    // The same flags as in `npm start` and the package.
    const nodeWords = ["--max-semi-space-size=16"];
    if (values.profile) nodeWords.push("--cpu-prof", `--cpu-prof-dir=${values.profile}`);
    return new BenchController(join(this.#directory, name), this.#databaseUrl, { port, nodeWords });
  }

  #plans(): void {
    say("Plans of large fleets");
    this.#tell("plan", "2,000 hosts, checked and planned", {
      unit: "s",
      value: planHosts(2_000),
      atMost: 0.5,
    });
    this.#tell("plan", "300 pairs, checked and planned", { unit: "s", value: planPairs(300), atMost: 0.5 });
  }

  async #join(machines: readonly Machine[]): Promise<void> {
    const { linked: before } = await this.#agents.ask({ name: "look" });
    const joining = [];
    for (const [index, { name, address }] of machines.entries()) {
      const { token } = await this.#call<{ token: string }>("nodes.createToken", { name });
      joining.push({ address, token, from: `127.1.${index >> 7}.${(index & 127) + 1}` });
    }
    await this.#agents.join({ baseUrl: this.#controller.url, reports: makeReports(), machines: joining });
    await this.#until(({ linked }) => linked === before + machines.length, 120);
  }

  async #rest(): Promise<void> {
    say("At rest");
    await pause(3_000);
    // The first sample includes post-restart work, so the median is used.
    const value = [await this.#load(), await this.#load(), await this.#load()];
    this.#tell("rest", "CPU time", { unit: "% of a core", value, atMost: 15 * scale });
    this.#tell("rest", "memory", { unit: "MB", value: this.#controller.memory(), atMost: 350 * scale });
  }

  /** History reads every host and writes one batch per minute, so only a full minute shows its cost. */
  async #history(): Promise<void> {
    say("A minute of history");
    const from = Date.now();
    const value = await this.#load(62_000);
    this.#tell("history", "CPU time over a full minute", { unit: "% of a core", value, atMost: 15 * scale });
    this.#tell("history", "memory", { unit: "MB", value: this.#controller.memory(), atMost: 350 * scale });
    const begin = performance.now();
    const services = await this.#call<ServiceAvailability[]>("history.availability", undefined, "GET");
    this.#tell("history", "availability of all services", { unit: "ms", value: performance.now() - begin });
    // A host's sample is written when its minute has ended.
    await pause(Math.max(0, from + 122_000 - Date.now()));
    const recorded = new Set<string>();
    for (const { service } of services) {
      const query = { service, from: from - 120_000 };
      const { hosts } = await this.#call<ServiceMetrics>("history.metrics", query, "GET");
      for (const { host } of hosts) recorded.add(host);
    }
    this.#tell("history", "without stored metrics", {
      unit: "hosts",
      value: count - recorded.size,
      atMost: 0,
    });
  }

  /** Three observers check every host of every rule. The phases alternate, because the load at rest drifts. */
  async #outsideChecks(): Promise<void> {
    say("Outside checks");
    const loadWith = async (settings: FleetSettings): Promise<number> => {
      await this.#deploy(settings);
      await pause(8_000);
      return await this.#load(2 * lookMs);
    };
    const value = [];
    for (let round = 0; round < 3; round++) {
      const without = await loadWith({ affinity: "none" });
      value.push((await loadWith({ affinity: "none", hasObservers: true })) - without);
    }
    this.#tell("outside", "CPU time for the outside checks", { unit: "% of a core", value, atMost: 2 });
    const { services } = await this.#call<FleetSnapshot>("fleet.snapshot", { brief: true }, "GET");
    const unchecked = services.filter(
      ({ outside }) => outside?.state !== "passing" || outside.uncovered.length > 0,
    );
    this.#tell("outside", "not fully checked", { unit: "services", value: unchecked.length, atMost: 0 });
  }

  /** Half of every cluster's hosts vanish and return. */
  async #outage(): Promise<void> {
    say("A site outage");
    await pause(8_000);
    const { linked } = await this.#agents.ask({ name: "look" });
    const [earlier, lostAt] = [this.#mailbox.arrivals.length, Date.now()];
    await this.#agents.ask({ name: "outage", isSiteDown: true });
    const value = await this.#load(incidentDelayMs + 10_000);
    this.#tell("outage", "CPU time", { unit: "% of a core", value });
    const db = openDatabase(this.#databaseUrl);
    const opened = await db.audit.list({ action: "incident.begin", from: lostAt, limit: count });
    await db.close();
    // A controller that opens the first incident late does not gain time by that.
    const detectedAt = Math.min(lostAt + incidentDelayMs, ...opened.map(({ at }) => at));
    const firstMs = (this.#mailbox.arrivals.find((at) => at >= detectedAt) ?? Date.now()) - detectedAt;
    this.#tell("outage", "from detection to the first alert", {
      unit: "s",
      value: firstMs / 1_000,
      atMost: 5,
    });
    await this.#status("outage");
    const { closes } = await this.#agents.ask({ name: "outage", isSiteDown: false });
    const returnedAt = Date.now();
    const back = await this.#until((view) => view.linked === linked, 180);
    this.#tell("outage", "until all agents are back", {
      unit: "s",
      value: (Date.now() - returnedAt) / 1_000,
    });
    await pause(closeAfterMs + 20_000);
    const lost = [...closes, ...back.closes, ...(await this.#agents.ask({ name: "look" })).closes].filter(
      isLoss,
    );
    if (lost.length > 0) say([...new Set(lost)].slice(0, 5).join("\n  "));
    this.#tell("outage", "refused or broken", { unit: "links", value: lost.length, atMost: 0 });
    const messages = this.#mailbox.arrivals.length - earlier;
    this.#tell("outage", "sent to one contact point", { unit: "emails", value: messages, atMost: 15 });
    this.#tell("outage", "memory", { unit: "MB", value: this.#controller.memory(), atMost: 400 * scale });
  }

  /** Compared with the same controller just before, which also runs the outside checks. */
  async #degraded(): Promise<void> {
    say("Every cluster is degraded");
    await pause(8_000);
    const loads = async () => [await this.#load(), await this.#load(), await this.#load()];
    const atRest = await loads();
    await this.#agents.ask({ name: "degrade" });
    await pause(5_000);
    this.rows.push({
      figure: "degraded",
      what: "CPU time",
      unit: "% of a core",
      statistic: "median",
      ours: await loads(),
      against: { name: "at rest", values: atRest },
      judged: "ratio",
      goal: { atMost: 1.5 },
      bound: null,
      note: "",
    });
    this.#tell("degraded", "memory", { unit: "MB", value: this.#controller.memory(), atMost: 400 * scale });
    await this.#status("degraded");
    const { closes } = await this.#agents.ask({ name: "look" });
    this.#tell("degraded", "broken", { unit: "links", value: closes.length, atMost: 0 });
  }

  /** Times the request that `bulkhead status` makes. */
  async #status(figure: string): Promise<void> {
    const value = [];
    for (let round = 0; round < 3; round++) {
      await pause(700);
      const begin = performance.now();
      await this.#call<FleetSnapshot>("fleet.snapshot", { brief: true }, "GET");
      value.push((performance.now() - begin) / 1_000);
    }
    this.#tell(figure, "status", { unit: "s", value, atMost: 1 });
  }

  /** Measures the cost of one more open console. */
  async #console(): Promise<void> {
    say("One open console");
    const before = await this.#load();
    const page = await this.#controller.get("/trpc/fleet.changes");
    let bytes = 0;
    page.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
    });
    // The full snapshot comes first.
    for (let last = Number.NEGATIVE_INFINITY; bytes - last > 500_000; await pause(2_000)) last = bytes;
    bytes = 0;
    const during = await this.#load();
    const rate = bytes / lookMs;
    page.destroy();
    this.#tell("console", "sent to one open page", { unit: "kB/s", value: rate, atMost: 20 });
    this.#tell("console", "CPU time for it", {
      unit: "% of a core",
      value: Math.max(0, during - before),
      atMost: 2,
    });
  }

  async #deployment(): Promise<void> {
    say("Deployments to all");
    const rounds = [];
    for (const affinity of ["single", "none", "single", "none", "single"] as const) {
      const deployed = await this.#deploy({ affinity });
      const { bundleAt } = await this.#agents.ask({ name: "look" });
      // The first host of each cluster is the canary, and must be healthy before the others follow.
      const times = bundleAt
        .map(({ at }) => at)
        .sort((a, b) => a - b)
        .slice(clustersOf(count).length);
      rounds.push({ ...deployed, ours: (times.at(-1) ?? 0) - (times[0] ?? 0), ...(await this.#broadcast()) });
    }
    this.#tell("deploy", "plan", { unit: "s", value: rounds.map(({ planMs }) => planMs / 1_000) });
    const seconds = rounds.map((round) => round.seconds);
    this.#tell("deploy", "from start to finish", { unit: "s", value: seconds, atMost: 10 });
    const bytes = rounds[0]?.bytes ?? 0;
    this.rows.push({
      figure: "deploy",
      what: "policies sent and acknowledged",
      unit: "ms",
      statistic: "median",
      ours: rounds.map(({ ours }) => ours),
      against: { name: "plain WebSockets", values: rounds.map(({ plain }) => plain) },
      judged: "ratio",
      goal: { atMost: 3 },
      bound: null,
      note: `the baseline sends the same ${(bytes / 1_000).toFixed(1)} kB bundles to the same agents`,
    });
  }

  /** The baseline: a server that only sends the same bundles to the same agents. */
  async #broadcast(): Promise<{ plain: number; bytes: number }> {
    const bundles = new Map<LinkConnection, string>();
    const links = createLinkServer({
      path: "/",
      connectionsMax: count,
      onConnection(link) {
        link.onFrame = (text) => {
          if (!bundles.has(link)) bundles.set(link, text);
        };
      },
    });
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    links.attach(server);
    await this.#agents.ask({
      name: "dialPlain",
      url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    });
    while (bundles.size < count) await pause(50);
    for (const [link, text] of bundles) link.send(text);
    const { plainAt } = await this.#until((view) => view.plainAt.length === count, 60);
    await links.close();
    server.close();
    const bytes = Math.max(...[...bundles.values()].map((text) => text.length));
    return { plain: Math.max(...plainAt) - Math.min(...plainAt), bytes };
  }

  async #restart(): Promise<void> {
    say("The controller restarts");
    const port = Number(new URL(this.#controller.url).port);
    const stoppedAt = Date.now();
    await this.#controller.stop();
    this.#controller = this.#startController(port);
    await this.#controller.ready();
    const readyAt = Date.now();
    // Clears the recorded close reasons.
    await this.#agents.ask({ name: "look" });
    const { welcomeAt, closes } = await this.#until(
      (view) => view.linked === count && view.welcomeAt.every((at) => at > stoppedAt),
      180,
    );
    const refused = closes.filter(isLoss);
    this.#tell("restart", "until all agents are back", {
      unit: "s",
      value: (Math.max(...welcomeAt) - readyAt) / 1_000,
      atMost: 10,
    });
    this.#tell("restart", "the same, from the stop signal", {
      unit: "s",
      value: (Math.max(...welcomeAt) - stoppedAt) / 1_000,
    });
    this.#tell("restart", "refused or broken", { unit: "links", value: refused.length, atMost: 0 });
    if (refused.length > 0) say([...new Set(refused)].slice(0, 5).join("\n  "));
    await pause(5_000);
    const db = openDatabase(this.#databaseUrl);
    const events = await db.audit.list({ action: "node.online", from: stoppedAt, limit: 2 * count });
    await db.close();
    const lost = count - new Set(events.map(({ object }) => object.name)).size;
    this.#tell("restart", "arrivals missing in the audit log", { unit: "events", value: lost, atMost: 0 });
  }

  async #takeover(): Promise<void> {
    say("The controller is killed in a deployment, and a standby takes over");
    cpSync(join(this.#directory, "controller/secrets"), join(this.#directory, "standby/secrets"), {
      recursive: true,
    });
    const standby = this.#startController(0, "standby");
    await standby.ready();
    const { isDone } = await this.#deploy({ affinity: "none" }, async () => {
      const killedAt = Date.now();
      await this.#controller.stop("SIGKILL");
      this.#controller = standby;
      const { welcomeAt } = await this.#until((view) => view.welcomeAt.every((at) => at > killedAt), 180);
      const seconds = welcomeAt.map((at) => ((at > killedAt ? at : Date.now()) - killedAt) / 1_000);
      this.#tell("takeover", "from the kill until the first agent is back", {
        unit: "s",
        value: Math.min(...seconds),
      });
      this.#tell("takeover", "until all are", { unit: "s", value: Math.max(...seconds), atMost: 5 });
    });
    this.#tell("takeover", "failed", { unit: "deployments", value: isDone ? 0 : 1, atMost: 0 });
  }

  /** Plans and applies. `planMs` is the time for planning alone. */
  async #deploy(
    settings: FleetSettings,
    meanwhile?: () => Promise<void>,
  ): Promise<{ planMs: number; seconds: number; isDone: boolean }> {
    const begin = performance.now();
    const plan = await this.#call<PlanView>("plans.create", {
      yaml: fleetText(count, settings),
      brief: true,
    });
    if (!plan.report.plan) throw new Error(JSON.stringify(plan).slice(0, 2_000));
    const planned = performance.now();
    const order = { planId: plan.id, hash: plan.hash, confirm: true };
    let deployment = await this.#call<DeploymentView>("deployments.start", order);
    await meanwhile?.();
    while (deployment.state === "running") {
      await pause(250);
      deployment = await this.#call<DeploymentView>("deployments.get", { id: deployment.id }, "GET");
    }
    const seconds = (performance.now() - planned) / 1_000;
    if (deployment.state !== "done") say(`after ${seconds.toFixed(1)} s: ${deployment.why?.slice(0, 500)}`);
    return { planMs: planned - begin, seconds, isDone: deployment.state === "done" };
  }

  /** The controller's CPU usage, in percent of one core. */
  async #load(forMs = lookMs): Promise<number> {
    const [before, begin] = [this.#controller.processorTime(), performance.now()];
    await pause(forMs);
    return (100_000 * (this.#controller.processorTime() - before)) / (performance.now() - begin);
  }

  async #until(isMet: (view: AgentsView) => boolean, seconds: number): Promise<AgentsView> {
    const closes: string[] = [];
    for (const until = performance.now() + seconds * 1_000; ; await pause(200)) {
      const view = await this.#agents.ask({ name: "look" });
      closes.push(...view.closes);
      if (isMet(view)) return { ...view, closes };
      if (performance.now() < until) continue;
      say(`only ${view.linked} of ${count} after ${seconds} s`);
      return { ...view, closes };
    }
  }

  async #call<T>(path: string, input: unknown, method: "GET" | "POST" = "POST"): Promise<T> {
    const body = JSON.stringify(superjson.serialize(input));
    const answer =
      method === "POST"
        ? await this.#controller.get(`/trpc/${path}`, body)
        : await this.#controller.get(`/trpc/${path}?input=${encodeURIComponent(body)}`);
    const { result } = (await json(answer)) as { result: { data: SuperJSONResult } };
    return superjson.deserialize<T>(result.data);
  }

  #tell(figure: string, what: string, { unit, value, atMost }: Told): void {
    this.rows.push({
      figure,
      what,
      unit,
      statistic: "median",
      ours: [value].flat(),
      against: null,
      judged: atMost === undefined ? null : "ours",
      goal: atMost === undefined ? null : { atMost },
      bound: null,
      note: "",
    });
  }
}

const directory = mkdtempSync(join(tmpdir(), "bulkhead-bench-"));
// Accessible to the account that PostgreSQL runs as when we are root.
chmodSync(directory, 0o755);
mkdirSync(join(directory, "controller"));
const server = await startEmbeddedPostgres({
  dataDir: join(directory, "postgres"),
  secretsDir: join(directory, "secrets"),
  isDurable: true,
  log: () => {},
});
const bench = new Bench(directory, server.url);
try {
  await bench.run();
} finally {
  process.stdout.write(`${tableText(bench.rows)}\n`);
  await bench.end();
  await server.stop();
  for (const path of [server.dataDir, directory]) rmSync(path, { recursive: true, force: true });
}
