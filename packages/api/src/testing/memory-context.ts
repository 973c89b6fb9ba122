/** An in-memory `ApiContext` for procedure tests. It records every call and returns what the test sets. */

import type { Refusal } from "@bulkhead/core/fleet";
import { formatFleet, parseFleet } from "@bulkhead/spec";
import type { ApiContext, Caller, DeploymentView, Missing, PlanView } from "../context.ts";
import type { FleetSnapshot } from "../snapshot.ts";
import { memoryDatabases } from "./memory-databases.ts";
import { memoryMscs } from "./memory-mscs.ts";

export const admin: Caller = { kind: "user", id: "u1", name: "Ada", role: "admin", clusters: null };

export const sampleRefusal: Refusal = {
  rule: "R1",
  severity: "error",
  objects: [{ kind: "node", name: "web-1" }],
  message: "web-1 is in WLBS cluster web and in MSCS pair data",
  reason: "The two services never share a node (KB Q223157).",
  cure: "Take web-1 out of one of the two.",
};

export interface MemoryContext extends ApiContext {
  /** Recorded calls such as `nodes.revoke web-1`, oldest first. */
  calls: string[];
  /** The refusal that the next refusable call returns. */
  refusal: Refusal | null;
  snapshots: FleetSnapshot[];
  plan: PlanView | null;
  deployment: DeploymentView | null;
}

type Note = (...words: unknown[]) => void;

/** Signed in as `actor`, or anonymous if null. */
export function memoryContext(actor: Caller | null): MemoryContext {
  const calls: string[] = [];
  const note: Note = (...words) => {
    calls.push(words.map((word) => (typeof word === "string" ? word : JSON.stringify(word))).join(" "));
  };
  const state = {
    actor,
    actorNow: async () => actor,
    calls,
    refusal: null,
    snapshots: [
      { at: 1, fleetName: "test", nodes: [], wlbs: [], mscs: [], services: [], violations: [], problems: [] },
    ],
    plan: null,
    deployment: null,
  };
  const context = { ...state, ...memoryDatabases() } as unknown as MemoryContext;
  return Object.assign(
    context,
    fleetParts(context, note),
    deployParts(context, note),
    accountParts(context, note),
  );
}

