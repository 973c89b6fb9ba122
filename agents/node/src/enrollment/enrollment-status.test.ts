/** Tests the install command's enrollment check against fake controllers on loopback. */
import { readFileSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, expect, it } from "vitest";
import { loadConfig } from "../base/config.ts";
import { AgentFixture } from "../testing/agent-fixture.ts";
import { FakeController, until } from "../testing/fake-controller.ts";
import { checkEnrollment } from "./enrollment-status.ts";

let fixture: AgentFixture;
beforeEach(async () => {
  fixture = await AgentFixture.open();
});
afterEach(() => fixture.close());

const settle = (controllerUrl = fixture.controller.url, token: string | null = null) =>
  checkEnrollment({ controllerUrl, token, paths: fixture.paths, environment: {} });
const controllers = () => {
  const config = loadConfig(fixture.paths.config);
  return config.ok ? config.value.controllers : [];
};
/** A different host name for the same controller. */
const moved = () => fixture.controller.url.replace("127.0.0.1", "localhost");

it("a new machine needs enrollment, and no message is shown", async () => {
  expect(await settle()).toEqual({ isEnrolled: false, message: null });
});

it("adopts a new address, drops a dead one, and preserves the other settings", async () => {
  await fixture.enrollAs("web-1");
  const dead = "http://127.0.0.1:9";
  writeFileSync(
    fixture.paths.config,
    JSON.stringify({ controllers: [dead, fixture.controller.url], metrics: null }),
  );
  expect(await settle(moved())).toEqual({
    isEnrolled: true,
    message: `This machine is already enrolled as node web-1; its controller is now ${moved()}.`,
  });
  expect(JSON.parse(readFileSync(fixture.paths.config, "utf8"))).toEqual({
    controllers: [moved(), fixture.controller.url],
    metrics: null,
  });
  expect((await settle(moved())).message).toBe("This machine is already enrolled as node web-1.");
});

it("does not disturb the running agent's connection", async () => {
  await fixture.linkedAgent();
  const hellos = () => fixture.controller.frames.filter(({ type }) => type === "hello").length;
  expect((await settle()).isEnrolled).toBe(true);
  expect(hellos()).toBe(2);
  expect(fixture.controller.isLinked).toBe(true);
});

it("needs enrollment if the controller no longer knows the node", async () => {
  await fixture.enrollAs("web-1");
  fixture.controller.node = null;
  expect(await settle()).toMatchObject({
    isEnrolled: false,
    message: expect.stringContaining("as node web-1"),
  });
});

it("needs enrollment with another controller's token, or if another controller responds", async () => {
  await fixture.enrollAs("web-1");
  const other = new FakeController();
  await other.start();
  try {
    expect(await settle(other.url, other.token("web-9"))).toMatchObject({
      isEnrolled: false,
      message: expect.stringContaining("another controller"),
    });
    expect((await settle(other.url)).isEnrolled).toBe(false);
  } finally {
    await other.stop();
  }
});

it("changes nothing if the new address is unreachable", async () => {
  await fixture.enrollAs("web-1");
  const answer = await settle("http://127.0.0.1:9");
  expect(answer).toMatchObject({ isEnrolled: true, message: expect.stringContaining("ECONNREFUSED") });
  expect(controllers()).toEqual([fixture.controller.url]);
});

it("a running agent accepts new controller addresses, and drops the old one after reconnecting", async () => {
  const agent = await fixture.linkedAgent();
  const { controller } = fixture;
  const unborn = "http://127.0.0.1:9";
  controller.send({ type: "addresses", controllers: [moved(), unborn] });
  expect(await controller.frame("addresses")).toEqual({
    type: "addresses",
    controllers: [moved(), unborn, controller.url],
    reached: [moved()],
    problem: null,
  });
  expect(controllers()).toEqual([moved(), unborn, controller.url]);
  const { port } = controller;
  await controller.stop();
  await until("the disconnect", () => !agent.facts().linked);
  controller.frames.length = 0;
  await controller.start(port);
  await until("the reconnect", () => agent.facts().linked);
  const { speaker } = await controller.frame("hello", ({ isQuestion }) => isQuestion !== true);
  expect(speaker).toMatchObject({ hostname: expect.any(String), address: "127.0.0.1" });
  controller.send({ type: "addresses", controllers: [speaker?.controller ?? ""] });
  await until("the old addresses to be dropped", () => controllers().length === 1);
});

it("shows the controller's reason for disconnecting it permanently", async () => {
  const agent = await fixture.linkedAgent();
  const refusal = {
    rule: "X",
    severity: "error" as const,
    objects: [],
    message: "M",
    reason: "R.",
    cure: "C.",
  };
  fixture.controller.send({ type: "farewell", refusal });
  await until("the warning", () => agent.facts().warnings.length === 1);
  expect(agent.facts().warnings[0]?.text).toBe("X: M. R. C.");
});
