/** The only tests that CI and the slices may skip. Any other skip fails CI, and keeps a slice from passing. */

interface AllowedSkip {
  /** The part that may skip the test. */
  part: string;
  file: string;
  /** The end of the test's name. */
  test: string;
  reason: string;
}

export const allowedSkips: readonly AllowedSkip[] = [
  {
    part: "unit",
    file: "packages/pacemaker/src/fence-forms.test.ts",
    test: "has every required parameter, and only current ones",
    reason: "It needs the fence agents. The part `pacemaker` runs it on a system that has them.",
  },
  {
    part: "integration",
    file: "agents/wlbs/src/wlbs.lab.test.ts",
    test: "the agents have priority over their hosts' services",
    reason: "It needs a kernel with autogroups, which no package can provide.",
  },
  {
    part: "integration",
    file: "agents/wlbs/src/wlbs.lab.test.ts",
    test: "the heartbeat thread has real-time priority",
    reason: "A cgroup without a real-time budget refuses that priority, even to root.",
  },
];

/** `skip` is an entry of `Tally.skipped`. */
export function isAllowedSkip(part: string, skip: string): boolean {
  return allowedSkips.some(
    (allowed) =>
      allowed.part === part && skip.startsWith(`${allowed.file} > `) && skip.endsWith(allowed.test),
  );
}
