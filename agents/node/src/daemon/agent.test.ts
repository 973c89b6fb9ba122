import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { secretReference } from "@bulkhead/core/secrets";
import { generateKey } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { isEnrolled } from "../enrollment/enrollment-status.ts";
import { AgentFixture, machineId, mscsForUs, none, wlbsPolicy } from "../testing/agent-fixture.ts";
import { until } from "../testing/fake-controller.ts";

let fixture: AgentFixture;
beforeEach(async () => {
  fixture = await AgentFixture.open();
});
afterEach(() => fixture.close());

describe("enrollment", () => {
  it("stores private keys readable only by root, and never sends them", async () => {
    expect(await fixture.enrollAs("web-1")).toMatchObject({ ok: true, value: { node: "web-1" } });
    expect(statSync(fixture.paths.identity).mode & 0o777).toBe(0o600);
    expect(JSON.stringify(fixture.controller.node)).not.toContain("PRIVATE");
    expect(isEnrolled(fixture.paths.identity, null)).toBe(true);
  });

  it("accepts a token only once", async () => {
    const token = fixture.controller.token("web-1");
    await fixture.enrollAs("web-1", token);
    expect(await fixture.enrollAs("web-1", token)).toEqual({
      ok: false,
      problem: "The token was already used. Create a new one.",
    });
  });

  it("does not trust a controller other than the token's issuer", async () => {
    const outcome = await fixture.enrollAs(
      "web-1",
      fixture.controller.token("web-1", "AAAAAAAAAAAAAAAAAAAAAA"),
    );
    expect(outcome.ok || outcome.problem).toContain("not the controller that issued the token");
    expect(existsSync(fixture.paths.identity)).toBe(false);
  });

  it("reports an unreachable controller without revealing the token", async () => {
    const token = fixture.controller.token("web-1");
    const outcome = await fixture.enrollAs("web-1", token, "http://127.0.0.1:1");
    expect(outcome.ok || outcome.problem).toMatch(
      /Cannot reach the controller .* Check the address and the firewall/,
    );
    expect(JSON.stringify(outcome)).not.toContain(token.split(".")[1]);
  });

  it("rejects an oversized response", async () => {
    fixture.controller.isOversized = true;
    const outcome = await fixture.enrollAs("web-1");
    expect(outcome.ok || outcome.problem).toContain("the response exceeds 65536 bytes");
  });

  it("detects from the token that the node is switching controllers", async () => {
    await fixture.enrollAs("web-1");
    expect(isEnrolled(fixture.paths.identity, fixture.controller.token("web-1"))).toBe(true);
    expect(
      isEnrolled(fixture.paths.identity, fixture.controller.token("web-1", "AAAAAAAAAAAAAAAAAAAAAA")),
    ).toBe(false);
  });
});

describe("a connected agent", () => {
  it("reports its identity, inventory and status", async () => {
    await fixture.linkedAgent();
    expect(await fixture.controller.frame("hello")).toMatchObject({ node: "web-1", appliedGeneration: 0 });
    expect(await fixture.controller.frame("inventory")).toMatchObject({ inventory: { machineId } });
    expect(await fixture.controller.frame("status")).toMatchObject({ status: { service: "none" } });
  });

  it("applies a bundle, decrypts its secrets, and stores it", async () => {
    const agent = await fixture.linkedAgent();
    const secrets = { heartbeatKeys: [{ id: 1, key: "c2VjcmV0" }] };
    expect(await fixture.push(wlbsPolicy, 1, { secrets })).toMatchObject({ generation: 1, accepted: true });
    expect(fixture.serviceModule.calls).toEqual(["apply wlbs"]);
    expect(fixture.serviceModule.secrets).toEqual([secrets]);
    expect(agent.facts()).toMatchObject({ service: "wlbs", cluster: "web", appliedGeneration: 1 });
    expect(readFileSync(fixture.paths.policy, "utf8")).not.toContain("c2VjcmV0");
    expect(statSync(fixture.paths.policy).mode & 0o777).toBe(0o600);
  });

  it("passes named secrets to its service module, and neither stores nor reports them", async () => {
    await fixture.linkedAgent();
    const fencing = { agent: "fence_test", parameters: { password: secretReference("ipmi@1") }, nodes: {} };
    const { mscs } = mscsForUs.service === "mscs" ? mscsForUs : expect.fail("it is a pair");
    const policy = { ...mscsForUs, mscs: { ...mscs, fencing } };
    const secrets = { named: { "ipmi@1": "Invented-1" } };
    expect(JSON.stringify(await fixture.push(policy, 1))).toContain("is missing secret ipmi@1");
    fixture.serviceModule.fail = "login with Invented-1 failed";
    expect(JSON.stringify(await fixture.push(policy, 2, { secrets }))).toContain(
      `login with ${secretReference("ipmi")} failed`,
    );
    expect(await fixture.push(policy, 3, { secrets })).toMatchObject({ accepted: true });
    expect(fixture.serviceModule.secrets.at(-1)).toEqual(secrets);
    expect(readFileSync(fixture.paths.policy, "utf8")).not.toContain("Invented");
  });

  it("accepts a repeated bundle without applying it again", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    expect(await fixture.push(wlbsPolicy, 1)).toMatchObject({ accepted: true });
    expect(fixture.serviceModule.calls).toEqual(["apply wlbs"]);
  });

  it("passes commands to its service module", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    fixture.controller.send({ type: "command", id: "c-1", verb: "wlbs.stop", args: {} });
    expect(await fixture.controller.frame("commandResult")).toMatchObject({
      id: "c-1",
      result: { message: "wlbs.stop {}" },
    });
  });

  it("disconnects on a command that is replayed, from an earlier connection, or unsigned", async () => {
    const agent = await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    const { controller } = fixture;
    const count = (kind: string) => controller.frames.filter(({ type }) => type === kind).length;
    const plain = { type: "command", id: "c-1", verb: "wlbs.stop", args: {} } as const;
    const signed = JSON.stringify(controller.sign(plain));
    controller.sendText(signed);
    await controller.frame("commandResult");
    for (const text of [signed, signed, JSON.stringify(plain)]) {
      const hellos = count("hello");
      controller.sendText(text);
      await until("a new link", () => count("hello") > hellos && agent.facts().linked);
    }
    expect(count("commandResult")).toBe(1);
  });

  it("reports inventory changes, such as a manually started daemon", async () => {
    await fixture.linkedAgent();
    fixture.seen = ["mscs"];
    await fixture.controller.frame("inventory", ({ inventory }) => inventory.servicesSeen.includes("mscs"));
  });

  it("disconnects from an impostor or on an invalid message, and reconnects", async () => {
    const agent = await fixture.linkedAgent();
    const hellos = () => fixture.controller.frames.filter(({ type }) => type === "hello").length;
    fixture.controller.welcomeKey = generateKey("ed25519");
    fixture.controller.sendText('{"type":"bundle"}');
    await until("another hello", () => hellos() >= 2);
    expect(agent.facts().linked).toBe(false);
    fixture.controller.welcomeKey = fixture.controller.signingKey;
    await until("the link again", () => agent.facts().linked);
  });

  it("keeps retrying until the controller is back", async () => {
    const agent = await fixture.linkedAgent();
    const { port } = fixture.controller;
    await fixture.controller.stop();
    await until("the link to be gone", () => !agent.facts().linked);
    expect(agent.facts().linkProblem).toMatch(/127\.0\.0\.1/);
    await fixture.controller.start(port);
    await until("the link again", () => agent.facts().linked);
  });
});

