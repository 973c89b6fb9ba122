/** A limited role gets a refusal's text only if it may see all that the refusal lists, so the text must name nothing else. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { planFleet } from "./index.ts";
import { sampleIntent, sampleInventory } from "./testing/sample.ts";
import type { Intent, Inventory } from "./types.ts";

/** A copy of the sample on other machines and addresses, whose names all end in the tenant's. */
function forTenant<T>(sample: T, tenant: string, subnet: number): T {
  const text = JSON.stringify(sample)
    .replaceAll(/\b((?:web|db|witness)-\d|web|data)(?=")/g, `$1-${tenant}`)
    .replaceAll("10.77.", `10.${subnet}.`)
    .replaceAll(`"db-${tenant}"`, '"db"');
  return JSON.parse(text) as T;
}

const [ours, theirs] = [forTenant(sampleIntent(), "ours", 77), forTenant(sampleIntent(), "theirs", 78)];
const inventory: Inventory = {
  nodes: [forTenant(sampleInventory(), "ours", 77), forTenant(sampleInventory(), "theirs", 78)].flatMap(
    ({ nodes }) => nodes,
  ),
};
const merged = (own: Intent): Intent => ({
  wlbs: { ...theirs.wlbs, ...own.wlbs },
  mscs: { ...theirs.mscs, ...own.mscs },
});

const ownNodes = fc.constantFrom("web-1-ours", "db-1-ours", "witness-1-ours");
const otherNodes = fc.constantFrom("web-2-theirs", "db-2-theirs", "witness-1-theirs", "db-2-their");
const lastByte = fc.constantFrom(1, 2, 11, 20, 50, 100);
const edit = fc.oneof(
  fc.tuple(ownNodes, otherNodes),
  fc.tuple(
    lastByte.map((byte) => new RegExp(`10\\.77\\.0\\.${byte}\\b`, "g")),
    lastByte.map((byte) => `10.78.0.${byte}`),
  ),
  fc
    .constantFrom("data-theirs/sql", "data-their/sql", "web-theirs/htp")
    .map((name) => ['"affinity"', `"uses":["${name}"],"affinity"`] as const),
  otherNodes.map(
    (name) => ['"affinity"', `"outsideCheck":{"observers":["${name}"],"port":null},"affinity"`] as const,
  ),
);

it("a refusal names another tenant only if it lists something of that tenant", async () => {
  const deployed =
    planFleet({ intent: merged(ours), inventory, parent: null }).plan ?? expect.fail("no plan");
  let naming = 0;
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), fc.boolean(), (edits, isDeployed) => {
      const text = edits.reduce((file, [from, to]) => file.replaceAll(from, to), JSON.stringify(ours));
      const parent = isDeployed ? { hash: "h", plan: deployed } : null;
      const { refusals } = planFleet({ intent: merged(JSON.parse(text) as Intent), inventory, parent });
      for (const { objects, mentions = [], ...words } of refusals) {
        // The role has typed these itself.
        const named = (JSON.stringify(words).match(/[\w-]+-theirs/g) ?? []).filter(
          (name) => !text.includes(name),
        );
        const listed = [...objects, ...mentions].filter(
          ({ kind, name }) => kind !== "fleet" || !name.includes("-ours"),
        );
        naming += named.length;
        if (named.length > 0) expect(JSON.stringify(listed), words.message).toContain("-theirs");
      }
    }),
    { numRuns: 500 },
  );
  expect(naming).toBeGreaterThan(100);
});
