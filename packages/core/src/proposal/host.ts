/** Adds a machine to a cluster that is already in the fleet file. */

import {
  addressOf,
  dedicatedAddress,
  firstFree,
  hostsMax,
  rulesOf,
  withNewHost,
} from "../draft/cluster-edits.ts";
import { cidrText, type Machine, machinesNamed, type OwnAddress, whyUnavailable } from "../draft/machines.ts";
import { entriesAt, listAt, mapAt, setAt, textAt } from "../draft/plain-data.ts";
import { findName, formatList, shellWord } from "../fleet/index.ts";
import { readPorts, type WrittenPorts } from "../wlbs/port-list.ts";
import { rangesOf } from "../wlbs/rule-ports.ts";
import { type Objection, type Site, surveyOf } from "./answers.ts";
import { servedPorts, whyNot } from "./machines.ts";
import type { Proposal } from "./propose.ts";

export interface HostRequest {
  name: string;
  /** Needed only if several clusters are in the machine's subnet. */
  cluster?: string | undefined;
}

type Draft = Pick<Site, "file" | "machines">;

const hostsOf = ({ file }: Draft, cluster: string): string[] =>
  Object.keys(mapAt(file, "wlbs", cluster, "hosts"));

/** The machine's address beside those of the cluster's hosts. */
function addressIn({ file }: Draft, cluster: string, machine: Machine): OwnAddress | undefined {
  const [first] = entriesAt(file, "wlbs", cluster, "hosts");
  const near = textAt(first?.[1], "dedicatedIp") || (listAt(file, "wlbs", cluster, "vips")[0] ?? "");
  return dedicatedAddress(machine, addressOf(near));
}

/** The clusters in whose subnet the machine has an address. */
export function clustersFor(site: Draft, name: string): string[] {
  const [machine] = machinesNamed(site.machines, [name]);
  return Object.keys(mapAt(site.file, "wlbs")).filter(
    (cluster) => machine && addressIn(site, cluster, machine),
  );
}

function chosenCluster(site: Draft, { name, cluster }: HostRequest): string | undefined {
  if (cluster !== undefined) return findName(Object.keys(mapAt(site.file, "wlbs")), cluster) ?? undefined;
  const [only, other] = clustersFor(site, name);
  return other === undefined ? only : undefined;
}

/** The machines whose surveys `proposeHost` needs. */
export function machinesToCompare(site: Draft, request: HostRequest): string[] {
  const hosts = hostsOf(site, chosenCluster(site, request) ?? "");
  return machinesNamed(site.machines, [request.name, ...hosts]).map(({ name }) => name);
}

export function proposeHost(site: Site, request: HostRequest): Proposal | Objection {
  const object = (message: string): Objection => ({ answer: "machines", message });
  const [machine] = machinesNamed(site.machines, [request.name]);
  if (!machine || machine.state === "not enrolled")
    return object(
      `No machine is enrolled as ${request.name}. To enroll it, run: bulkhead nodes token ${shellWord(request.name)} --role front`,
    );
  const { name } = machine;
  const taken = whyUnavailable(machine, { kind: "wlbs", cluster: "" });
  const problem = taken === null ? whyNot(site, name, "front") : `${name} is unavailable. ${taken}`;
  if (problem !== null) return object(problem);
  const cluster = chosenCluster(site, request);
  if (cluster === undefined) return object(whyNoCluster(site, { ...request, name }));
  const own = addressIn(site, cluster, machine);
  if (!own) return object(`${name} has no IPv4 address in the subnet of ${cluster}.`);
  const written = mapAt(site.file, "wlbs", cluster);
  const hosts = entriesAt(written, "hosts");
  if (hosts.length >= hostsMax)
    return object(`${cluster} already has ${hostsMax} hosts, which is the limit.`);
  const missing = missingPorts(site, cluster, name);
  if (missing.length > 0)
    return object(
      `The hosts of ${cluster} serve port ${formatList(missing)}, but ${name} does not. Set up its server like theirs first.`,
    );
  const host = { id: firstFree(hosts.map(([, each]) => each["id"])), dedicatedIp: cidrText(own) };
  return {
    file: setAt(site.file, ["wlbs", cluster], withNewHost(written, name, host)),
    summary: `Add host ${name} to ${cluster}`,
    secret: null,
  };
}

function whyNoCluster(site: Site, { name, cluster }: HostRequest): string {
  if (cluster !== undefined) return `There is no cluster ${cluster}.`;
  const fitting = clustersFor(site, name);
  return fitting.length > 0
    ? `${name} could join ${formatList(fitting)}. Choose one with --cluster.`
    : `No cluster is in a subnet of ${name}. To set up a new one, run: bulkhead init`;
}

/** The ports of the cluster's rules on which all of its reachable hosts listen, but the new one doesn't. */
function missingPorts(site: Site, cluster: string, name: string): string[] {
  const rules = entriesAt(rulesOf(mapAt(site.file, "wlbs", cluster))).filter(
    ([, rule]) => textAt(rule, "mode") !== "disabled",
  );
  const ranges = rules.flatMap(([, rule]) => {
    const ports = readPorts((rule["ports"] ?? "") as WrittenPorts);
    return "code" in ports ? [] : rangesOf(ports);
  });
  const isInRule = (port: number): boolean =>
    ranges.some(({ startPort, endPort }) => startPort <= port && port <= endPort);
  const own = surveyOf(site, name)?.servers.map(({ port }) => port) ?? [];
  const asked = hostsOf(site, cluster).filter((host) => surveyOf(site, host));
  return servedPorts(site, asked)
    .filter((port) => isInRule(port) && !own.includes(port))
    .map(String);
}
