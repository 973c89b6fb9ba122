/** Shared disks on a running pair: upgrading a running group, processes that hold its disk, and the reported causes of failures. */
import { stockDigest } from "@bulkhead/testkit/stock-digest";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, owner, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, tiers, until } from "../system.ts";

const nodes = ["db-1", "db-2"];

async function sh(node: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-c", script]);
  expect(code, `${script}\n${stderr}`).toBe(0);
  return stdout.trim();
}

async function mscs(...args: string[]): Promise<string> {
  const { stdout, stderr } = await bulkhead("mscs", ...args);
  return stdout + stderr;
}

const sqlOwner = () => until("sql to be online", owner, 120_000);
const postmaster = (node: string) => sh(node, "head -n 1 /srv/sql/data/postmaster.pid");
const settle = () => sh("db-1", "crm_resource --wait --timeout 100");
const apply = async (edit: (yaml: string) => string) =>
  expect(await applyEdited(edit)).toMatchObject({ state: "done" });

/** Writes the configuration as agents without CIB revisions would. */
const backToRevision0 = (digest: string) => `cibadmin --query --scope configuration | sed -E '
  /name="bulkhead-revision"/d
  /<primitive id="[^"]*[.]gate"/,/<.primitive>/d
  /<rsc_[a-z]* id="[^"]*[.]gate[.]/d
  /<meta_attributes id="[^"]*-(start|stop)-0-meta"/,/<.meta_attributes>/d
  /name="bulkhead-objects"/s/ [^ "]*[.]gate[^ "]*//g
  s/provider="bulkhead" type="filesystem"/provider="heartbeat" type="Filesystem"/
  s/disk-monitor-2" name="monitor" interval="2s"/disk-monitor-10" name="monitor" interval="10s"/
  /name="bulkhead-digest"/s/value="[^"]*"/value="${digest}"/' |
  cibadmin --replace --scope configuration --xml-pipe`;

