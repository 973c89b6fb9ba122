/** A patch run with real apt upgrades and reboots, under real clients. `../patch` has the variants. */

import { expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { withClients } from "../drill/clients.ts";
import { owner, steadyTraffic } from "../fleet.ts";
import { bootOf, publish, traces, tracesOn } from "../patch/steps.ts";
import { withoutSiteErrors } from "../planned/clients.ts";
import { tiers, until } from "../system.ts";
import { addContacts, waitForNoIncident } from "../truth/observers.ts";

it.skipIf(!tiers.includes("back"))(
  "a patch run upgrades and reboots a host and the database's node, while clients are served",
  async () => {
    await steadyTraffic("stop");
    const machines = ["web-2", await until("an owner", owner)];
    for (const version of [1, 2]) await Promise.all(machines.map((node) => publish(node, version)));
    const boots = await Promise.all(machines.map(bootOf));
    await waitForNoIncident();
    const contacts = await addContacts();
    onTestFinished(contacts.close);

    const { attempts, ledger } = await withClients(async () =>
      expect(await withoutSiteErrors(() => cli(0, "patch", ...machines, "--yes"))).toMatch(
        /Clients waited or failed: .*web\/http for.*Patched 2 machines\./s,
      ),
    );
    expect(new Set(attempts.http.map(({ result }) => result))).toEqual(new Set(["served"]));
    expect(attempts.sql.map(({ result }) => result)).not.toContain("refused");
    expect(ledger.missing).toEqual([]);
    expect(contacts.received).toEqual([]);
    for (const [index, node] of machines.entries()) {
      expect(await bootOf(node), node).not.toBe(boots[index]);
      expect(await tracesOn(node), node).toEqual(traces);
    }
  },
);
