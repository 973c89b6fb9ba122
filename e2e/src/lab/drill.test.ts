/** A drill with real fencing, under independent clients. `../drill` has the variants. */

import { expect, it } from "vitest";
import { cli } from "../cli.ts";
import { withClients } from "../drill/clients.ts";
import { beforeSwitching, bootOf, expectClientTimes, lastReport } from "../drill/steps.ts";
import { owner, pair, steadyTraffic } from "../fleet.ts";
import { withoutSiteErrors } from "../planned/clients.ts";
import { tiers, until } from "../system.ts";
import { waitUntilChecked } from "../truth/path-faults.ts";

it.skipIf(!tiers.includes("back"))(
  "a drill finds broken fencing, and proves its repair with the times that a client sees",
  async () => {
    await steadyTraffic("stop");
    await waitUntilChecked("data/sql");
    const node = await until("an owner", owner);
    await beforeSwitching("echo Insufficient privilege level >\\&2; exit 1");
    expect(await cli(1, "drill", node, "--yes")).toContain(
      `could not fence ${node}: Insufficient privilege level`,
    );
    expect((await pair())?.protection).toMatchObject({
      isProtected: false,
      failedTests: [expect.stringContaining(node)],
    });

    await beforeSwitching("");
    await cli(0, "mscs", "clear", "data");
    const boot = await bootOf(node);
    const { attempts, ledger } = await withClients(() =>
      withoutSiteErrors(() => cli(0, "drill", node, "--yes")),
    );
    const { steps } = await lastReport();
    expect(steps).toMatchObject([
      { node, action: "fence", bootIds: { after: expect.stringContaining(await bootOf(node)) } },
    ]);
    expect(await bootOf(node)).not.toBe(boot);
    expectClientTimes(steps, attempts);
    expect(steps[0]?.services.find(({ service }) => service === "web/http")?.longestMs).toBeGreaterThan(0);
    expect(attempts.sql.map(({ result }) => result)).not.toContain("refused");
    expect(ledger.missing).toEqual([]);
    expect([await owner(), (await pair())?.protection.isProtected]).toEqual([node, true]);
  },
);
