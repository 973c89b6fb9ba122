import { expect, test } from "vitest";
import { WlbsLab } from "./wlbs-lab.ts";

test.each([1, 2, 3, 4, 5])(
  "a host that has converged on a new policy no longer reports the old one (seed %i)",
  (seed) => {
    const lab = new WlbsLab({ seed, hosts: 3 });
    lab.bootAll();
    lab.run(7000 + 170 * seed);
    const [first, ...others] = lab.hosts;
    const policy = { ...lab.policy, filterIcmp: !lab.policy.filterIcmp };
    const kinds = () =>
      lab.hosts.flatMap(({ state }) => state?.journal.findings.list.map(({ kind }) => kind));
    const epochs = () => lab.hosts.map(({ state }) => state?.standing.view?.policyDigest);
    const [before] = epochs();
    first?.givePolicy(policy);
    lab.run(2000);
    expect(kinds()).toContain("policy-differs");
    for (const host of others) host.givePolicy(policy);
    const hasSwitched = () => lab.hosts.every(({ state }) => state?.journal.shown.state === "converged");
    lab.until(() => !epochs().includes(before) && hasSwitched(), "the switch");
    expect(kinds()).toEqual([]);
  },
);
