/** A worker on real agents under systemd. All nodes share one clock, so the runs of the unit show whether two ever overlapped. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, hosts, servedBy, webHosts } from "../fleet.ts";
import { bulkhead, inNode, lab, outputOf, tiers, until } from "../system.ts";
import { currentFile } from "../truth/round.ts";
import { replacing, shell, systemctl } from "../truth/scenarios.ts";

const patiently = { timeout: 60_000, interval: 250 };

/** Logs its start time and the current time. It ignores SIGTERM, so every stop takes the whole timeout. */
const install = `cat > /usr/local/bin/jobs <<'END'
#!/bin/sh
[ ! -e /run/fail ] || exit 7
trap '' TERM
start=$(date +%s%3N)
while :; do echo "$start $(date +%s%3N)" >> /var/lib/jobs.log; sleep 0.2; done
END
chmod 755 /usr/local/bin/jobs
printf '[Service]\\nExecStart=/usr/local/bin/jobs\\nRestart=always\\nTimeoutStopSec=8\\n[Install]\\nWantedBy=multi-user.target\\n' > /etc/systemd/system/jobs.service
systemctl daemon-reload; systemctl enable jobs`;

async function holder(except?: string): Promise<string> {
  return until("a host to report the worker as running", async () => {
    const found = (await hosts()).find(
      ({ node, status }) => node !== except && status?.workers?.[0]?.phase === "running",
    );
    return found?.node ?? null;
  });
}

/** Each run's first and last sign of life, in order. */
async function runs(): Promise<[start: number, end: number][]> {
  const logs = await Promise.all(
    webHosts.map((node) => outputOf(node, ["sh", "-c", "touch /var/lib/jobs.log; cat /var/lib/jobs.log"])),
  );
  const lines = [...logs.join("").matchAll(/^(\d+) (\d+)$/gm)];
  return [...new Map(lines.map(([, start, end]) => [Number(start), Number(end)]))].sort(([a], [b]) => a - b);
}

const hasSystemd =
  tiers.includes("front") && (await inNode("client", ["test", "-d", "/run/systemd/system"])).code === 0;

describe.skipIf(!hasSystemd)("a worker", () => {
  let original: string;

  beforeAll(async () => {
    original = await currentFile();
    await shell(webHosts, install);
    const withWorker = replacing(/^( +)rules:\n/m, "$1workers: { jobs: { unit: jobs.service } }\n$&");
    const file = withWorker(original.replace("heartbeat: default", "heartbeat: virtual"));
    expect(await applyEdited(() => file)).toMatchObject({ state: "done" });
  });
  afterEach(async () => {
    await bulkhead("wlbs", "start", "web");
    await until("all three hosts to serve", () => servedBy(webHosts));
    const all = await runs();
    expect(all.filter(([start], index) => start <= (all[index - 1]?.[1] ?? 0))).toEqual([]);
  });
  afterAll(async () => {
    await applyEdited(() => original);
    await shell(
      webHosts,
      "systemctl disable jobs; rm -f /etc/systemd/system/jobs.service /usr/local/bin/jobs /var/lib/jobs.log /run/fail",
    );
  });

  it("is handed over in a drain, and doesn't start elsewhere by hand", async () => {
    const old = await holder();
    const drainedAt = Date.now();
    await bulkhead("wlbs", "drainstop", `web:${old}`, "--wait");
    // The unit's own timeout is longer than stopTimeoutS.
    expect(Date.now() - drainedAt).toBeGreaterThan(8_000);
    await outputOf(old, ["systemctl", "restart", "jobs"]);
    expect((await inNode(old, ["systemctl", "is-active", "jobs"])).stdout.trim()).toBe("inactive");
    await holder(old);
  });

  it("runs again within 15 s of a power loss", async () => {
    const old = await holder();
    await lab({ verb: "kill", node: old });
    await holder(old);
    await lab({ verb: "heal", node: old });
    const [before, after] = (await until("the host to boot", runs)).slice(-2);
    expect(after![0] - before![1]).toBeLessThan(15_000);
  });

  it("is stopped by systemd while its agent hangs, and when the agent is killed", async () => {
    const old = await holder();
    await systemctl([old], "kill", "--kill-whom=main", "--signal=STOP", "bulkhead-agent");
    const next = await holder(old);
    await systemctl([old], "kill", "--kill-whom=main", "--signal=KILL", "bulkhead-agent");
    await until("all three hosts to serve", () => servedBy(webHosts));
    const count = (await runs()).length;
    await systemctl([next], "kill", "--kill-whom=main", "--signal=KILL", "bulkhead-agent");
    await expect.poll(async () => (await runs()).length, patiently).toBe(count + 1);
  });

  it("moves if it keeps failing", async () => {
    const old = await holder();
    await shell([old], "touch /run/fail; systemctl kill --signal=KILL jobs");
    await holder(old);
    const view = (await hosts()).find(({ node }) => node === old)?.status?.workers?.[0];
    expect(view?.failure).toEqual({ cause: "exited", text: "jobs.service exited with status 7" });
  });
});
