/** Works out which hosts the files speak of, and which enrolled machines they are. */
import { findName } from "../../fleet/index.ts";
import { ImportError, importLimits } from "../parser/source.ts";
import { settingOf } from "../parser/statements.ts";
import { distinct } from "./groups.ts";
import { type HostConfig, isSameHost } from "./host-configs.ts";
import type { Instance, Unit } from "./instances.ts";
import { isLoopback } from "./own-servers.ts";
import type { Machine } from "./types.ts";

export interface Host {
  config: HostConfig | null;
  /** The addresses that the files give it. */
  addresses: string[];
  name: string | null;
  machine: Machine | null;
  /** Names that the file suggests, best first. */
  hints: string[];
  /** Whether it could as well be another of the cluster's machines. */
  isGuess: boolean;
}

export const hasAddress = (machine: Machine | null, address: string): boolean =>
  machine?.addresses.some((own) => own.address === address) ?? false;

export class Hosts {
  readonly all: Host[] = [];
  readonly #machines: readonly Machine[];
  /** The unicast peers of each host that has a file. */
  readonly #peers = new Map<Host, Host[]>();

  constructor(configs: readonly HostConfig[], units: readonly Unit[], machines: readonly Machine[]) {
    this.#machines = machines;
    const addresses = configs.map((config) => ownAddresses(config, units));
    const hints = configs.map(hintsOf);
    // A value that several files share identifies none of them.
    const unique = (lists: string[][], at: number) =>
      (lists[at] ?? []).filter((value) => lists.filter((list) => list.includes(value)).length === 1);
    for (const [at, config] of configs.entries())
      this.add({ config, addresses: unique(addresses, at), hints: unique(hints, at) });
    for (const host of this.all) if (host.config?.name) this.name(host, host.config.name);
    for (const host of this.all) this.#checkNamed(host);
    for (const host of this.all) this.#matchByAddress(host);
    for (const host of this.all) this.#matchByHints(host);
    for (const unit of units) for (const instance of unit.instances) this.#addPeers(instance, unit);
  }

  add(known: Partial<Host>): Host {
    const host = {
      config: null,
      addresses: [],
      name: null,
      machine: null,
      hints: [],
      isGuess: false,
      ...known,
    };
    if (this.all.push(host) > importLimits.addresses)
      throw new ImportError(
        null,
        `The files name more than ${importLimits.addresses} peers and real servers.`,
      );
    return host;
  }

  of(config: HostConfig): Host {
    return this.all.find((host) => host.config === config) ?? this.add({ config });
  }

  /** The host with this address, which is added if it is new. */
  at(address: string): Host {
    const host = this.#find(address) ?? this.add({ addresses: [address] });
    this.#matchByAddress(host);
    return host;
  }

  /** The hosts that take part in a unit. */
  membersOf({ instances }: Unit): Host[] {
    const withFiles = instances.map(({ config }) => this.of(config));
    const peers = instances.flatMap((instance) => instance.peers.map((address) => this.at(address)));
    return distinct([...withFiles, ...peers]);
  }

  /** The machines that no host has been matched to. */
  unmatched(): Machine[] {
    return this.#machines.filter((machine) => !this.all.some((host) => host.machine === machine));
  }

  name(host: Host, name: string): void {
    host.machine = machineNamed(this.unmatched(), name);
    host.name = host.machine?.name ?? name;
  }

