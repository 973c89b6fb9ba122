/** A firewall without a front end: the chains of nftables and of iptables. A packet must pass each input chain. */
import type { Firewall, FirewallChanges } from "./firewall.ts";
import {
  hasFilterTable,
  type IptablesFile,
  insertIntoIptables,
  iptablesChains,
  iptablesRule,
} from "./iptables.ts";
import {
  appendToNftables,
  definesTable,
  type NftablesFile,
  nftablesChains,
  nftablesRule,
} from "./nftables.ts";
import type { RequiredPorts } from "./ports.ts";
import { blocks, type Chain } from "./trace.ts";

export interface RulesetOutput {
  /** The output of `nft -j -t list ruleset`, and for each of its `setsToList`. */
  nft?: { ruleset: string; sets: readonly string[] } | undefined;
  /** The output of `iptables-save`. */
  iptables?: string | undefined;
  /** The files that the machine's services load these rules from. */
  nftablesFile?: NftablesFile | undefined;
  iptablesFile?: IptablesFile | undefined;
}

/** Returns null if incoming traffic is not filtered. */
export function readRuleset(output: RulesetOutput): Firewall | null {
  const ofIptables = iptablesChains(output.iptables ?? "");
  const ofNftables = output.nft ? nftablesChains(output.nft.ruleset, output.nft.sets) : [];
  const isRepeated = ({ family, table, name }: Chain): boolean =>
    ofIptables.some((chain) => chain.family === family && chain.table === table && chain.name === name);
  const chains = [...ofNftables.filter((chain) => !isRepeated(chain)), ...ofIptables];
  // A front host's own input chains filter nothing, and Docker leaves an empty one.
  const inputs = chains.filter(
    (chain) =>
      chain.isInput &&
      chain.table !== "bulkhead" &&
      (!isOfIptables(chain) || chain.isDropping || chain.rules.length > 0),
  );
  const place = inputs.find(({ isDropping }) => isDropping) ?? inputs[0];
  if (!place || chains.some(isManagedByFrontend)) return null;
  const blocked = (closed: readonly RequiredPorts[]): Blocked[] =>
    inputs.flatMap((chain) =>
      closed.filter((opening) => blocks(chain, chains, opening)).map((opening) => ({ chain, opening })),
    );
  return {
    name: `nftables (table ${place.family} ${place.table}, chain ${place.name})`,
    isOpen: (opening) => blocked([opening]).length === 0,
    changesFor: (closed) => changesFor(blocked(closed), output),
  };
}

interface Blocked {
  chain: Chain;
  opening: RequiredPorts;
}

function changesFor(
  blocked: readonly Blocked[],
  { nftablesFile, iptablesFile }: RulesetOutput,
): FirewallChanges {
  // A ruleset that was converted from iptables keeps its names, but nft loads it.
  const isInFile = (chain: Chain): boolean => nftablesFile !== undefined && definesTable(nftablesFile, chain);
  const native = blocked.filter(({ chain }) => !isOfIptables(chain) || (!iptablesFile && isInFile(chain)));
  const nftRules = native.map(({ chain, opening }) => nftablesRule(chain, opening));
  const iptablesRules = blocked
    .filter((each) => !native.includes(each))
    .map(({ opening }) => iptablesRule(opening));
  const stored = [];
  if (nftRules.length > 0)
    stored.push(
      nftablesFile && native.every(({ chain }) => isInFile(chain))
        ? appendToNftables(nftablesFile, nftRules)
        : null,
    );
  if (iptablesRules.length > 0)
    stored.push(
      iptablesFile && hasFilterTable(iptablesFile) ? insertIntoIptables(iptablesFile, iptablesRules) : null,
    );
  return {
    now: [...nftRules.map((rule) => `nft ${rule}`), ...iptablesRules.map((rule) => `iptables ${rule}`)],
    boot: stored.every((change) => change !== null) ? stored : null,
  };
}

/** firewalld and ufw have their own readers. */
const isManagedByFrontend = ({ table, name }: Chain): boolean =>
  table === "firewalld" || name.startsWith("ufw-");

/** nft can read this chain, but only iptables should change it. */
const isOfIptables = ({ family, table, name }: Chain): boolean =>
  family === "ip" && table === "filter" && name === "INPUT";
