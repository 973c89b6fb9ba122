/** Configuration tests of a pair's validation: quorum, fencing, and services that start outside Pacemaker. */

import { fenceDevicesOf, fencingSummary } from "../fencing/devices.ts";
import { needsFencing } from "../fencing/needs.ts";
import { withoutWitness } from "../live/protection.ts";
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import { needsUnfencing, powerFencingFix, unfencingText } from "../pacemaker/fence-agents.ts";
import { holdsSharedDisk } from "../resources/types.ts";
import { tokenMsMin } from "../timing-fields.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import {
  failed,
  type Inspection,
  installHint,
  notApplicable,
  passed,
  passOrFail,
  resourcesOf,
  skipped,
  subjectsOf,
  warned,
} from "./facts.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { ValidationTest } from "./report.ts";

const subject = subjectsOf("configuration");

export function configurationTests(inspection: Inspection): ValidationTest[] {
  const { policy, known } = inspection;
  return [
    hasWitness(policy),
    witnessRuns(inspection),
    ...known.map((facts) => witnessReachable(policy, facts)),
    hasFencing(policy),
    ...known.map((facts) => fencingResponds(inspection, facts)),
    ...known.map(watchdog),
    token(policy),
    ...known.map((facts) => noOtherCluster(policy, facts)),
    ...known.map(bootUnits),
    ...policy.groups.flatMap((group) => [owners(policy, group), failback(group)]),
    hasGroups(policy),
  ];
}

function hasWitness(policy: MscsPolicy): ValidationTest {
  const test = subject("witness", "The pair has a witness");
  if (policy.witness !== null) return passed(test, `${policy.witness.node} (${policy.witness.address})`);
  return missingProtection(policy, test, {
    found: `There is no witness: ${withoutWitness}.`,
    cure: "Add a third machine as the witness in the fleet file.",
  });
}

function hasFencing(policy: MscsPolicy): ValidationTest {
  const test = subject("fencing", "The pair has fencing for both nodes");
  if (policy.engine === "adopted" && policy.fencing === null)
    return notApplicable(test, "Bulkhead does not manage the fencing of an adopted pair.");
  if (policy.fencing === null && !needsFencing(policy.groups))
    return notApplicable(test, "No group waits for fencing.");
  if (policy.fencing === null)
    return missingProtection(policy, test, {
      found: "A lost node cannot be proven dead, so both nodes may run the same group.",
      cure: "Add fencing to the pair in the fleet file (IPMI, the hypervisor, a power switch, or the watchdog).",
    });
  const devices = fenceDevicesOf(policy.fencing);
  const unusable = devices.find(({ agent }) => needsUnfencing(agent));
  if (policy.engine === "made" && unusable !== undefined)
    return failed(test, `${unfencingText(unusable.agent)}.`, `${powerFencingFix}.`);
  const lost = devices.flatMap(({ agent, nodes: named, parameters }) =>
    policy.nodes
      .filter(({ node }) => !Object.hasOwn(named, node) && !("pcmk_host_map" in parameters))
      .map(({ node }) => `${node} has no fence device${devices.length > 1 ? ` of type ${agent}` : ""}.`),
  );
  return passOrFail(test, lost, {
    fine: `${fencingSummary(policy.fencing)} for ${policy.nodes.map(({ node }) => node).join(" and ")}`,
    cure: "Set fencing parameters for both nodes.",
  });
}

/**
 * Fails if the pair has a shared disk, whose data would be destroyed. Otherwise it only warns, because a
 * service would merely run twice.
 */
function missingProtection(
  policy: MscsPolicy,
  test: ReturnType<typeof subject>,
  { found, cure }: { found: string; cure: string },
): ValidationTest {
  const disks = resourcesOf(policy).filter(({ resource }) => holdsSharedDisk(resource));
  if (disks.length === 0) return warned(test, found, cure);
  const names = disks.map(({ full }) => full).join(", ");
  return failed(test, `${found} The pair has a shared disk (${names}).`, cure);
}

function witnessRuns({ policy, witness, known }: Inspection): ValidationTest {
  const test = subject(
    "witness-runs",
    "The witness is running and requires certificates",
    policy.witness?.node,
  );
  if (policy.witness === null) return notApplicable(test, "The pair has no witness.");
  const facts = witness?.facts ?? null;
  if (facts === null) return skipped(test, witness?.why ?? "The witness was not inspected.");
  const program = facts.programs.find(({ name }) => name === "corosync-qnetd");
  if (!program?.version)
    return failed(
      test,
      "corosync-qnetd is not installed.",
      `On ${facts.node}: ${installHint(facts.system, "witness")}`,
    );
  // The Debian package starts qnetd with default settings, which a deployment replaces.
  const isDeployed = known.some(({ runningPair }) => runningPair === policy.cluster);
  if (facts.isRunning && facts.isTls === false && isDeployed)
    return failed(
      test,
      "It accepts connections without TLS.",
      "Apply the fleet file again; it sets up the certificates.",
    );
  if (facts.isRunning) return passed(test, `corosync-qnetd ${program.version}`);
  if (facts.portHeldBy !== null)
    return failed(
      test,
      `TCP 5403 is in use by ${facts.portHeldBy}.`,
      "Use another machine as the witness. If nothing needs that program, you can stop it instead.",
    );
  return notApplicable(
    test,
    `corosync-qnetd ${program.version} is installed; it starts when the plan is applied.`,
  );
}

