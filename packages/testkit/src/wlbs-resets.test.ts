/** Connections of a lost host are reset, and those of a living one are not. `lab.violations` has every wrong reset. */
import { heartbeatPresets, LISTED_MAX, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { afterEach, describe, expect, test } from "vitest";
import { HeartbeatRecords } from "./heartbeat-records.ts";
import { openFlows } from "./open-flows.ts";
import type { Cut } from "./shapes.ts";
import type { Flow } from "./sim-kernel.ts";
import type { SimHost } from "./wlbs-host.ts";
import { WlbsLab } from "./wlbs-lab.ts";

const nodes = ["web-1", "web-2", "web-3"];
let lab: WlbsLab;

function start(policy: Partial<WlbsPolicy> = {}, rule = {}, mute: string[] = []) {
  lab = new WlbsLab({ seed: 1, hosts: 3, policy: { heartbeat: heartbeatPresets.metal, ...policy } });
  lab.usePolicy({ ...lab.policy, rules: [{ ...lab.policy.rules[0]!, ...rule }] });
  for (const node of mute) lab.host(node).answersRollCall = false;
  lab.bootAll();
  lab.until(() => lab.isConverged(nodes), "first convergence");
  lab.run(7000);
  return lab.hosts as [SimHost, SimHost, SimHost];
}

const open = (host: SimHost, count = 50) => openFlows(lab, host, { rule: lab.policy.rules[0]!, count });
const hanging = (flows: Flow[]) => lab.resets.hanging(flows).length;

/** Its connections are reset one period after the takeover. */
function lose(host: SimHost, flows: Flow[], rest = nodes.filter((node) => node !== host.node)) {
  host.crash();
  lab.until(() => lab.isConverged(rest), "the takeover");
  lab.run(200);
  expect(hanging(flows)).toBe(0);
}

afterEach(() => expect(lab.violations).toEqual([]));

describe.each([{ mode: "multicast" }, { mode: "direct", clusterMac: null }] as const)(
  "in $mode mode",
  (mode) => {
    test.each([0, 1])("host %i loses power", (index) => {
      const hosts = start(mode);
      const flows = hosts.map((host) => open(host));
      lose(hosts[index]!, flows[index]!);
    });

    test.each([{ affinity: "none" }, { affinity: "single" }])(
      "a bucket has connections on a draining host and a lost one, with %j",
      (rule) => {
        const [one, two] = start(mode, rule);
        const old = open(one, 1000);
        one.command("drainstop");
        lab.run(3000);
        const again = old.map((flow) => ({ ...flow, id: -flow.id, clientPort: 1000 }));
        const lost = [
          ...open(two, 1000),
          ...again.filter((flow) => two.kernel.takesNew(flow, lab.clock.now())),
        ];
        lose(two, lost);
        expect(one.kernel.flows.size).toBe(1000);
      },
    );
  },
);

test("the default host's connections to a port without a rule are reset", () => {
  const [one] = start();
  lose(one, [lab.nextFlow(9999)]);
});

test("a host that is stopped leaves no client waiting", () => {
  const [, two] = start();
  const flows = open(two);
  lab.cuts.permitAll(two.node);
  two.command("stop");
  lab.run(300);
  expect(hanging(flows)).toBe(0);
});

test("a host that reboots at once has its former connections reset", () => {
  const [, two] = start();
  const flows = open(two);
  two.crash();
  lab.run(100);
  two.boot();
  lab.run(4000);
  expect(hanging(flows)).toBe(0);
});

test("a host keeps its connections while its agent is dead, and loses them with its power", () => {
  const [one, two] = start();
  const [first, second] = [open(one), open(two)];
  two.kill();
  lab.run(20_000);
  lose(one, first, ["web-3"]);
  expect(hanging(second)).toBe(50);
  two.crash();
  lab.run(1000);
  expect(hanging(second)).toBe(0);
});

test("a pause of the whole machine that is shorter than the detection time resets nothing, whenever it begins", () => {
  const [, two] = start();
  const flows = open(two);
  const cuts = ["web-1", "web-3"].flatMap((node): Cut[] => [
    [node, "web-2"],
    ["web-2", node],
  ]);
  for (let turn = 0; turn < 8; turn += 1) {
    lab.run(3017);
    two.freeze();
    lab.network.setCuts(cuts);
    lab.run(495);
    lab.network.setCuts([]);
    two.thaw();
  }
  lab.run(1000);
  expect([two.kernel.flows.size, hanging(flows)]).toEqual([50, 50]);
});

describe.each(["serve", "majority"] as const)(
  "behind firewalls, with the partition policy %s",
  (partition) => {
    function deafen(...steps: string[][]) {
      for (const deaf of steps) {
        lab.network.setCuts(
          deaf.flatMap((to) => nodes.flatMap((from): Cut[] => (from === to ? [] : [[from, to]]))),
        );
        lab.run(6000);
      }
    }

    function startWithFlows() {
      const hosts = start({ partition });
      lab.heartbeatRecords = new HeartbeatRecords(lab.clock, lab.random);
      lab.run(1000);
      return { hosts, flows: hosts.map((host) => open(host)) };
    }

    test.each([
      [[nodes]],
      [[["web-1"], ["web-1", "web-2"], nodes]],
      [[["web-3"], ["web-2", "web-3"], nodes, ["web-1"]]],
    ])("deaf hosts reset no connection of a host whose heartbeats reach their NIC: %j", (steps) => {
      const { hosts } = startWithFlows();
      deafen(...steps, []);
      expect(hosts.map(({ kernel }) => kernel.flows.size)).toEqual([50, 50, 50]);
    });

    test("hosts that hear again reset the connections of a lost host", () => {
      const { hosts, flows } = startWithFlows();
      deafen(nodes, []);
      lose(hosts[2], flows[2]!);
    });
  },
);

test("a host without a lease resets nothing, although it still has its buckets", () => {
  const [one, two] = start();
  one.freeze();
  lab.run(2000);
  expect(hanging(open(two, 200))).toBe(200);
});

test("a host with too many connections to list keeps its whole buckets", () => {
  const [one, two] = start({}, { affinity: "none" });
  const own = open(two);
  open(one, LISTED_MAX + 1);
  one.command("drainstop");
  lab.run(3000);
  lose(two, own);
});

test("a cluster at rest sends only heartbeats, and installs nothing", () => {
  const hosts = start();
  lab.run(5000);
  const before = { messages: lab.messages, installs: hosts.map(({ installs }) => installs) };
  lab.run(10_000);
  expect(lab.messages - before.messages).toBeLessThanOrEqual(3 * 81);
  expect(hosts.map(({ installs }) => installs)).toEqual(before.installs);
});

test("a host that joins does not install the announcement of each other host", () => {
  lab = new WlbsLab({ seed: 1, hosts: 16, policy: { heartbeat: { periodMs: 1000, tolerance: 5 } } });
  lab.usePolicy({ ...lab.policy, rules: lab.policy.rules.slice(0, 1) });
  lab.bootAll();
  lab.run(15_000);
  const joiner = lab.host("web-16");
  joiner.crash();
  lab.run(15_000);
  const before = joiner.installs;
  joiner.boot();
  lab.run(15_000);
  expect(lab.isConverged(lab.hosts.map(({ node }) => node))).toBe(true);
  expect(joiner.installs - before).toBeLessThan(10);
});

test("nothing is reset while the agent is down on a host that cannot answer a roll call", () => {
  const [one, two] = start({}, {}, ["web-2"]);
  const flows = [...open(one), ...open(two)];
  two.kill();
  lab.run(20_000);
  expect(hanging(flows)).toBe(100);
  two.answersRollCall = true;
  two.boot();
  lab.run(5000);
  lose(one, flows.slice(0, 50));
});
