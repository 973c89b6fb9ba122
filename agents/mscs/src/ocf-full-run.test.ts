/** The resource agents, while the file system of their state is full. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { canRunOcf, type OcfAgent, ocf, ocfAgents, shellProgram } from "./testing/ocf-agent.ts";

const agent = ocfAgents();
const sh = (script: string) => execFileSync("sh", ["-ec", script], { encoding: "utf8", stdio: "pipe" });

async function whileFull({ directory }: OcfAgent, work: (free: () => void) => Promise<void>) {
  const state = `${directory}/state`;
  sh(`mkdir -p ${state}; mount -t tmpfs -o size=256k small ${state}; ! cat /dev/zero >${state}/log`);
  await work(() => rmSync(`${state}/log`)).finally(() => sh(`umount -l ${state}`));
}

describe.skipIf(!canRunOcf)("with a full state directory", () => {
  it("a network name keeps the hosts file", async () => {
    const one = await agent("network-name", { host_name: "sql.example", ip: "192.0.2.50" });
    const hosts = `${one.directory}/hosts`;
    writeFileSync(hosts, "127.0.0.1 localhost\n");
    await whileFull(one, async () => {
      expect(await one.run("start", { OCF_RESKEY_hosts_file: hosts })).toBe(ocf.success);
      expect(readFileSync(hosts, "utf8")).toMatch(/^127\.0\.0\.1 localhost\n192\.0\.2\.50 sql/);
    });
  });

  it("an application that could never be stopped is not left running", async () => {
    const command = `sleep 30.${process.pid}`;
    const one = await agent("application", { command });
    await whileFull(one, async () => {
      expect(await one.run("start")).toBe(ocf.failed);
      expect(one.reason()).toContain("cannot be written");
      await expect.poll(() => spawnSync("pgrep", ["-f", command]).status).toBe(1);
    });
  });

  it("an address reports that it cannot be announced, and repeats that until it works", async () => {
    const netns = `bhfull${process.pid}`;
    const one = await agent("ip-address", { nic: "bh0", ip: "192.0.2.50", cidr_netmask: "24" });
    await shellProgram(one.directory, "bin/attrd_updater", `echo "$@" >${one.directory}/shown`);
    const run = (action: string) => one.run(action, { netns, OCF_RESKEY_CRM_meta_interval: "1000" });
    const shown = () =>
      expect.poll(() => run("monitor").then(() => readFileSync(`${one.directory}/shown`, "utf8")), {
        timeout: 20_000,
        interval: 500,
      });
    sh(
      `ip netns add ${netns}; ip -n ${netns} link add bh0 up type veth peer name bh1; ip -n ${netns} link set bh1 up`,
    );
    await whileFull(one, async (free) => {
      expect(await run("start")).toBe(ocf.success);
      await shown().toContain("192.0.2.50 cannot be announced");
      free();
      await shown().toContain("--delete");
    }).finally(() => sh(`kill $(ip netns pids ${netns}) || :; ip netns delete ${netns}`));
  });
});
