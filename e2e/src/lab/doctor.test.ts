/** Plants defects that no client notices. The doctor must name each one, and stop naming it after the repair. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { owner, restoreLab, snapshot, waitUntilOffline } from "../fleet.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, data, mutate, query, tiers, until } from "../system.ts";
import { addContacts } from "../truth/observers.ts";
import { shell } from "../truth/scenarios.ts";

interface Report {
  risks: { id: string; severity: string; message: string; evidence: string[]; fix: string }[];
}

/** One line per risk. */
async function doctor(name: string, { fresh = true } = {}): Promise<string> {
  const { risks } = await query<Report>("doctor.report", { name, fresh });
  return risks
    .map(({ severity, message, evidence, fix }) => [`${severity}:`, message, ...evidence, fix].join(" "))
    .join("\n");
}

interface Defect {
  name: string;
  node: string;
  plant: string;
  repair: string;
  found: RegExp;
}

const disabled = (unit: string) => ({
  plant: `systemctl disable --no-reload ${unit}`,
  repair: `systemctl enable --no-reload ${unit}`,
});

/** The timer is never started. Only the presence of the updater matters, and apt itself reads the settings. */
const automaticUpdates = (settings: string) => ({
  plant: `[ -e /usr/bin/unattended-upgrade ] || touch /usr/bin/unattended-upgrade
    echo 'APT::Periodic { Enable "1"; Unattended-Upgrade "1"; }; ${settings}' > /etc/apt/apt.conf.d/zz-doctor
    systemctl unmask --no-reload apt-daily-upgrade.timer; systemctl enable --no-reload apt-daily-upgrade.timer`,
  repair: "rm /etc/apt/apt.conf.d/zz-doctor; systemctl disable --no-reload apt-daily-upgrade.timer",
});

const frontDefects: Defect[] = [
  {
    name: "a backend that is not enabled",
    node: "web-1",
    ...disabled("shop"),
    found: /^warning: .*web-1 may lack a backend: shop.service/m,
  },
  {
    name: "a web server that is not enabled",
    node: "web-2",
    ...disabled("nginx"),
    found: /^serious: .*web-2 will not serve port \d+.*systemctl enable nginx.service/m,
  },
  {
    name: "an agent that is not enabled",
    node: "web-1",
    ...disabled("bulkhead-agent"),
    found: /^serious: .*web-1 will not serve: bulkhead-agent.service/m,
  },
  {
    name: "automatic reboots",
    node: "web-3",
    ...automaticUpdates('Unattended-Upgrade::Automatic-Reboot "true";'),
    found: /^serious: unattended-upgrades can reboot web-3/m,
  },
];

const pairDefects: Defect[] = [
  {
    name: "Pacemaker that is not enabled",
    node: "db-1",
    ...disabled("pacemaker"),
    found: /db-1 .*pacemaker.service does not start at boot/,
  },
  {
    name: "a witness that is not enabled",
    node: "witness-1",
    ...disabled("corosync-qnetd"),
    found: /witness-1 .*corosync-qnetd.service does not start at boot/,
  },
  {
    name: "a group's server that also starts at boot",
    node: "db-2",
    plant: disabled("postgresql").repair,
    repair: disabled("postgresql").plant,
    found: /^serious: .*db-2.*postgresql.service is enabled/m,
  },
  {
    name: "a shared disk in fstab",
    node: "db-2",
    plant: "echo '/dev/disk/by-id/bulkhead-lab-sql /srv/sql ext4 defaults 0 0' >> /etc/fstab",
    repair: "sed -i /bulkhead-lab-sql/d /etc/fstab",
    found: /^serious: .*\/etc\/fstab of db-2 mounts it/m,
  },
  {
    name: "automatic updates of Corosync",
    node: "db-1",
    ...automaticUpdates('Unattended-Upgrade::Package-Blacklist { "pacemaker"; "corosync-"; };'),
    found: /^serious: unattended-upgrades can update and restart corosync on db-1/m,
  },
];

