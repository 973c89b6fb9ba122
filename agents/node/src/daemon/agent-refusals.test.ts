import { mkdirSync, rmdirSync } from "node:fs";
import type { NodePolicy } from "@bulkhead/core/plan";
import { sampleWlbsPolicy } from "@bulkhead/protocol/testing/samples";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { AgentFixture, mscsForUs, none, wall, wlbsPolicy } from "../testing/agent-fixture.ts";
import { until } from "../testing/fake-controller.ts";

let fixture: AgentFixture;
beforeEach(async () => {
  fixture = await AgentFixture.open();
});
afterEach(() => fixture.close());

describe("a bundle is refused", () => {
  it("by R1 on a node that runs the other service, with a reason and a fix", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    const { accepted, refusal } = await fixture.push(mscsForUs, 2);
    expect(accepted).toBe(false);
    expect(refusal).toMatchObject({ rule: "R1", reason: expect.stringContaining("KB Q223157") });
    expect(refusal?.cure).toContain("Keep web-1 in the tier where it runs now");
    expect(fixture.serviceModule.calls).toEqual(["apply wlbs"]);
    expect((await fixture.controller.frame("event")).message).toContain("R1");
  });

  it("by R3 while the other service's daemon is on the machine", async () => {
    await fixture.linkedAgent();
    fixture.seen = ["mscs"];
    expect(await fixture.push(wlbsPolicy, 1)).toMatchObject({ refusal: { rule: "R3" } });
    expect(fixture.serviceModule.calls).toEqual([]);
  });

  it("by R4 if it conflicts with the wall from an earlier bundle", async () => {
    await fixture.linkedAgent();
    await fixture.push(
      {
        service: "none",
        wall: { ...wall, mscsAddresses: [{ address: "192.0.2.100", owner: "group x, resource ip" }] },
      },
      1,
    );
    expect(await fixture.push(wlbsPolicy, 2)).toMatchObject({ refusal: { rule: "R4" } });
  });

  it("if it is older, or has the same generation with different content", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 5);
    expect(await fixture.push(wlbsPolicy, 4)).toMatchObject({ refusal: { rule: "B-bundle-old" } });
    const other: NodePolicy = { service: "wlbs", wall, wlbs: { ...sampleWlbsPolicy, hashSeed: 8 } };
    expect(await fixture.push(other, 5)).toMatchObject({ refusal: { rule: "B-bundle-old" } });
  });

  it("if it is for another node or not signed by our controller", async () => {
    await fixture.linkedAgent();
    expect(await fixture.push(wlbsPolicy, 1, { node: "web-2" })).toMatchObject({
      refusal: { rule: "B-bundle-machine" },
    });
    const envelope = {
      ...fixture.controller.bundle(wlbsPolicy, 1),
      payload: fixture.controller.bundle(none, 1).payload,
    };
    fixture.controller.send({ type: "bundle", envelope });
    await fixture.controller.frame("bundleResult", ({ refusal }) => refusal?.rule === "B-bundle-signature");
    expect(fixture.serviceModule.calls).toEqual([]);
  });

  it("if its policy cannot be parsed, and the node can still take on any service", async () => {
    const agent = await fixture.linkedAgent();
    const wlbs = { ...sampleWlbsPolicy, unless: "tuesday" };
    const newer: NodePolicy = { service: "wlbs", wall, wlbs };
    expect(await fixture.push(newer, 1)).toMatchObject({
      refusal: {
        rule: "B-bundle-apply",
        message: "Node web-1 cannot read bundle 1",
        reason: expect.stringMatching(/^Invalid bundle at policy\.wlbs: .*"unless"/),
      },
    });
    expect([agent.facts().service, fixture.serviceModule.calls]).toEqual(["none", []]);
    expect(await fixture.push(mscsForUs, 2)).toMatchObject({ accepted: true });
  });

  it("with the cause if it fails to apply, and the last good policy is restored", async () => {
    const agent = await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    fixture.serviceModule.fail = "nft is not installed; run apt install nftables";
    expect(await fixture.push(wlbsPolicy, 2)).toMatchObject({
      refusal: { rule: "B-bundle-apply", reason: /nftables/ },
    });
    expect(agent.facts().appliedGeneration).toBe(1);
    await until("the last good policy to be restored", () => fixture.serviceModule.calls.length === 3);
  });

  it("with a shortened cause if the program's output is too long for a message", async () => {
    await fixture.linkedAgent();
    fixture.serviceModule.fail = `cibadmin failed: ${"<nvpair/> ".repeat(200_000)}group reports is empty`;
    const { refusal } = await fixture.push(wlbsPolicy, 1);
    expect(refusal?.reason).toMatch(/cibadmin failed: .*\[\.\.\.\].* group reports is empty/);
    expect((await fixture.controller.frame("event")).message).toContain("B-bundle-apply");
  });

  it("with the file name and a fix if it cannot be saved, and the next bundle is accepted", async () => {
    const agent = await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    const inTheWay = `${fixture.paths.policy}.new`;
    mkdirSync(inTheWay);
    expect(await fixture.push(wlbsPolicy, 2)).toMatchObject({
      refusal: {
        reason: expect.stringMatching(/Cannot save the bundle to .*policy\.json: .*Free up disk space/),
      },
    });
    expect([agent.facts().appliedGeneration, fixture.serviceModule.calls[1] ?? "apply wlbs"]).toEqual([
      1,
      "apply wlbs",
    ]);
    rmdirSync(inTheWay);
    expect(await fixture.push(wlbsPolicy, 3)).toMatchObject({ accepted: true });
  });
});
