/** The other hosts have a lost host's list of connections, and use it only when that host is gone. */
import { heartbeatPresets } from "@bulkhead/core/wlbs";
import { afterEach, expect, test } from "vitest";
import type { Cut } from "./shapes.ts";
import type { SimHost } from "./wlbs-host.ts";
import { WlbsLab } from "./wlbs-lab.ts";

let lab: WlbsLab;

function start(hosts = 3) {
  lab = new WlbsLab({ seed: 1, hosts, policy: { heartbeat: heartbeatPresets.metal } });
  lab.bootAll();
  lab.run(7000);
  return lab.hosts as [SimHost, SimHost, SimHost];
}

/** Each page holds one number, or is empty for 0. */
function list(host: SimHost, ...contents: number[]) {
  const pages = contents.map((content, page) => ({ page, bytes: Uint8Array.from(content ? [content] : []) }));
  host.feed({ kind: "listed", now: 0, pages });
}

const prompted = (host: SimHost) => host.prompted.flatMap((bytes) => [...bytes]).sort((a, b) => a - b);

function lose(...hosts: SimHost[]) {
  for (const host of hosts) host.crash();
  lab.run(1000);
}

function cutOff(host: SimHost, ms: number) {
  const others = lab.hosts.filter((other) => other !== host);
  lab.network.setCuts(
    others.flatMap(({ node }): Cut[] => [
      [node, host.node],
      [host.node, node],
    ]),
  );
  lab.run(ms);
  lab.network.setCuts([]);
}

afterEach(() => expect(lab.violations).toEqual([]));

test.each([2, 3, 8])("of %i hosts, every survivor uses the latest pages once", (count) => {
  const [one, ...others] = [...start(count)];
  list(one, 1, 2, 3);
  lab.run(500);
  list(one, 4, 0);
  lab.run(500);
  lose(one);
  lab.run(10_000);
  expect(others.map(prompted)).toEqual(others.map(() => [3, 4]));
});

test("a host is not lost while only its agent is dead", () => {
  const [one, two] = start();
  list(one, 1);
  lab.run(500);
  one.kill();
  lab.run(10_000);
  expect(prompted(two)).toEqual([]);
  one.crash();
  lab.run(2000);
  expect(prompted(two)).toEqual([1]);
});

test("a new agent's list replaces the old one, and it gets the others' lists", () => {
  const [one, two, three] = start();
  list(one, 1, 2);
  list(three, ...Array(100).fill(9));
  lab.run(3000);
  one.kill();
  one.boot();
  list(one, 5);
  lab.run(4000);
  lose(three);
  lose(one);
  expect([prompted(one).length, prompted(two).filter((content) => content !== 9)]).toEqual([100, [5]]);
});

test("a short cut prompts no client, and a page that it swallowed is repeated", () => {
  const [one, two] = start();
  list(one, 1, 2);
  cutOff(one, 300);
  lab.run(3000);
  expect(prompted(two)).toEqual([]);
  lose(one);
  expect(prompted(two)).toEqual([1, 2]);
});

test("a host that is cut off leaves the others' clients alone, and has their lists again afterward", () => {
  const [one, two, three] = start();
  list(two, 2);
  list(three, 3);
  lab.run(500);
  cutOff(one, 5000);
  lab.run(3000);
  expect(prompted(one)).toEqual([]);
  lose(two);
  expect(prompted(one)).toEqual([2]);
});

test.each([300, 5000])("the same holds if another host's agent died %i ms before the cut", (ms) => {
  const [one, two, three] = start();
  list(two, 2);
  list(three, 3);
  lab.run(500);
  three.kill();
  lab.run(ms);
  cutOff(one, 10_000);
  expect(prompted(one)).toEqual([]);
});

test("long lists are sent at a limited rate", () => {
  const hosts = start(8);
  for (const host of hosts) list(host, ...Array(2000).fill(1));
  const before = lab.messages;
  lab.run(1000);
  // In each period, a host sends its heartbeat and four pages.
  expect(lab.messages - before).toBeLessThanOrEqual(8 * 9 * 5);
});
