/** Opens a role's ports with the real nft and iptables, and loads the changed files as the next boot would. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { commandsFor } from "@bulkhead/core/firewall";
import { type RunCommand, runWithLongTimeout } from "@bulkhead/runtime";
import { describe, expect, it, onTestFinished } from "vitest";
import { readFirewall } from "../machine/read-firewall.ts";
import { firewallSteps } from "./open-ports.ts";
import { succeed } from "./step.ts";

const isRoot = process.getuid?.() === 0;
const namespace = isRoot ? "-n" : "-Urn";
process.env["PATH"] += ":/usr/sbin:/sbin";
const works = (...command: string[]) => spawnSync("unshare", [namespace, ...command]).status === 0;

/** A machine whose running rules are in a network namespace, and whose files are below `root`. */
async function machine(files: Record<string, string>) {
  const root = mkdtempSync(join(tmpdir(), "bh-firewall-"));
  const holder = spawn("unshare", [namespace, "sh", "-c", "echo; exec cat"]);
  onTestFinished(() => {
    holder.kill();
    rmSync(root, { recursive: true });
  });
  await once(holder.stdout, "data");
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text.replaceAll("ROOT", root));
  };
  for (const [path, text] of Object.entries(files)) write(path, text);
  const enter = ["-t", String(holder.pid), "-n", ...(isRoot ? [] : ["-U", "--preserve-credentials"])];
  const run: RunCommand = async (file, args) =>
    // The host's own front ends are not this machine's.
    ["firewall-cmd", "ufw"].includes(file)
      ? { code: null, stdout: "", stderr: "" }
      : await runWithLongTimeout("nsenter", [...enter, file, ...args]);
  const sh = (script: string) => succeed(run, ["sh", "-ec", `cd ${root}; ${script}`]);
  const steps = () => firewallSteps({ root, run }, { service: "wlbs", tcpPorts: [80, 443] });
  return {
    root,
    run,
    sh,
    steps,
    read: (path: string) => readFileSync(join(root, path), "utf8"),
    prepare: async () => (await steps())[0]?.run(),
    async enable(unit: string) {
      write(`etc/systemd/system/${unit}.service`, "[Install]\nWantedBy=multi-user.target\n");
      await sh(`systemctl --root ${root} enable ${unit}`);
    },
    /** Whether a client in another namespace gets an answer from each port. */
    async answers(...ports: number[]) {
      const client = `const net = require("net");
        const ask = (port) => new Promise((done) => net.connect({ port, host: "10.9.0.1", timeout: 1000 })
          .on("connect", () => done(true)).on("error", () => done(false)).on("timeout", () => done(false)));
        Promise.all(${JSON.stringify(ports)}.map(ask)).then((all) => { console.log(JSON.stringify(all)); process.exit(); })`;
      const server = `for (const port of ${JSON.stringify(ports)}) require("net").createServer((one) => one.on("error", () => {})).listen(port);
        const script = "ip link add far type veth peer name near netns $PPID; nsenter -t $PPID -n sh -c 'ip address add 10.9.0.1/24 dev near; ip link set near up'; ip address add 10.9.0.2/24 dev far; ip link set far up; \\"$0\\" -e \\"$1\\"; ip link delete far";
        require("child_process").execFile("unshare", ["-n", "sh", "-ec", script, process.execPath, process.argv[1]], (error, out) => { console.log(error ?? out); process.exit(); })`;
      return JSON.parse(await succeed(run, [process.execPath, "-e", server, client])) as boolean[];
    },
  };
}

