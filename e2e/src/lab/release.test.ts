/** A good release, and then a broken one that is undone, under real clients. */
import { expect, it, onTestFinished } from "vitest";
import { cli } from "../cli.ts";
import { hosts, steadyTraffic, webHosts } from "../fleet.ts";
import { sh } from "../patch/steps.ts";
import { inClient, outputOf, tiers, until } from "../system.ts";
import { addContacts, waitForNoIncident } from "../truth/observers.ts";

/** The broken version exits with 0 everywhere, but leaves the application down on the second host. Only its probe shows that. */
const script = `#!/bin/sh -e
printf '%s\\n' "$1 $2" >> /srv/releases
[ "$1" = install ] || exit 0
if [ "$2 $BULKHEAD_NODE" = "broken web-2" ]; then systemctl stop shop; else systemctl restart shop; fi
`;
/** A shell or systemd would change it. */
const good = "1.10 $(id) %n";
const stopFile = "/run/stop-recorder";

it.skipIf(!tiers.includes("front"))(
  "a release reaches every host, and a broken one is undone, while clients are served",
  async () => {
    const install = "cat > /etc/bulkhead/release; chmod 755 /etc/bulkhead/release; rm -f /srv/releases";
    await Promise.all(webHosts.map((node) => sh(node, install, script)));
    await steadyTraffic("stop");
    await waitForNoIncident();
    const contacts = await addContacts();
    onTestFinished(contacts.close);
    await outputOf("client", ["rm", "-f", stopFile, `${stopFile}.running`]);
    const recording = inClient<{ http: { result: string }[] }>("recorder.mjs", stopFile, "http");
    await until("the client to run", () => outputOf("client", ["ls", `${stopFile}.running`]));

    try {
      await cli(0, "release", "web", good, "--yes");
      expect(await cli(1, "release", "web", "broken", "--health-timeout", "10s", "--yes")).toContain(
        `web-2 and web-1 went back to ${good}.`,
      );
    } finally {
      await outputOf("client", ["touch", stopFile]);
    }

    expect(new Set((await recording).http.map(({ result }) => result))).toEqual(new Set(["served"]));
    expect(contacts.received).toEqual([]);
    const undone = ["install broken", `install ${good}`];
    const calls = await Promise.all(
      webHosts.map(async (node) => (await sh(node, "cat /srv/releases")).split("\n")),
    );
    expect(calls).toEqual([
      [`migrate ${good}`, `install ${good}`, "migrate broken", ...undone],
      [`install ${good}`, ...undone],
      [`install ${good}`],
    ]);
    expect(await hosts()).toMatchObject(
      webHosts.map(() => ({ version: good, status: { state: "converged" } })),
    );
  },
);
