/** "Protected" on the running lab: a standby that cannot take over, and fence_ipmilan against simulated BMCs. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { applyEdited, deploy, expectHealthyPair, owner, pair, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, lab, mutate, query, tiers, until } from "../system.ts";

const nodes = ["db-1", "db-2"];
const peerOf = (node: string): string => (node === "db-1" ? "db-2" : "db-1");

async function shell(node: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-ec", script]);
  expect(code, stderr).toBe(0);
  return stdout.trim();
}

async function mscs(...args: string[]): Promise<string> {
  const { stdout, stderr } = await bulkhead("mscs", ...args);
  return stdout + stderr;
}

async function notProtectedBy(pattern: RegExp): Promise<void> {
  const why = async (): Promise<string> => {
    const protection = (await pair())?.protection;
    return protection?.isProtected === false ? protection.why.join("\n") : "protected";
  };
  await expect.poll(why, { timeout: 90_000, interval: 500 }).toMatch(pattern);
}

/** Each node runs both BMCs on its loopback interface, connected to the lab's power strip. The password script counts logins. */
const boards = `mkdir -p /var/lib/boards; cd /var/lib/boards
cat > power <<'END'
ask() { printf 'action=%s\\nplug=%s\\n' "$1" "$2" | fence_bulkhead_lab; }
case "$2 $3 $4" in
  "get power ") if ask status "$1"; then echo power:1; else echo power:0; fi ;;
  "set power 0") ask off "$1" ;;
  "set power 1") ask on "$1" ;;
esac
END
printf '#!/bin/sh\\necho >> /var/lib/boards/logins\\ncat /var/lib/boards/password\\n' > secret; chmod 700 secret
echo right > password
printf 'mc_setbmc 0x20\\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\\nmc_enable 0x20\\n' > commands
for n in 1 2; do
cat > $n.conf <<END
name "db-$n"
set_working_mc 0x20
startlan 1
  addr 127.0.0.1 623$n
  priv_limit admin
  allowed_auths_admin md5
  guid a123456789abcdefa123456789abcdef
endlan
chassis_control "sh /var/lib/boards/power db-$n"
user 2 true "admin" "right" admin 10 md5
END
done
cat > /etc/systemd/system/board@.service <<END
[Service]
WorkingDirectory=/var/lib/boards
ExecStart=ipmi_sim -c %i.conf -f commands -s . -n
[Install]
WantedBy=multi-user.target
END
systemctl enable --now board@1 board@2`;

const ipmi = `    fencing:
      agent: fence_ipmilan
      parameters: { ip: 127.0.0.1, lanplus: "1", cipher: "3", username: admin, password_script: /var/lib/boards/secret }
      nodes: { db-1: { ipport: "6231" }, db-2: { ipport: "6232" } }
`;
const fencingBlock = /^ {4}fencing:.*?(?=^ {4}\w)/ms;

const hasBoards =
  tiers.includes("back") && (await inNode("db-1", ["which", "ipmi_sim", "fence_ipmilan"])).code === 0;

describe.skipIf(!tiers.includes("back"))("a standby that cannot take over", () => {
  beforeAll(() => waitForHealthyPair(), 200_000);
  afterAll(() => waitForHealthyPair(), 200_000);

  it("is detected by validation, what-if and the live state when postgres has a different UID there", async () => {
    const first = await until("an owner", owner);
    const standby = peerOf(first);
    const uid = await shell(standby, "id -u postgres");
    const renumber = (to: string) =>
      shell(standby, `sed -i 's/^postgres:x:[0-9]*:/postgres:x:${to}:/' /etc/passwd`);
    await renumber("1999");
    try {
      expect(await mscs("what-if", "data", "--node-loss", first)).toMatch(/sql is left offline.*UID 1999/);
      expect(await mscs("validate", "data")).toMatch(/FAIL .*\n.*UID 1999/);
      await notProtectedBy(new RegExp(`${standby} cannot start sql.*UID 1999`));
    } finally {
      await renumber(uid);
    }
  }, 200_000);

  it("is detected when it is banned manually", async () => {
    const standby = peerOf(await until("an owner", owner));
    await shell(standby, `crm_resource --ban --resource sql --node ${standby}`);
    onTestFinished(async () => void (await shell(standby, "crm_resource --clear --resource sql")));
    await notProtectedBy(/cli-ban-sql/);
  }, 200_000);

  it("keeps its policy, and names the package, when its agent restarts without fuser", async () => {
    const standby = peerOf(await until("an owner", owner));
    await shell(standby, "mv /usr/bin/fuser /usr/bin/fuser.away; systemctl restart bulkhead-agent");
    onTestFinished(async () => void (await shell(standby, "mv /usr/bin/fuser.away /usr/bin/fuser")));
    await notProtectedBy(/needs fuser.*install.* psmisc/);
  }, 200_000);
});

