/** What a deployment does itself is no incident; what only happens at the same time is one. */
import { expect, it } from "vitest";
import { type Intent, isBroughtAbout, planFleet } from "../index.ts";
import { sampleIntent, sampleInventory } from "../testing/sample.ts";

const web = ["web-1", "web-2", "web-3"];
const data = ["db-1", "db-2", "witness-1"];

function policiesOf(change: (intent: Intent) => void) {
  const intent = sampleIntent();
  change(intent);
  const { plan, refusals } = planFleet({ intent, inventory: sampleInventory(), parent: null });
  return plan?.policies ?? expect.fail(JSON.stringify(refusals));
}

/** All nodes change over from the sample to the sample with this change. */
function changesBy(change: (intent: Intent) => void) {
  const [former, present] = [policiesOf(() => {}), policiesOf(change)];
  return new Map(
    Object.entries(present).map(([node, after]) => [node, { before: former[node] ?? null, after }]),
  );
}

const services = changesBy(({ wlbs, mscs }) => {
  Object.assign(wlbs["web"]?.rules["http"] ?? {}, { affinity: "single" });
  Object.assign(mscs["data"]?.groups["sql"] ?? {}, { priority: "high" });
});
const links = changesBy(({ wlbs, mscs }) => {
  Object.assign(wlbs["web"]?.heartbeat ?? {}, { periodMs: 1000 });
  Object.assign(mscs["data"] ?? {}, { tokenMs: 3000 });
});

it("rules and groups bring about what comes of them, and cut no cable", () => {
  expect(isBroughtAbout({ nodes: web, extent: "services" }, services)).toBe(true);
  expect(isBroughtAbout({ nodes: data, extent: "services", group: "sql" }, services)).toBe(true);
  expect(isBroughtAbout({ nodes: data, extent: "services", group: "mail" }, services)).toBe(false);
  for (const nodes of [web, data])
    for (const extent of ["links", "all"] as const)
      expect(isBroughtAbout({ nodes, extent }, services)).toBe(false);
});

it("new settings or keys of the heartbeats keep nodes from hearing each other, and end no machine", () => {
  for (const changes of [links, changesBy(() => {})])
    for (const nodes of [web, data]) {
      expect(isBroughtAbout({ nodes, extent: "links" }, changes)).toBe(true);
      expect(isBroughtAbout({ nodes, extent: "all" }, changes)).toBe(false);
    }
});

it("a new node brings anything about, but not on others", () => {
  const after = policiesOf(() => {})["web-3"] ?? null;
  const changes = new Map([["web-3", { before: null, after }]]);
  for (const nodes of [web, ["web-3"]]) expect(isBroughtAbout({ nodes, extent: "all" }, changes)).toBe(true);
  for (const nodes of [data, ["web-1"]])
    expect(isBroughtAbout({ nodes, extent: "all" }, changes)).toBe(false);
});