describe("without a controller", () => {
  it("an agent starts with its last good policy and accepts a bundle from a file", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    await fixture.stopAgents();
    const bundle = JSON.stringify(fixture.controller.bundle(wlbsPolicy, 2));
    await fixture.controller.stop();
    const agent = await fixture.startAgent();
    await until("the policy to be applied", () => fixture.serviceModule.calls.length === 3);
    expect(fixture.serviceModule.calls).toEqual(["apply wlbs", "stop, data plane stays", "apply wlbs"]);
    const ask = (request: unknown) => requestLocalServer(fixture.paths.socket, request, { timeoutMs: 5_000 });
    expect(statSync(fixture.paths.socket).mode & 0o777).toBe(0o600);
    expect(await ask({ verb: "apply", bundle })).toMatchObject({ code: "ok" });
    expect(agent.facts().appliedGeneration).toBe(2);
    expect(await ask({ verb: "apply", bundle: "{}" })).toMatchObject({ code: "bad-params" });
    expect(await ask({ verb: "query" })).toMatchObject({ message: "wlbs.query {}" });
    expect(await ask({ verb: "status" })).toMatchObject({ data: { linked: false, service: "wlbs" } });
    expect(await ask("what?")).toMatchObject({ code: "bad-params" });
    await fixture.controller.start();
  });

  it("a corrupt policy file is reported and the previous copy is used", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    await fixture.push(wlbsPolicy, 2);
    await fixture.stopAgents();
    const text = readFileSync(fixture.paths.policy, "utf8");
    writeFileSync(fixture.paths.policy, text.slice(0, -20));
    const agent = await fixture.startAgent();
    expect(agent.facts().warnings[0]?.text).toMatch(/policy\.json is corrupt/);
    expect(agent.facts()).toMatchObject({ service: "wlbs", cluster: "web" });
    const told = await fixture.controller.frame("event", ({ kind }) => kind === "agent.warning");
    expect(told.message).toContain("is corrupt");
  });
});

it("answers a query according to the node's service", async () => {
  await fixture.linkedAgent();
  const query = () => requestLocalServer(fixture.paths.socket, { verb: "query" }, { timeoutMs: 5_000 });
  expect(await query()).toMatchObject({ message: expect.stringContaining("service     none") });
  await fixture.push(mscsForUs, 1);
  expect(await query()).toMatchObject({ message: "sql  online on db-1" });
});

describe("release", () => {
  it("removes everything, requests a restart, and allows the other service", async () => {
    await fixture.linkedAgent();
    await fixture.push(wlbsPolicy, 1);
    expect(await fixture.push(none, 2)).toMatchObject({ accepted: true });
    expect(fixture.serviceModule.calls).toEqual(["apply wlbs", "stop, data plane goes"]);
    expect(fixture.releases).toBe(1);
    expect(await fixture.push({ ...mscsForUs, wall: none.wall }, 3)).toMatchObject({ accepted: true });
  });

  it("works even if this process never loaded the service module", async () => {
    await fixture.linkedAgent();
    fixture.serviceModule.fail = "no";
    await fixture.push(wlbsPolicy, 1);
    await fixture.stopAgents();
    const agent = await fixture.startAgent();
    await until("the link", () => agent.facts().linked);
    expect(agent.facts()).toMatchObject({ service: "wlbs", appliedGeneration: 0 });
    await fixture.push(none, 2);
    expect(fixture.serviceModule.calls.at(-1)).toBe("stop, data plane goes");
  });
});
