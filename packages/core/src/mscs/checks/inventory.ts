/** Inventory tests of a pair's validation: the two machines match, and each has the required software. */

import { checkMinimumVersion, tooOldFix } from "../../fleet/index.ts";
import { clockSkewFix, clockSkewText, maxClockSkewMs } from "../validation/clock.ts";
import {
  type Found,
  failed,
  type Inspected,
  type Inspection,
  installHint,
  passed,
  passOrFail,
  sameOnBothNodes,
  skipped,
  subjectsOf,
  warned,
} from "../validation/facts.ts";
import type { NodeFacts, WitnessFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import type { PairCheck } from "./check.ts";

const subject = subjectsOf("inventory");

export const inventoryChecks: readonly PairCheck[] = [{ test: inventoryTests }];

function inventoryTests(inspection: Inspection): ValidationTest[] {
  return [
    ...inspection.nodes.map(inspectionSucceeded),
    ...(inspection.witness === null ? [] : [inspectionSucceeded(inspection.witness)]),
    differentMachines(inspection),
    sameOnBothNodes(subject("os", "Same operating system"), inspection, {
      of: ({ system }) => system.os,
      cure: "Install the same release on both nodes. Agents and databases from different releases may be incompatible.",
    }),
    sameOnBothNodes(subject("architecture", "Same CPU architecture"), inspection, {
      of: ({ system }) => system.architecture,
      cure: "Use two machines with the same architecture. Data files are not portable between architectures.",
    }),
    sameOnBothNodes(subject("engine", "Same versions of Pacemaker and Corosync"), inspection, {
      of: (facts) => versionsText(facts, ["corosync", "pacemakerd"]),
      cure: "Install the same versions of corosync and pacemaker on both nodes.",
    }),
    kernels(inspection),
    ...inspection.known.flatMap((facts) => [programs(inspection, facts), resourceAgents(facts)]),
    postgresVersions(inspection),
    ...clocks(inspection),
  ];
}

function inspectionSucceeded({ node, facts, why }: Inspected<NodeFacts | WitnessFacts>): ValidationTest {
  const test = subject("answers", "The machine could be inspected", node);
  if (facts !== null) return passed(test, `${facts.system.os}, kernel ${facts.system.kernel}`);
  return failed(
    test,
    why ?? "It did not respond.",
    `Enroll ${node} and wait for its agent to connect, then run the validation again.`,
  );
}

function differentMachines({ nodes, witness }: Inspection): ValidationTest {
  const all = [...nodes, ...(witness === null ? [] : [witness])];
  const seen = all.flatMap(({ node, facts }) =>
    facts === null ? [] : [{ node, id: facts.system.machineId }],
  );
  const faults = seen.flatMap(({ node, id }, index): Found[] => {
    const counterpart = seen.slice(0, index).find((other) => other.id === id);
    return counterpart
      ? [[node, `${counterpart.node} and ${node} are the same machine (machine ID ${id}).`]]
      : [];
  });
  return passOrFail(subject("machines", "Nodes and witness are different machines"), faults, {
    fine: `${seen.length} machines with different machine IDs`,
    cure: "Use a separate machine for each. A cloned machine needs a new machine ID (systemd-machine-id-setup).",
  });
}

/** Different kernels only cause a warning, because they work and are normal during a rolling update. */
function kernels({ known }: Inspection): ValidationTest {
  const test = subject("kernel", "Same kernel");
  const [a, b] = known;
  if (!a || !b) return skipped(test, "Both nodes must respond for this comparison.");
  if (a.system.kernel === b.system.kernel) return passed(test, a.system.kernel);
  return warned(
    test,
    `${a.node} runs ${a.system.kernel}, ${b.node} runs ${b.system.kernel}`,
    "Finish the update, so that both nodes run the same kernel.",
  );
}

function programs({ policy }: Inspection, { node, programs: list, system }: NodeFacts): ValidationTest {
  const test = subject("programs", "Pacemaker and Corosync are installed", node);
  const old = list.flatMap(({ name, version }) => checkMinimumVersion(name, version) ?? []);
  if (old.length > 0 && policy.engine === "made")
    return failed(test, ["old", old.map((text) => `${text}.`).join("\n")], `${tooOldFix}.`);
  const missing = list
    .filter(({ version }) => version === null)
    .map(({ name }): Found => [name, `${name} is not installed.`]);
  return passOrFail(test, missing, {
    fine: list.map(({ name, version }) => (version === "unknown" ? name : `${name} ${version}`)).join(", "),
    cure: installHint(system, "pair"),
  });
}

function resourceAgents({ node, agents, runningPair, system }: NodeFacts): ValidationTest {
  const comesWithDeployment = (agent: string): boolean =>
    runningPair === null && agent.startsWith("ocf:bulkhead:");
  const missing = agents
    .filter(({ agent, isInstalled }) => !isInstalled && !comesWithDeployment(agent))
    .map(({ agent }): Found => [agent, `${agent} is not installed.`]);
  return passOrFail(subject("agents", "Resource and fence agents are installed", node), missing, {
    fine: agents.map(({ agent }) => agent).join(", ") || "The policy needs none.",
    cure: `On ${node}, install the package that contains the agent. For the standard agents, run: ${installHint(system, "resourceAgents", "fenceAgents")}`,
  });
}

function postgresVersions(inspection: Inspection): ValidationTest {
  const test = subject("postgresql", "Same version of PostgreSQL");
  if (inspection.known.every(({ postgres }) => postgres.length === 0))
    return passed(test, "The pair does not run PostgreSQL.");
  const missing = inspection.known.flatMap(({ node, postgres }) =>
    postgres
      .filter(({ version }) => version === null)
      .map(({ resource }): Found => [`${node} ${resource}`, `${node} has no server for ${resource}.`]),
  );
  if (missing.length > 0)
    return passOrFail(test, missing, {
      fine: "",
      cure: "Install the same PostgreSQL version on both nodes.",
    });
  return sameOnBothNodes(test, inspection, {
    of: ({ postgres }) => postgres.map(({ resource, version }) => `${resource}: ${version}`).join(", "),
    cure: "Install the same major version on both nodes: a server cannot open the data of another major version.",
  });
}

function versionsText({ programs: list }: NodeFacts, names: readonly string[]): string {
  return names
    .map((name) => `${name} ${list.find((program) => program.name === name)?.version ?? "not installed"}`)
    .join(", ");
}

function clocks({ nodes, witness }: Inspection): ValidationTest[] {
  const all = [...nodes, ...(witness === null ? [] : [witness])].filter(({ facts }) => facts !== null);
  return all.map((item) => {
    const test = subject("clock", "The clock is accurate and synchronized", item.node);
    if (item.clockAheadMs === null) return skipped(test, "The clock could not be compared.");
    const off = Math.abs(item.clockAheadMs) - item.clockSlackMs;
    const found = clockText(item.clockAheadMs, item.clockSlackMs);
    const cure = clockSkewFix;
    if (off > maxClockSkewMs) return failed(test, found, cure);
    const isKept = item.facts?.system.isClockKept ?? null;
    return isKept === false
      ? warned(test, `${found}, but no time service keeps it in sync.`, cure)
      : passed(test, found);
  });
}

function clockText(aheadMs: number, slackMs: number): string {
  return `${clockSkewText(aheadMs)} the controller (± ${(slackMs / 1000).toFixed(1)} s)`;
}
