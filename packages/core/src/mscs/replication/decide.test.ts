/** The decisions that the exploration leaves out: an admin's commands, and what a start does to the data. */
import { expect, it } from "vitest";
import { type Call, decider } from "./decide.ts";
import type { Observations } from "./facts.ts";

/** A former primary that was shut down cleanly, beside its stopped replica. */
const usual: Observations = {
  role: "standby",
  standing: "sole",
  content: "-",
  mode: "synchronous",
  request: "none",
  waited: "long",
  record: "current",
  membership: "continuous",
  peer: "replica",
  peerRole: "stopped",
  peerContent: "-",
  peerReady: "no",
  peerNode: "online",
  lineage: "same",
  server: "stopped",
  startable: "yes",
  clean: "yes",
  launch: "current",
  walEnd: "known",
  session: "no",
  peerOffer: "none",
  grant: "none",
  peerSession: "none",
  offer: "none",
  awaited: "nobody",
  steering: "unknown",
  stream: "behind",
  barrier: "none",
  arbiter: "fencing",
  term: "none",
  peerTerm: "none",
  peerClaims: "yes",
  peerWal: "unknown",
  witnessWal: "unknown",
  peerMayLack: "no",
  aborted: "no",
  witness: "unknown",
  quorum: "unsure",
  history: "unknown",
};
const outdated = { standing: "replica", server: "readonly", peer: "absent" } as const;
const firstStart = {
  standing: "none",
  content: "data",
  peer: "none",
  peerContent: "empty",
  server: "foreign",
} as const;
const serving = {
  role: "primary",
  server: "writable",
  peerSession: "new",
  steering: "confirmed",
  stream: "current",
} as const;
const besidePrimary = { peer: "sole", peerRole: "primary" } as const;

it.for<[string, Call, Partial<Observations>, string]>([
  ["a clean server waits for its promotion", "standby", {}, "eligible"],
  ["a clean server starts without recovery", "promote", {}, "start_primary"],
  ["a crashed server recovers first", "standby", { clean: "no" }, "start_standby"],
  ["a stopped replica starts", "standby", { standing: "replica", session: "yes" }, "start_standby"],
  ["the first start stops the admin's server", "promote", firstStart, "stop_server"],
  ["but not if it could not start again", "promote", { ...firstStart, startable: "no" }, "refused"],
  ["or if both nodes have data", "promote", { ...firstStart, peerContent: "data" }, "refused"],
  ["an outdated replica is not promoted", "promote", outdated, "refused"],
  ["unless an admin asks", "promote", { ...outdated, request: "promote" }, "mark_forced"],
  ["and never beside a primary", "promote", { ...outdated, ...besidePrimary, request: "promote" }, "refused"],
  ["diverged nodes wait for the admin", "promote", { peer: "forced" }, "refused"],
  ["commits wait for a current replica", "primary", serving, "hold_commits"],
  ["but not for an asynchronous one", "primary", { ...serving, mode: "asynchronous" }, "eligible"],
  ["or one that missed a forced promotion", "primary", { ...serving, lineage: "supersedes" }, "eligible"],
  [
    "superseded data is never rewound",
    "rejoin",
    { ...besidePrimary, standing: "shared", lineage: "superseded", history: "diverged" },
    "mark_stale",
  ],
  ["other data is left alone", "rejoin", { ...firstStart, ...besidePrimary }, "refused"],
])("%s", ([, call, facts, decision]) => {
  expect(decider(call)({ ...usual, ...facts })).toBe(decision);
});
