/**
 * Runs a what-if through Pacemaker's scheduler: applies the event to the current CIB, runs crm_simulate, and
 * translates its plan to MSCS terms. Membership and quorum are computed by core, because Corosync has no
 * simulation tool.
 */

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  compileCib,
  type GroupOutcome,
  hasOwner,
  type MscsGroup,
  type MscsPolicy,
  membershipAfter,
  type PairState,
  type Prediction,
  resourceId,
  type WhatIfEvent,
} from "@bulkhead/core/mscs";
import { type Execute, executeOk, MissingToolError, ProgramError } from "@bulkhead/runtime/machine";
import { withItems, withProperty } from "../cib/edit.ts";
import { newCib } from "../cib/write.ts";
import { child, element, parseXml, renderXml, type XmlElement } from "../xml.ts";
import { simulationOf, withPromotionScores } from "./simulate-event.ts";
import { runningFrom, stepsFromGraph } from "./simulate-read.ts";

export interface SimulateInput {
  policy: MscsPolicy;
  state: PairState;
  event: WhatIfEvent;
  /** The live CIB. If null, the pair is not running and the simulation starts it first. */
  live: XmlElement | null;
}

/**
 * Rejects with `ProgramError` if crm_simulate is missing or rejects the configuration. Takes about 100 ms. The
 * reasons for each outcome are added later by `explain` in core.
 */
export async function simulate(run: Execute, input: SimulateInput): Promise<Prediction> {
  const { policy, state, event, live } = input;
  const membership = membershipAfter(policy, state, event);
  const cib = live ?? (await runCrmSimulate(run, newPair(policy), nodesUp(policy))).cib;
  const { running } = await runCrmSimulate(run, cib, []);
  const simulation = simulationOf(cib, {
    policy,
    state,
    event,
    membership,
    running: servingNodes(policy, running),
  });
  const { graph, cib: result } = await runCrmSimulate(run, simulation.cib, simulation.args);
  // Since Pacemaker 2.1.8, the output ends at an injected event, so only the saved CIB shows the result.
  const { running: after } = await runCrmSimulate(run, result, []);
  const steps = stepsFromGraph(graph, nameIn(policy, event));
  return {
    hasQuorum: membership.hasQuorum,
    fenced: steps.filter((step) => step.action === "fence").map((step) => step.object),
    groups: groupsOf(policy, event).map((group) => outcomeOf(group, { policy, steps, running, after })),
    steps,
    warnings: [],
  };
}

/**
 * The feature set of Pacemaker 2.1.2 (Ubuntu 22.04). The tools reject a newer feature set than their own, and
 * miscount failures without one.
 */
const featureSet = "3.13.0";

function newPair(policy: MscsPolicy): XmlElement {
  const nodes = policy.nodes.map(({ node, nodeId }) => element("node", { id: String(nodeId), uname: node }));
  const cib = withItems(parseXml(newCib(compileCib(policy)), "cib"), "nodes", () => nodes);
  const attributes = { ...cib.attributes, crm_feature_set: featureSet, "have-quorum": "1" };
  const scored = withPromotionScores({ ...cib, attributes }, policy);
  // Without a fence device or a watchdog, the scheduler manages no resources.
  return withProperty(scored, "have-watchdog", policy.fencing?.watchdog ? "true" : null);
}

function nodesUp({ nodes }: MscsPolicy): string[] {
  return nodes.map(({ node }) => `--node-up=${node}`);
}

/** Maps each CIB ID to the nodes where the resource serves. */
type Running = ReadonlyMap<string, readonly string[]>;

function ownerOf(
  { name, resources }: MscsGroup,
  engine: MscsPolicy["engine"],
  running: Running,
): string | null {
  const single = resources.filter((resource) => hasOwner({ resources: [resource] }));
  return single.flatMap((resource) => running.get(resourceId(name, resource.name, engine)) ?? [])[0] ?? null;
}

/** The node on which each resource would fail. For one that runs on both, that is its group's owner. */
function servingNodes({ groups, engine }: MscsPolicy, running: Running): Map<string, string> {
  const entries = groups.flatMap((group) =>
    group.resources.flatMap(({ name }) => {
      const id = resourceId(group.name, name, engine);
      const nodes = running.get(id) ?? [];
      const node = nodes.find((each) => each === ownerOf(group, engine, running)) ?? nodes[0];
      return node === undefined ? [] : [[id, node] as const];
    }),
  );
  return new Map(entries);
}

interface SimulationRun {
  /** In the CIB that it was given. */
  running: Running;
  graph: XmlElement;
  /** The resulting CIB. */
  cib: XmlElement;
}

