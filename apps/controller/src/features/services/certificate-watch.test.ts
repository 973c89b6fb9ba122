/** When the problem about differing certificates opens and closes. */
import type { CheckResult, OutsideTarget } from "@bulkhead/core/outside";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { CertificateWatch } from "./certificate-watch.ts";

const target = {
  service: "web/site",
  front: {
    policy: {
      cluster: "web",
      vips: [{ address: "192.0.2.100" }],
      hosts: [{ node: "web-1" }, { node: "web-2" }],
    },
    rule: { name: "site", vip: "192.0.2.100", probe: null },
  },
  endpoints: [{ address: "192.0.2.100", port: 443 }],
  request: { kind: "http", tls: { serverName: null } },
} as unknown as OutsideTarget;

it("keeps the problem while a server restarts, but not for a host that stays down or a removed rule", async () => {
  const state = { now: 0, isAnswering: true, targets: [target] };
  const check = async (node: string): Promise<CheckResult[] | null> => {
    const served = {
      serverName: null,
      names: [],
      isSelfSigned: node === "web-2",
      issuedAt: 0,
      expiresAt: 1e12,
    };
    return node === "web-1" || state.isAnswering ? [{ served } as unknown as CheckResult] : null;
  };
  const watch = new CertificateWatch({
    clock: { ...systemClock, nowMs: () => state.now, monotonicMs: () => state.now },
    log: silentLogger,
    feed: { notify() {} },
    observers: { check },
    targets: () => state.targets,
  });
  async function namedAfter(seconds: number, change: Partial<typeof state>): Promise<string[]> {
    Object.assign(state, change);
    for (let second = 0; second < seconds; second++, state.now += 1_000) {
      watch.tick();
      await new Promise(setImmediate);
    }
    return watch.problems().flatMap(({ nodes }) => nodes);
  }
  expect(await namedAfter(15, {})).toEqual(["web-2"]);
  expect(await namedAfter(45, { isAnswering: false })).toEqual(["web-2"]);
  expect(await namedAfter(15, {})).toEqual([]);
  expect(await namedAfter(15, { isAnswering: true })).toEqual(["web-2"]);
  expect(await namedAfter(1, { targets: [] })).toEqual([]);
});