/** Each report must name the current defect and no other, which also proves the previous repair. */
async function plantInTurn(place: string, defects: readonly Defect[]): Promise<void> {
  const named = async (): Promise<string[]> => {
    const text = await doctor(place);
    // Pacemaker verifies its fence devices on its own schedule.
    expect(text).not.toMatch(/^unchecked: (?!Fence device)/m);
    return defects.filter(({ found }) => found.test(text)).map(({ name }) => name);
  };
  for (const { name, node, plant, repair } of defects) {
    try {
      await shell([node], plant);
      expect(await named()).toEqual([name]);
      expect((await snapshot()).services.filter(({ affectsClients }) => affectsClients)).toEqual([]);
    } finally {
      await shell([node], repair);
    }
  }
  expect(await named()).toEqual([]);
}

describe.skipIf(!tiers.includes("back"))("the doctor", () => {
  beforeEach(resetLab);

  it("names defects of front hosts", () => plantInTurn("web", frontDefects));

  it("names defects of a pair", () => plantInTurn("data", pairDefects));

  it("names a database disk that is nearly full, which is also a problem", { tags: "long" }, async () => {
    const node = (await owner()) ?? "";
    const found = new RegExp(`The disk of /srv/sql on ${node} is 9\\d % full`);
    const problems = () =>
      expect.poll(async () => (await snapshot()).problems.map(({ message }) => message).join(), {
        timeout: 30_000,
        interval: 250,
      });
    try {
      await shell(
        [node],
        "fallocate -l $(($(df -m --output=avail /srv/sql | tail -n 1) - 80))M /srv/sql/fill",
      );
      await problems().toMatch(found);
      expect(await doctor("data/sql")).toMatch(found);
    } finally {
      await shell([node], "rm -f /srv/sql/fill");
    }
    await problems().not.toMatch(found);
  });

  it("names contact points that were never tested", { tags: "long" }, async () => {
    const contacts = await addContacts();
    onTestFinished(contacts.close);
    expect(await doctor("controller")).toMatch(/^warning: Alerts may reach nobody/m);
    await mutate("alerts.testContact", { name: "all" });
    expect(await doctor("controller")).not.toMatch(/contact point/);
  });

  it("names a passphrase that nobody has saved", { tags: "long" }, async () => {
    const directory = mkdtempSync(join(tmpdir(), "bulkhead-doctor-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, "passphrase");
    expect(await bulkhead("doctor", "controller")).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("controller:passphrase-not-saved"),
    });
    const show = ["server", "passphrase", "--data", data];
    writeFileSync(file, (await bulkhead(...show)).stdout, { mode: 0o600 });
    expect(await bulkhead(...show, "--passphrase-file", file)).toMatchObject({ code: 0 });
    expect(await doctor("controller")).not.toMatch(/backup/);
  });

  it("names a host that has paused", { tags: "long" }, async () => {
    const pauses = async (): Promise<number> =>
      Number(/web-3 has paused .*? has (\d+) such/.exec(await doctor("web-3"))?.[1] ?? 0);
    const before = await pauses();
    await shell(
      ["web-3"],
      "pid=$(systemctl show -P MainPID bulkhead-agent); kill -STOP $pid; sleep 1; kill -CONT $pid",
    );
    await until("the pause to be listed", async () => (await pauses()) > before || null);
  });

  it("does not reuse the inspection of a node that has gone silent", { tags: "long" }, async () => {
    try {
      await shell(["web-3"], "systemctl stop bulkhead-agent");
      await waitUntilOffline("web-3");
      expect(await doctor("web", { fresh: false })).toMatch(/^unchecked: web-3 was not inspected/m);
    } finally {
      await shell(["web-3"], "systemctl start bulkhead-agent");
      await restoreLab();
    }
  });
});
