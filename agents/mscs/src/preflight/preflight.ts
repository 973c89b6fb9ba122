/**
 * Checks for the required programs, agents and PostgreSQL server before any daemon is touched. Every error
 * says what to install or configure.
 */

import { readdir } from "node:fs/promises";
import { checkMinimumVersion, installCommand, type Requirement, tooOldFix } from "@bulkhead/core/fleet";
import {
  compileCib,
  fenceDevicesOf,
  type MissingPrerequisite,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  primitivesOf,
} from "@bulkhead/core/mscs";
import { execute, MissingToolError, missingPrograms, thisDistribution } from "@bulkhead/pacemaker";
import { pairPrograms, programFacts } from "../inspect/machine.ts";
import { missingForWatchdog } from "../watchdog/device.ts";
import { missingForDrbd } from "./drbd.ts";
import { missingHelperPrograms } from "./helper-programs.ts";
import { installPackages } from "./packages.ts";
import { missingPromotion } from "./promotion.ts";
import { checkResources, throwIfMissing } from "./resource-preflight.ts";

const ocfDirectory = "/usr/lib/ocf/resource.d";
/** Versioned server directories, as used by Debian and by PostgreSQL's own RPM repository. */
const versionedServers = [
  { parent: "/usr/lib/postgresql", form: /^\d+$/ },
  { parent: "/usr", form: /^pgsql-\d+$/ },
];

/**
 * Installs Pacemaker and Corosync if they are missing and the admin has allowed it. Otherwise `checkPairNode`
 * reports the command to run.
 */
export async function installPacemakerIfAllowed(mayInstall: boolean): Promise<void> {
  if (!mayInstall || (await missingPrograms(pairPrograms)).length === 0) return;
  await installPackages(execute, "pair");
}

/**
 * Rejects with the missing prerequisites and their fixes. Tests override `missing`. `running` is the policy
 * that this node has already applied. Programs that were already missing for it are only reported, because
 * otherwise an agent update could take the node out of its pair.
 */
export async function checkPairNode(
  policy: MscsPolicy,
  missing = missingPrograms,
  running: MscsPolicy | null = null,
): Promise<void> {
  const [program] = await missing(pairPrograms);
  if (program !== undefined) throw new MissingToolError(program);
  if (running === null && policy.engine === "made") await checkVersions();
  throwIfMissing(await missingAgents(policy, missing));
  throwIfMissing(await missingPromotion(policy));
  await checkResources(policy);
  throwIfMissing([
    ...(await missingForWatchdog(execute, policy)),
    ...(await missingForDrbd(execute, policy, "safety")),
  ]);
  const machine = { missing, distribution: thisDistribution() };
  const known = running === null ? [] : await missingHelperPrograms(running, machine);
  const missingItems = await missingHelperPrograms(policy, machine);
  throwIfMissing(missingItems.filter(({ text }) => !known.some((item) => item.text === text)));
}

async function checkVersions(): Promise<void> {
  const programs = await programFacts(execute, ["corosync", "pacemakerd"]);
  const old = programs.flatMap(({ name, version }) => checkMinimumVersion(name, version) ?? []);
  throwIfMissing(old.map((text) => ({ group: null, text, fix: tooOldFix })));
}

/** The resource and fence agents that are not installed. */
export async function missingAgents(
  policy: MscsPolicy,
  missing = missingPrograms,
): Promise<MissingPrerequisite[]> {
  const missingItems: MissingPrerequisite[] = [];
  for (const group of policy.groups) {
    const fix = `Run: ${installHint("resourceAgents")}; or correct the resource's type in the fleet file`;
    for (const agent of await missing(packagedAgents(policy, group)))
      missingItems.push({
        group: group.name,
        text: `${agent} is not installed`,
        fix: agent.includes("/linbit/") ? drbdFix : fix,
      });
  }
  const fenceAgents = new Set(fenceDevicesOf(policy.fencing).map(({ agent }) => `/usr/sbin/${agent}`));
  for (const agent of await missing([...fenceAgents]))
    missingItems.push({
      group: null,
      text: `The fence agent ${agent} is not installed on this node`,
      fix: `Run: ${installHint("fenceAgents")}; or correct fencing.agent in the fleet file`,
    });
  return missingItems;
}

const drbdFix = "Install DRBD's tools with their Pacemaker agent (drbd-utils on Debian and Ubuntu)";

const installHint = (need: Requirement) => installCommand(thisDistribution(), [need]);

/** Paths of the third-party resource agents that the group uses. Bulkhead installs its own agents itself. */
function packagedAgents(policy: MscsPolicy, { name, resources }: MscsGroup): string[] {
  const members = primitivesOf(compileCib(policy), name);
  const foreign = members
    .map(({ agent }) => agent)
    .filter((agent) => agent.class === "ocf" && agent.provider !== "bulkhead");
  // Needed with quickMount too, because our agent delegates all but the simple case to it.
  const forDisks = resources.some(({ type }) => type === "filesystem") ? ["heartbeat/Filesystem"] : [];
  const names = new Set([...forDisks, ...foreign.map(({ provider, type }) => `${provider}/${type}`)]);
  return [...names].map((agent) => `${ocfDirectory}/${agent}`);
}

/**
 * Fills in every missing `binDir`. Debian and Ubuntu install servers in versioned directories and have no
 * /usr/bin/pg_ctl, unlike other distributions. Both nodes must get the same result, because they share one
 * CIB.
 */
export async function withPostgresPrograms(policy: MscsPolicy): Promise<MscsPolicy> {
  const needed = policy.groups.some((group) => group.resources.some(lacksBinDir));
  if (!needed) return policy;
  const binDir = await findPostgres();
  const groups = policy.groups.map((group) => ({
    ...group,
    resources: group.resources.map((resource) =>
      lacksBinDir(resource) ? { ...resource, binDir } : resource,
    ),
  }));
  return { ...policy, groups };
}

function lacksBinDir(resource: MscsResource): resource is Extract<MscsResource, { type: "postgresql" }> {
  return resource.type === "postgresql" && resource.binDir === null;
}

async function findPostgres(): Promise<string> {
  if ((await missingPrograms(["/usr/bin/pg_ctl"])).length === 0) return "/usr/bin";
  const versions = await Promise.all(
    versionedServers.map(async ({ parent, form }) => {
      const names = await readdir(parent).catch(() => []);
      return names.filter((name) => form.test(name)).map((name) => `${parent}/${name}/bin`);
    }),
  );
  const directories = versions.flat();
  const missing = await missingPrograms(directories.map((path) => `${path}/pg_ctl`));
  const found = directories.filter((path) => !missing.includes(`${path}/pg_ctl`));
  const [only, ...others] = found;
  if (only === undefined)
    throw new Error(`No PostgreSQL server is installed on this node. Run: ${installHint("postgresql")}`);
  if (others.length > 0) {
    throw new Error(
      `More than one PostgreSQL server is installed (${found.join(", ")}). Set binDir in the fleet file`,
    );
  }
  return only;
}