describe.skipIf(!tiers.includes("back"))("a disk without quickMount", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    await waitForHealthyPair();
    await apply((yaml) => yaml.replace(/(\/srv\/sql, fs: ext4), quickMount: true/, "$1"));
  }, 300_000);
  afterAll(async () => {
    await apply((yaml) => yaml.replace("/srv/sql, fs: ext4 }", "/srv/sql, fs: ext4, quickMount: true }"));
    await settle();
    await mscs("clear", "data");
    await waitForHealthyPair();
  }, 300_000);

  it("gets Bulkhead's resource agent without a restart, once both agents support it", async () => {
    for (const node of nodes)
      await sh(node, "systemctl stop bulkhead-agent; attrd_updater -n bulkhead-supports -D");
    await sh(
      "db-1",
      backToRevision0(stockDigest(await sh("db-1", "cat /var/lib/bulkhead/mscs/checked-policy"))),
    );
    await settle();
    // Revision 0 restarts a failing fence device forever, so Pacemaker is never idle.
    const device = "$(command -v fence_bulkhead_lab)";
    await sh(
      "db-1",
      `cp ${device} /run/fence; sed -i '1a exit 1' ${device}; crm_resource --refresh --resource fence-db-2`,
    );
    await sh("db-1", "systemctl start bulkhead-agent");
    const node = await sqlOwner();
    const before = await postmaster(node);
    const configuration = () => sh("db-1", "cibadmin --query");
    await expect.poll(configuration, { timeout: 60_000 }).toContain("bulkhead-supports");
    expect(await configuration()).toContain('type="Filesystem"');
    const startedAt = new Date().toISOString();
    await sh("db-2", "systemctl start bulkhead-agent");
    await expect.poll(configuration, { timeout: 90_000 }).toContain('type="filesystem"');
    await expect.poll(configuration, { timeout: 50_000 }).not.toContain("bulkhead-run-upgrade");
    await sh("db-1", `cp /run/fence ${device}; crm_resource --cleanup --resource fence-db-2`);
    await settle();
    expect(await postmaster(node)).toBe(before);
    const times = (await mscs("history", "data")).match(/^\d{4}-\S+Z/gm) ?? [];
    expect(times.filter((time) => time >= startedAt)).toEqual([]);
    expect(await mscs("drift", "data")).toContain("matches its policy");
  });

  it("is released from a container and a shell during a move, and both are reported", async () => {
    const node = await sqlOwner();
    await sh(
      node,
      `systemd-run -q --collect --unit=box unshare -m sh -c 'mount --bind /srv/sql /mnt; umount -l /srv/sql /srv/queue; : > /run/box; exec sleep 300'
      systemd-run -q --collect --unit=admin --working-directory=/srv/sql sh -c 'trap "" TERM; exec sleep 300'
      until rm /run/box 2> /dev/null; do sleep 0.1; done`,
    );
    const named =
      /\/srv\/sql was in use: killed sleep \(PID \d+, admin.service\); unmounted it for sleep \(PID \d+, box.service\)/;
    expect(await mscs("move", "data:sql")).toMatch(named);
    await expect
      .poll(() => mscs("history", "data", "--steps", "--limit", "1"), { timeout: 30_000 })
      .toMatch(named);
    expect(
      await sh(node, "grep -c lab-sql /proc/$(systemctl show -P MainPID box)/mountinfo; systemctl stop box"),
    ).toBe("0");
  });

  it("is remounted when its file system rejects writes", async () => {
    await sh(await sqlOwner(), "mount -o remount,abort /srv/sql");
    await expect
      .poll(() => mscs("show", "data"), { timeout: 30_000 })
      .toMatch(/\/srv\/sql has (become read-only|been shut down)/);
    await settle();
    await sh(await sqlOwner(), "touch /srv/sql/.written && rm /srv/sql/.written");
  });

  it.each([
    ["a helper process", "(trap '' TERM; exec sleep 300) & exec tail -f /dev/null"],
    ["its main process", "trap '' TERM; exec sleep 300"],
  ])("moves with a unit in which %s ignores SIGTERM, and names that process", async (_, script) => {
    // Pacemaker's timeout is shorter than systemd's, so without help the stop fails and the node is fenced.
    const resource = "slow: { type: genericService, unit: slow.service, pendingTimeoutS: 40 }";
    for (const each of nodes)
      await sh(
        each,
        `cat > /run/systemd/system/slow.service << 'END'\n[Service]\nExecStart=/bin/sh -c "${script}"\nEND\nsystemctl daemon-reload`,
      );
    await apply((yaml) => yaml.replace(/^( +)db: \{ type: postgresql.*\n/m, `$&$1${resource}\n`));
    await settle();
    const output = await mscs("move", "data:sql");
    await apply((yaml) => yaml.replace(/^ +slow: .*\n/m, ""));
    for (const each of nodes)
      await sh(each, "rm /run/systemd/system/slow.service; systemctl daemon-reload; systemctl reset-failed");
    expect(output).toMatch(/done.*Killed what held up the stop: sleep \(PID \d+, slow.service\)/);
  });

  it("shows why a unit does not start on the other node", async () => {
    const node = await sqlOwner();
    const unit = `[Service]\nType=forking\nExecStart=/bin/sh -c 'test %H = ${node} || { echo no license here; sleep 1; exit 3; }; sleep infinity &'`;
    for (const each of nodes)
      await sh(
        each,
        `cat > /etc/systemd/system/picky.service << 'END'\n${unit}\nEND\nsystemctl daemon-reload`,
      );
    const resource = "picky: { type: genericService, unit: picky.service, restart: { threshold: 0 } }";
    await apply((yaml) => yaml.replace(/^( +)db: \{ type: postgresql.*\n/m, `$&$1${resource}\n`));
    await settle();
    // A move does not wait for a resource on trial.
    await expect
      .poll(() => mscs("show", "data"), { timeout: 150_000, interval: 2_000 })
      .not.toContain("(on trial)");
    const output = await mscs("move", "data:sql");
    await apply((yaml) => yaml.replace(/^ +picky: .*\n/m, ""));
    for (const each of nodes)
      await sh(each, "rm /etc/systemd/system/picky.service; systemctl daemon-reload; systemctl reset-failed");
    expect(output).toContain("no license here");
  });
});