/** The graph is written to a temporary file, because crm_simulate needs a path and cannot use our pipe. */
async function runCrmSimulate(
  run: Execute,
  cib: XmlElement,
  args: readonly string[],
): Promise<SimulationRun> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-what-if-"));
  try {
    const [graph, next] = [join(directory, "graph.xml"), join(directory, "next.xml")];
    const files = [`--save-graph=${graph}`, `--save-output=${next}`];
    // crm_simulate leaves its shadow copy behind if it is killed, so keep that out of Pacemaker's directory.
    const shadowDir = `CIB_shadow_dir=${directory}`;
    const command = ["crm_simulate", "--xml-pipe", "--simulate", ...args, ...files, "--output-as=xml"];
    const output = await executeOk(run, ["env", shadowDir, ...command], { stdin: renderXml(cib) }).catch(
      rethrowMissingTool,
    );
    const result = parseXml(output, "pacemaker-result");
    return {
      running: runningFrom(child(result, "cluster_status")),
      graph: parseXml(await readFile(graph, "utf8"), "transition_graph"),
      cib: parseXml(await readFile(next, "utf8"), "cib"),
    };
  } finally {
    await rm(directory, { recursive: true });
  }
}

/** `env` exits with 127 if the program does not exist. */
function rethrowMissingTool(error: unknown): never {
  throw error instanceof ProgramError && error.code === 127 ? new MissingToolError("crm_simulate") : error;
}

/** The groups in the policy after the event, followed by the removed ones. */
function groupsOf(policy: MscsPolicy, event: WhatIfEvent): MscsGroup[] {
  if (event.kind !== "policy") return policy.groups;
  const next = event.policy.groups;
  return [...next, ...policy.groups.filter((group) => next.every((item) => item.name !== group.name))];
}

function nameIn(policy: MscsPolicy, event: WhatIfEvent): (id: string) => string | null {
  const groups = [...policy.groups, ...(event.kind === "policy" ? event.policy.groups : [])];
  const names = new Map(
    groups.flatMap((group) =>
      group.resources.map(
        (item) => [resourceId(group.name, item.name, policy.engine), `${group.name}/${item.name}`] as const,
      ),
    ),
  );
  return (id) => names.get(id) ?? null;
}

interface SimulationOutcome {
  policy: MscsPolicy;
  steps: Prediction["steps"];
  running: Running;
  after: Running;
}

function outcomeOf(group: MscsGroup, { policy, steps, running, after }: SimulationOutcome): GroupOutcome {
  const idOf = (name: string) => resourceId(group.name, name, policy.engine);
  const names = group.resources.map(({ name }) => name);
  const [from, to] = [ownerOf(group, policy.engine, running), ownerOf(group, policy.engine, after)];
  const stopped = names.filter((name) => !after.has(idOf(name))).map((name) => `${group.name}/${name}`);
  const startsOn = steps
    .filter(
      ({ action, object }) => ["start", "promote"].includes(action) && object.startsWith(`${group.name}/`),
    )
    .map(({ node }) => node);
  const isPartial = stopped.length > 0;
  const outcome = (verdict: GroupOutcome["verdict"]): GroupOutcome => ({
    group: group.name,
    from,
    to,
    verdict,
    stopped: verdict === "partial" ? stopped : [],
    why: "",
  });
  if (names.length === 0 || hasOwner(group))
    return outcome(verdictOf({ from, to, isPartial, isStarted: startsOn.some((node) => node === to) }));
  const nodesIn = (where: Running) =>
    [...new Set(names.flatMap((name) => where.get(idOf(name)) ?? []))].sort();
  const instances = { from: nodesIn(running), to: nodesIn(after) };
  // Losing one of two instances is not a move, so only a node that runs the group afterward is compared.
  const last = instances.to.find((node) => !instances.from.includes(node)) ?? instances.to[0] ?? null;
  const first = last === null ? instances.from[0] : instances.from.find((node) => node === last);
  return {
    ...outcome(verdictOf({ from: first ?? null, to: last, isPartial, isStarted: startsOn.length > 0 })),
    instances,
  };
}

/** Summarizes a group's outcome in one word. */
function verdictOf(what: {
  from: string | null;
  to: string | null;
  isPartial: boolean;
  isStarted: boolean;
}): GroupOutcome["verdict"] {
  if (what.to === null) return what.from === null ? "offline" : "stops";
  if (what.isPartial) return "partial";
  if (what.from === null) return "starts";
  if (what.from !== what.to) return "moves";
  return what.isStarted ? "restarts" : "stays";
}
