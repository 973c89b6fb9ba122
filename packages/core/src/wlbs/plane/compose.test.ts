/** The data plane that the kernel receives: tables, the default host, ICMP echo, and the front host in direct mode. */
import { expect, test } from "vitest";
import { type Machine, Machines } from "../testing/machines.ts";
import { samplePolicy, sampleRule } from "../testing/sample.ts";
import { MARK, type PlaneTable, type WlbsPolicy } from "../types.ts";

const rules = ["http", "https"].map((name, i) => sampleRule(3, { name, startPort: 80 + i, endPort: 80 + i }));
const direct: Partial<WlbsPolicy> = { mode: "direct", clusterMac: null, rules };
const cluster = (change: Partial<WlbsPolicy> = {}) =>
  new Machines(samplePolicy(3, { rules, ...change })).boot();
const mac = (id: number) => `02:00:00:00:00:0${id}`;

function linked(lab: Machines): Machines {
  lab.hosts.forEach((host, i) => lab.tell(host, { kind: "link", up: true, mac: mac(i + 1) }));
  return lab.run(1000);
}

const has = (table: PlaneTable | undefined, mark: number) => table?.marks.includes(mark) ?? false;

/** For each install after the first `count`: whether it resets unknown connections. */
const resetsOfInstalls = ({ effects }: Machine, count: number) =>
  effects.flatMap((effect) => (effect.kind === "install" ? [Boolean(effect.plane.resets)] : [])).slice(count);

test("equal rules share a table, a closed one gets its own or none", () => {
  const lab = cluster();
  expect(lab.host("web-1").plane?.rules.map(({ table }) => table)).toEqual([0, 0]);
  expect(lab.host("web-1").plane?.tables.length).toBe(1);
  lab.rule("web-1", "drain", 81);
  lab.run(500);
  expect(lab.host("web-1").plane?.rules.map(({ table }) => table)).toEqual([0, 1]);
  expect([MARK.owned, MARK.draining].map((mark) => has(lab.host("web-1").plane?.tables[1], mark))).toEqual([
    false,
    true,
  ]);
  lab.rule("web-1", "disable", 81);
  expect(lab.host("web-1").plane?.rules.map(({ table }) => table)).toEqual([0, null]);
});

test("one host takes the traffic that matches no rule, and the others keep their existing connections", () => {
  const lab = cluster();
  const unruled = () => lab.hosts.map(({ plane }) => plane?.unruled ?? null);
  expect(unruled()).toEqual(["owned", "draining", "draining"]);
  lab.command("web-1", "drainstop");
  lab.run(500);
  expect(unruled()).toEqual(["draining", "owned", "draining"]);
  lab.command("web-1", "stop");
  lab.run(500);
  expect(unruled()).toEqual([null, "owned", "draining"]);
});

test("a host that starts again keeps the connections that were opened while it was stopped", () => {
  const lab = cluster();
  lab.command("web-1", "stop");
  lab.run(500);
  lab.command("web-1", "start");
  lab.run(900);
  const [table] = lab.host("web-1").plane?.tables ?? [];
  expect([MARK.owned, MARK.draining, MARK.foreign].map((mark) => has(table, mark))).toEqual([
    true,
    true,
    false,
  ]);
});

test("ICMP echo is answered by all hosts, or only by the default host", () => {
  expect(cluster().hosts.map(({ plane }) => plane?.answersEcho)).toEqual([true, true, true]);
  expect(cluster({ filterIcmp: true }).hosts.map(({ plane }) => plane?.answersEcho)).toEqual([
    true,
    false,
    false,
  ]);
});

test("direct mode: the default host is the front host, and knows every owner and MAC", () => {
  const lab = linked(cluster(direct));
  expect(lab.hosts.map(({ plane }) => plane?.isFront)).toEqual([true, false, false]);
  const { plane, state } = lab.host("web-1");
  expect(plane?.peers).toEqual([1, 2, 3].map((hostId) => ({ hostId, mac: mac(hostId) })));
  expect(plane?.tables[0]?.owners).toEqual(state.tables.distribution.slots[0]?.owners);
  expect(lab.host("web-2").plane?.tables[0]).toMatchObject({ owners: null, drainers: [] });
});

test("direct mode: the front host announces itself in every epoch, and periodically only with a majority", () => {
  const lab = linked(cluster(direct));
  for (const [node, repeats] of [
    ["web-3", true],
    ["web-2", undefined],
  ] as const) {
    const before = lab.host("web-1").plane?.announcement ?? 0;
    lab.command(node, "stop");
    lab.run(1000);
    expect(lab.host("web-1").plane?.announcement).toBeGreaterThan(before);
    expect(lab.host("web-1").plane?.repeatsAnnouncement).toBe(repeats);
  }
});

test("direct mode: when the front host drains, another takes over with the epoch's tables", () => {
  const lab = linked(cluster(direct));
  lab.command("web-1", "drainstop");
  lab.run(1000);
  expect(lab.hosts.map(({ plane }) => plane?.isFront)).toEqual([false, true, false]);
  const { plane, state } = lab.host("web-2");
  expect(plane?.tables[0]?.owners).toEqual(state.tables.distribution.slots[0]?.owners);
  // Traffic for web-1's draining buckets reaches it through the new front host.
  const drained = plane?.tables[0]?.drainers.find(({ hostId }) => hostId === 1)?.buckets;
  expect(drained?.length).toBe(lab.host("web-1").state.kernel.slots[0]?.draining);
});

test("direct mode: a draining host is dropped once its last connection closes", () => {
  const lab = linked(cluster(direct));
  lab.command("web-3", "stop");
  lab.run(1000);
  lab.command("web-3", "start");
  lab.run(3000);
  const draining = (hostId: number) =>
    lab.host("web-1").plane?.tables[0]?.drainers.find((row) => row.hostId === hostId)?.buckets.length ?? 0;
  expect(draining(2)).toBeGreaterThan(0);
  lab.count("web-2", { http: [], https: [] });
  lab.run(1500);
  expect(draining(2)).toBe(0);
});

test("a lost host causes one install that takes its buckets, and one that resets its connections", () => {
  const lab = cluster();
  const [before, atRest] = [lab.host("web-1").installs, lab.host("web-1").plane?.generation];
  lab.host("web-3").isCut = true;
  lab.run(500);
  expect(lab.host("web-1").plane?.generation).toBe(atRest);
  lab.run(1000);
  expect(lab.host("web-1").owned("http")).toBe(2048);
  expect(resetsOfInstalls(lab.host("web-1"), before)).toEqual([false, true]);
});

test("direct mode: the front host installs once more for a lost host, when draining buckets are trimmed", () => {
  const lab = linked(cluster(direct));
  const before = lab.host("web-1").installs;
  lab.host("web-3").isCut = true;
  lab.run(1500);
  expect(lab.host("web-1").owned("http")).toBe(2048);
  expect(resetsOfInstalls(lab.host("web-1"), before)).toEqual([false, false, true]);
});
