/** Pair recovery: a power cut that leaves one node, dependencies that start late, and changes of the heartbeat networks. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, groupOwner, owner, pair, pairView, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, lab, query, tiers, until } from "../system.ts";

const nodes = ["db-1", "db-2"];
const limitMs = 600_000;

async function sh(node: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-c", script]);
  expect(code, `${node}: ${script}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

const onBoth = (script: string) => Promise.all(nodes.map((node) => sh(node, script)));
const power = (verb: "kill" | "heal", ...names: string[]) =>
  Promise.all(names.map((node) => lab({ verb, node })));
const eventually = (what: string, holds: () => Promise<boolean>, ms = 120_000) =>
  until(what, async () => (await holds()) || null, ms);

async function serves(): Promise<boolean> {
  return (
    (await inNode("client", ["sh", "-c", "/usr/lib/postgresql/*/bin/pg_isready -q -t 2 -h 10.77.0.50"]))
      .code === 0
  );
}

async function causesSince(time: number, group = "sql"): Promise<string[]> {
  const rows = await query<{ startedAt: number; cause: string }[]>("mscs.history", {
    cluster: "data",
    group,
    limit: 20,
  });
  return rows.filter(({ startedAt }) => startedAt >= time).map(({ cause }) => cause);
}

describe.skipIf(!tiers.includes("back"))("pair recovery", () => {
  let original = "";
  const deploy = async (edit: (yaml: string) => string) =>
    expect(await applyEdited(() => edit(original))).toMatchObject({ state: "done" });

  beforeAll(async () => {
    await waitForHealthyPair();
    ({ yaml: original } = await query<{ yaml: string }>("intent.current"));
  }, limitMs);
  afterAll(async () => {
    await power("heal", ...nodes, "witness-1");
    await waitForHealthyPair();
    await deploy((yaml) => yaml);
  }, limitMs);

  it("moves to other heartbeat networks without a new membership or a restart", {
    timeout: limitMs,
  }, async () => {
    const addresses = (verb: string) =>
      Promise.all(
        nodes.map((node, i) =>
          sh(node, `for n in 79 80; do ip addr ${verb} 10.$n.0.1${i + 1}/24 dev hb0; done`),
        ),
      );
    const untouched = async () => [
      await sh("db-1", "corosync-quorumtool -s | grep 'Ring ID'"),
      await onBoth("pgrep -o -x postgres; pgrep -o -x mosquitto; true"),
    ];
    const moveTo = async (...subnets: number[]) => {
      const lines = subnets.map(
        (n) => `      net${n}: { subnet: 10.${n}.0.0/24, role: ${n === 77 ? "both" : "internal"} }\n`,
      );
      const clients = subnets.includes(77) ? "" : "      service: { subnet: 10.77.0.0/24, role: client }\n";
      await deploy((yaml) => yaml.replace(/( {4}networks:\n)( {6}.*\n)+/, `$1${lines.join("")}${clients}`));
      for (const node of nodes) {
        const links = async () =>
          [...(await sh(node, "corosync-cfgtool -n")).matchAll(/\(10\.(\d+)\..* connected/g)].map(([, n]) =>
            Number(n),
          );
        await expect.poll(links, { timeout: 15_000, interval: 1000 }).toEqual(subnets);
      }
    };
    await addresses("add");
    // Corosync must find its node list entry without relying on the host name.
    await sh("db-2", "hostname other-name");
    await eventually("the addresses to be reported", async () => {
      const reported = JSON.stringify(await query("fleet.snapshot"));
      return reported.includes("10.80.0.11") && reported.includes("10.80.0.12");
    });
    const before = await untouched();
    await moveTo(79, 80);
    await moveTo(80, 79);
    await moveTo(79);
    await moveTo(78);
    await moveTo(77, 78);
    expect(await untouched()).toEqual(before);
    await sh("db-2", "hostname db-2");
    await addresses("del");
  });

  it("starts a group within seconds of a late dependency, and records one failure", {
    timeout: limitMs,
  }, async () => {
    await onBoth(
      `printf '#!/bin/sh\\ncase $1 in start) test -e /run/ready && touch /run/late;; stop) rm -f /run/late;; *) test -e /run/late;; esac\\n' >/usr/local/bin/late; chmod +x /usr/local/bin/late`,
    );
    const group =
      "      late:\n        resources:\n          job: { type: genericScript, script: /usr/local/bin/late }\n";
    const begin = Date.now();
    // The deployment reports the failure, but keeps the group, because nothing that worked has stopped.
    expect(await applyEdited(() => original.replace(/ {4}groups:\n/, `$&${group}`))).toMatchObject({
      state: "failed",
      services: expect.arrayContaining([expect.objectContaining({ name: "late", result: "never-worked" })]),
      rollbacks: [],
    });
    const state = async () => (await pairView())?.groups.find(({ name }) => name === "late")?.state;
    await eventually("the retries", async () => JSON.stringify(await pairView()).includes("retriedOn"));
    for (const end = Date.now() + 20_000; Date.now() < end; await sh("db-1", "sleep 0.3"))
      expect(await state()).toBe("failed");
    await sh("db-2", "touch /run/ready");
    expect(await until("the group to start", () => groupOwner("late"), 30_000)).toBe("db-2");
    expect((await causesSince(begin, "late")).length).toBeLessThanOrEqual(1);
    expect(await causesSince(begin)).toEqual([]);
    await deploy((yaml) => yaml);
    await onBoth("rm -f /run/ready /usr/local/bin/late");
  });

  it("records a reboot as the cause in the history", { timeout: limitMs }, async () => {
    const begin = Date.now();
    const first = await until("an owner", owner);
    await sh(first, "systemd-run --on-active=1 systemctl reboot");
    await eventually("the move", async () => ![null, first].includes(await owner()));
    await eventually("the node to leave", async () => (await pair())?.protection.isProtected === false);
    await waitForHealthyPair();
    await eventually("its agent to see the group", async () => {
      const { stdout } = await inNode(first, ["/opt/bulkhead/bin/bulkhead-agent", "mscs", "groups"]);
      return /sql.*online/.test(stdout);
    });
    expect(await causesSince(begin)).toEqual(["node-shutdown"]);
  });

  it("serves from one node after a power cut, until the others are back", { timeout: limitMs }, async () => {
    const begin = Date.now();
    const show = async () => (await bulkhead("mscs", "show", "data")).stdout;
    const asksForConfirmation = () =>
      eventually("no quorum", async () => (await show()).includes("confirm-off data:db-1 --yes"));
    await power("kill", "witness-1", ...nodes);
    await power("heal", "db-2");
    await asksForConfirmation();
    expect((await bulkhead("mscs", "confirm-off", "data:db-1")).code).toBe(1);
    expect(await bulkhead("mscs", "confirm-off", "data:db-1", "--yes")).toMatchObject({ code: 0 });
    expect(await serves()).toBe(true);
    await expect.poll(() => causesSince(begin), { timeout: 10_000 }).toEqual(["power-loss"]);

    const server = await sh("db-2", "pgrep -o -x postgres");
    await sh("db-2", "systemctl restart bulkhead-agent");
    await eventually("the restarted agent", async () => {
      const { stdout } = await inNode("db-2", ["/opt/bulkhead/bin/bulkhead-agent", "mscs", "groups"]);
      return /sql.*online/.test(stdout) && (await show()).includes("quorum: FORCED");
    });
    await deploy((yaml) => yaml.replace(/ {6}heartbeat: .*\n/, ""));
    await deploy((yaml) => yaml);
    expect(await show()).toMatch(/NOT PROTECTED[\s\S]*quorum: FORCED/);
    expect(await sh("db-2", "pgrep -o -x postgres")).toBe(server);

    await power("kill", "db-2");
    await power("heal", "db-2");
    await asksForConfirmation();
    expect(await serves()).toBe(false);
    await sh("db-2", "/opt/bulkhead/bin/bulkhead-agent mscs confirm-off db-1 --yes");
    expect(await serves()).toBe(true);

    await power("heal", "db-1");
    await eventually("the forced quorum to end", async () => /db-1 up[\s\S]*quorum: yes/.test(await show()));
    expect(await serves()).toBe(true);
    await power("heal", "witness-1");
    await waitForHealthyPair();
    expect(await sh("db-2", "corosync-quorumtool -s")).toMatch(/Expected votes: +3/);
  });
});