describe.skipIf(!hasBoards)("a pair that is fenced over IPMI", () => {
  let original = "";
  beforeAll(async () => {
    original = fencingBlock.exec((await query<{ yaml: string }>("intent.current")).yaml)?.[0] ?? "";
    for (const node of nodes) await shell(node, boards);
    expect(await applyEdited((yaml) => yaml.replace(fencingBlock, ipmi))).toMatchObject({ state: "done" });
    await waitForHealthyPair();
  }, 400_000);
  afterAll(async () => {
    await applyEdited((yaml) => yaml.replace(fencingBlock, original));
    for (const node of nodes) await shell(node, "systemctl disable --now board@1 board@2");
    await mscs("clear", "data");
    await waitForHealthyPair();
  }, 400_000);

  async function breakPassword(node: string): Promise<void> {
    await shell(node, "echo wrong > /var/lib/boards/password");
    // Restarts the device, so that the test need not wait for its next check.
    const role = `crm_resource --resource fence-${peerOf(node)} --meta`;
    await shell(
      node,
      `${role} --set-parameter target-role --parameter-value Stopped; crm_resource --wait; ${role} --delete-parameter target-role`,
    );
    await notProtectedBy(/is not working: .*(Unable to obtain correct plug status|Connection timed out)/);
  }

  it("logs in once a minute with a wrong password, shows the error, and recovers after the repair", async () => {
    await breakPassword("db-1");
    await shell("db-1", "crm_resource --wait; : > /var/lib/boards/logins");
    for (let second = 0; second < 70; second += 1) {
      expect((await pair())?.protection.isProtected).toBe(false);
      await sleep(1_000);
    }
    expect(["1", "2"]).toContain(await shell("db-1", "wc -l < /var/lib/boards/logins"));
    expect(await mscs("validate", "data")).toMatch(
      /db-2: .*(Unable to obtain correct plug status|Connection timed out)/,
    );
    await shell("db-1", "echo right > /var/lib/boards/password");
    await waitForHealthyPair();
  }, 500_000);

  it("logs in once a minute with a wrong password from the very first deployment", async () => {
    const { yaml } = await query<{ yaml: string }>("intent.current");
    expect(
      await applyEdited(() => yaml.replace(/^mscs:.*/ms, "").replace(", uses: [data/sql]", "")),
    ).toMatchObject({ state: "done" });
    await shell("db-1", "echo wrong > /var/lib/boards/password; : > /var/lib/boards/logins");
    expect(await applyEdited(() => yaml)).toMatchObject({ state: "done" });
    await notProtectedBy(/is not working: .*(Unable to obtain correct plug status|Connection timed out)/);
    await sleep(10_000);
    // One login to start the device, and one for its first check.
    expect(["1", "2"]).toContain(await shell("db-1", "wc -l < /var/lib/boards/logins"));
    await shell("db-1", "echo right > /var/lib/boards/password");
    await waitForHealthyPair();
  }, 500_000);

  it("fences with a named secret, which changes without a restart and is never shown", async () => {
    const withSecret = ipmi.replace(/password_script: \S+/, () => `password: "\${secret:board}"`);
    const deploy = async (value: string) => {
      await mutate("secrets.set", { name: "board", cluster: "data", value });
      const deployed = await applyEdited((yaml) => yaml.replace(fencingBlock, () => withSecret));
      expect(deployed).toMatchObject({ state: "done" });
    };
    onTestFinished(async () => {
      await applyEdited((yaml) => yaml.replace(fencingBlock, ipmi));
      await waitForHealthyPair();
    }, 300_000);
    const first = await until("an owner", owner);
    const server = () => shell(first, "head -n 1 /srv/sql/data/postmaster.pid");
    const before = await server();
    await deploy("not<it>&9");
    await notProtectedBy(/is not working/);
    const shown = [
      await mscs("show", "data", "--json"),
      await mscs("drift", "data"),
      await mscs("what-if", "data", "--node-loss", first),
      await mscs("validate", "data"),
      (await bulkhead("audit", "export")).stdout,
    ];
    expect(shown.join()).not.toContain("not<it>");
    await deploy("right");
    await waitForHealthyPair();
    expect(await server()).toBe(before);
    await lab({ verb: "freeze", node: first });
    await until("a takeover", async () => ((await owner()) === peerOf(first) ? true : null), 120_000);
    await waitForHealthyPair();
  }, 700_000);

  it("still fences with a device whose last check failed", async () => {
    const first = await until("an owner", owner);
    const survivor = peerOf(first);
    await breakPassword(survivor);
    // A configuration change makes Pacemaker reevaluate which devices it may use.
    await shell(
      survivor,
      `crm_resource --wait; crm_resource --ban --resource sql --node ${survivor}; crm_resource --clear --resource sql`,
    );
    await shell(survivor, "echo right > /var/lib/boards/password");
    await lab({ verb: "freeze", node: first });
    await until(
      "the group to be taken over",
      async () => ((await owner()) === survivor ? true : null),
      120_000,
    );
    await waitForHealthyPair();
  }, 500_000);
});

