/**
 * The nftables backend: applies a `DataPlane` to this machine's kernel and reports its state. Installs and the lease
 * share one nft process and reads use another, so that a long listing never delays a renewal.
 */

import type {
  Connection,
  DataPlane,
  DataPlaneBackend,
  LeaseLeft,
  Observation,
  ObservedHeartbeat,
} from "@bulkhead/core/wlbs";
import { createSerialQueue } from "@bulkhead/runtime/machine";
import { readConnections } from "./connections/sockets.ts";
import { readExisting } from "./existing-rules.ts";
import { FlushGuard } from "./flush-guard.ts";
import { readBridge } from "./interfaces/bridge-uplink.ts";
import { readInterface, readRoutes } from "./interfaces/interface-reader.ts";
import { addItem, closeConnections, removeItem } from "./interfaces/interface-tools.ts";
import { NeighborRequester } from "./interfaces/neighbor-requester.ts";
import { isPresent, noteOf, type PresenceItem, sameItem, wantedItems } from "./interfaces/presence.ts";
import { type KernelFeatures, type OnUnsupported, probeFeatures } from "./kernel-features.ts";
import { Lease } from "./lease.ts";
import { InteractiveNft, type NftShell } from "./nft-shell.ts";
import { Observer } from "./observer.ts";
import { type OpenLoopback, PacketRenewals } from "./packet-renewals.ts";
import { adoptionCommands } from "./ruleset/adopted.ts";
import { type HostFacts, isIpv6 } from "./ruleset/facts.ts";
import { announcing } from "./ruleset/neighbors.ts";
import { renderRuleset } from "./ruleset/render.ts";
import { type Ruleset, tableName } from "./ruleset/table.ts";
import { withScript } from "./script-file.ts";
import { Tables } from "./tables.ts";
import { scaleToolLimit, toolLimitMs } from "./tool.ts";

/** Announcements are repeated, because one can be lost and a new front host gets no traffic until one arrives. */
const announceAgainMs = [200, 1_000];

/** How long queries for a VIP leave as announcements. They detect no conflict meanwhile, so a routine repeat is brief. */
const announceWindowMs = 2_000;
const repeatWindowMs = 200;

/** The interface changes that a data plane requires. */
interface PresenceChange {
  /** The items that we own after the change. */
  noted: PresenceItem[];
  added: PresenceItem[];
  gone: PresenceItem[];
}

export interface BackendOptions {
  /** Runs installs, and renewals that cannot be done by packet. */
  shell?: NftShell;
  /** Enables lease renewal by packet. If null, all renewals go through nft. */
  openLoopback?: OpenLoopback | null;
  /** Called when an install finds tables that another program changed. A later repair could no longer detect that. */
  onRestored?: () => void;
  onUnsupported?: OnUnsupported;
}

export class NftBackend implements DataPlaneBackend {
  readonly #shell: NftShell;
  readonly #tables: Tables;
  readonly #packets: PacketRenewals;
  readonly #lease: Lease;
  readonly #observer: Observer;
  readonly #guard: FlushGuard;
  readonly #onRestored: (() => void) | undefined;
  readonly #onUnsupported: OnUnsupported | undefined;
  readonly #requester = new NeighborRequester();
  #applied: DataPlane | null = null;
  /** Items that this host added to interfaces; undefined until an earlier process's leftovers have been read. */
  #presence: PresenceItem[] | undefined;
  #facts: HostFacts | null = null;
  /** The kernel's optional features; null until probed. */
  #features: KernelFeatures | null = null;
  #timers: NodeJS.Timeout[] = [];
  /** Serializes installs and removals. Lease renewals bypass the queue. */
  readonly #queue = createSerialQueue();

  constructor({
    shell = new InteractiveNft(toolLimitMs),
    openLoopback = null,
    onRestored,
    onUnsupported,
  }: BackendOptions = {}) {
    this.#onUnsupported = onUnsupported;
    this.#onRestored = onRestored;
    this.#shell = shell;
    this.#guard = new FlushGuard(onUnsupported);
    this.#tables = new Tables(this.#shell);
    this.#packets = new PacketRenewals(openLoopback);
    this.#lease = new Lease(this.#shell, this.#packets);
    this.#observer = new Observer(new InteractiveNft(toolLimitMs), this.#requester);
  }

  set(plane: DataPlane | null, leaseLeft: LeaseLeft): Promise<boolean> {
    return this.#queue.run(async () => (plane ? this.#apply(plane, leaseLeft) : this.#remove()));
  }

  async renew(leaseLeft: LeaseLeft): Promise<boolean> {
    const plane = this.#applied;
    if (!plane) return false;
    const isAlive = await this.#lease.renew(plane, leaseLeft);
    if (isAlive) this.#observer.countRenewal();
    return isAlive;
  }

  counters(isAtRest = false): Promise<Observation> {
    const plane = this.#applied;
    return this.#observer.observe(plane && this.#facts ? { plane, facts: this.#facts } : null, isAtRest);
  }

