/** Changes of a running pair's token timeout. */
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { applyEdited, owner, waitForHealthyPair, withTiming } from "../fleet.ts";
import { lab, outputOf, tiers, until } from "../system.ts";
import { changeToken, pingTimers } from "../timing-change.ts";

const nodes = ["db-1", "db-2"];
const conf = "/etc/corosync/corosync.conf";
const sh = (node: string, script: string) => outputOf(node, ["sh", "-c", script]);

describe.skipIf(!tiers.includes("back"))("a change of timing", { timeout: 600_000 }, () => {
  beforeAll(() => waitForHealthyPair(), 300_000);

  it("keeps the nodes together, in both directions", async () => {
    const node = await until("an owner", owner);
    const server = await sh(node, "pgrep -o -x postgres");
    for (const tokenMs of [10_000, 1_000, 5_000, 1_000, 30_000, 1_000, 3_000, 10_000, 3_000])
      await changeToken(tokenMs);
    expect(await sh(node, "pgrep -o -x postgres")).toBe(server);
  });

  it("is completed by an updated agent, if a released one left the old ping timers", async () => {
    await changeToken(5_000);
    const oldTimers = "s/ping_interval: .*/ping_interval: 250/; s/ping_timeout: .*/ping_timeout: 500/";
    await sh("db-2", `sed -i '${oldTimers}' ${conf} && corosync-cfgtool -R`);
    await sh("db-2", `sed -i '/^  interface {/,/^  }/d' ${conf}`);
    expect(await sh("db-2", pingTimers)).toBe("250\n500\n");
    await changeToken(5_000, async () => {
      await sh("db-2", "systemctl restart bulkhead-agent");
      await expect.poll(() => sh("db-2", pingTimers), { timeout: 60_000 }).toBe("1000\n2500\n");
      await waitForHealthyPair();
    });
  });

  it("is refused while it would cost a lone node its quorum", async () => {
    await changeToken(10_000);
    const node = await until("an owner", owner);
    const peer = nodes.find((each) => each !== node) ?? "";
    const server = await sh(node, "pgrep -o -x postgres");
    onTestFinished(async () => void (await lab({ verb: "heal", node: peer })));
    await sh(peer, "systemd-run --no-block systemctl poweroff");
    const isAlone = async () => /^Nodes: +1$/m.test(await sh(node, "corosync-quorumtool -s"));
    await until("the other node to leave", async () => (await isAlone()) || null, 120_000);

    expect(await applyEdited((yaml) => withTiming(yaml, 3_000))).toMatchObject({
      state: "refused",
      why: expect.stringContaining("Start the other node first"),
    });
    await lab({ verb: "heal", node: peer });
    await waitForHealthyPair();
    await changeToken(3_000);
    expect(await sh(node, "pgrep -o -x postgres")).toBe(server);
  });
});
