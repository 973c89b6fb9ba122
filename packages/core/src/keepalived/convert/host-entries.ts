/** Gives the hosts of a cluster their names and dedicated IPs, or says what is missing. */
import { type Cidr, formatList, inSubnet, isIpv4, nameProblem, parseCidr } from "../../fleet/index.ts";
import { type Host, type Hosts, hasAddress } from "./hosts.ts";
import type { Vip } from "./instances.ts";
import { uniqueName } from "./names.ts";
import type { Report } from "./report.ts";
import type { ImportedHost, Machine } from "./types.ts";

export const isSubnet = ({ address, prefixLength }: Cidr): boolean =>
  prefixLength < (isIpv4(address) ? 32 : 128);

/** The machine's addresses, without those that keepalived has added. */
export const ownAddresses = (machine: Machine | null, vips: readonly Cidr[]): Machine["addresses"] =>
  (machine?.addresses ?? []).filter(
    ({ address }) =>
      !/^(127\.|169\.254\.|::1$|fe80:)/.test(address) && !vips.some((vip) => vip.address === address),
  );

const isNextTo = (own: Cidr, vips: readonly Cidr[]): boolean =>
  vips.some(({ address }) => inSubnet(address, own));

/**
 * Matches the hosts that the files don't identify to the machines that the user named, or else to the free machines in the subnet
 * if there are just as many. The machine that has a virtual IP now becomes the first of them.
 */
export function matchRemaining(
  members: readonly Host[],
  from: { hosts: Hosts; vips: readonly Cidr[]; named: string[] },
): void {
  const { hosts, vips, named } = from;
  const holds = (machine: Machine | null) => vips.some(({ address }) => hasAddress(machine, address));
  const slots = members.filter(
    ({ machine, config }) => machine === null && !(config?.name && config.name === config.file.host),
  );
  const unnamed = slots.filter(({ name }) => name === null);
  const isHolder = (name: string) =>
    holds(hosts.unmatched().find((machine) => machine.name === name) ?? null);
  const holderFirst = (names: string[]) =>
    names.toSorted((a, b) => Number(isHolder(b)) - Number(isHolder(a)));
  const assign = (open: readonly Host[], names: readonly string[]) => {
    for (const [at, name] of names.entries()) {
      const host = open[at];
      if (host === undefined) continue;
      hosts.name(host, name);
      host.isGuess = open.length > 1;
    }
  };
  if (named.length > 0) {
    const open = unnamed.length > 0 ? unnamed : slots;
    return assign(open, holderFirst(named.splice(0, open.length)));
  }
  const open = slots.filter(({ addresses }) => addresses.length === 0);
  const free = hosts
    .unmatched()
    .filter((machine) => machine.cluster === null)
    .filter((machine) => holds(machine) || ownAddresses(machine, vips).some((own) => isNextTo(own, vips)));
  const holders = free.filter(holds);
  const sure = free.length <= open.length ? free : holders.length <= open.length ? holders : [];
  assign(open, holderFirst(sure.map(({ name }) => name)));
  for (const host of open) host.isGuess = host.machine !== null;
}

interface HostContext {
  vips: readonly Vip[];
  hasController: boolean;
  /** The lowercase names that a placeholder must not have. */
  takenNames: Set<string>;
  report: Report;
}

export function hostEntries(members: readonly Host[], context: HostContext): ImportedHost[] {
  const { vips, hasController, takenNames, report } = context;
  const fromMachines = members.map((host) => machineAddress(host, vips));
  const subnets = [...fromMachines.flatMap((own) => own ?? []), ...vips].filter(isSubnet);
  const entries = members.map((host, at) => {
    const hint = host.hints.find(
      (each) =>
        isHostName(each) && !/^(master|backup|slave|primary|secondary|standby|conf|tmp|\d)/i.test(each),
    );
    const name =
      host.name !== null && isHostName(host.name)
        ? host.name
        : uniqueName(hint ?? `unknown-${at + 1}`, takenNames);
    const address = fromMachines[at]?.address ?? (host.machine ? undefined : host.addresses.find(isIpv4));
    const prefix =
      fromMachines[at]?.prefixLength ??
      subnets.find((subnet) => inSubnet(address ?? "", subnet))?.prefixLength;
    const dedicatedIp =
      address === undefined ? null : prefix === undefined ? address : `${address}/${prefix}`;
    const todos = [
      ...(name !== host.name
        ? [
            `replace the name with that of the ${hasController ? "machine, once it is enrolled" : "enrolled machine"}`,
          ]
        : []),
      ...(name === host.name && hasController && !host.machine ? ["enroll this machine"] : []),
      ...(address === undefined ? ["fill in its IPv4 address, with the prefix length"] : []),
      ...(address !== undefined && prefix === undefined ? ["add the prefix length to its address"] : []),
    ];
    const todo = todos.length > 0 ? todos.join(", and ") : null;
    const origin = host.config?.file.path ?? host.addresses[0] ?? "the other keepalived host";
    if (todo !== null) report.missing.add(`Host ${name} (${origin}): ${todo}.`);
    if (host.machine?.cluster)
      report.warnings.add(
        `${name} is already in ${host.machine.cluster}, and a machine can be in only one cluster or pair. To keep that one, copy the virtual IPs and rules into it.`,
      );
    return { name, dedicatedIp, todo };
  });
  const guessed = entries.filter((_, at) => members[at]?.isGuess).map(({ name }) => name);
  if (guessed.length > 0)
    report.warnings.add(
      `The files don't say which machine is which, so the import chose ${formatList(guessed)}. Check the hosts and their order, or name the machine of each file.`,
    );
  const [first, ...others] = entries.flatMap(({ dedicatedIp }) => parseCidr(dedicatedIp ?? "") ?? []);
  if (first && others.some(({ address }) => !inSubnet(address, first)))
    report.missing.add(
      "The hosts are in different subnets, and a cluster needs one network segment. If they share one, use their addresses on it.",
    );
  return entries;
}

const isHostName = (name: string): boolean => nameProblem("node", name) === null;

/** Prefers the interface of the virtual IPs, then their subnet, then the address that the files name. */
function machineAddress({ machine, addresses, config }: Host, vips: readonly Vip[]): Cidr | undefined {
  const own = ownAddresses(machine, vips);
  const named = vips
    .filter(({ statement }) => config?.files.includes(statement.file) ?? true)
    .map((vip) => vip.interface);
  const nextToVips = own.filter((each) => isSubnet(each) && isNextTo(each, vips));
  const score = (each: Machine["addresses"][number]): number =>
    (nextToVips.some((other) => other.interface === each.interface) ? 8 : 0) +
    (named.includes(each.interface) ? 4 : 0) +
    (nextToVips.includes(each) ? 2 : 0) +
    (addresses.includes(each.address) ? 1 : 0);
  const [best, other] = own.filter(({ address }) => isIpv4(address)).toSorted((a, b) => score(b) - score(a));
  return best && (score(best) > 0 || !other) ? best : undefined;
}
