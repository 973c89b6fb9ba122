/** Services that cannot start or stop are added to the pair, and the database must not notice. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startWriter } from "../faults/observers.ts";
import { applyEdited, owner, pair, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, tiers, until } from "../system.ts";

const nodes = ["db-1", "db-2"];
const sh = async (node: string, script: string) => (await inNode(node, ["sh", "-c", script])).stdout.trim();
const onBoth = (script: string) => Promise.all(nodes.map((node) => sh(node, script)));
const postmaster = async () => (await onBoth("head -n 3 /srv/sql/data/postmaster.pid")).join("|");
const sql = async () => (await pair())?.view?.groups.find(({ name }) => name === "sql");
const exporter = async () => (await sql())?.resources.find(({ name }) => name === "exporter");
const patiently = { timeout: 150_000, interval: 500 };

const install = `cat > /usr/local/bin/exporter <<'END'
#!/bin/sh
[ ! -e /etc/exporter.conf ] || exec sleep 3600
echo "connecting with password=hunter2"
printf '\\033[31mcannot read /etc/exporter.conf\\033[0m\\n'
exit 3
END
chmod +x /usr/local/bin/exporter
printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nExecStart=/usr/local/bin/exporter\\n' > /etc/systemd/system/exporter.service
systemctl daemon-reload`;
const resource =
  "          exporter: { type: genericService, unit: exporter.service, restart: { threshold: 1 } }\n";

describe.skipIf(!tiers.includes("back"))("a new resource that cannot start", { timeout: 300_000 }, () => {
  let before = "";
  beforeAll(async () => {
    await waitForHealthyPair();
    await onBoth(install);
    before = await postmaster();
  }, 300_000);
  afterAll(async () => {
    await applyEdited((yaml) => yaml.replace(resource, ""));
    await onBoth("rm -f /etc/exporter.conf /usr/local/bin/exporter /etc/systemd/system/exporter.service");
    await waitForHealthyPair();
  }, 300_000);

  it("fails its trial with its own log, while the database keeps running", async () => {
    // Listed first, where its failure would stop every other member.
    await applyEdited((yaml) => yaml.replace(/^ +disk: .*bulkhead-lab-sql/m, `${resource}$&`));
    await expect.poll(exporter, patiently).toMatchObject({
      state: "failed",
      trial: "failed",
      lastFailure: expect.stringContaining("cannot read /etc/exporter.conf"),
      failureLog: expect.arrayContaining([
        expect.stringMatching(/password=(?!hunter2)/),
        "cannot read /etc/exporter.conf",
      ]),
    });
    const { stdout } = await bulkhead("mscs", "show", "data");
    console.log(stdout);
    expect(stdout).toMatch(/^state: degraded for [\s\S]*exporter .* failed \(on trial\)/m);
    expect(stdout).not.toContain("hunter2");
    await sh("db-1", "crm_resource --wait --timeout 60");
    expect((await sql())?.state).toBe("partial");
    expect(await postmaster()).toBe(before);
  });

  it("stays on trial after the agents restart, and does not keep the group from moving there and back", async () => {
    await onBoth("systemctl restart bulkhead-agent");
    const from = (await sql())?.owner ?? "";
    await until("the agents to report", async () => ((await pair())?.protection.isProtected ? true : null));
    expect(await postmaster()).toBe(before);
    for (const to of [from === "db-1" ? "db-2" : "db-1", from]) {
      const { code, stdout, stderr } = await bulkhead("mscs", "move", "data:sql", "--to", to);
      expect(code, stdout + stderr).toBe(0);
      await expect.poll(exporter, patiently).toMatchObject({ trial: "failed" });
      expect((await sql())?.owner).toBe(to);
    }
    expect((await bulkhead("mscs", "drift", "data")).stdout).toContain("matches its policy");
  });

  it("passes its trial once it runs, without a restart, and then moves the group like any other", async () => {
    await onBoth("touch /etc/exporter.conf");
    await bulkhead("mscs", "clear", "data:sql/exporter");
    await expect.poll(exporter, patiently).toMatchObject({ state: "online", trial: "running" });
    const processes = async () => [await postmaster(), await onBoth("systemctl show -p MainPID exporter")];
    const running = await processes();
    await expect.poll(exporter, patiently).not.toHaveProperty("trial");
    await sh("db-1", "crm_resource --wait --timeout 60");
    expect(await processes()).toEqual(running);
    expect(await exporter()).toMatchObject({ state: "online", failCount: 0 });
    const from = await until("sql to be online", owner);
    await sh(from, "rm /etc/exporter.conf; systemctl kill exporter");
    await expect.poll(owner, patiently).toBe(from === "db-1" ? "db-2" : "db-1");
  });
});

describe.skipIf(!tiers.includes("back"))(
  "a new resource that can neither start nor stop",
  { timeout: 300_000 },
  () => {
    const script = "/usr/local/bin/helper";
    const helper = `          helper: { type: genericScript, script: ${script}, retryAfterS: never, restart: { threshold: 1 } }\n`;
    const groupOf = async (name: string) => (await pair())?.view?.groups.find((group) => group.name === name);
    const starts = async () => (await onBoth("cat /run/helper-starts")).join("").length;

    /** Fails if PostgreSQL restarts or a node boots during `action`, or if a commit is lost. */
    async function whileWriting(action: () => Promise<void>): Promise<void> {
      const processes = async () => [
        await postmaster(),
        await onBoth("pgrep -o -x corosync; cat /run/helper-boot"),
      ];
      const [before, writer] = [await processes(), await startWriter("sql")];
      const [outcome] = await Promise.allSettled([action()]);
      const { acknowledgedAt, missing } = await writer.end();
      if (outcome.status === "rejected") throw outcome.reason;
      console.log(`${acknowledgedAt.length} commits`);
      expect(missing).toEqual([]);
      expect(await processes()).toEqual(before);
    }

    beforeAll(async () => {
      await waitForHealthyPair();
      await onBoth(`cat > ${script} <<'END'
#!/bin/sh
case $1 in
  start) printf x >> /run/helper-starts; : > /run/helper-ran; test -e /etc/helper.conf ;;
  stop) [ ! -e /run/helper-ran ] || { test -e /etc/helper.conf && rm /run/helper-ran; } ;;
  *) test -e /run/helper-ran && test -e /etc/helper.conf ;;
esac
END
chmod +x ${script}; date > /run/helper-boot`);
    }, 300_000);
    afterAll(async () => {
      await applyEdited((yaml) => yaml.replace(helper, "").replace(", helper]", "]"));
      await onBoth(`rm -f ${script} /etc/helper.conf /run/helper-*`);
      await waitForHealthyPair();
    }, 300_000);

    it("in a new group gets no node fenced, is given up, and can be removed", async () => {
      const group = `      extra:\n        resources:\n${helper}`;
      await whileWriting(async () => {
        const added = await applyEdited((yaml) => yaml.replace(/ {4}groups:\n/, `$&${group}`));
        expect(added).toMatchObject({ state: "failed", rollbacks: [] });
        await expect.poll(() => groupOf("extra"), patiently).toMatchObject({ state: "failed", owner: null });
        await sh("db-1", "crm_resource --wait --timeout 60");
        // Two starts on each node.
        expect(await starts()).toBe(4);
        expect(await applyEdited((yaml) => yaml.replace(group, ""))).toMatchObject({ state: "done" });
      });
    });

    it("does not restart the database that depends on it, neither when it fails nor when it passes", async () => {
      const seen = async () => (await sql())?.resources.find(({ name }) => name === "helper");
      await onBoth("rm -f /run/helper-starts /run/helper-ran");
      await whileWriting(async () => {
        const added = await applyEdited((yaml) =>
          yaml.replace(/^( +db: .*dependsOn: \[disk, ip)\]/m, `${helper}$1, helper]`),
        );
        expect(added).toMatchObject({ state: "failed", rollbacks: [] });
        await expect.poll(seen, patiently).toMatchObject({ trial: "failed" });
        await sh("db-1", "crm_resource --wait --timeout 60");
        expect(await starts()).toBe(1);
        await onBoth("touch /etc/helper.conf; rm -f /run/helper-ran");
        await bulkhead("mscs", "clear", "data:sql/helper");
        await expect.poll(seen, patiently).toMatchObject({ state: "online", trial: "running" });
        await expect.poll(seen, patiently).not.toHaveProperty("trial");
        await sh("db-1", "crm_resource --wait --timeout 60");
        expect((await sql())?.resources.at(-1)?.name).toBe("db");
      });
    });
  },
);
