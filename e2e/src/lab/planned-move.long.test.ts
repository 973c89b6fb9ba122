/** A planned move is a pause for new connections, and a failover resets the connections to the dead node. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, owner, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inClient, inNode, lab, tiers, until } from "../system.ts";

const nodes = ["db-1", "db-2"];
const addresses = ["10.77.0.50", "fd77::50"];
const sh = async (node: string, script: string) => (await inNode(node, ["sh", "-c", script])).stdout.trim();
const sqlOwner = () => until("sql to be online", owner, 120_000);
const peerOf = (node: string) => (node === "db-1" ? "db-2" : "db-1");
const settle = () => sh("db-1", "crm_resource --wait --timeout 100");
const ipv6 = '          ip6: { type: ipAddress, address: "fd77::50/64", interface: eth0 }\n';
const network = '      service6: { subnet: "fd77::/64", role: client }\n';
/** The lab's pair has no IPv6 addresses of its own. */
const ownAddresses = (verb: "replace" | "delete") =>
  Promise.all(
    nodes.map((node, index) => sh(node, `ip address ${verb} fd77::1${index + 1}/64 dev eth0 nodad`)),
  );

/** Drops by default, and drops what conntrack considers invalid, as firewalld and ufw do. */
const firewall = `nft -f - << END
flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop
    iifname { lo, hb0 } accept
    meta l4proto { udp, ipv6-icmp } accept
    ct state invalid drop
    ct state established,related accept
    tcp dport { 9, 1883, 5432 } accept
  }
}
END`;

