/** Port rule commands: their targets, their effects and when they are unavailable. */
import { expect, test } from "vitest";
import { sampleCluster, sampleHost, sampleRule, sampleRuleView } from "../testing/sample-cluster.ts";
import { ruleAction, ruleBlockedBy } from "./rule-actions.ts";

const rule = sampleRule();
const cluster = sampleCluster([sampleHost(1), sampleHost(2), sampleHost(3)]);
const [host] = cluster.hosts;

test("disabling drops open connections, but draining does not", () => {
  const of = (verb: "disable" | "drain") => ruleAction(verb, { cluster, rule, host: host ?? null });
  expect(of("disable").lines[0]).toEqual({
    text: "All traffic to tcp 80 is dropped on web-1. 4 open connections break immediately.",
    isDisruptive: true,
  });
  expect(of("drain").lines.some((line) => line.isDisruptive)).toBe(false);
  expect(of("drain").order).toEqual({
    cluster: "web",
    host: "web-1",
    verb: "drain",
    target: "all:80",
    confirm: false,
  });
});

test("disabling a rule on all hosts requires typing its name", () => {
  const action = ruleAction("disable", { cluster, rule, host: null });
  expect(action.typed).toBe("web/http");
  expect(action.lines.map((line) => line.text).join()).toContain("12 open connections break immediately");
  expect(action.lines.map((line) => line.text).join()).toContain("No hosts will be left");
});

test("warns when another rule on the same port is also affected", () => {
  const udp = sampleRule({ name: "quic", protocol: "udp" });
  const both = { ...cluster, rules: [rule, udp, sampleRule({ name: "far", startPort: 81, endPort: 90 })] };
  const texts = ruleAction("drain", { cluster: both, rule, host: null }).lines.filter(
    (line) => line.isDisruptive,
  );
  expect(texts.map(({ text }) => text).join()).toContain("This also applies to web/quic");
});

test("the target includes the rule's virtual IP, with IPv6 in brackets", () => {
  const six = sampleRule({ vip: "fd77::100" });
  expect(ruleAction("drain", { cluster, rule: six, host: null }).order.target).toBe("[fd77::100]:80");
});

test("an unavailable action explains why", () => {
  const disabled = sampleHost(1, { rules: [sampleRuleView({ state: "disabled" })] });
  expect(ruleBlockedBy("disable", rule, disabled)).toBe("The rule is already disabled on web-1.");
  expect(ruleBlockedBy("enable", rule, disabled)).toBeNull();
  expect(ruleBlockedBy("drain", rule, sampleHost(1, { state: "stopped" }))).toContain("Start it first");
  expect(ruleBlockedBy("drain", sampleRule({ mode: "disabled" }), sampleHost(1))).toContain("fleet file");
});
