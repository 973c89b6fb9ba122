/** Inventory tests of a pair's validation: the two machines match, and each has the required software. */

import { checkMinimumVersion, defineMessages, type Message, tooOldFix } from "../../fleet/index.ts";
import type { MscsPolicy } from "../types.ts";
import { clockSkewFix, clockSkewText, maxClockSkewMs } from "../validation/clock.ts";
import { type Inspected, type Inspection, installHint, onNodes } from "../validation/facts.ts";
import type { NodeFacts, SystemFacts, WitnessFacts } from "../validation/node-facts.ts";
import { failed, type Outcome, passed, skipped, warned } from "../validation/outcomes.ts";
import { notCompared, passedWith, type Row, rowsOf, sameOnBoth } from "../validation/rows.ts";
import type { PairCheck } from "./check.ts";

type Machine = Inspected<NodeFacts | WitnessFacts>;

const row = rowsOf("inventory");

export const inventoryChecks: readonly PairCheck[] = [{ test: inventoryTests }];

function inventoryTests({ nodes, witness, known, policy }: Inspection): Row[] {
  const machines: readonly Machine[] = witness === null ? nodes : [...nodes, witness];
  const inspected = machines.filter(({ facts }) => facts !== null);
  const os = sameOnBoth(known, ({ system }) => system.os, say("os-fix"));
  const architecture = sameOnBoth(known, ({ system }) => system.architecture, say("architecture-fix"));
  const engine = sameOnBoth(known, engineVersions, say("engine-fix"));
  return [
    ...onNodes(machines, (machine) => row("answers", "The machine could be inspected", answers(machine))),
    row("machines", "Nodes and witness are different machines", differentMachines(machines)),
    row("os", "Same operating system", os),
    row("architecture", "Same CPU architecture", architecture),
    row("engine", "Same versions of Pacemaker and Corosync", engine),
    row("kernel", "Same kernel", kernels(known)),
    ...onNodes(known, (facts) => [
      row("programs", "Pacemaker and Corosync are installed", programs(facts, policy)),
      row("agents", "Resource and fence agents are installed", resourceAgents(facts)),
    ]),
    row("postgresql", "Same version of PostgreSQL", postgresVersions(known)),
    ...onNodes(inspected, (one) => row("clock", "The clock is accurate and synchronized", clock(one))),
  ];
}

const notInstalled = (name: string): string => `${name} is not installed.`;

const clockText = (aheadMs: number, slackMs: number): string =>
  `${clockSkewText(aheadMs)} the controller (± ${(slackMs / 1000).toFixed(1)} s)`;

const say = defineMessages({
  inspected: ({ os, kernel }: SystemFacts) => passed(`${os}, kernel ${kernel}`),
  "not-inspected": (node: string, why: string | null) =>
    failed(
      why ?? "It did not respond.",
      `Enroll ${node} and wait for its agent to connect, then run the validation again.`,
    ),
  "different-machines": (count: number) => passed(`${count} machines with different machine IDs`),
  "same-machine": (clones: { node: string; first: string; id: string }[]) =>
    failed(
      clones.map(({ node, first, id }) => `${first} and ${node} are the same machine (machine ID ${id}).`),
      "Use a separate machine for each. A cloned machine needs a new machine ID (systemd-machine-id-setup).",
      clones.map(({ node }) => node),
    ),
  "os-fix": () =>
    "Install the same release on both nodes. Agents and databases from different releases may be incompatible.",
  "architecture-fix": () =>
    "Use two machines with the same architecture. Data files are not portable between architectures.",
  "engine-versions": (corosync?: string | null, pacemaker?: string | null) =>
    `corosync ${corosync ?? "not installed"}, pacemakerd ${pacemaker ?? "not installed"}`,
  "engine-fix": () => "Install the same versions of corosync and pacemaker on both nodes.",
  "kernels-differ": (a: NodeFacts, b: NodeFacts) =>
    warned(
      `${a.node} runs ${a.system.kernel}, ${b.node} runs ${b.system.kernel}`,
      "Finish the update, so that both nodes run the same kernel.",
    ),
  "programs-old": (old: NodeFacts["programs"]) => {
    const lines = old.map(({ name, version }) => `${checkMinimumVersion(name, version)}.`);
    return failed(lines.join("\n"), `${tooOldFix}.`, ["old"]);
  },
  "programs-missing": (names: string[], system: SystemFacts) =>
    failed(names.map(notInstalled), installHint(system, "pair"), names),
  "agents-installed": ({ agents }: NodeFacts) =>
    passed(agents.map(({ agent }) => agent).join(", ") || "The policy needs none."),
  "agents-missing": (agents: string[], { node, system }: NodeFacts) =>
    failed(
      agents.map(notInstalled),
      `On ${node}, install the package that contains the agent. For the standard agents, run: ${installHint(system, "resourceAgents", "fenceAgents")}`,
      agents,
    ),
  "no-postgresql": () => passed("The pair does not run PostgreSQL."),
  "postgresql-missing": (servers: { node: string; resource: string }[]) =>
    failed(
      servers.map(({ node, resource }) => `${node} has no server for ${resource}.`),
      "Install the same PostgreSQL version on both nodes.",
      servers.map(({ node, resource }) => `${node} ${resource}`),
    ),
  "postgresql-fix": () =>
    "Install the same major version on both nodes: a server cannot open the data of another major version.",
  "clock-unknown": () => skipped("The clock could not be compared."),
  "clock-accurate": (aheadMs: number, slackMs: number) => passed(clockText(aheadMs, slackMs)),
  "clock-wrong": (aheadMs: number, slackMs: number) => failed(clockText(aheadMs, slackMs), clockSkewFix),
  "clock-not-kept": (aheadMs: number, slackMs: number) =>
    warned(`${clockText(aheadMs, slackMs)}, but no time service keeps it in sync.`, clockSkewFix),
});