const table = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop;
    ct status dnat accept
    ip6 nexthdr icmpv6 accept
    tcp dport 22 accept
  }
}`;

/** The shape of Red Hat's stock rules. */
const withSets = `table inet site {
  set protocols { type inet_proto; elements = { icmp }; }
  set interfaces { type ifname; elements = { "lo" }; }
  set ports { type inet_service; elements = { 22 comment "ssh", 9090 }; }
  set pairs { type inet_proto . inet_service; elements = { udp . 53 }; }
  set banned { type ipv4_addr; elements = { 192.0.2.1 }; }
  chain allow {
    ct state established,related accept
    meta l4proto @protocols accept
    iifname @interfaces accept
    tcp dport @ports accept
    meta l4proto . th dport @pairs accept
  }
  chain INPUT {
    type filter hook input priority filter + 20; policy accept
    ip saddr @banned drop
    jump allow
    reject
  }
}
`;

const debian = "etc/nftables.conf";
const redHat = "etc/sysconfig/nftables.conf";

describe.skipIf(!works("nft", "list", "ruleset"))("nftables", () => {
  it.each<[string, string, Record<string, string>]>([
    ["ends with a newline", debian, { [debian]: `${table}\n` }],
    ["ends with a brace", debian, { [debian]: table }],
    ["ends with a comment", debian, { [debian]: `${table}\n# The end` }],
    ["has named sets", debian, { [debian]: withSets }],
    ["has two input chains", debian, { [debian]: `${table}\n${withSets}` }],
    [
      "includes its table",
      redHat,
      { [redHat]: 'include "ROOT/etc/nftables/*.nft"\n', "etc/nftables/main.nft": withSets },
    ],
  ])(
    "a file that %s keeps the admin's rules and gets the new ones, also after a reboot",
    async (_, path, files) => {
      const { root, sh, steps, read, prepare, answers } = await machine(files);
      const old = read(path);
      chmodSync(join(root, path), 0o750);
      // Some versions of nft cannot load a file that ends within a comment.
      await sh(`(cat ${path}; echo) | nft -f -`);

      expect(await prepare()).toMatch(/^Opened UDP 2504-2505, IGMP, TCP 80 and TCP 443, also after a reboot/);

      const running = await sh("nft list ruleset");
      expect(await sh(`nft flush ruleset; nft -f ${path}; nft list ruleset`)).toBe(running);
      expect(await answers(22, 443, 8080)).toEqual([true, true, false]);
      expect(read(`${path}.before-bulkhead`)).toBe(old);
      expect(statSync(join(root, path)).mode & 0o777).toBe(0o750);
      expect(await steps()).toEqual([]);
    },
  );

  it("ports that are open only until the next boot are stored", async () => {
    const { sh, steps, prepare, enable, answers } = await machine({ [debian]: table });
    await enable("nftables");
    await sh(`nft -f ${debian}; nft insert rule inet filter input accept`);
    const running = await sh("nft list ruleset");
    await prepare();
    expect(await sh("nft list ruleset")).toBe(running);
    await sh(`nft -f ${debian}`);
    expect(await answers(443, 8080)).toEqual([true, false]);
    expect(await steps()).toEqual([]);
  });

  it("a file that nft rejects stays as it is, and so do the running rules", async () => {
    const { root, sh, read, prepare } = await machine({ [debian]: table });
    const running = await sh(`nft -f ${debian}; nft list ruleset; printf '\nnonsense {' >>${debian}`);
    const broken = read(debian);
    await expect(prepare()).rejects.toThrow(/nftables.conf was left as it is:[^]*syntax error/);
    expect([read(debian), await sh("nft list ruleset")]).toEqual([broken, running]);
    expect(readdirSync(join(root, "etc"))).toEqual(["nftables.conf"]);
  });

  it("rules from an unknown file are refused before anything changes, every time", async () => {
    const { sh, steps } = await machine({ [debian]: "table inet other {}\n", "own.nft": table });
    await sh("nft -f own.nft");
    for (const _ of [1, 2])
      await expect(steps()).rejects.toThrow(
        /cannot tell which file[^]*nft insert rule inet filter input tcp dport 80 accept/,
      );
  });
});

const rules = "etc/iptables/rules.v4";
const saved = `# The admin's comment
*filter
:INPUT ACCEPT [0:0]
:FORWARD ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -i lo -j ACCEPT
-A INPUT -p tcp -m multiport --dports 22,8000:8010 -m comment --comment "ssh -j DROP" -j ACCEPT
-A INPUT -j REJECT --reject-with icmp-host-prohibited
COMMIT
*raw
:PREROUTING ACCEPT [0:0]
COMMIT
`;

describe.skipIf(!works("iptables-restore", "--test", "/dev/null"))("iptables", () => {
  it("the stored rules get the new ones, but not those that exist only at run time", async () => {
    const { sh, steps, read, prepare, answers } = await machine({ [rules]: saved });
    await sh(`iptables-restore ${rules}; iptables -I INPUT -p tcp --dport 7000 -j ACCEPT`);
    await prepare();
    expect(await answers(22, 443, 7000, 8080)).toEqual([true, true, true, false]);
    await sh(`iptables-restore ${rules}`);
    expect(await answers(22, 443, 7000, 8080)).toEqual([true, true, false, false]);
    expect(read(rules)).toContain("# The admin's comment");
    expect(await steps()).toEqual([]);
  });

  it("the commands for an admin to paste have the same effect", async () => {
    const { root, run, sh, read } = await machine({ [rules]: saved });
    await sh(`iptables-restore ${rules}`);
    const firewall = (await readFirewall(run, run, root))!;
    const closed = [
      { protocol: "tcp", first: 5403, last: 5403 },
      { protocol: "igmp", first: 0, last: 0 },
    ] as const;
    await sh(commandsFor(firewall, closed).join("\n"));
    expect(read(rules)).toBe(firewall.changesFor(closed).boot?.[0]?.edit?.text);
  });

  it("without a file, the step is refused every time", async () => {
    const { sh, steps } = await machine({ "own.rules": saved });
    await sh("iptables-restore own.rules");
    for (const _ of [1, 2])
      await expect(steps()).rejects.toThrow(/cannot tell which file[^]*iptables -I INPUT/);
  });
});