function fleetParts(
  context: MemoryContext,
  note: Note,
): Pick<ApiContext, "fleet" | "history" | "nodes" | "wlbs" | "keepalivedSwitch" | "units" | "mscs"> {
  return {
    history: {
      availability: async () => [],
      periods: async (_reader, { service }) => ({ missing: service, fix: "There is none." }),
      metrics: async (_reader, { service }) => ({ missing: service, fix: "There is none." }),
      outsideChecks: async () => [],
      usage: async (_reader, { name }) => ({ missing: name, fix: "There is none." }),
      markers: async (_reader, { service }) => ({ missing: service, fix: "There is none." }),
    },
    fleet: {
      snapshot: () => first(context.snapshots),
      async *live() {
        yield* context.snapshots;
      },
      async *changes() {
        for (const picture of context.snapshots) yield { at: picture.at, picture: JSON.stringify(picture) };
      },
      look: (cluster) => note("fleet.look", { cluster }),
    },
    units: { restart: async () => [] },
    nodes: {
      async createToken(_by, input) {
        note("nodes.createToken", input);
        return { id: "i", token: "t", installCommand: "c", expiresAt: 2, note: null };
      },
      async replace(_by, input) {
        note("nodes.replace", input);
        return (
          context.refusal ?? {
            id: "i",
            token: "t",
            installCommand: "c",
            expiresAt: 2,
            note: "gives the place away",
          }
        );
      },
      async setControllers(_by, urls) {
        note("nodes.setControllers", urls);
        return context.refusal ?? [...urls];
      },
      installCommand: () => "c",
      survey: async () => [],
      testFencing: async () => [],
      tokenStatus: async (id) => ({ missing: id, fix: "There is none." }),
      logs: async ({ name }) => ({ missing: name, fix: "There is none." }),
      usage: async (names) => names.map((name) => ({ name, state: "offline", usage: null })),
      facts: (name) => {
        throw new Error(`There is no node ${name}.`);
      },
      async revoke(_by, name) {
        note("nodes.revoke", name);
        return context.refusal;
      },
    },
    wlbs: {
      async command(_by, input) {
        note("wlbs.command", input);
        if (input.cluster !== "web") return noCluster(input.cluster);
        if (context.refusal) return { refusals: [context.refusal] };
        return [{ node: "web-1", code: "ok", status: 1000, message: "started" }];
      },
      warnings: () => [],
      moveWorker: async (_by, { cluster }) => noCluster(cluster),
      async ask(input) {
        note("wlbs.ask", input);
        return [{ node: "web-1", code: "ok", status: 1000, message: "WLBS cluster web, host 1" }];
      },
      async filter(input) {
        note("wlbs.filter", input);
        if (context.refusal) return { refusals: [context.refusal] };
        return { accepts: ["web-1"], text: "web-1 takes it.", hosts: [] };
      },
      tables: (cluster) =>
        cluster === "web" ? { key: "3.1 1", epoch: "3.1", tables: ["1x4096"] } : noCluster(cluster),
      async rotateKey(_by, cluster) {
        note("clusters.rotateKey", cluster);
        if (context.refusal) return { refusals: [context.refusal] };
        const rotation = { keyId: 2, startedAt: 1, stepSince: 1, by: "Ada", waitingFor: [], why: null };
        return { step: "add", ...rotation };
      },
    },
    keepalivedSwitch: {
      plan: async (cluster, { to }) => ({
        cluster,
        to,
        steps: [],
        warnings: [],
        refusals: [],
        nodes: [],
        isServedMeanwhile: true,
      }),
      run: async () => ({ state: "switched", message: "The cluster has the virtual IPs.", warnings: [] }),
    },
    mscs: memoryMscs({ note, refusal: () => context.refusal }),
  };
}

function deployParts(
  context: MemoryContext,
  note: Note,
): Pick<ApiContext, "intent" | "plans" | "deployments"> {
  return {
    intent: {
      current: async () => ({ yaml: "version: 1\n", planHash: null }),
      async parse(yaml) {
        const result = parseFleet(yaml);
        return result.ok ? result.intent : null;
      },
      format: async (intent) => formatFleet(intent),
    },
    plans: {
      async create(_by, { yaml, override = [] }) {
        note("plans.create", yaml, override.join());
        return first([context.plan].filter((plan) => plan !== null));
      },
      get: async () => context.plan,
      async *list() {
        if (context.plan) yield context.plan;
      },
    },
    deployments: {
      async apply(_by, input) {
        note("deployments.start", input);
        return context.refusal ? { refusals: [context.refusal] } : first(deploymentsOf(context));
      },
      get: async () => context.deployment,
      undoFile: async () => null,
      list: async () => deploymentsOf(context),
      async *live() {
        yield* deploymentsOf(context);
      },
    },
  };
}

function accountParts(
  context: MemoryContext,
  note: Note,
): Pick<
  ApiContext,
  | "agentUpdates"
  | "support"
  | "incidents"
  | "contacts"
  | "controllers"
  | "doctor"
  | "secrets"
  | "work"
  | "audit"
  | "tokens"
  | "people"
  | "setup"