  #find(address: string): Host | undefined {
    return this.all.find((host) => host.addresses.includes(address) || hasAddress(host.machine, address));
  }

  /** Swapped files would swap the hosts' priorities. */
  #checkNamed({ config, machine, addresses }: Host): void {
    if (config === null || machine === null || addresses.some((address) => hasAddress(machine, address)))
      return;
    const owner = this.#machines.find((each) => addresses.some((address) => hasAddress(each, address)));
    if (owner)
      throw new ImportError(
        config.file.path,
        `its addresses are those of ${owner.name}, not ${machine.name}. Correct the host of this file.`,
      );
  }

  #matchByAddress(host: Host): void {
    if (host.machine !== null || (host.config?.file.host === host.name && host.name !== null)) return;
    const [machine, other] = this.unmatched().filter((each) =>
      host.addresses.some((address) => hasAddress(each, address)),
    );
    if (machine && !other) this.name(host, machine.name);
  }

  #matchByHints(host: Host): void {
    if (host.name !== null) return;
    const machines = this.unmatched();
    const within = (hint: string) => {
      const words = `-${hint.toLowerCase().replace(/[^a-z\d]+/g, "-")}-`;
      const [only, other] = machines.filter(({ name }) =>
        words.includes(`-${name.toLowerCase().replace(/\..*/, "")}-`),
      );
      return other ? null : only;
    };
    const machine = host.hints.map((hint) => machineNamed(machines, hint) ?? within(hint)).find(Boolean);
    if (machine) this.name(host, machine.name);
  }

  /** A peer may be a known host under another address, as when IPv4 and IPv6 have an instance each. */
  #addPeers({ config, peers }: Instance, unit: Unit): void {
    const self = this.of(config);
    const listed = peers.map((address) => this.#find(address));
    const unknown = peers.filter((_, at) => listed[at] === undefined);
    const twins = unit.instances.map((instance) => this.of(instance.config));
    const others = distinct([...twins, ...(this.#peers.get(self) ?? [])]).filter(
      (host) => host !== self && !listed.includes(host),
    );
    // Files that come from one template often list all hosts, including their own.
    const listsItself =
      others.length > 0 &&
      unknown.length === others.length + 1 &&
      [self, ...others].every(({ addresses, machine }) => addresses.length === 0 && !machine);
    const candidates = listsItself ? [self, ...others] : others;
    if (candidates.length === unknown.length)
      for (const [at, host] of candidates.entries()) {
        const address = unknown[at] ?? "";
        if (host.machine !== null && this.#machines.some((machine) => hasAddress(machine, address))) continue;
        host.isGuess ||= candidates.length > 1 && host.addresses.length === 0 && host.machine === null;
        host.addresses.push(address);
        this.#matchByAddress(host);
      }
    this.#peers.set(
      self,
      distinct([...(this.#peers.get(self) ?? []), ...peers.map((address) => this.at(address))]),
    );
  }
}

function machineNamed(machines: readonly Machine[], wanted: string): Machine | null {
  const exact = findName(
    machines.map(({ name }) => name),
    wanted,
  );
  const [only, other] = machines.filter(({ name }) =>
    exact === null ? isSameHost(name, wanted) : name === exact,
  );
  return only && !other ? only : null;
}

/** Its source addresses, or else the one peer that the other files list and this one does not. */
function ownAddresses(config: HostConfig, units: readonly Unit[]): string[] {
  const addresses = units.flatMap(({ instances }) =>
    instances.flatMap((own) => {
      if (own.config !== config) return [];
      const known = [own.source, ...own.ownServers.map(({ address }) => address)].flatMap((address) =>
        address === null || isLoopback(address) ? [] : address,
      );
      if (known.length > 0) return known;
      const twins = instances.filter(
        (other) => other.config !== config && other.vips[0]?.address === own.vips[0]?.address,
      );
      const left = distinct(twins.flatMap(({ peers }) => peers)).filter(
        (address) => !own.peers.includes(address) && !twins.some(({ source }) => source === address),
      );
      return left.length === 1 ? left : [];
    }),
  );
  return distinct(addresses);
}

function hintsOf({ file, globals }: HostConfig): string[] {
  const [name = "", ...folders] = file.path.split("/").reverse();
  const stem = name.replace(/keepalived[-_.]?|\.conf\b/gi, "").replace(/^[-_.]+|[-_.]+$/g, "");
  const folder = folders.find((each) => !/^(etc|keepalived)$/.test(each));
  return distinct(
    [file.hint, settingOf(globals, "router_id", "lvs_id"), stem, folder].flatMap((hint) => hint || []),
  );
}
