/** The forwarding host of direct mode is no single point of failure, with real agents and real packets. */
import { test } from "vitest";
import { canRunScenarios, runScenario } from "./testing/run-scenario.ts";

const hostCounts = process.env["BULKHEAD_LONG"] === "1" ? ["2", "3"] : ["3"];

test.skipIf(!canRunScenarios).concurrent.for(hostCounts)(
  "clients of %s hosts outlast the forwarding host",
  { timeout: 600_000 },
  async (count, { expect }) => {
    const unharmed = { broken: 0, failed: 0 };
    expect(
      await runScenario("faults/front-host-scenario.ts", { WLBS_MODE: "direct", WLBS_HARD_HOSTS: count }),
    ).toMatchObject({
      "firewall reload": unharmed,
      "agent restart": unharmed,
      drain: unharmed,
      "stop and start": unharmed,
      split: { broken: 0 },
      loss: { of: 60, same: 60 },
      answers: { twice: 0, refused: 0 },
      "idle streams": { hasQuiet: true, busy: unharmed, othersBroken: 0 },
      "idle clients": { hasLost: true, othersBroken: 0 },
    });
  },
);
