/** Hosts learn of each other's arrival and loss at different moments, which must not look like a network fault. */
import { expect, test } from "vitest";
import { initialState } from "../state/initial-state.ts";
import { Machines } from "../testing/machines.ts";
import { samplePolicy } from "../testing/sample.ts";

const kindsOn = ({ hosts }: Machines) =>
  hosts.flatMap(({ state, isCut }) => (isCut ? [] : state.journal.findings.list.map(({ kind }) => kind)));

test("a reboot at any moment causes no problem on any host", () => {
  const policy = samplePolicy(3);
  const machines = new Machines(policy).boot();
  const host = machines.host("web-3");
  const seen = new Set<string>();
  const watch = (ms: number) => {
    for (let left = ms; left > 0; left -= 50)
      for (const kind of kindsOn(machines.run(Math.min(left, 50)))) seen.add(kind);
  };
  for (let round = 0; round < 60; round += 1) {
    host.isCut = true;
    watch(2_000 + 17 * round);
    Object.assign(host, { isCut: false, state: initialState({ incarnation: 2_000 + round }) });
    machines.tell(host, { kind: "policy", policy, node: host.node, resume: null });
    watch(2_000 + 31 * round);
  }
  expect([...seen]).toEqual([]);
});

test("a host that keeps sending but hears nothing is reported", () => {
  const machines = new Machines(samplePolicy(2)).boot();
  const hear = machines.hear.bind(machines);
  machines.hear = (host, message) => (host.node === "web-2" ? undefined : hear(host, message));
  expect(kindsOn(machines.run(5_000))).toContain("one-way");
});