describe.skipIf(!tiers.includes("back"))("a fallback fence device", () => {
  const plugs = "nodes: { db-1: { plug: db-1 }, db-2: { plug: db-2 } }";
  const withFallback = `    fencing:
      agent: fence_bulkhead_lab
      parameters: { pcmk_reboot_action: broken, pcmk_monitor_action: broken }
      ${plugs}
      fallbacks: [{ agent: fence_bulkhead_lab, ${plugs} }]
`;

  it("keeps the pair protected, and fences when the first device fails", async () => {
    const { yaml } = await query<{ yaml: string }>("intent.current");
    onTestFinished(async () => {
      await applyEdited(() => yaml);
      await mscs("clear", "data");
      await waitForHealthyPair();
    }, 300_000);
    await applyEdited(() => yaml.replace(fencingBlock, withFallback));
    await expect
      .poll(async () => (await pair())?.protection, { timeout: 180_000, interval: 500 })
      .toMatchObject({
        isProtected: true,
        why: expect.arrayContaining([expect.stringMatching(/fence-db-1 is not working.*by fence2-db-1/)]),
      });
    const first = await until("an owner", owner);
    await lab({ verb: "freeze", node: first });
    await until("a takeover", async () => ((await owner()) === peerOf(first) ? true : null), 180_000);
    expect(await shell(peerOf(first), "cat /var/log/pacemaker/pacemaker.log")).toMatch(
      new RegExp(`targeting ${first} using fence2-${first} returned 0`),
    );
    await waitForHealthyPair();
  }, 700_000);
});

const hasSbd = tiers.includes("back") && (await inNode("db-1", ["which", "sbd"])).code === 0;

describe.skipIf(!hasSbd)("a fence device that has lost power with its node", () => {
  /** A node without power needs no reset, so sbd can feed /dev/null. */
  const dropIn = "/etc/systemd/system/sbd.service.d/null.conf";
  const standIn = `echo 'c /dev/watchdog - - - - 1:3' > /etc/tmpfiles.d/watchdog.conf; mknod /dev/watchdog c 1 3
mkdir -p $(dirname ${dropIn})
printf '[Service]\\nExecStart=\\nExecStart=/usr/sbin/sbd $SBD_OPTS -w /dev/null -p /run/sbd.pid watch\\n' > ${dropIn}
systemctl daemon-reload`;
  const edit = (node: string, command: string) =>
    shell(node, `sed -i '${command}' $(which fence_bulkhead_lab)`);

  it("gets one short attempt, and then Pacemaker waits for the watchdog", async () => {
    const { yaml } = await query<{ yaml: string }>("intent.current");
    const lost = await until("an owner", owner);
    onTestFinished(async () => {
      await edit(peerOf(lost), "/# no power/d");
      await lab({ verb: "heal", node: lost });
      await until(
        "both nodes to be up",
        async () => {
          await mscs("clear", "data");
          return await expectHealthyPair();
        },
        180_000,
      );
      await deploy(() => yaml);
      for (const node of nodes)
        await shell(node, `rm -f ${dropIn} /etc/tmpfiles.d/watchdog.conf /dev/watchdog`);
      await waitForHealthyPair();
    }, 400_000);
    for (const node of nodes) await shell(node, standIn);
    await deploy(() =>
      yaml.replace(fencingBlock, "$&      parameters: { pcmk_reboot_timeout: 10s }\n      watchdog: true\n"),
    );
    await waitForHealthyPair();
    await edit(peerOf(lost), "/^ask() {/a sleep 100 # no power");
    const lostAt = Date.now();
    await lab({ verb: "kill", node: lost });
    await until("a takeover", async () => ((await owner()) === peerOf(lost) ? true : null), 180_000);
    console.log(`The disk moved after ${Date.now() - lostAt} ms`);
    const log = await shell(
      peerOf(lost),
      `journalctl -t pacemaker-fenced --since @${Math.floor(lostAt / 1000)}`,
    );
    expect(log.match(/Operation 'reboot' .* using fence-.*/g)).toEqual([
      expect.stringContaining("within 10s"),
    ]);
    expect(log).toMatch(/Self-fencing .* assumed complete/);
  }, 700_000);
});
