/** Adds a service to a fleet file, with the settings that the manual recommends. */

import { addressOf, dedicatedAddress, rulesOf } from "../draft/cluster-edits.ts";
import {
  cidrText,
  commonSubnets,
  fullAddress,
  type Machine,
  machinesNamed,
  timersFor,
} from "../draft/machines.ts";
import { entriesAt, keysOfAll, listAt, mapAt, type PlainMap, setAt, textAt } from "../draft/plain-data.ts";
import { formatList, getOwn, isIpv4, isSameName } from "../fleet/index.ts";
import { proposeSettings } from "../fleet/postgresql/tuning.ts";
import { fenceForms, fenceQuestions, proposedDevice } from "../mscs/fencing/forms.ts";
import { attemptParameter } from "../mscs/index.ts";
import { secretReference } from "../secrets/index.ts";
import { addressProblem, typedAddress } from "./address.ts";
import { type Answers, type Objection, type Site, surveyOf } from "./answers.ts";
import { foundApplication } from "./application.ts";
import {
  canFenceWith,
  checkMachines,
  commonUnit,
  haveWatchdogs,
  homeOf,
  needsFencing,
  needsWitness,
  servedPorts,
  tierOf,
} from "./machines.ts";
import { heartbeatNetworks, missingNetwork } from "./networks.ts";
import { siteRule } from "./site-rule.ts";
import { readSiteUrl } from "./site-url.ts";
import { judgeVisits, type SitePage, type SiteTrial } from "./visits.ts";

export interface Proposal {
  file: PlainMap;
  summary: string;
  /** The file refers to it, so it must be stored before the plan. */
  secret: { name: string; cluster: string; value: string } | null;
}

interface Chosen extends Omit<Answers, "machines"> {
  machines: Machine[];
  names: string[];
  cluster: string;
  /** The cluster or pair as the file has it. Empty if it is new. */
  present: PlainMap;
  /** Null without a URL. */
  page: SitePage | null;
}

/** The hosts' answers for a website's URL. Null without a valid URL, or while an earlier answer doesn't work. */
export function siteTrial(site: Site, answers: Answers): SiteTrial | null {
  const machines = machinesNamed(site.machines, answers.machines);
  if (answers.kind !== "website" || "problem" in readSiteUrl(answers.url)) return null;
  if (checkMachines(site, answers) ?? checkOthers(site, answers, machines)) return null;
  const trial = judgeVisits(
    site,
    machines.map(({ name }) => name),
  );
  const present = mapAt(site.file, "wlbs", homeOf(site, answers) ?? "");
  const address = typedAddress(answers.address) ?? "";
  if (!("hosts" in present) || !onlyJoins(present, address, true)) return trial;
  const warning = `${address} joins the rules that serve all of the cluster's addresses, so this URL gets no rule or probe of its own. To change that, give each rule a vip.`;
  return { ...trial, warnings: [warning], isDoubtful: false };
}

/** The surveys of the chosen machines must be about the chosen address and URL. Objections come in the order of the questions. */
export function proposeService(site: Site, answers: Answers): Proposal | Objection {
  const { kind } = answers;
  const machines = machinesNamed(site.machines, answers.machines);
  const objection = checkMachines(site, answers) ?? checkOthers(site, answers, machines);
  if (objection) return objection;
  const page = siteTrial(site, answers)?.verdict ?? null;
  if (page && "problem" in page) return { answer: "url", message: page.problem };
  const [tier, names] = [tierOf(kind), machines.map(({ name }) => name)];
  const stem = { website: "web", postgresql: "data", other: "apps" }[kind];
  const taken = [
    ...keysOfAll(site.file["wlbs"], site.file["mscs"]),
    ...site.machines.map(({ name }) => name),
  ];
  const cluster = homeOf(site, answers) ?? freeName(stem, taken);
  const address = fullAddress(typedAddress(answers.address) ?? "", machines);
  const chosen = {
    ...answers,
    machines,
    names,
    cluster,
    address,
    page,
    present: mapAt(site.file, tier, cluster),
  };
  const value = needsFencing(site, answers) ? answers.fencing?.values["password"] : undefined;
  const title = { website: "a website or proxy", postgresql: "PostgreSQL", other: answers.unit.trim() }[kind];
  return {
    file: setAt(
      { version: 1, ...site.file },
      [tier, cluster],
      kind === "website" ? withAddress(site, chosen) : withGroup(site, chosen),
    ),
    summary: `Add ${title} at ${address} on ${formatList(names)}`,
    secret: value ? { name: secretName(cluster), cluster, value } : null,
  };
}