  async beatsSeen(): Promise<ObservedHeartbeat[]> {
    return this.#applied ? this.#observer.beatsSeen(this.#applied) : [];
  }

  async connections(): Promise<Connection[]> {
    const plane = this.#applied;
    if (!plane) return [];
    return readConnections(vipsOf(plane));
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#shell.close();
    this.#packets.close();
    this.#observer.close();
    this.#requester.close();
  }

  async #apply(plane: DataPlane, leaseLeft: LeaseLeft): Promise<boolean> {
    const before = this.#applied;
    if (before && plane.generation < before.generation) {
      throw new Error(
        `Data plane generation ${plane.generation} is older than the installed generation ${before.generation}.`,
      );
    }
    scaleToolLimit(plane.longestLeaseMs);
    const isRepair = before?.generation === plane.generation;
    if (isRepair && (await this.#isIntact(plane))) {
      await this.renew(leaseLeft);
      await this.#guard.renew(vipsOf(plane));
      if (plane.repeatsAnnouncement && !plane.isQuiet) this.#announceOnce(plane, repeatWindowMs);
      return false;
    }
    return this.#install(plane, { leaseLeft, isRepair });
  }

  async #install(plane: DataPlane, how: { leaseLeft: LeaseLeft; isRepair: boolean }): Promise<boolean> {
    const before = this.#applied;
    const change = await this.#presenceChange(plane, how.isRepair);
    const old = this.#tables.current;
    // The stored notes identify the interface that an earlier process used.
    const former = before?.interface ?? this.#presence?.[0]?.interface ?? plane.interface;
    const hasMoved = before ? !isSameInterface(before, plane) : former !== plane.interface;
    if (how.isRepair) this.#tables.adopt((await readExisting()).ruleset);
    // A base chain's device cannot change, so the tables are recreated for a different interface.
    if (hasMoved) this.#tables.adopt(null);
    let isRestored = how.isRepair;
    const onRestored = (): void => {
      isRestored = true;
      this.#onRestored?.();
    };
    const isChanged = await this.#applyChange(plane, change, onRestored).catch(async (error: unknown) => {
      await this.#rollBack(change, old).catch(() => undefined);
      await this.renew(how.leaseLeft);
      throw error;
    });
    this.#presence = change.noted;
    this.#applied = plane;
    await this.renew(how.leaseLeft);
    // Errors are ignored: new clients must be served even if the old connections cannot be kept.
    if (!old) void this.#adoptConnections(plane).catch(() => undefined);
    // Any host may become the front host, and all clients then wait for its announcement.
    if (plane.mode === "direct") this.#requester.prepare();
    // Without its rules, the host may have answered for a VIP with its own MAC.
    const isNew = isRestored || hasMoved || change.added.some(({ kind }) => kind === "address");
    if (!plane.isQuiet && (isNew || hasAnswerChanged(plane, before))) this.#announce(plane);
    return isChanged || change.added.length > 0 || change.gone.length > 0;
  }

  async #adoptConnections(plane: DataPlane): Promise<void> {
    for (const command of adoptionCommands(await readConnections(vipsOf(plane))))
      await withScript([command], (path) => this.#shell.request([`include "${path}"`]));
  }

  async #presenceChange(plane: DataPlane, isRepair: boolean): Promise<PresenceChange> {
    const recorded = await this.#recorded();
    const wanted = wantedItems(plane);
    const isRecorded = (item: PresenceItem): boolean => recorded.some((other) => sameItem(item, other));
    const kept = recorded.filter((item) => wanted.some((other) => sameItem(item, other)));
    const isKnown =
      this.#applied !== null && isSameInterface(this.#applied, plane) && wanted.every(isRecorded);
    const added = isKnown && !isRepair ? [] : await this.#findMissing(plane, wanted);
    // A renamed interface keeps the items that were added under its old name.
    const isOurs = (item: PresenceItem): boolean =>
      added.includes(item) || recorded.some(({ kind, value }) => kind === item.kind && value === item.value);
    return {
      noted: [...kept, ...wanted.filter((item) => !isRecorded(item) && isOurs(item))],
      added,
      gone: recorded.filter((item) => !kept.includes(item)),
    };
  }

  /** Removes items first: without our rules, the kernel would answer for an old VIP with the NIC's own MAC. */
  async #applyChange(plane: DataPlane, change: PresenceChange, onRestored: () => void): Promise<boolean> {
    for (const item of change.gone) await removeItem(item);
    const notes = change.noted.map(noteOf);
    const isNextPlane = this.#applied !== null && this.#applied.generation < plane.generation;
    const wanted = renderRuleset(plane, this.#factsOf(plane), notes);
    const isChanged = await this.#tables.change(wanted, isNextPlane ? onRestored : undefined);
    await this.#guard.cover(vipsOf(plane));
    for (const item of change.added) await addItem(item);
    return isChanged;
  }

  /** Restores the last good state or, if there is none, removes everything that we added. */
  async #rollBack(change: PresenceChange, old: Ruleset | null): Promise<void> {
    for (const item of change.added) await removeItem(item);
    this.#tables.adopt(null);
    if (this.#applied && old) await this.#tables.change(old);
    else await this.#removeRules();
    for (const item of change.gone) await (this.#applied ? addItem(item) : removeItem(item));
    if (!this.#applied) this.#presence = [];
  }

  /** Reads the interface and returns the wanted items that are missing. */
  async #findMissing(plane: DataPlane, wanted: readonly PresenceItem[]): Promise<PresenceItem[]> {
    const state = await readInterface(
      plane.interface,
      wanted.some(({ kind }) => kind === "unicast"),
    );
    const vips = vipsOf(plane);
    const own = state.addresses.find(
      ({ address }) => !isIpv6(address) && !vips.includes(address) && !isMulticast(address),
    );
    this.#features ??= await probeFeatures(plane, this.#onUnsupported);
    this.#facts = {
      mac: state.mac,
      linkLocal: state.linkLocal,
      ipv4: own?.address ?? null,
      ...(plane.mode === "unicast" && readBridge(plane.interface)),
      ...this.#features,
      renewal: await this.#packets.endpoint(),
    };
    const routes = wanted.some(({ kind }) => kind === "route") ? await readRoutes(plane.interface) : [];
    return wanted.filter((item) => !isPresent(item, { ...state, routes }));
  }

  #factsOf({ dedicatedIp }: DataPlane): HostFacts {
    if (!this.#facts) throw new Error("The interface has not been read.");
    return isIpv6(dedicatedIp) ? this.#facts : { ...this.#facts, ipv4: dedicatedIp };
  }

  /** Whether the installed data plane is unchanged: its rules, its addresses and the NIC's MAC. */
  async #isIntact(plane: DataPlane): Promise<boolean> {
    const facts = this.#facts;
    const missing = await this.#findMissing(plane, wantedItems(plane));
    const isSameMachine = JSON.stringify(facts) === JSON.stringify(this.#facts);
    return missing.length === 0 && isSameMachine && (await this.#tables.isIntact());
  }

  async #recorded(): Promise<PresenceItem[]> {
    if (this.#presence) return this.#presence;
    const { ruleset, presence } = await readExisting();
    this.#tables.adopt(ruleset);
    this.#presence = presence;
    return presence;
  }

  async #remove(): Promise<boolean> {
    const recorded = await this.#recorded();
    const wasThere = this.#tables.current !== null || recorded.length > 0;
    const vips = this.#applied?.vips.map(({ address }) => address) ?? addressesOf(recorded);
    this.#applied = null;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#requester.close();
    await closeConnections(vips);
    // Remove the addresses first: without our rules, the kernel would answer for a VIP with the NIC's own MAC.
    for (const item of recorded) await removeItem(item);
    await this.#removeRules();
    this.#presence = [];
    return wasThere;
  }

  async #removeRules(): Promise<void> {
    await this.#guard.remove();
    await this.#tables.remove();
  }

  #announce(plane: DataPlane): void {
    const once = (): void => this.#announceOnce(plane, announceWindowMs);
    once();
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers = announceAgainMs.map((delayMs) => setTimeout(once, delayMs).unref());
  }

  #announceOnce(plane: DataPlane, windowMs: number): void {
    const now = this.#applied;
    if (now?.interface !== plane.interface || answerOf(now) !== answerOf(plane)) return;
    const vips = vipsOf(plane);
    const families = this.#facts?.hasEgress && vips.some(isIpv6) ? ["arp", "netdev"] : ["arp"];
    const open = families.map(
      (family) =>
        `add element ${family} ${tableName} ${announcing} { "${plane.interface}" timeout ${windowMs}ms }`,
    );
    // Errors are ignored: the announcement is repeated, and a persistent failure shows up in the next install.
    void this.#shell
      .request(open)
      .then(() => this.#requester.ask(plane.interface, vips))
      .catch(() => undefined);
  }
}

const vipsOf = ({ vips }: DataPlane): string[] => vips.map(({ address }) => address);

function isSameInterface(a: DataPlane, b: DataPlane): boolean {
  return a.interface === b.interface && a.interfaceIndex === b.interfaceIndex;
}

function addressesOf(items: readonly PresenceItem[]): string[] {
  return items.filter(({ kind }) => kind === "address").map(({ value }) => value);
}

/** In IGMP mode, the multicast group is listed among the interface's addresses. */
const isMulticast = (ipv4: string): boolean => Number(ipv4.split(".")[0]) >= 224;

/** The MAC with which this host answers for the VIPs. In direct mode only the front host answers, with its own. */
function answerOf({ clusterMac, isFront, isQuiet }: DataPlane): string {
  if (isQuiet) return "none";
  return clusterMac ?? (isFront ? "own" : "none");
}

/** Without an announcement, clients would keep the old MAC for minutes, because replies keep confirming their entry. */
function hasAnswerChanged(plane: DataPlane, before: DataPlane | null): boolean {
  const answer = answerOf(plane);
  return (
    answer !== "none" &&
    (before === null || answer !== answerOf(before) || plane.announcement !== before.announcement)
  );
}
