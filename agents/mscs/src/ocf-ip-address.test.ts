/**
 * Runs the address agent between two network namespaces, and checks the interface and the neighbor's ARP
 * cache.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { canRunOcf, type OcfAgent, ocf, ocfAgents, shellProgram } from "./testing/ocf-agent.ts";

const agent = ocfAgents();

interface Host {
  agent: OcfAgent;
  run(action: string, more?: Record<string, string>): Promise<number>;
  ip(...args: string[]): string;
  /** Runs ip(8) on the host at the other end of the link. */
  neighbour(...args: string[]): string;
}

const ipOf =
  (space: string) =>
  (...args: string[]): string =>
    execFileSync("ip", ["-n", space, ...args], { encoding: "utf8" });

/** `parameters` are added to the interface parameter. Both hosts are removed afterward. */
async function onHost(parameters: Record<string, string>, use: (host: Host) => Promise<void>): Promise<void> {
  const [here, there] = [`bhip${process.pid}`, `bhipn${process.pid}`];
  const [ip, neighbour] = [ipOf(here), ipOf(there)];
  for (const space of [here, there]) execFileSync("ip", ["netns", "add", space]);
  try {
    ip("link", "add", "bh0", "type", "veth", "peer", "name", "bh1", "netns", there);
    for (const on of [ip, neighbour]) on("link", "set", "lo", "up");
    ip("link", "set", "bh0", "up");
    neighbour("link", "set", "bh1", "up");
    ip("addr", "add", "192.0.2.1/24", "dev", "bh0");
    neighbour("addr", "add", "192.0.2.2/24", "dev", "bh1");
    const one = await agent("ip-address", { nic: "bh0", ...parameters });
    const run: Host["run"] = (action, more = {}) =>
      one.run(action, { netns: here, OCF_RESKEY_CRM_meta_interval: "5000", ...more });
    await use({ agent: one, run, ip, neighbour });
    await run("stop");
  } finally {
    for (const space of [here, there]) execFileSync("ip", ["netns", "delete", space]);
  }
}

const addressesOf = ({ ip }: Host): string[] =>
  [...ip("-o", "-4", "addr", "show", "dev", "bh0").matchAll(/inet (\S+)/g)].map(
    ([, address]) => address ?? "",
  );