const secretName = (cluster: string): string => `fence-${cluster}`;

function checkOthers(site: Site, answers: Answers, machines: readonly Machine[]): Objection | null {
  const { kind, unit, fencing } = answers;
  const names = machines.map(({ name }) => name);
  if (commonSubnets(machines).length === 0) {
    const places = machines.map(({ name, addresses }) => `${name} has ${addresses.map(cidrText).join(", ")}`);
    return { answer: "machines", message: `The machines must share a subnet, but ${formatList(places)}.` };
  }
  const groups = entriesAt(site.file, "mscs", homeOf(site, answers) ?? "", "groups");
  const isReplicated = groups.some(([, group]) =>
    entriesAt(group, "resources").some(([, each]) => textAt(each, "type") === "replicatedPostgresql"),
  );
  if (kind === "postgresql" && isReplicated)
    return {
      answer: "machines",
      message: `${formatList(names)} already run PostgreSQL. Create another database in it instead.`,
    };
  if (kind === "other" && !/^\w[\w@:.-]*$/.test(unit.trim()))
    return { answer: "unit", message: "Enter the name of a systemd unit, such as memcached." };
  if (kind === "other" && !answers.isStateless)
    return {
      answer: "isStateless",
      message: `${unit.trim()} would lose its data in a failover, because files on a node's own disk are not copied. Keep that data on a shared disk or on DRBD, and add the group to the fleet file by hand.`,
    };
  const problem = addressProblem(site, machines, answers.address);
  if (problem !== null) return { answer: "address", message: problem };
  const url = kind === "website" && answers.url.trim() !== "" ? readSiteUrl(answers.url) : null;
  if (url && "problem" in url) return { answer: "url", message: url.problem };
  if (!needsFencing(site, answers)) return null;
  if (fencing === null)
    return haveWatchdogs(machines)
      ? null
      : {
          answer: "fencing",
          message: "Choose a fence device. The watchdog needs /dev/watchdog and sbd on both nodes.",
        };
  if (!canFenceWith(site, names, fencing.kind))
    return {
      answer: "fencing",
      message: `The machines' system has no package with ${fenceForms[fencing.kind].agent}. Choose another device.`,
    };
  const missing = fenceQuestions(fencing.kind, names).filter(
    (each) => each.kind !== "flag" && !getOwn(fencing.values, each.key)?.trim(),
  );
  return missing.length === 0
    ? null
    : { answer: "fencing", message: `Fill in: ${missing.map(({ title }) => title).join("; ")}.` };
}

function freeName(stem: string, taken: readonly string[]): string {
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? stem : `${stem}${number}`;
    if (!taken.some((each) => isSameName(each, name))) return name;
  }
}

function rulesFor(site: Site, { names, sharesSessions }: Chosen): [string, PlainMap][] {
  const hasHomePage = names.every((name) => surveyOf(site, name)?.hasHomePage);
  return servedPorts(site, names).map((port) => [
    port === 80 ? "http" : port === 443 ? "https" : `port-${port}`,
    {
      ports: port,
      protocol: "tcp",
      affinity: sharesSessions ? "none" : "single",
      unit: commonUnit(site, names, port),
      probe: port === 80 && hasHomePage ? { http: { path: "/" } } : undefined,
    },
  ]);
}

const isForAll = (rule: PlainMap): boolean =>
  ["", "all"].includes(textAt(rule, "vip")) && textAt(rule, "mode") !== "disabled";

/** A new address gets no rules if the existing rules serve several addresses, or if it is the first of its IP version. */
function onlyJoins(present: PlainMap, address: string, hasUrl: boolean): boolean {
  const vips = listAt(present, "vips").map(addressOf);
  const hasSharedRule = entriesAt(rulesOf(present)).some(([, rule]) => isForAll(rule));
  const hasSameVersion = vips.some((vip) => isIpv4(vip) === isIpv4(addressOf(address)));
  return hasSharedRule ? !hasSameVersion || vips.length > 1 : !hasSameVersion && !hasUrl;
}

/**
 * Another site gets rules for its own address, and so services of its own. Rules must not overlap, so the first site's rules are limited
 * to its address.
 */
