/** The network and probe problems that a host reports, tested with connected state machines. */
import { expect, test } from "vitest";
import type { Probe } from "../../probes/index.ts";
import { Machines } from "../testing/machines.ts";
import { samplePolicy, sampleRule } from "../testing/sample.ts";

const probe: Probe = {
  check: { kind: "tcp", port: 80 },
  periodMs: 1_000,
  timeoutMs: 500,
  rise: 1,
  fall: 1,
  whenAllFail: "serve",
};
const policy = { ...samplePolicy(2), rules: [sampleRule(2, { name: "http", probe })] };
const vip = policy.vips[0]?.address ?? "";
const kinds = (machines: Machines, node: string) =>
  machines.host(node).state.journal.findings.list.map(({ kind }) => kind);

test("a probe that fails on one host is not a problem, but one that fails on all is reported by each", () => {
  const machines = new Machines(policy).boot();
  const fail = (node: string) =>
    machines.tell(machines.host(node), { kind: "health", rule: "http", health: "failing", text: "refused" });
  fail("web-1");
  machines.run(3_000);
  expect(kinds(machines, "web-1")).toEqual([]);
  fail("web-2");
  machines.run(3_000);
  expect([kinds(machines, "web-1"), kinds(machines, "web-2")]).toEqual([
    ["probe-fails-everywhere"],
    ["probe-fails-everywhere"],
  ]);
});

test("only an unknown sender is reported as forging; a cluster host with another key is not, and clears once it is heard", () => {
  const machines = new Machines(policy).boot();
  const first = machines.host("web-1");
  const ours = policy.hosts[1]?.dedicatedIp ?? "";
  const reject = (from: string, count: number) => {
    const counts = { "bad-signature": count };
    machines.tell(first, { kind: "rejected", counts, last: { "bad-signature": from } });
    machines.run(2_000);
  };
  reject(ours, 9);
  expect(kinds(machines, "web-1")).toEqual([]);
  machines.host("web-2").isCut = true;
  machines.run(5_000);
  reject(ours, 20);
  expect(kinds(machines, "web-1")).not.toContain("wrong-key");
  for (const count of [30, 40]) {
    machines.run(10_000);
    reject(ours, count);
  }
  const found = first.state.journal.findings.list.find(({ kind }) => kind === "wrong-key");
  expect(found?.text).toContain("web-2 has a different key or name");
  reject("198.51.100.66", 50);
  expect(kinds(machines, "web-1")).toContain("forged-beats");
});

/** web-1 lists a claim from web-2, which it then stops hearing. */
function lostClaimant() {
  const machines = new Machines(policy).boot();
  const [first, second] = [machines.host("web-1"), machines.host("web-2")];
  const mac = "02:00:00:00:00:02";
  const list = (isListed: boolean) =>
    machines.tell(first, { kind: "seen", probesHeardFrom: null, claims: isListed ? [{ vip, mac }] : [] });
  const conflictAfter = (ms: number) => {
    machines.run(ms);
    return first.state.journal.findings.list.find(({ kind }) => kind === "duplicate-vip")?.text;
  };
  machines.tell(second, { kind: "link", up: true, mac });
  machines.run(1_000);
  list(true);
  machines.run(2_000);
  expect(kinds(machines, "web-1")).toEqual([]);
  second.isCut = true;
  return { list, conflictAfter };
}

const conflict = `web-2 also answers for the virtual IP ${vip}, although web-1 does not hear it.`;

test("a lost host is named for a claim from before its loss only if it has renewed it", () => {
  const { conflictAfter } = lostClaimant();
  expect([conflictAfter(5_000), conflictAfter(6_000), conflictAfter(3_000)]).toEqual([
    undefined,
    undefined,
    conflict,
  ]);
});

test("a lost host is named at once for a new claim", () => {
  const { list, conflictAfter } = lostClaimant();
  list(false);
  expect(conflictAfter(3_000)).toBeUndefined();
  list(true);
  expect(conflictAfter(2_000)).toBe(conflict);
});

test("a change of the cluster MAC is not an address conflict, but a machine that keeps the old one is", () => {
  const machines = new Machines(policy).boot();
  const [old, next, stranger] = [policy.clusterMac ?? "", "02:bf:c0:00:02:64", "02:00:00:00:00:99"];
  const deploy = (node: string) =>
    machines.tell(machines.host(node), {
      kind: "policy",
      policy: { ...policy, mode: "unicast", clusterMac: next },
      node,
      resume: null,
    });
  const blamedAfter = (ms: number, macs: string[]) => {
    const first = machines.host("web-1");
    machines.tell(first, { kind: "seen", probesHeardFrom: null, claims: macs.map((mac) => ({ vip, mac })) });
    machines.run(ms);
    return macs.filter((mac) => first.state.journal.findings.list.some(({ text }) => text.includes(mac)));
  };
  deploy("web-1");
  expect(blamedAfter(2_000, [old, next, stranger])).toEqual([stranger]);
  deploy("web-2");
  machines.run(500);
  expect(blamedAfter(9_000, [old, next, stranger])).toEqual([stranger]);
  expect(blamedAfter(5_000, [old])).toEqual([old]);
});

test("frames to a new cluster MAC are missed only after they have had time to arrive", () => {
  const machines = new Machines({ ...policy, mode: "direct", clusterMac: null }).boot();
  const first = machines.host("web-1");
  const isBlockedAfter = (ms: number) => {
    machines.run(ms);
    return first.state.journal.findings.list.some(({ kind }) => kind === "cluster-mac-blocked");
  };
  expect(isBlockedAfter(20_000)).toBe(false);
  for (const { node } of policy.hosts)
    machines.tell(machines.host(node), { kind: "policy", policy, node, resume: null });
  machines.run(500);
  machines.tell(first, { kind: "seen", probesHeardFrom: [], claims: [] });
  expect(isBlockedAfter(2_000)).toBe(false);
  expect(isBlockedAfter(20_000)).toBe(true);
});