async function mscs(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Counts what happens to new connections during `action`. */
async function connectDuring(action: () => Promise<void>) {
  await sh("client", "rm -f /tmp/stop-connect*");
  const counted = inClient<Record<string, number>>("connect.mjs", "/tmp/stop-connect", "5432", ...addresses);
  await until("the client to run", async () => (await sh("client", "ls /tmp/stop-connect.running")) || null);
  try {
    await action();
  } finally {
    await sh("client", "touch /tmp/stop-connect");
  }
  const result = await counted;
  console.log(JSON.stringify(result));
  return result;
}

/** A port without a server refuses connections, unless the address is held. */
async function expectNoHold(): Promise<void> {
  await settle();
  for (const node of nodes)
    await expect.poll(() => sh(node, "nft list tables"), { timeout: 20_000 }).not.toContain("mscs_hold");
  const endings = await inClient<{ how: string }[]>("wait-for-reset.mjs", "9", ...addresses);
  expect(endings.map(({ how }) => how)).toEqual(["ECONNREFUSED", "ECONNREFUSED"]);
}

describe.skipIf(!tiers.includes("back"))("a group's addresses", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    await waitForHealthyPair();
    // PostgreSQL depends on both addresses, so both are up while it stops and starts.
    await ownAddresses("replace");
    for (const node of nodes) await sh(node, firewall);
    const withIpv6 = (yaml: string) =>
      yaml
        .replace(/^( +db: .*dependsOn: \[disk, ip)\]/m, `${ipv6}$1, ip6]`)
        .replace("    witness:", `${network}$&`);
    const added = await until("the nodes to report their addresses", () => applyEdited(withIpv6));
    expect(added).toMatchObject({ state: "done" });
    // Until then, the new address starts after the database.
    const hasPassed = async () => !(await mscs("show", "data")).includes("(on trial)") || sleep(2_000, null);
    await until("the address to pass its trial", hasPassed, 150_000);
    await settle();
  }, 300_000);
  afterAll(async () => {
    for (const node of nodes)
      await until(`${node} to be up`, () => sh(node, "systemctl start bulkhead-agent"));
    await ownAddresses("replace");
    await waitForHealthyPair();
    await applyEdited((yaml) => yaml.replace(ipv6, "").replace(network, "").replace(", ip6]", "]"));
    await ownAddresses("delete");
    for (const node of nodes) await sh(node, "nft flush ruleset");
    await settle();
    await waitForHealthyPair();
  }, 300_000);

  it("refuse no connection in three moves", async () => {
    const result = await connectDuring(async () => {
      for (let moves = 0; moves < 3; moves += 1) {
        await mscs("move", "data:sql", "--to", peerOf(await sqlOwner()));
        await sleep(1_000);
      }
    });
    expect(result).toMatchObject({ refused: 0, timedOut: 0 });
    expect(result["attempts"]).toBeGreaterThan(100);
    await expectNoHold();
  });

  it("refuse no connection when Pacemaker moves the group while no agent runs", async () => {
    const from = await sqlOwner();
    for (const node of nodes) await sh(node, "systemctl stop bulkhead-agent");
    const result = await connectDuring(async () => {
      await sh(from, `crm_resource --move --resource sql --node ${peerOf(from)}`);
      await settle();
      await sh(from, "crm_resource --clear --resource sql");
    });
    await expectNoHold();
    for (const node of nodes) await sh(node, "systemctl start bulkhead-agent");
    await expect.poll(owner, { timeout: 60_000 }).toBe(peerOf(from));
    await waitForHealthyPair();
    expect(result).toMatchObject({ refused: 0, timedOut: 0 });
  });

  it("are reported as not held by a node without nft, until it has nft again", async () => {
    const to = peerOf(await sqlOwner());
    await sh(to, "mv /usr/sbin/nft /usr/sbin/nft.away");
    const { stdout } = await bulkhead("mscs", "move", "data:sql", "--to", to);
    await sh(to, "mv /usr/sbin/nft.away /usr/sbin/nft");
    expect(stdout).toContain(`${to} may have refused new connections meanwhile: nft is not installed`);
    await expectNoHold();
    expect(await mscs("move", "data:sql", "--to", peerOf(to))).not.toContain("refused");
  });

  it("are not reported as online until their gate has opened", async () => {
    const from = await sqlOwner();
    const gate = "crm_resource --resource sql.ip.gate --meta";
    // This is the state of a move that has stalled before its last step.
    await sh(from, `${gate} --set-parameter target-role --parameter-value Stopped`);
    await expect.poll(owner, { timeout: 50_000 }).toBeNull();
    await sh(from, `${gate} --delete-parameter target-role`);
    expect(await sqlOwner()).toBe(from);
    await expectNoHold();
  });

  it("are not held while a resource is offline, even after a move", async () => {
    const from = await sqlOwner();
    await mscs("offline", "data:sql/db", "--yes");
    await expectNoHold();
    await mscs("move", "data:sql", "--to", peerOf(from));
    await expectNoHold();
    await mscs("online", "data:sql");
  });

  it("are not held after a failed start, whose log is reported", async () => {
    const from = await sqlOwner();
    const settings = "/srv/sql/data/postgresql.auto.conf";
    await sh(from, `echo "work_mem = 'plenty'" >> ${settings}`);
    await bulkhead("mscs", "move", "data:sql", "--to", peerOf(from));
    const status = async () => (await bulkhead("mscs", "show", "data")).stdout;
    await expect
      .poll(status, { timeout: 60_000, interval: 1_000 })
      .toMatch(/^ +.*LOG: +invalid value for parameter "work_mem"/m);
    await expectNoHold();
    for (const node of nodes) await sh(node, `sed -i /plenty/d ${settings}`);
    await mscs("clear", "data");
    await waitForHealthyPair();
  });

  it("are not held after the new owner has lost power in the middle of a move", async () => {
    const from = await sqlOwner();
    const to = peerOf(from);
    // The start of PostgreSQL hangs there, so the hold is certain to be in place.
    await sh(
      to,
      "mkfifo /run/slow; printf '#!/bin/sh\\ncat /run/slow\\n' > /run/pg_ctl; chmod +x /run/pg_ctl; mount --bind /run/pg_ctl /usr/lib/postgresql/*/bin/pg_ctl",
    );
    const moving = bulkhead("mscs", "move", "data:sql", "--to", to);
    await expect.poll(() => sh(to, "nft list tables"), { timeout: 60_000 }).toContain("mscs_hold_10.77.0.50");
    await lab({ verb: "kill", node: to });
    expect(await sqlOwner()).toBe(from);
    const endings = await inClient<{ how: string }[]>("wait-for-reset.mjs", "9", "10.77.0.50");
    expect(endings).toMatchObject([{ how: "ECONNREFUSED" }]);
    await until(`${to} to be up`, () => sh(to, "systemctl start bulkhead-agent"));
    await ownAddresses("replace");
    await sh(to, firewall);
    await moving;
    await waitForHealthyPair();
    await expectNoHold();
  });

  it("reset the waiting clients of a node that has lost power", async () => {
    const from = await sqlOwner();
    const endings = inClient<{ how: string; at: number }[]>("wait-for-reset.mjs", "5432", ...addresses);
    for (const address of addresses) {
      const query = `attrd_updater --query --node ${peerOf(from)} --name bulkhead-clients-${address}`;
      const known = /value=".*5432\/(10\.77\.0\.2\d\d|fd77:)/;
      await expect.poll(() => sh(peerOf(from), query), { timeout: 30_000, interval: 500 }).toMatch(known);
    }
    const killedAt = Date.now();
    await lab({ verb: "kill", node: from });
    const ended = await endings;
    console.log(`reset after ${ended.map(({ at }) => at - killedAt).join(" and ")} ms`);
    expect(ended.map(({ how }) => how)).toEqual(["ECONNRESET", "ECONNRESET"]);
  });
});
