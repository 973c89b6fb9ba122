/** What the import makes of priorities, weights and delays. `agents/wlbs/src/keepalived.lab.test.ts` compares them with keepalived. */
import { expect, it } from "vitest";
import { parse } from "yaml";
import { hostFile, run } from "./testing/keepalived.ts";

function importPair(first: string, second: string, before = "") {
  const text = (lines: string) =>
    `${before}\nvrrp_instance WEB {\n${lines}\nvirtual_ipaddress { 10.20.0.100/24 }\n}`.replaceAll(
      "; ",
      "\n",
    );
  const { fleetFile, warnings } = run([hostFile("lb-1=a", text(first)), hostFile("lb-2=b", text(second))]);
  return { ...parse(fleetFile).wlbs.lb, warnings };
}

it("gives state MASTER without a priority the highest one", () => {
  expect(Object.keys(importPair("priority 254", "state MASTER").hosts)).toEqual(["lb-2", "lb-1"]);
});

it("ignores nopreempt at priority 255", () => {
  expect(importPair("state BACKUP; priority 255; nopreempt", "").rules.web.failback).toBeUndefined();
});

it.each([
  ["priority 150; preempt_delay 5", "preempt_delay 60", 5],
  ["priority 150; state MASTER", "preempt_delay 60", undefined],
  ["priority 150; nopreempt; preempt_delay 60", "", undefined],
])("takes the delay from the host that preempts: %j and %j", (first, second, seconds) => {
  const { failbackDelayS, warnings } = importPair(first, second);
  expect([failbackDelayS, warnings]).toEqual([seconds, []]);
});

it.each([
  [119, -20, 0],
  [120, -20, 1],
  [101, 2, 0],
  [102, 2, 1],
  [100, 50, 0],
  [150, 0, 0],
])("with priorities %i and 100 and weight %i, gives %i warnings", (priority, weight, count) => {
  const script = `vrrp_script app {; script "pidof app"; weight ${weight}; }`;
  const { warnings } = importPair(
    `priority ${priority}; track_script { app }`,
    "track_script { app }",
    script,
  );
  expect(warnings).toHaveLength(count);
});

function importServer(lines: string) {
  const real = (id: number) => `real_server 10.20.0.${id} 80 {; weight ${id}; TCP_CHECK {; }; }`;
  const { rules, warnings } = importPair(
    "",
    "",
    `virtual_server 10.20.0.100 80 {; lb_kind DR; ${lines}; ${real(1)}; ${real(2)}; }`,
  );
  return { ...rules["tcp-80"], warnings };
}

it("keeps weights only for the schedulers that use them", () => {
  const weights = { "lb-1": 1, "lb-2": 2 };
  expect(["rr", "lc", "wrr", "wlc"].map((name) => importServer(`lb_algo ${name}`).weights)).toEqual([
    undefined,
    undefined,
    weights,
    weights,
  ]);
});

it("lets a probe fail for as long as the retries took, and warns if it must take much longer", () => {
  expect(importServer("delay_loop 6; retry 4; delay_before_retry 3").probe.tcp.fall).toBe(3);
  expect(importServer("delay_loop 1; retry 2; delay_before_retry 3").probe.tcp.fall).toBe(7);
  expect(importServer("delay_loop 30").warnings).toContainEqual(
    expect.stringMatching(/^a:3: .* 29 s longer/),
  );
});

it.each([
  [100, 50, 1],
  [150, 110, 1],
  [100, 100, 0],
  [150, 50, 0],
])(
  "with one file whose instances have the priorities %i and %i, gives %i warnings",
  (first, second, count) => {
    const instance = (priority: number, id: number) =>
      `vrrp_instance V${id} {\nvirtual_router_id ${id}\npriority ${priority}\nvirtual_ipaddress { 10.20.0.${id}/24 }\n}\n`;
    const { warnings } = run([hostFile("lb-1=a", instance(first, 100) + instance(second, 101))]);
    expect(warnings.filter((warning) => warning.includes("may prefer another host"))).toHaveLength(count);
  },
);