function witnessReachable(policy: MscsPolicy, { node, witness, runningPair }: NodeFacts): ValidationTest {
  const test = subject("witness-reached", "The witness can be reached over TLS", node);
  if (policy.witness === null) return notApplicable(test, "The pair has no witness.");
  if (witness === null) return skipped(test, `${node} did not test the connection.`);
  const fix = `Open TCP 5403 from ${node} to ${witness.address}, and check that the witness is running.`;
  if (!witness.isReachable) {
    // Nothing listens on that port until the pair is formed.
    return runningPair === null ? warned(test, witness.said, fix) : failed(test, witness.said, fix);
  }
  if (witness.isTls === false)
    return failed(
      test,
      `Without TLS: ${witness.said}`,
      "Apply the fleet file again; it sets up the certificates.",
    );
  return passed(test, witness.said);
}

function fencingResponds({ policy, known }: Inspection, { node, fencing }: NodeFacts): ValidationTest {
  const test = subject("fencing-answers", "The fence devices respond", node);
  if (policy.fencing === null) return notApplicable(test, "The pair has no fencing.");
  if (policy.fencing.agent === null) return notApplicable(test, "The pair is fenced only by its watchdogs.");
  const tried = (fencing ?? []).filter(({ works }) => works !== null);
  const untried = fencing?.find(({ works }) => works === null);
  if (tried.length === 0) return skipped(test, untried?.said || `${node} could not query them.`);
  const faults = tried.filter(({ works }) => works === false).map(({ target, said }) => `${target}: ${said}`);
  // Fencing would report success without touching the node.
  const wrong = tried
    .filter(({ works, said, isOff = /\boff$/i.test(said) }) => works && isOff)
    .filter(({ target }) => known.some((facts) => facts.node === target))
    .map(
      ({ target }) =>
        `The fence device for ${target} reports it as off, but it is running: the device controls a different machine.`,
    );
  if (untried && faults.length + wrong.length === 0) return skipped(test, untried.said);
  return passOrFail(test, [...faults, ...wrong], {
    fine: tried.map(({ target, said }) => `${target}: ${said}`).join("\n"),
    cure: "Correct the address, plug and credentials of the device in the fleet file, and check that this node can reach it.",
  });
}

/** Informational only. The test of the prerequisites reports what watchdog fencing lacks. */
function watchdog({ node, watchdog: device }: NodeFacts): ValidationTest {
  const test = subject("watchdog", "Watchdog", node);
  return device === null ? notApplicable(test, "There is no watchdog device.") : passed(test, device);
}

function token({ tokenMs }: MscsPolicy): ValidationTest {
  return passOrFail(
    subject("token", "The heartbeat timeout leaves room for a busy machine"),
    tokenMs < tokenMsMin ? [`${tokenMs} ms is less than ${tokenMsMin} ms.`] : [],
    {
      fine: `${tokenMs} ms`,
      cure: `Set tokenMs to ${tokenMsMin} or more: below it, healthy nodes get fenced.`,
    },
  );
}

function noOtherCluster(policy: MscsPolicy, { node, runningPair }: NodeFacts): ValidationTest {
  const isOther = runningPair !== null && runningPair !== policy.cluster;
  return passOrFail(
    subject("engine", "No other pair runs on the node", node),
    isOther ? [`The node is already running pair ${runningPair}.`] : [],
    {
      fine: runningPair === null ? "Pacemaker is not running yet." : `It is running ${runningPair}.`,
      cure: `Adopt ${runningPair ?? "it"} (bulkhead mscs adopt ${node}), or use another machine.`,
    },
  );
}

/** A service that systemd also starts would run on both nodes at once. */
function bootUnits({ node, bootUnits: units }: NodeFacts): ValidationTest {
  const test = subject("boot", "No clustered service starts automatically at boot", node);
  if (units === null) return notApplicable(test, "The node has no systemd.");
  const enabled = units.filter(({ isEnabled }) => isEnabled).map(({ unit }) => unit);
  const faults = enabled.map((unit) => `${unit} is enabled.`);
  return passOrFail(test, faults, {
    fine: units.map(({ unit }) => unit).join(", ") || "No group runs a system service.",
    cure: `On ${node}, run systemctl disable ${enabled.join(" ")}. This changes only what starts at boot, and stops nothing.`,
  });
}

function owners(policy: MscsPolicy, group: MscsGroup): ValidationTest {
  const test = subject(`owners.${group.name}`, `Group ${group.name} can run on both nodes`);
  const nodes = policy.nodes.map(({ node }) => node);
  const possible = possibleOwnersOf(group, nodes);
  if (possible.length === nodes.length) return passed(test, possible.join(", "));
  if (possible.length === 0)
    return failed(
      test,
      "Its resources have no possible owner in common.",
      "Change possibleOwners so that at least one node can run all of its resources.",
    );
  return warned(
    test,
    `It can run only on ${possible.join(", ")}, so it cannot fail over.`,
    "Allow both nodes in possibleOwners.",
  );
}

function failback({ name, failback: rule, preferredOwners }: MscsGroup): ValidationTest {
  const test = subject(`failback.${name}`, `The failback settings of group ${name} are consistent`);
  if (!rule.allow) return passed(test, "It does not fail back.");
  if (preferredOwners.length > 0) return passed(test, `It fails back to ${preferredOwners[0]}.`);
  return warned(
    test,
    "Failback is allowed, but the group has no preferred owner.",
    "Set its preferredOwners.",
  );
}

function hasGroups({ groups }: MscsPolicy): ValidationTest {
  const test = subject("groups", "The pair has groups");
  if (groups.length > 0) return passed(test, groups.map(({ name }) => name).join(", "));
  return warned(test, "There is nothing to fail over.", "Add a group with resources to the fleet file.");
}
