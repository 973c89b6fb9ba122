/** Suggests the machines for a service, and checks those that the admin chose. */

import { type Machine, machinesNamed, type Role, whyUnavailable } from "../draft/machines.ts";
import { plainAt } from "../draft/plain-data.ts";
import { formatList, isSameName, type MachineRole, machineRoles, shellWord } from "../fleet/index.ts";
import { type FenceKind, fenceForms } from "../mscs/fencing/forms.ts";
import {
  type Answers,
  type Objection,
  type ServiceKind,
  type Site,
  serviceKinds,
  surveyedMax,
  surveyOf,
} from "./answers.ts";
import { type Survey } from "./survey.ts";

type Choice = Pick<Answers, "kind" | "machines">;

export const tierOf = (kind: ServiceKind): "wlbs" | "mscs" => (kind === "website" ? "wlbs" : "mscs");

/** A member of a cluster or pair can get another service there. */
export function whyUnsuited(machine: Machine, kind: Role["kind"]): string | null {
  return machine.roles.some((role) => role.kind === kind)
    ? null
    : whyUnavailable(machine, { kind, cluster: "" });
}

/** The machines to survey for suggestions. */
export function idleMachines(machines: readonly Machine[]): string[] {
  return machines
    .filter(({ state, roles }) => state === "online" && roles.every(({ kind }) => kind === "witness"))
    .map(({ name }) => name)
    .slice(0, surveyedMax);
}

/** A corrected role leaves the software of the wrong one installed. */
function isMeantFor(survey: Survey | null, service: Role["kind"]): boolean {
  return (
    Boolean(survey?.preparedFor.includes(service)) &&
    (!survey?.role || machineRoles[survey.role].service === service)
  );
}

export function suggestMachines(site: Site, kind: ServiceKind): Pick<Answers, "machines" | "witness"> {
  const having = (software: Role["kind"]): string[] =>
    site.machines
      .filter((machine) => whyUnavailable(machine, { kind: software, cluster: "" }) === null)
      .map(({ name }) => name)
      .filter((name) => isMeantFor(surveyOf(site, name), software));
  const [nodes, witnesses] = [having("mscs"), having("witness")];
  if (kind === "website") {
    const hosts = having("wlbs").filter((name) => !nodes.includes(name) && !witnesses.includes(name));
    return { machines: hosts.filter((name) => servedPorts(site, [name]).length > 0), witness: "" };
  }
  const isForPostgresql = (survey: Survey | null): boolean =>
    survey?.role !== "pair" && Boolean(survey?.postgresql.length);
  const machines = nodes.filter((name) => isForPostgresql(surveyOf(site, name)) === (kind === "postgresql"));
  const witness = witnesses.find((name) => !nodes.includes(name)) ?? "";
  return { machines: machines.length === 2 ? machines : [], witness };
}

export function likelyKind(site: Site): ServiceKind | undefined {
  return serviceKinds.find(({ kind }) => suggestMachines(site, kind).machines.length > 0)?.kind;
}

export const webPorts = [80, 443];
const systemPrograms =
  /^(sshd|systemd|rpc|cupsd|master$|cockpit|node_exporter|prometheus|zabbix|nrpe|bulkhead)/;

/** The ports on which all of these hosts serve. The web's ports rule out others, which are then usually backends. */
export function servedPorts(site: Site, hosts: readonly string[]): number[] {
  const [first = [], ...others] = hosts.map((name) =>
    (surveyOf(site, name)?.servers ?? [])
      .filter(({ port, program }) => webPorts.includes(port) || !systemPrograms.test(program))
      .map(({ port }) => port),
  );
  const common = [...new Set(first)]
    .filter((port) => others.every((ports) => ports.includes(port)))
    .sort((a, b) => a - b);
  const web = common.filter((port) => webPorts.includes(port));
  return web.length > 0 ? web : common;
}

/** The cluster or pair that any of the machines already belongs to. */
export function homeOf(site: Pick<Site, "machines">, { kind, machines }: Choice): string | null {
  const roles = machinesNamed(site.machines, machines).flatMap((machine) => machine.roles);
  return roles.find((role) => role.kind === tierOf(kind))?.cluster ?? null;
}

type Draft = Pick<Site, "file" | "machines">;

const lacks = (site: Draft, choice: Choice, part: string): boolean =>
  !plainAt(site.file, "mscs", homeOf(site, choice) ?? "", part);
