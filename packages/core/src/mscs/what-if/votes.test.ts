/** Membership and fencing after an event. */
import { expect, it } from "vitest";
import { samplePair } from "../testing/sample.ts";
import type { MscsPolicy } from "../types.ts";
import type { PairState, WhatIfEvent } from "./prediction.ts";
import { plannedState } from "./state.ts";
import { membershipAfter } from "./votes.ts";

const after = (event: WhatIfEvent, pair: Partial<MscsPolicy> = {}, state: Partial<PairState> = {}) => {
  const policy = samplePair(pair);
  return membershipAfter(policy, { ...plannedState(policy), ...state }, event);
};
const bothDown: PairState["nodes"] = [
  { name: "db-1", state: "down" },
  { name: "db-2", state: "down" },
];

it("needs two of three votes, and continues alone without a witness", () => {
  const lost: WhatIfEvent = { kind: "nodeLoss", node: "db-1" };
  expect(after(lost)).toMatchObject({ members: ["db-2"], hasQuorum: true, lost: ["db-1"] });
  expect(after(lost, {}, { hasWitness: false })).toMatchObject({ hasQuorum: false });
  expect(after(lost, { witness: null })).toMatchObject({ hasQuorum: true });
});

it("lets a node that starts alone fence its unseen peer, or wait for it without a witness", () => {
  const event: WhatIfEvent = { kind: "nodeReturn", node: "db-2" };
  expect(after(event, {}, { nodes: bothDown })).toMatchObject({ hasQuorum: true, lost: ["db-1"] });
  expect(after(event, { witness: null }, { nodes: bothDown })).toMatchObject({ hasQuorum: false, lost: [] });
});

it("splits the pair only when the last heartbeat network is gone", () => {
  const networks: MscsPolicy["networks"] = [
    { name: "service", subnet: "10.77.0.0/24", role: "both", link: 0 },
    { name: "private", subnet: "10.78.0.0/24", role: "internal", link: 1 },
    { name: "clients", subnet: "10.79.0.0/24", role: "client", link: null },
  ];
  const cut = (network: string, deadNetworks: string[] = []) =>
    after({ kind: "linkLoss", network }, { networks }, { deadNetworks }).cutOff;
  expect([cut("private"), cut("clients", ["private"]), cut("service", ["private"])]).toEqual([
    [],
    [],
    ["db-2"],
  ]);
});

it("gives a split to the first node, or to the coordinator if the file sets its own fence delay", () => {
  const event: WhatIfEvent = { kind: "linkLoss", network: "service" };
  const coordinator = "db-2";
  const fencing = { agent: "fence_ipmilan", parameters: { pcmk_delay_max: "9s" }, nodes: {} };
  expect(after(event, { witness: null }, { coordinator }).lost).toEqual(["db-2"]);
  expect(after(event, { witness: null, fencing }, { coordinator }).lost).toEqual(["db-1"]);
  expect(after(event, {}, { coordinator }).lost).toEqual(["db-2"]);
});

it("gives a split to the node that runs a replicated database's primary", () => {
  const event: WhatIfEvent = { kind: "linkLoss", network: "service" };
  const [group] = samplePair().groups;
  const groups = [{ ...group, resources: [{ name: "db", type: "replicatedPostgresql" }] }] as never;
  const state = { ...plannedState(samplePair()), owners: { [group!.name]: "db-2" } };
  expect(membershipAfter(samplePair({ groups }), state, event).lost).toEqual(["db-1"]);
  expect(membershipAfter(samplePair(), state, event).lost).toEqual(["db-2"]);
});
