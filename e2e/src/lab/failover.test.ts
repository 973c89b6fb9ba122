/** The back tier: the group's owner loses power, and the peer takes over. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { owner, restoreLab } from "../fleet.ts";
import { inClient, inNode, lab, tiers, until } from "../system.ts";

interface Probe {
  at: number;
  host: string | null;
  status: number | null;
}

/** A failover takes seconds, or tens of seconds on a busy machine. The times are logged but not asserted. */
const failoverTimeoutMs = 100_000;

/** The total number of visits in the database, as the web page shows it. */
async function visits(): Promise<number | null> {
  const { stdout } = await inNode("web-1", [
    "curl",
    "-s",
    "-H",
    "accept: application/json",
    "http://127.0.0.1:8080/",
  ]);
  const page = JSON.parse(stdout) as { visits: { everywhere: number } | null };
  return page.visits?.everywhere ?? null;
}

describe.skipIf(!tiers.includes("back"))("back tier", () => {
  beforeAll(async () => {
    await inNode("client", ["rm", "-f", "/tmp/stop-pages", "/tmp/stop-pages.running"]);
    await restoreLab();
  });
  afterAll(async () => {
    await inNode("client", ["touch", "/tmp/stop-pages"]);
    await restoreLab();
  });

  it("fails over when the owner is killed, without losing committed data", async () => {
    const first = await until("an owner", owner);
    const peer = first === "db-1" ? "db-2" : "db-1";
    const counted = await until("the database to record a visit", visits);
    const probing = inClient<Probe[]>("probe.mjs", "/", "/tmp/stop-pages", "50", "3000");
    await until("probes to run", async () =>
      (await inNode("client", ["test", "-e", "/tmp/stop-pages.running"])).code === 0 ? true : null,
    );
    const killedAt = Date.now();
    await lab({ verb: "kill", node: first });
    await until(
      "the peer to own the group",
      async () => ((await owner()) === peer ? true : null),
      failoverTimeoutMs,
    );
    const later = await until("the database to record visits again", visits, failoverTimeoutMs);
    const servesMs = Date.now() - killedAt;
    await inNode("client", ["touch", "/tmp/stop-pages"]);
    const probes = await probing;
    const bad = probes.filter(({ at, status }) => at >= killedAt && status !== 200);
    const outageMs = Math.max(killedAt, ...bad.map(({ at }) => at)) - killedAt;
    console.log(
      `owner ${first} killed: pages recovered after ${outageMs} ms (${bad.length} of ${probes.length} failed), reported on ${peer} after ${servesMs} ms`,
    );
    expect(later).toBeGreaterThan(counted);
    // The front tier stayed up, so every failed request that got a response got a 503.
    const answered = bad.flatMap(({ status }) => status ?? []);
    expect(answered.length).toBeGreaterThan(0);
    expect([...new Set(answered)]).toEqual([503]);
  });

  it("fences and reboots the killed node, which rejoins automatically", async () => {
    const areUp = async () => {
      const { nodes } = (await lab({ verb: "status" })) as unknown as {
        nodes: { name: string; power: string }[];
      };
      return nodes.filter(({ name }) => name.startsWith("db-")).every(({ power }) => power === "on")
        ? true
        : null;
    };
    await until("both nodes to be up", areUp, failoverTimeoutMs);
    await restoreLab();
    const mounted = await Promise.all(
      ["db-1", "db-2"].map(async (node) =>
        (await inNode(node, ["grep", "-c", " /srv/sql ", "/proc/mounts"])).stdout.trim(),
      ),
    );
    expect(mounted.sort()).toEqual(["0", "1"]);
  });
});
