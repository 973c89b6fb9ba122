/**
 * What must be on the machine before a daemon is touched: programs, agents and the PostgreSQL server. Every
 * refusal names what to install or to write.
 */
import { readdir } from "node:fs/promises";
import { installCommand, type Need, tooOld, tooOldFix } from "@bulkhead/core/fleet";
import {
  compileCib,
  type Lack,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
} from "@bulkhead/core/mscs";
import { execute, MissingToolError, missingPrograms, thisDistribution } from "@bulkhead/pacemaker";
import { pairPrograms, programFacts } from "../inspect/machine.ts";
import { calledProgramLacks } from "./called-programs.ts";
import { installPackages } from "./packages.ts";
import { checkResources, refuse } from "./resource-preflight.ts";

const ocfDirectory = "/usr/lib/ocf/resource.d";
/** Where servers are kept by version: Debian's, and those of PostgreSQL's own repository for RPM systems. */
const versionedServers = [
  { parent: "/usr/lib/postgresql", form: /^\d+$/ },
  { parent: "/usr", form: /^pgsql-\d+$/ },
];

/** Installs the engine if it is not there and the admin has allowed it; else `checkPairNode` says what to run. */
export async function provideEngine(mayInstall: boolean): Promise<void> {
  if (!mayInstall || (await missingPrograms(pairPrograms)).length === 0) return;
  await installPackages(execute, "pair");
}

/**
 * Rejects with what is missing, and the fix. `missing`: tests replace it. `running`: the policy that this node already carries out.
 * Programs that were missing for it refuse nothing, or an update of the agent would take the node out of its pair; they are reported.
 */
export async function checkPairNode(
  policy: MscsPolicy,
  missing = missingPrograms,
  running: MscsPolicy | null = null,
): Promise<void> {
  const [program] = await missing(pairPrograms);
  if (program !== undefined) throw new MissingToolError(program);
  if (running === null && policy.engine === "made") await checkVersions();
  refuse(await agentLacks(policy, missing));
  await checkResources(policy);
  const machine = { missing, distribution: thisDistribution() };
  const known = running === null ? [] : await calledProgramLacks(running, machine);
  const lacks = await calledProgramLacks(policy, machine);
  refuse(lacks.filter(({ text }) => !known.some((lack) => lack.text === text)));
}

async function checkVersions(): Promise<void> {
  const programs = await programFacts(execute, ["corosync", "pacemakerd"]);
  const old = programs.flatMap(({ name, version }) => tooOld(name, version) ?? []);
  refuse(old.map((text) => ({ group: null, text, fix: tooOldFix })));
}

/** The resource and fence agents that are not installed. */
export async function agentLacks(policy: MscsPolicy, missing = missingPrograms): Promise<Lack[]> {
  const lacks: Lack[] = [];
  for (const group of policy.groups) {
    const fix = `Run: ${installing("resourceAgents")}; or correct the resource's type in the fleet file`;
    for (const agent of await missing(packagedAgents(policy, group)))
      lacks.push({ group: group.name, text: `${agent} is not there`, fix });
  }
  for (const agent of await missing(policy.fencing === null ? [] : [`/usr/sbin/${policy.fencing.agent}`]))
    lacks.push({
      group: null,
      text: `The fence agent ${agent} is not on this node`,
      fix: `Run: ${installing("fenceAgents")}; or correct fencing.agent in the fleet file`,
    });
  return lacks;
}

const installing = (need: Need) => installCommand(thisDistribution(), [need]);

/** Paths of the resource agents that the group uses; those of our own come with us. */
function packagedAgents(policy: MscsPolicy, { name, resources }: MscsGroup): string[] {
  const members = compileCib(policy).groups.find(({ id }) => id === name)?.members ?? [];
  const foreign = members
    .map(({ agent }) => agent)
    .filter((agent) => agent.class === "ocf" && agent.provider !== "bulkhead");
  // Also with quickMount: our agent hands it all but the plain case.
  const forDisks = resources.some(({ type }) => type === "filesystem") ? ["heartbeat/Filesystem"] : [];
  const names = new Set([...forDisks, ...foreign.map(({ provider, type }) => `${provider}/${type}`)]);
  return [...names].map((agent) => `${ocfDirectory}/${agent}`);
}

/**
 * The policy with every `binDir` filled in. Debian and Ubuntu keep servers under a version number and have no
 * /usr/bin/pg_ctl; elsewhere it is there. Both nodes must come to the same answer, since they share one CIB.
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
  const places = versions.flat();
  const missing = await missingPrograms(places.map((place) => `${place}/pg_ctl`));
  const found = places.filter((place) => !missing.includes(`${place}/pg_ctl`));
  const [only, ...others] = found;
  if (only === undefined)
    throw new Error(`There is no PostgreSQL server on this node. Run: ${installing("postgresql")}`);
  if (others.length > 0) {
    throw new Error(
      `More than one PostgreSQL server is installed (${found.join(", ")}); write binDir in the fleet file`,
    );
  }
  return only;
}
