/**
 * Enrolls fake agents in the controller at BULKHEAD_URL, and deploys the lab's fleet file to them, for browser tests without a lab.
 * It then prints one line, and exits when its input closes. A request for `/FAULT` on `fake-fleet.sock` makes them report that fault,
 * and `/replicated` gives the pair a replicated database. After `/source-differs` and `/source-matches`, that is what its nodes find.
 */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import type { MachineReport } from "@bulkhead/core/doctor";
import type { DatabaseRequest, Prediction } from "@bulkhead/core/mscs";
import type { PublishedFinding } from "@bulkhead/core/problems";
import type { Visit } from "@bulkhead/core/proposal";
import { FakePair } from "../features/postgresql/testing/fake-pair.ts";
import { FakeAgent } from "./fake-agent.ts";
import { failOnWrongProbe, obeyRestarts, reportFault } from "./fake-faults.ts";
import { addressOf, nodeNames } from "./fleet-file.ts";
import { giveJournal } from "./journal.ts";
import { must } from "./rig.ts";
import { waitFor } from "./wait-for.ts";

const { BULKHEAD_URL: baseUrl = "", BULKHEAD_DATA: data = "" } = process.env;
const token = readFileSync(join(data, "cli-token"), "utf8").trim();

async function post<Result>(route: string, input: object): Promise<Result> {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const body = JSON.stringify({ json: input });
  const response = await fetch(`${baseUrl}/trpc/${route}`, { method: "POST", headers, body });
  if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
  return ((await response.json()) as { result: { data: { json: Result } } }).result.data.json;
}

const nginx = { unit: "nginx.service", state: "enabled", startsAtBoot: true, program: "nginx" };
const inspection: MachineReport = {
  units: { value: [] },
  servers: { value: [80, 8081].map((port) => ({ ...nginx, protocol: "tcp", address: "0.0.0.0", port })) },
  disks: { value: [] },
  clock: { value: true },
  conntrack: { value: null },
  updates: { value: null },
  pauses: { value: [] },
};

/** The answer to every what-if. */
const prediction: Prediction = {
  hasQuorum: true,
  fenced: [],
  groups: [{ group: "sql", from: "db-1", to: "db-2", verdict: "moves", stopped: [], why: "" }],
  steps: [],
  warnings: [],
};

/** Every page works, except for `/stopped`. */
function visitOf(asked: string, address: string): Visit {
  const { href: url, pathname } = new URL(asked, "http://unused");
  const status = pathname === "/stopped" ? 502 : 200;
  return { outcome: "response", address, url, ports: [80], status, ms: 12, redirects: 0, looksStatic: false };
}

async function enroll(name: string): Promise<FakeAgent> {
  const address = addressOf(name);
  const agent = new FakeAgent({ baseUrl, machineId: `machine-${name}`, address, statusEveryMs: 1_000 });
  const heartbeat = { interface: "hb0", address: address.replace("10.77.", "10.78."), prefixLength: 24 };
  agent.machine = { addresses: [...agent.inventory.addresses, heartbeat] };
  agent.takesPolls = true;
  const { answer } = agent;
  const survey = {
    preparedFor: ["wlbs"],
    servers: [{ port: 80, program: "nginx" }],
    hasHomePage: true,
    postgresql: [],
    addressHolder: null,
  };
  const amount = { usedBytes: 1e9, totalBytes: 4e9 };
  const usage = {
    cpu: { percent: 7, cores: 2 },
    memory: amount,
    disks: [{ path: "/", ...amount }],
    updates: { state: "counting" },
  };
  const results: Record<string, object> = {
    "node.survey": survey,
    "node.usage": usage,
    "node.inspect": inspection,
    "mscs.whatIf": prediction,
    "mscs.drift": { lines: [], foreign: [] },
  };
  agent.answer = (command) => {
    const {
      verb,
      args: { url },
    } = command;
    if (!(verb in results)) return answer(command);
    return {
      code: "ok",
      message: "",
      data: { ...results[verb], ...(url && { visit: visitOf(url, address) }) },
    };
  };
  failOnWrongProbe(agent);
  giveJournal(agent, { "bulkhead-agent.service": ["Connected to the controller"] });
  await agent.enrol((await post<{ token: string }>("nodes.createToken", { name, ttlMinutes: 5 })).token);
  agent.connect();
  await waitFor(() => must(agent.isWelcome, `${name} is connected`));
  return agent;
}

async function deploy(yaml: string): Promise<void> {
  const { id, hash } = await post<{ id: string; hash: string }>("plans.create", { yaml });
  await post("deployments.start", { planId: id, hash, confirm: true });
}

/** Replaces the pair's groups with a replicated database that has a backup, for the rest of the run. */
async function replicate(): Promise<void> {
  new FakePair(nodes).backupAt = Date.parse("2026-02-28T02:30:00Z");
  await post("secrets.set", { name: "backup-key", cluster: "data", value: "a key for fake backups only" });
  await deploy(`${yaml.slice(0, yaml.indexOf("    groups:"))}    groups:
      sql:
        resources:
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db: { type: replicatedPostgresql, dependsOn: [ip] }
        backup: { machine: witness-1, encryptionKey: "\${secret:backup-key}" }
`);
}

function compareAs(findings: PublishedFinding[]): void {
  for (const agent of nodes) {
    const { answer } = agent;
    agent.answer = (command) =>
      command.verb === "node.database" &&
      (JSON.parse(command.args["request"] ?? "") as DatabaseRequest).ask === "compare"
        ? { code: "ok", message: "", data: { findings, settings: {}, clients: null } }
        : answer(command);
  }
}

async function stage(name: string): Promise<void> {
  const difference = { isError: true, message: "The source has a tablespace.", fix: "Move its tables." };
  if (name === "replicated") await replicate();
  else if (name.startsWith("source-")) compareAs(name === "source-differs" ? [difference] : []);
  else await reportFault(agents, name);
}

const agents = await Promise.all(nodeNames.map(enroll));
const nodes = agents.filter(({ name }) => name.startsWith("db-"));
obeyRestarts(agents);
await reportFault(agents, "none");
const yaml = readFileSync(join(import.meta.dirname, "../../../lab/fleet.yaml"), "utf8");
await deploy(yaml);
await waitFor(() =>
  must(
    agents.every(({ generation }) => generation > 0),
    "every agent has its policy",
  ),
);
const control = createServer(({ url = "" }, response) => {
  void stage(url.slice(1)).then(() => response.end());
});
await once(control.listen(join(data, "fake-fleet.sock")), "listening");
console.log("deployed");
await once(process.stdin.resume(), "end");
control.close();
await Promise.all(agents.map((agent) => agent.disconnect()));
