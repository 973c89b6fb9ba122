/** The address of a group that does not wait for fencing answers its neighbor only while its node has quorum. */
import { execFileSync, spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { canRunOcf, ocf, ocfAgents, shellProgram } from "./testing/ocf-agent.ts";

const agent = ocfAgents();
const [here, there] = [`bhql${process.pid}`, `bhqln${process.pid}`];
const soon = { timeout: 20_000 };

const inSpace = (space: string, script: string): string =>
  execFileSync("ip", ["netns", "exec", space, "sh", "-ec", script], { encoding: "utf8" });

/** Nothing listens, so an answer is a refusal. */
function answers(): boolean {
  const connect = ["timeout", "1", "bash", "-c", ": >/dev/tcp/192.0.2.50/9"];
  const { stderr } = spawnSync("ip", ["netns", "exec", there, ...connect], {
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C" },
  });
  return stderr.includes("Connection refused");
}

it.skipIf(!canRunOcf)(
  "expires without quorum, and ends with the setting or the address",
  { timeout: 90_000 },
  async () => {
    for (const space of [here, there]) {
      execFileSync("ip", ["netns", "add", space]);
      onTestFinished(() => void execFileSync("ip", ["netns", "delete", space]));
    }
    inSpace(
      here,
      `ip link add bh0 up type veth peer name bh1 netns ${there}; ip addr add 192.0.2.1/24 dev bh0`,
    );
    inSpace(there, "ip link set bh1 up; ip addr add 192.0.2.2/24 dev bh1");
    const address = await agent("ip-address", { nic: "bh0", ip: "192.0.2.50", cidr_netmask: "24" });
    const lost = join(address.directory, "no-quorum");
    await shellProgram(address.directory, "bin/corosync-quorumtool", `[ ! -e ${lost} ]`);
    const plain = { netns: here, OCF_RESKEY_CRM_meta_interval: "1000" };
    const leased = { ...plain, OCF_RESKEY_CRM_meta_bulkhead_lease_ms: "3000" };
    const tables = (): string => inSpace(here, "nft list tables");

    for (const action of ["start", "monitor"]) expect(await address.run(action, leased)).toBe(ocf.success);
    await expect.poll(tables, soon).toContain("mscs_lease_");
    expect(answers()).toBe(true);
    writeFileSync(lost, "");
    await expect.poll(answers, soon).toBe(false);
    rmSync(lost);
    await expect.poll(answers, soon).toBe(true);

    expect(await address.run("monitor", plain)).toBe(ocf.success);
    expect(tables()).toBe("");
    expect(await address.run("monitor", leased)).toBe(ocf.success);
    await expect.poll(tables, soon).toContain("mscs_lease_");
    expect(await address.run("stop", leased)).toBe(ocf.success);
    expect(tables()).toBe("");
  },
);
