/** Reads the kernel's counters and sets through a dedicated nft process. */

import { canonicalAddress } from "@bulkhead/core/fleet";
import {
  type DataPlane,
  noTraffic,
  type Observation,
  type ObservedHeartbeat,
  type PlaneRule,
} from "@bulkhead/core/wlbs";
import { CounterListing } from "./counter-listing.ts";
import type { NeighborRequester } from "./interfaces/neighbor-requester.ts";
import { clientCountsOf, readBeats, readKeys, trafficOf } from "./nft-output.ts";
import type { NftShell } from "./nft-shell.ts";
import { addressesOf, stickyName, targetsOf } from "./ruleset/context.ts";
import type { HostFacts } from "./ruleset/facts.ts";
import { beatsSet } from "./ruleset/heartbeats.ts";
import { solicitedCounter } from "./ruleset/neighbors.ts";
import { canProbe } from "./ruleset/probes.ts";
import { dnatCounter } from "./ruleset/routing.ts";
import { tableName } from "./ruleset/table.ts";

/** How often the default host checks for address conflicts, per four VIPs, because each request is a broadcast. */
const askEveryMs = 1_500;
const vipsAtOnce = 4;

export interface Installation {
  plane: DataPlane;
  facts: HostFacts;
}

export class Observer {
  readonly #shell: NftShell;
  readonly #requester: NeighborRequester;
  readonly #counters: CounterListing;
  #renewals = 0;
  #requestedAt = -Infinity;

  constructor(shell: NftShell, requester: NeighborRequester) {
    this.#shell = shell;
    this.#requester = requester;
    this.#counters = new CounterListing(shell);
  }

  countRenewal(): void {
    this.#renewals += 1;
  }

  /** Pass null if nothing is installed. */
  async observe(installed: Installation | null, isAtRest: boolean): Promise<Observation> {
    const leaseRenewals = this.#renewals;
    if (!installed) return { traffic: { ...noTraffic, leaseRenewals }, ...emptyObservation };
    this.#checkForConflicts(installed.plane);
    const [counts, text] = await Promise.all([
      this.#counters.read(isAtRest),
      this.#shell.request(listingOf(installed)),
    ]);
    const keys: ReadKeys = (set) => readKeys(text, set);
    return {
      traffic: { ...trafficOf(installed.plane, counts), leaseRenewals },
      clients: clientCountsOf(installed.plane, counts),
      hasDnat: (counts.get(dnatCounter)?.packets ?? 0) > 0,
      isSolicited: (counts.get(solicitedCounter)?.packets ?? 0) > 0,
      probesHeardFrom: canProbe(installed) ? keys("reached").map(([address = ""]) => address) : null,
      claims: [...keys("claims4"), ...keys("claims6")].map(([vip = "", mac = ""]) => ({
        vip: addressText(vip),
        mac: macText(mac),
      })),
      sticky: stickyIn(installed.plane, keys),
    };
  }

  async beatsSeen(plane: DataPlane): Promise<ObservedHeartbeat[]> {
    return readBeats(await this.#shell.request([`list set netdev ${tableName} ${beatsSet}`]), plane);
  }

  close(): void {
    this.#shell.close();
  }

  #checkForConflicts({ unruled, interface: name, vips }: DataPlane): void {
    const waitMs = askEveryMs * Math.ceil(vips.length / vipsAtOnce);
    if (unruled !== "owned" || performance.now() - this.#requestedAt < waitMs) return;
    this.#requestedAt = performance.now();
    this.#requester.ask(
      name,
      vips.map(({ address }) => address),
    );
  }
}

type ReadKeys = (set: string) => string[][];

/** One command per line: nft 1.0.6 cannot find an object that was already listed on the same line. */
function listingOf(installed: Installation): string[] {
  const { plane } = installed;
  const sets = [
    ...(canProbe(installed) ? ["reached"] : []),
    ...(addressesOf(plane, false).length > 0 ? ["claims4"] : []),
    ...(addressesOf(plane, true).length > 0 ? ["claims6"] : []),
    ...new Set(plane.rules.flatMap((rule) => stickySets(plane, rule))),
  ];
  return sets.map((set) => `list set netdev ${tableName} ${set}`);
}

const emptyObservation = {
  clients: {},
  hasDnat: false,
  probesHeardFrom: null,
  claims: [],
  sticky: [],
};

/** Raw fields are printed as numbers, without leading zeros. */
function addressText(key: string): string {
  if (!key.startsWith("0x")) return key;
  const groups = key.slice(2).padStart(32, "0").match(/.{4}/g) ?? [];
  return canonicalAddress(groups.join(":")) ?? key;
}

function macText(key: string): string {
  if (!key.startsWith("0x")) return key;
  return (key.slice(2).padStart(12, "0").match(/../g) ?? []).join(":");
}

function stickyIn(plane: DataPlane, keys: ReadKeys): Observation["sticky"] {
  return plane.rules
    .filter((rule) => rule.sticky !== null && rule.table !== null)
    .map((rule) => ({
      rule: rule.name,
      clients: stickySets(plane, rule).flatMap((set) => keys(set).map(([client = ""]) => client)),
    }));
}

/** The rule's sticky sets for the address families that it covers. Empty without extended affinity. */
function stickySets(plane: DataPlane, rule: PlaneRule): string[] {
  if (!rule.sticky || rule.table === null) return [];
  const covered = targetsOf(plane).filter(({ rules }) => rules.includes(rule));
  return [...new Set(covered.map(({ isIpv6 }) => stickyName(rule, isIpv6)))];
}