> {
  return {
    incidents: {
      async list(query) {
        note("incidents.list", query);
        return [];
      },
      get: async (id) => ({ missing: `incident ${id}`, fix: "There is none." }),
      acknowledge: async (_by, id) => ({ missing: `incident ${id}`, fix: "There is none." }),
      addNote: async (_by, { id }) => ({ missing: `incident ${id}`, fix: "There is none." }),
    },
    contacts: {
      list: () => [],
      async set(_by, contact) {
        note("contacts.set", contact);
        return { refusals: [context.refusal ?? sampleRefusal] };
      },
      async remove(_by, name) {
        note("contacts.remove", name);
        return { removed: name };
      },
      async test(_by, name) {
        note("contacts.test", name);
        return { hasArrived: true, answer: "250 OK" };
      },
    },
    agentUpdates: {
      async start(_by, names) {
        note("nodes.update", names);
        return { nodes: [...names], asked: [...names] };
      },
    },
    controllers: { list: () => [], forget: async (_by, url) => ({ forgotten: url }) },
    doctor: {
      report: async () => ({ checkedAt: 1, covers: [], verdict: "ready", risks: [], unusedAcceptances: [] }),
      accept: async (_by, { id }) => ({ missing: id, fix: "" }),
      unaccept: async (_by, id) => ({ missing: id, fix: "" }),
    },
    support: { bundle: async () => ({ createdAt: 1, files: [], omitted: [] }) },
    secrets: {
      list: () => [],
      set: async (by, { name, cluster }) => ({
        name,
        cluster,
        version: 1,
        setAt: 0,
        setBy: by.name,
        usedBy: [],
      }),
      remove: async (_by, { name }) => ({ removed: name }),
      redact: (result) => result,
    },
    work: {
      async begin(_by, order) {
        note("work.begin", order);
        return { missing: order.name, fix: "There is none." };
      },
      async end(_by, name) {
        note("work.end", name);
        return { ended: name };
      },
    },
    audit: {
      async list(query) {
        note("audit.list", query);
        return [];
      },
      summary: async () => ({ person: [], object: [], action: [] }),
      whyNone: async () => "",
      integrity: () => ({ key: "", fault: null, acceptedSeq: null }),
      check: async () => ({ key: "", fault: null, acceptedSeq: null, checkpoint: "" }),
      accept: async () => ({ key: "", fault: null, acceptedSeq: 1 }),
      targets: () => [],
      async sendTo(_by, target) {
        note("audit.sendTo", target);
        return {
          url: target.url,
          type: "generic",
          format: "ndjson",
          clientCertificate: null,
          sentSeq: 0,
          failing: null,
        };
      },
      async stopSending(_by, url) {
        note("audit.stopSending", url);
        return { stopped: url };
      },
      head: async () => ({ seq: 0, hash: "0".repeat(64) }),
      async refused(_by, procedure, { rule }) {
        note("refused", procedure, rule);
      },
    },
    tokens: {
      async create(_by, input) {
        note("tokens.create", input);
        return { token: "secret", id: "k1" };
      },
      list: async () => [],
      async revoke(_by, id) {
        note("tokens.revoke", id);
        return { revoked: id };
      },
    },
    people: {
      signIn: {
        settings: async () => ({ secondFactor: "nobody", provider: null, redirectUri: "u" }),
        factorsOf: async () => ({ hasApp: false, passkeys: [], isRequired: false, provider: null }),
        requireFactor: async (_by, rule) => note("signIn.requireFactor", rule),
        setProvider: async () => ({ warning: null }),
        removeProvider: async () => note("signIn.removeProvider"),
      },
      credentials: {
        list: async () => [],
        revoke: async (_by, id) => ({ missing: id, fix: "There is none." }),
      },
      resetFactors: async (_by, email) => ({ reset: email }),
      unblock: async (_by, email) => ({ unblocked: email }),
      list: async () => [],
      async invite(_by, input) {
        note("people.invite", input);
        return { url: "u", expiresAt: 2 };
      },
      async resetPassword(_by, email) {
        note("people.resetPassword", email);
        return { missing: email, fix: "There is nobody." };
      },
      async setRole(_by, input) {
        note("people.setRole", input);
        return { missing: input.email, fix: "There is nobody." };
      },
      async end(_by, email) {
        note("people.end", email);
        return { ended: email };
      },
    },
    setup: {
      needed: async () => true,
      link: async () => null,
      async complete(input) {
        note("setup.complete", input.email);
        return context.refusal;
      },
    },
  };
}

function noCluster(name: string): Missing {
  return { missing: `WLBS cluster ${name}`, fix: "Known: web." };
}

function deploymentsOf(context: MemoryContext): DeploymentView[] {
  return context.deployment ? [context.deployment] : [];
}

function first<T>(values: readonly T[]): T {
  const [value] = values;
  if (value === undefined) throw new Error("the test set no answer");
  return value;
}
