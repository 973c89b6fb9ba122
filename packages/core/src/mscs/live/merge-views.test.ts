/** When the two nodes' reports differ, the merged view must not flip between them. */
import { expect, it } from "vitest";
import { renderFinding } from "../checks/check.ts";
import { sampleGroupView, samplePair, sampleResourceView, sampleView } from "../testing/sample.ts";
import { mergeViews, withFullReasons } from "./merge-views.ts";
import { protectionGaps } from "./protection.ts";
import type { ClusterView } from "./view.ts";

const both = (first: Partial<ClusterView>, second: Partial<ClusterView>): [ClusterView, ClusterView] => {
  const a = { node: "db-1", view: sampleView(first) };
  const b = { node: "db-2", view: sampleView(second) };
  return [mergeViews(a, b), mergeViews(b, a)];
};
const votes = { votes: true, isTls: true, why: null };
const cut = { votes: false, isTls: true, why: "db-1 has no connection to it" };

it("reports which node still reaches the witness, regardless of which reported last", () => {
  for (const view of both({ witness: cut }, { witness: votes })) {
    expect(view.witnessVotes).toBe(false);
    expect(view.witness).toEqual({ ...cut, onlyFor: "db-2" });
    expect(
      renderFinding(protectionGaps(samplePair(), { view, witnessOnline: true, reports: [] })[0]!).message,
    ).toBe(
      "Witness witness-1 is voting only for db-2: db-1 has no connection to it. If db-2 fails now, all groups stop",
    );
  }
});

it("uses the witness state from the side with quorum", () => {
  const [view] = both({ witness: votes }, { witness: cut, hasQuorum: false });
  expect(view.witness).toEqual(votes);
});

it("takes the full reason from the node that has it", () => {
  const group = (lastFailure: string) => ({
    groups: [sampleGroupView({ resources: [sampleResourceView({ lastFailure })] })],
  });
  const whole = "Bringing it online failed on db-1: error (no room left on the device)";
  for (const view of both(group(whole), group("Bringing it online failed on db-1: error (no room)")))
    expect(view.groups[0]?.resources[0]?.lastFailure).toBe(whole);
  const [other] = both(group("It failed"), group(whole));
  expect(other.groups[0]?.resources[0]?.lastFailure).toBe("It failed");
  const beginning = "Bringing it online failed on db-1: error (no room)";
  const [own, merged] = [sampleView(group(beginning)), sampleView(group(whole))];
  expect(withFullReasons(`sql did not come online: ${beginning}.`, own, merged)).toBe(
    `sql did not come online: ${whole}.`,
  );
});

it("uses the worse result for a fence device, with the longer reason", () => {
  const said = (working: boolean, why: string | null) => ({
    fencing: [{ device: "fence-db-1", working, why }],
  });
  const whole = said(false, "A check failed: error (wrong password)");
  for (const other of [said(true, null), said(false, "A check failed: error")])
    for (const view of both(whole, other)) expect(view.fencing).toEqual(whole.fencing);
});
