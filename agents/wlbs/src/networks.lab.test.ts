/** Networks without multicast, and virtual IPs from other subnets, with real agents and real packets. */
import { describe, expect, test } from "vitest";
import { canRunScenarios, runScenario } from "./testing/run-scenario.ts";

const modes =
  process.env["BULKHEAD_LONG"] === "1" ? ["unicast", "multicast", "igmp", "direct"] : ["multicast", "direct"];

describe.skipIf(!canRunScenarios)("real packets", { timeout: 600_000 }, () => {
  test("without multicast, a cluster converges and takes over as fast as with it", {
    tags: "long",
  }, async () => {
    const results = (await runScenario("faults/no-multicast-scenario.ts", { WLBS_MODE: "direct" })) as Record<
      "multicast" | "unicast",
      { atLeast: number; atMost: number }[]
    >;
    expect(results).toMatchObject({
      dropped: expect.stringMatching(/^Multicast heartbeats from .* do not reach host-1/),
      change: { lost: 0 },
      "cold start": expect.any(Number),
      "absent peers": { lost: 0 },
      "front drains": { lost: 0, held: { alive: 600, same: 600 } },
      returns: { lost: 0 },
      answers: { twice: 0 },
    });
    // The fastest of five rounds is the least affected by a busy machine. The fault falls anywhere in a period of 125 ms.
    const unicast = Math.min(...results.unicast.map(({ atLeast }) => atLeast));
    const multicast = Math.min(...results.multicast.map(({ atMost }) => atMost));
    expect(unicast).toBeLessThan(multicast + 250);
  });

  test("in direct mode, the front host forwards clients of rules that it does not serve", async () => {
    expect(await runScenario("faults/forwarding-scenario.ts", { WLBS_MODE: "direct" })).toMatchObject({
      "a rule moves between other hosts": { lost: 0, servers: ["host-3"] },
      "disabled on the front host": { lost: 0, servers: ["host-2", "host-3"], held: { same: 60 } },
      "remembered by another host": { lost: 0, servers: ["host-2"] },
      answers: { twice: 0, refused: 0 },
    });
  });

  test.each(modes)("%s mode serves virtual IPs from other subnets", async (mode) => {
    const both = ["host-1", "host-2"];
    expect(
      await runScenario("faults/outside-subnet-scenario.ts", { WLBS_MODE: mode, WLBS_HARD_HOSTS: "2" }),
    ).toEqual({
      served: { onLink: both, inSubnet: both, routed: both },
      conflict: "Another machine claims the virtual IP 10.88.0.100: 02:00:00:00:00:fe.",
      "routes after stop": ["", "10.89.0.0/24 dev eth0 scope link metric 2504"],
    });
  });
});