function answers({ node, facts, why }: Machine): Outcome {
  return facts === null ? say("not-inspected", node, why) : say("inspected", facts.system);
}

function differentMachines(machines: readonly Machine[]): Outcome {
  const seen = onNodes(machines, ({ facts }) => facts?.system);
  const clones = seen.flatMap(({ node, machineId: id }, index) => {
    const first = seen.slice(0, index).find(({ machineId }) => machineId === id);
    return first ? [{ node, first: first.node, id }] : [];
  });
  return clones.length > 0 ? say("same-machine", clones) : say("different-machines", seen.length);
}

/** Different kernels only cause a warning, because they work and are normal during a rolling update. */
function kernels([a, b]: readonly NodeFacts[]): Outcome {
  if (!a || !b) return notCompared;
  return a.system.kernel === b.system.kernel ? passedWith([a.system.kernel]) : say("kernels-differ", a, b);
}

function programs({ programs: list, system }: NodeFacts, { engine }: MscsPolicy): Outcome {
  const old = list.filter(({ name, version }) => checkMinimumVersion(name, version) !== null);
  if (old.length > 0 && engine === "made") return say("programs-old", old);
  const missing = list.filter(({ version }) => version === null).map(({ name }) => name);
  if (missing.length > 0) return say("programs-missing", missing, system);
  return passedWith(list.map(({ name, version }) => (version === "unknown" ? name : `${name} ${version}`)));
}

function resourceAgents(facts: NodeFacts): Outcome {
  const comesWithDeployment = (agent: string): boolean =>
    facts.runningPair === null && agent.startsWith("ocf:bulkhead:");
  const missing = facts.agents
    .filter(({ agent, isInstalled }) => !isInstalled && !comesWithDeployment(agent))
    .map(({ agent }) => agent);
  return missing.length > 0 ? say("agents-missing", missing, facts) : say("agents-installed", facts);
}

function postgresVersions(known: readonly NodeFacts[]): Outcome {
  const servers = onNodes(known, ({ postgres }) => postgres);
  if (servers.length === 0) return say("no-postgresql");
  const missing = servers.filter(({ version }) => version === null);
  if (missing.length > 0) return say("postgresql-missing", missing);
  const versions = ({ postgres }: NodeFacts) =>
    postgres.map(({ resource, version }) => `${resource}: ${version}`).join(", ");
  return sameOnBoth(known, versions, say("postgresql-fix"));
}

function engineVersions({ programs: list }: NodeFacts): Message {
  const versionOf = (name: string) => list.find((program) => program.name === name)?.version;
  return say("engine-versions", versionOf("corosync"), versionOf("pacemakerd"));
}

function clock({ facts, clockAheadMs: aheadMs, clockSlackMs: slackMs }: Machine): Outcome {
  if (aheadMs === null) return say("clock-unknown");
  if (Math.abs(aheadMs) - slackMs > maxClockSkewMs) return say("clock-wrong", aheadMs, slackMs);
  return say(facts?.system.isClockKept === false ? "clock-not-kept" : "clock-accurate", aheadMs, slackMs);
}