export const needsWitness = (site: Draft, choice: Choice): boolean =>
  choice.kind !== "website" && lacks(site, choice, "witness");
export const needsFencing = (site: Draft, choice: Choice): boolean =>
  choice.kind === "other" && lacks(site, choice, "fencing");

export const haveWatchdogs = (nodes: readonly Machine[]): boolean =>
  nodes.every(({ platform }) => platform?.hasWatchdog && platform.hasSbd);

/** False if a node's distribution has no package with the form's agent. */
export const canFenceWith = (site: Site, nodes: readonly string[], kind: FenceKind): boolean =>
  machinesNamed(site.machines, nodes).every(
    ({ name }) => !surveyOf(site, name)?.lacksFenceAgents?.includes(fenceForms[kind].agent),
  );

export function checkMachines(site: Site, answers: Answers): Objection | null {
  const { kind, machines, witness } = answers;
  const role = kind === "website" ? "front" : kind === "other" ? "pair" : kind;
  const message =
    machines.map((name) => whyNot(site, name, role)).find(Boolean) ?? whyNotTogether(site, answers);
  if (message) return { answer: "machines", message };
  if (!needsWitness(site, answers)) return null;
  const problem =
    witness === "" || machines.some((name) => isSameName(name, witness))
      ? "Choose a third machine as the witness. The controller's machine will do."
      : whyNot(site, witness, "witness");
  return problem === null ? null : { answer: "witness", message: problem };
}

export function whyNot(site: Site, typed: string, role: MachineRole): string | null {
  const [machine] = machinesNamed(site.machines, [typed]);
  if (!machine) return `No machine is enrolled as ${typed}.`;
  const [{ name }, { service, title }] = [machine, machineRoles[role]];
  const taken = whyUnsuited(machine, service);
  if (taken !== null) return `${name} is unavailable. ${taken}`;
  const found = site.surveys.find(({ node }) => node === name);
  if (!found || "error" in found) return `${name} could not be checked. ${found?.error ?? ""}`;
  const { preparedFor, postgresql } = found.survey;
  if (!preparedFor.includes(service) || (role === "postgresql" && postgresql.length === 0))
    return `${name} lacks the software of a ${title}. On it, run: bulkhead-agent prepare ${shellWord(role)}`;
  if (role === "postgresql" && postgresql.length > 1)
    return `${name} has several PostgreSQL clusters, of versions ${formatList(postgresql)}. Add the service to the fleet file yourself, and set dataDir.`;
  if (role === "front" && servedPorts(site, [name]).length === 0)
    return `No server on ${name} listens on all addresses. Install and start your web server or proxy first.`;
  return null;
}

function whyNotTogether(site: Site, choice: Choice): string | null {
  const { kind } = choice;
  const names = machinesNamed(site.machines, choice.machines).map(({ name }) => name);
  const home = homeOf(site, choice);
  const members = site.machines
    .filter(({ roles }) => roles.some((role) => role.kind === tierOf(kind) && role.cluster === home))
    .map(({ name }) => name);
  if (home !== null && members.join() !== names.join())
    return [
      `${formatList(members)} already form ${home}. Choose exactly these, or only others.`,
      ...names
        .filter((name) => kind === "website" && !members.includes(name))
        .map((name) => `To add ${name} to ${home}, run: bulkhead nodes add ${shellWord(name)}`),
    ].join("\n");
  if (kind === "website") {
    if (names.length < 1 || names.length > 32) return "Choose 1 to 32 machines.";
    const ports = names.map((name) => `${name} listens on ${servedPorts(site, [name]).join(", ")}`);
    return servedPorts(site, names).length > 0
      ? null
      : `The machines have no port in common: ${ports.join("; ")}.`;
  }
  if (names.length !== 2) return "Choose two machines.";
  const [first, second] = names.map((name) => surveyOf(site, name)?.postgresql[0]);
  return kind === "postgresql" && first !== second
    ? `${names[0]} has PostgreSQL ${first}, but ${names[1]} has ${second}. Replication needs the same major version on both.`
    : null;
}

/** The systemd unit that serves the port on all of these hosts. An agent that reports it also accepts it in a port rule. */
export function commonUnit(site: Site, hosts: readonly string[], port: number): string | undefined {
  const units = hosts.map((name) => surveyOf(site, name)?.servers.find((one) => one.port === port)?.unit);
  return new Set(units).size === 1 ? units[0] : undefined;
}
