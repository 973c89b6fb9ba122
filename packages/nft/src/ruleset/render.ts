/**
 * Renders a DataPlane into the complete nftables ruleset of one WLBS host. Pure.
 *
 * Frames for a VIP are classified at ingress, before the network stack and conntrack see them. One check needs
 * conntrack and runs in prerouting. ARP and neighbor discovery packets are rewritten on output.
 */
import type { DataPlane } from "@bulkhead/core/wlbs";
import { digest, type RenderContext } from "./context.ts";
import { declarePeers } from "./direct.ts";
import type { HostFacts } from "./facts.ts";
import { guardMarkTables } from "./guard-mark.ts";
import { renderIngress } from "./ingress.ts";
import { renderLocalClients } from "./local-clients.ts";
import { renderNeighbors } from "./neighbors.ts";
import { renderLease, renderRenewals } from "./renewals.ts";
import { renderRouting } from "./routing.ts";
import { removalLines, scriptFor, structureOf } from "./script.ts";
import { type Ruleset, TableBuilder } from "./table.ts";

/** The set that records the items we added to the interface. */
export const presenceSet = "presence";

/** Facts for a typical kernel, for callers that need only the ruleset's text. */
export const plainFacts: HostFacts = {
  mac: "02:00:00:00:00:01",
  linkLocal: "fe80::1",
  ipv4: null,
  hasEgress: true,
  hasFirewallBypass: true,
  hasFastPath: true,
  answersRollCall: true,
  hasSocketLookup: true,
  renewal: { port: 40_000, secret: "0123456789abcdef" },
};

/**
 * `presence` lists the items added to the interface (see `presence.ts`). It is stored in the kernel, so that a later
 * process can remove exactly those items.
 */
export function renderRuleset(plane: DataPlane, facts: HostFacts, presence: readonly string[] = []): Ruleset {
  const context: RenderContext = {
    plane,
    facts,
    arp: new TableBuilder("arp"),
    inet: new TableBuilder("inet"),
    netdev: new TableBuilder("netdev"),
  };
  if (plane.isFront) declarePeers(context);
  renderRenewals(context);
  renderIngress(context);
  renderNeighbors(context);
  renderRouting(context);
  renderLocalClients(context);
  const notes = presence.map((note, index) => `${index + 1} comment "${note}"`);
  context.netdev.set({ kind: "set", name: presenceSet, spec: "{ type mark; }", elements: notes });
  return signed(
    [...guardMarkTables(), context.arp, context.inet, context.netdev].map((builder) => builder.build()),
  );
}

/** Adds the ruleset's digest to the first rule of every base chain, so that `isIntact` can detect changes. */
function signed(ruleset: Ruleset): Ruleset {
  const signature = signatureOf(ruleset);
  return ruleset.map((table) => {
    const heads = new Set(
      table.chains
        .filter(({ hook }) => hook !== null)
        .map(({ name }) => table.rules.findIndex(({ chain }) => chain === name)),
    );
    const rules = table.rules.map((rule, index) =>
      heads.has(index) ? { ...rule, text: `${rule.text} comment "${signature}"` } : rule,
    );
    return { ...table, rules };
  });
}

function signatureOf(ruleset: Ruleset): string {
  return `bulkhead ${digest(ruleset.map(structureOf).join("\n"))}`;
}

/** A complete script for `nft -f -` that starts from scratch and includes the lease. */
export function renderDataPlane(plane: DataPlane, facts: HostFacts = plainFacts): string {
  const lines = scriptFor(null, renderRuleset(plane, facts));
  return `${[...lines, renderLease(plane.leaseMs)].join("\n")}\n`;
}

/** A script that removes our tables. It also succeeds if there are none. */
export function renderRemoval(): string {
  return `${removalLines().join("\n")}\n`;
}
