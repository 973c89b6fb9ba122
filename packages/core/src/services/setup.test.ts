/** A service from its first deployment until it works or fails. */
import { expect, it } from "vitest";
import { defineMessages } from "../fleet/index.ts";
import type { Service, ServiceIdentity, Status } from "./service.ts";
import { setupStepOf, waitForUsed } from "./setup.ts";
import { down, explain, unknown, up } from "./status.ts";
import { type TrackedService, track } from "./track.ts";

const why = defineMessages({ explain })("explain", "reason");
const identity = { id: "data/sql", cluster: "data" } as ServiceIdentity;

function play(...moments: [Status, string?][]) {
  let before: TrackedService | null = null;
  return moments.map(([status, deploymentStep], index) => {
    before = track(before, {
      identity,
      verdict: { ...status, nodes: [] },
      now: index * 60_000,
      isNew: true,
      deploymentStep,
    }).tracked;
    return before.service;
  });
}

it("is new until the deployment ends, so that a restart in its setup is no outage", () => {
  const services = play(
    [unknown("no-report", why), "1"],
    [up("serving", why), "2"],
    [down("transition", why), "3"],
    [up("serving", why)],
    [down("transition", why), "4"],
  );
  expect(services.map(({ isNew, setupStep }) => [isNew, setupStep])).toEqual([
    [true, "1"],
    [true, undefined],
    [true, "3"],
    [false, undefined],
    [false, undefined],
  ]);
  expect(services[3]?.lastOutage).toBeUndefined();
});

it("is no longer being set up when it fails, or when the deployment gives up", () => {
  const services = play(
    [down("no-quorum", why), "1"],
    [down("resource-failed", why), "2"],
    [down("no-quorum", why)],
  );
  expect(services.map((service) => setupStepOf([service], "data"))).toEqual(["1", undefined, undefined]);
});

it("leaves the problems of a pair that has an established service", () => {
  const [service] = play([down("transition", why), "1"]);
  expect(setupStepOf([service!, { ...service!, isNew: false }], "data")).toBeUndefined();
});

it("waits for a used service only while that is being set up", () => {
  const used = { id: "data/sql", isNew: true } as Service;
  expect([waitForUsed([{ ...used, setupStep: "1" }]), waitForUsed([used])]).toEqual([
    "Waiting for data/sql.",
    undefined,
  ]);
});
