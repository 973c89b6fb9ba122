/** Marks incoming TCP, so that it passes the flush guard for as long as our tables exist (see `flush-guard.ts`). Pure. */
import { otherMarks } from "./context.ts";
import { type Ruleset, TableBuilder } from "./table.ts";

const guardChain = "guard";

/** After every firewall chain, so that none sees or clears the mark. */
const lastInputHook = "{ type filter hook input priority 2147483646; policy accept; }";

/** Every destination is marked, because the guard sees a packet's address from before NAT. */
const markLine = `meta l4proto tcp meta mark & ${otherMarks} == 0 meta mark set meta mark | 0x10000000`;

/** Not in the inet table: after a downgrade, the older agent would delete the chain there while the guard still blocks. */
export function guardMarkTables(): TableBuilder[] {
  return (["ip", "ip6"] as const).map((family) => {
    const table = new TableBuilder(family);
    table.chain(guardChain, [markLine], lastInputHook);
    return table;
  });
}

/** The same ruleset with the guard still closed. */
export function withoutGuardMark(ruleset: Ruleset): Ruleset {
  return ruleset.map((table) => ({
    ...table,
    rules: table.rules.filter(({ chain }) => chain !== guardChain),
  }));
}