function withSecondAddress(site: Site, chosen: Chosen): PlainMap {
  const { address, present, page } = chosen;
  const vips = listAt(present, "vips").map(addressOf);
  const cluster = { ...present, vips: [...listAt(present, "vips"), address] };
  const old = entriesAt(rulesOf(present));
  if (onlyJoins(present, address, page !== null)) return cluster;
  const taken = [...old.map(([name]) => name.split("-")[0] ?? ""), ...keysOfAll(present["workers"])];
  const prefix = freeName("site", page ? taken : ["site", ...taken]);
  const added: [string, PlainMap][] = page
    ? [[prefix, siteRule(site, chosen, page)]]
    : rulesFor(site, chosen).map(([name, rule]) => [`${prefix}-${name}`, rule]);
  const rules: [string, PlainMap][] = [
    ...old.map(([name, rule]): [string, PlainMap] => [
      name,
      isForAll(rule) ? { ...rule, vip: vips[0] } : rule,
    ]),
    ...added.map(([name, rule]): [string, PlainMap] => [name, { ...rule, vip: addressOf(address) }]),
  ];
  return { ...cluster, rules: Object.fromEntries(rules) };
}

function withAddress(site: Site, chosen: Chosen): PlainMap {
  const { machines, address, present, page } = chosen;
  if ("hosts" in present) return withSecondAddress(site, chosen);
  const hosts = machines.map((machine, at): [string, PlainMap] => {
    const own = dedicatedAddress(machine, addressOf(address));
    return [machine.name, { id: at + 1, dedicatedIp: own && cidrText(own) }];
  });
  const units =
    chosen.applicationUnits ?? foundApplication(site, { ...chosen, machines: chosen.names }) ?? [];
  return {
    vips: [address],
    mode: "direct",
    heartbeatTransport: "unicast",
    heartbeat: timersFor(machines).front.preset,
    hosts: Object.fromEntries(hosts),
    rules: page ? { site: siteRule(site, chosen, page) } : Object.fromEntries(rulesFor(site, chosen)),
    ...(units.length > 0 && { application: { units } }),
  };
}

function withGroup(site: Site, chosen: Chosen): PlainMap {
  const { kind, machines, names, address, present } = chosen;
  const [choice, unit] = [{ kind, machines: names }, chosen.unit.trim()];
  const networks = heartbeatNetworks(site.machines, machines, address);
  const added = missingNetwork(present, address);
  const listed = added
    ? setAt(present, ["networks", freeName("clients", keysOfAll(present["networks"]))], added)
    : present;
  const pair = {
    ...("nodes" in present
      ? listed
      : { nodes: names, timing: timersFor(machines).pair.preset, ...(networks && { networks }) }),
    ...(needsWitness(site, choice) && { witness: machinesNamed(site.machines, [chosen.witness])[0]?.name }),
    ...(needsFencing(site, choice) && { fencing: fencingOf(chosen) }),
  };
  const stem =
    kind === "postgresql" ? "sql" : (/[a-z][a-z\d]{0,19}/.exec(unit.toLowerCase())?.[0] ?? "service");
  const settings = databaseSettings(site, names);
  const server: PlainMap =
    kind === "postgresql"
      ? {
          db: {
            type: "replicatedPostgresql",
            dependsOn: ["ip"],
            waitForFencing: false,
            ...(Object.keys(settings).length > 0 && { settings }),
          },
        }
      : { server: { type: "genericService", unit, dependsOn: ["ip"] } };
  return setAt(pair, ["groups", freeName(stem, keysOfAll(present["groups"]))], {
    resources: { ip: { type: "ipAddress", address }, ...server },
  });
}

/** Without both machines' facts, the doctor proposes them later. */
export function databaseSettings(site: Site, names: readonly string[]): Record<string, string> {
  const machines = machinesNamed(site.machines, names).flatMap(
    ({ name }) => surveyOf(site, name)?.tunable ?? [],
  );
  return machines.length === names.length ? proposeSettings(machines) : {};
}

/** All of these devices can lose power with their node, so the watchdog follows them where it can. */
function fencingOf({ fencing, machines, names, cluster }: Chosen): PlainMap {
  if (fencing === null) return { watchdog: true };
  const device = proposedDevice(fencing, names, secretReference(secretName(cluster)));
  return haveWatchdogs(machines)
    ? { ...device, parameters: { ...device.parameters, [attemptParameter]: "10s" }, watchdog: true }
    : { ...device };
}