describe.skipIf(!canRunOcf)("ip-address", () => {
  it("adds the address next to the host's own and removes only that one, idempotently", async () => {
    await onHost({ ip: "192.0.2.50", cidr_netmask: "24" }, async (host) => {
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      for (let times = 0; times < 2; times += 1) expect(await host.run("start")).toBe(ocf.success);
      expect(await host.run("monitor")).toBe(ocf.success);
      expect(addressesOf(host)).toEqual(["192.0.2.1/24", "192.0.2.50/24"]);
      for (let times = 0; times < 2; times += 1) expect(await host.run("stop")).toBe(ocf.success);
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      expect(addressesOf(host)).toEqual(["192.0.2.1/24"]);
    });
  });

  it("does not match an address that merely has the same prefix string", async () => {
    await onHost({ ip: "192.0.2.5", cidr_netmask: "24" }, async (host) => {
      host.ip("addr", "add", "192.0.2.50/24", "dev", "bh0");
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      expect(await host.run("stop")).toBe(ocf.success);
      expect(addressesOf(host)).toEqual(["192.0.2.1/24", "192.0.2.50/24"]);
    });
  });

  it("removes the address regardless of its current prefix length", async () => {
    await onHost({ ip: "192.0.2.50", cidr_netmask: "32" }, async (host) => {
      host.ip("addr", "add", "192.0.2.50/24", "dev", "bh0");
      expect(await host.run("stop")).toBe(ocf.success);
      expect(addressesOf(host)).toEqual(["192.0.2.1/24"]);
      expect(await host.run("start")).toBe(ocf.success);
      expect(addressesOf(host)).toEqual(["192.0.2.1/24", "192.0.2.50/32"]);
    });
  });

  it("updates a neighbor that has cached the other node's MAC", async () => {
    await onHost({ ip: "192.0.2.50", cidr_netmask: "24" }, async (host) => {
      const other = "192.0.2.50 lladdr 02:00:00:00:00:09 dev bh1 nud stale";
      host.neighbour("neigh", "replace", ...other.split(" "));
      const mac = /link\/ether (\S+)/.exec(host.ip("link", "show", "dev", "bh0"))?.[1] ?? "none";
      await host.run("start");
      await expect.poll(() => host.neighbour("neigh", "show", "192.0.2.50")).toContain(mac);
    });
  });

  it("fails and does not start without a carrier, but is still found by a probe", async () => {
    await onHost({ ip: "192.0.2.50", cidr_netmask: "24" }, async (host) => {
      await host.run("start");
      host.neighbour("link", "set", "bh1", "down");
      expect(await host.run("monitor")).toBe(ocf.failed);
      expect(host.agent.reason()).toBe("bh0 has no carrier");
      expect(await host.run("monitor", { OCF_RESKEY_CRM_meta_interval: "0" })).toBe(ocf.success);
      expect(await host.run("stop")).toBe(ocf.success);
      expect(await host.run("start")).toBe(ocf.notInstalled);
    });
  });

  it.each(["192.0.2.50/24", "fd77::50/64"])(
    "starts no program at rest, yet restores %s in the next check",
    async (cidr) => {
      const [ip = "", prefix = ""] = cidr.split("/");
      await onHost({ ip, cidr_netmask: prefix }, async (host) => {
        const calls = `${host.agent.directory}/calls`;
        await shellProgram(
          host.agent.directory,
          "bin/ip",
          `echo $$ "$*" >>${calls}; PATH=\${PATH#*:} exec ip "$@"`,
        );
        const callsIn = async (action: string) => {
          writeFileSync(calls, "");
          expect(await host.run(action)).toBe(ocf.success);
          // The first one only enters the namespace.
          return readFileSync(calls, "utf8").replace(/^.*netns exec.*\n/, "");
        };
        const tripwire = () =>
          Number(
            readFileSync(
              `${host.agent.directory}/state/bulkhead-test.${host.agent.directory.slice(-6)}.rest-tripwire`,
            ),
          );
        await host.run("start");
        for (const signal of [0, "SIGSTOP", "SIGKILL"]) {
          await expect.poll(() => callsIn("monitor")).toBe("");
          process.kill(tripwire(), signal);
          host.ip("addr", "del", cidr, "dev", "bh0");
          await callsIn("monitor");
          expect(host.ip("addr", "show", "dev", "bh0"), `signal ${signal}`).toContain(cidr);
        }
        await expect.poll(() => callsIn("monitor")).toBe("");
        host.neighbour("link", "set", "bh1", "down");
        expect(await host.run("monitor")).toBe(ocf.failed);
      });
    },
  );

  it("delegates adding an IPv6 address to the stock agent, but monitors it itself", async () => {
    await onHost({ ip: "fd77::50", cidr_netmask: "64" }, async (host) => {
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      expect(await host.run("start")).toBe(ocf.success);
      expect(host.ip("-6", "addr", "show", "dev", "bh0")).toContain("fd77::50/64");
      expect(await host.run("monitor")).toBe(ocf.success);
      host.neighbour("link", "set", "bh1", "down");
      expect(await host.run("monitor")).toBe(ocf.failed);
      expect(await host.run("stop")).toBe(ocf.success);
      expect(await host.run("monitor")).toBe(ocf.notRunning);
    });
  });

  it.each([
    ["192.0.2.50", "24"],
    ["fd77::50", "64"],
  ])("finds the interface for %s by subnet if none is specified", async (address, prefix) => {
    await onHost({ ip: address, cidr_netmask: prefix, nic: "" }, async (host) => {
      host.ip("addr", "add", "fd77::1/64", "dev", "bh0", "nodad");
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      expect(await host.run("start")).toBe(ocf.success);
      expect(host.ip("addr", "show", "dev", "bh0")).toContain(`${address}/${prefix}`);
      expect(await host.run("monitor")).toBe(ocf.success);
      host.neighbour("link", "set", "bh1", "down");
      expect(await host.run("monitor")).toBe(ocf.failed);
      expect(host.agent.reason()).toBe("bh0 has no carrier");
      expect(await host.run("stop")).toBe(ocf.success);
      expect(host.ip("addr", "show", "dev", "bh0")).not.toContain(`${address}/${prefix}`);
    });
  });

  const sourceTo = ({ ip }: Host, target: string) => / src (\S+)/.exec(ip("route", "get", target))?.[1];

  it.each(["16", "24", "25", "32"])(
    "is never the source of the host's connections with /%s",
    async (prefix) => {
      await onHost({ ip: "192.0.2.50", cidr_netmask: prefix }, async (host) => {
        const routes = host.ip("route");
        await host.run("start");
        expect(sourceTo(host, "192.0.2.2")).toBe("192.0.2.1");
        // Simulate a network manager that re-added the host's own address after the group's.
        host.ip("addr", "flush", "dev", "bh0");
        host.ip("addr", "add", `192.0.2.50/${prefix}`, "dev", "bh0");
        host.ip("addr", "add", "192.0.2.1/24", "dev", "bh0");
        expect(await host.run("monitor")).toBe(ocf.success);
        host.ip("route", "add", "default", "via", "192.0.2.2");
        for (const target of ["192.0.2.2", "192.0.3.2", "198.51.100.1"])
          expect(sourceTo(host, target)).toBe("192.0.2.1");
        host.ip("route", "del", "default");
        await host.run("stop");
        expect(host.ip("route")).toBe(routes);
      });
    },
  );

  it("stops an IPv6 address that an older agent started from being the source", async () => {
    await onHost({ ip: "fd77::50", cidr_netmask: "64" }, async (host) => {
      for (const address of ["fd77::1/64", "fd77::50/64"])
        host.ip("addr", "add", address, "dev", "bh0", "nodad");
      expect(sourceTo(host, "fd77::51")).toBe("fd77::50");
      expect(await host.run("monitor")).toBe(ocf.success);
      expect(sourceTo(host, "fd77::51")).toBe("fd77::1");
    });
  });

  it.each([
    ["192.0.2.50", "24", ""],
    ["192.0.2.50", "24", "bh0"],
    ["fd77::50", "64", ""],
  ])(
    "puts %s/%s back when it is removed, and follows into a bridge (interface '%s')",
    async (ip, prefix, nic) => {
      await onHost({ ip, cidr_netmask: prefix, nic }, async (host) => {
        host.ip("addr", "add", "fd77::1/64", "dev", "bh0", "nodad");
        const holders = () => host.ip("-brief", "addr", "show", "to", ip).match(/^\w+/gm);
        await host.run("start");
        host.ip("addr", "flush", "dev", "bh0", "scope", "global");
        expect(await host.run("monitor")).toBe(ocf.success);
        expect(holders()).toEqual(["bh0"]);
        host.ip("link", "add", "br0", "up", "type", "bridge", "forward_delay", "0");
        host.ip("link", "set", "bh0", "master", "br0");
        await expect.poll(() => host.ip("link", "show", "br0")).toContain("state UP");
        expect(await host.run("monitor")).toBe(ocf.success);
        expect(holders()).toEqual(["br0"]);
        expect(await host.run("stop")).toBe(ocf.success);
        expect(await host.run("monitor")).toBe(ocf.notRunning);
        expect(holders()).toBeNull();
      });
    },
  );

  it("does not start on a node without an interface in the subnet", async () => {
    await onHost({ ip: "198.51.100.50", cidr_netmask: "24", nic: "" }, async (host) => {
      host.ip("route", "add", "default", "via", "192.0.2.2");
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      expect(await host.run("start")).toBe(ocf.notInstalled);
      expect(host.agent.reason()).toBe("No interface of this node is in the subnet of 198.51.100.50/24");
      expect(await host.run("stop")).toBe(ocf.success);
    });
  });

  it("reports a missing interface", async () => {
    await onHost({ ip: "192.0.2.50", nic: "nowhere" }, async (host) => {
      expect(await host.run("monitor")).toBe(ocf.notRunning);
      expect(await host.run("start")).toBe(ocf.failed);
      expect(host.agent.reason()).toContain("192.0.2.50 could not be put on nowhere");
      expect(await host.run("stop")).toBe(ocf.success);
      expect(await host.run("promote")).toBe(ocf.unimplemented);
      expect(await host.run("start", { OCF_RESKEY_ip: "" })).toBe(ocf.notConfigured);
    });
  });
});
