/** The import of keepalived's configuration, from its text to an accepted plan. */
import type { Machine } from "@bulkhead/core/keepalived";
import { configuredVips } from "@bulkhead/core/keepalived/parser";
import { planFleet } from "@bulkhead/core/plan";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseFleet } from "./index.ts";
import type { KeepalivedImport } from "./keepalived.ts";
import { fixture, fixtures, hostFile, machine, machines, run, unreported } from "./testing/keepalived.ts";

/** The fleet file's errors, or else the planner's. */
function errorsOf({ fleetFile }: KeepalivedImport, enrolled: Machine[] = machines): string[] {
  const parsed = parseFleet(fleetFile);
  if (!parsed.ok) return parsed.problems.map(({ path, message }) => `${path}: ${message}`);
  const agent = {
    servicesSeen: [],
    agentVersion: "0.3.0",
    online: true,
  };
  const nodes = enrolled.map(({ name, addresses }) => ({
    name,
    machineId: name,
    addresses: [...addresses],
    ...agent,
  }));
  const { refusals } = planFleet({ intent: parsed.intent, inventory: { nodes }, parent: null });
  return refusals
    .filter(({ severity }) => severity === "error")
    .map(({ rule, message }) => `${rule}: ${message}`);
}

const clusterOf = ({ fleetFile, clusters }: KeepalivedImport) => parse(fleetFile).wlbs[clusters[0] ?? ""];
const hostsOf = (result: KeepalivedImport) => Object.keys(clusterOf(result).hosts);
const ruleOf = (result: KeepalivedImport) => clusterOf(result).rules.web;
const itemOf = ({ items }: KeepalivedImport, start: string) =>
  items.find(({ statement }) => statement.startsWith(start));

const instance = (lines = "", vip = "10.20.0.100/24") =>
  `vrrp_instance WEB {\ninterface eth0\n${lines}\nvirtual_ipaddress {\n${vip}\n}\n}\n`;
const checked = (script: string, more = "") =>
  `vrrp_script check {\nscript ${script}\nrise 2\nfall 2\nweight 2\n${more}\n}\n${instance("track_script { check }")}`;
const pairOf = (first: string, second: string) => [
  hostFile("lb-1=a.conf", first),
  hostFile("lb-2=b.conf", second),
];

describe("whole files", () => {
  it("writes a VRRP pair as a person would", () => {
    expect(run(fixture("pair")).fleetFile).toMatchInlineSnapshot(`
      "# Imported from keepalived. To keep your other clusters and pairs, plan and apply with --only lb

      version: 1
      wlbs:
        lb:
          vips: [10.20.0.100/24, 10.20.0.101/24]
          mode: direct # needs nothing from switches and routers
          heartbeatTransport: unicast
          failbackDelayS: 30
          replaces: keepalived # the hosts wait for: bulkhead wlbs switch lb
          hosts:
            lb-2: { id: 1, dedicatedIp: 10.20.0.2/24 }
            lb-1: { id: 2, dedicatedIp: 10.20.0.1/24 }
          rules:
            shop:
              # One host serves. With mode: multiple, all of them would.
              ports: 0-65535
              mode: single
              forwardLocal: true
              probes:
                - { process: { name: haproxy, hookState: standby, periodMs: 2000, rise: 1, fall: 1 } }
                - { script: { command: /usr/local/bin/check-site, args: [--page, front door], user: proxy, sandbox: false, hookState: standby, timeoutMs: 500 } }
              hooks:
                - { when: serving, command: /usr/local/bin/announce, args: [master], user: root }
                - { command: /usr/local/bin/log-state, args: [INSTANCE, SHOP], user: proxy, keepalivedArgs: true, waitForDrain: false }
      "
    `);
  });

  it("makes the real servers of direct routing the hosts", () => {
    const result = run(fixture("direct-routing"));
    expect(result.fleetFile).toMatchInlineSnapshot(`
      "# Imported from keepalived. To keep your other clusters and pairs, plan and apply with --only lb

      version: 1
      wlbs:
        lb:
          vips: [10.20.0.100/24]
          mode: direct # needs nothing from switches and routers
          heartbeatTransport: unicast
          replaces: keepalived # the hosts wait for: bulkhead wlbs switch lb
          hosts:
            lb-1: { id: 1, dedicatedIp: 10.20.0.1/24 }
            lb-2: { id: 2, dedicatedIp: 10.20.0.2/24 }
          rules:
            site:
              ports: [80, 443]
              protocol: tcp
              affinityTimeoutMin: 10
              weights: { lb-1: 100, lb-2: 25 }
              probe: { http: { path: /healthz, port: 80, status: 200, periodMs: 5000, rise: 1, fall: 3, whenAllFail: stop } }
            udp-53:
              ports: 53
              protocol: udp
              probe: { script: { command: /usr/local/bin/check-dns, args: [127.0.0.1], user: root, sandbox: false, periodMs: 60000, timeoutMs: 60000, rise: 1, fall: 1, whenAllFail: stop } }
      "
    `);
    for (const start of ["lb_algo wlc", "sorry_server"])
      expect(itemOf(result, start)).toMatchObject({
        verdict: "no-equivalent",
        note: expect.stringContaining("no dispatcher"),
      });
    expect(itemOf(result, "notify_master")?.verdict).toBe("no-equivalent");
  });

  it("warns about everything that would stop working", () => {
    const result = run(fixture("everything"));
    expect(hostsOf(result)).toEqual(["lb-2", "lb-1"]);
    expect(clusterOf(result).vips).toEqual(["10.20.0.100/24", "fd20::100/64", "10.20.0.101/24"]);
    expect(result.warnings).toMatchInlineSnapshot(`
      [
        "keepalived.conf:46: This virtual IP is left out. It is a link-local address, which is valid on only one link.",
        "keepalived.conf:61: Clients of 10.20.0.101 port 25 would no longer be forwarded to the real servers. Bulkhead has no dispatcher, so NAT is out of scope. Keep keepalived, run a proxy such as HAProxy on the hosts, or make the real servers the hosts.",
        "keepalived.conf:59: Clients of 172.16.0.1 would lose service at the switch, because a cluster uses only one interface. For a router or firewall, stay with keepalived.",
        "keepalived.conf:12: The state changes after two equal results, one second apart. To wait longer, set rise and fall.",
        "keepalived.conf:27: A host now becomes BACKUP about 3 s after another became MASTER, and skips BACKUP if it serves right after a start or a fault. Check that your scripts don't depend on keepalived's order. The priority argument is now 254 on the first host, 253 on the second, and so on.",
        "keepalived.conf:19: The probe's period is limited to 60 s. To react after the same time as before, adjust rise and fall.",
        "keepalived.conf:19: The probe's timeout is limited to 60 s. A check that takes longer now fails. Make it faster, or raise periodMs and timeoutMs, up to 60 s.",
        "keepalived.conf:37: This check is left out. A probe cannot follow a track file or BFD, unless you write a script for it.",
        "keepalived.conf:1: keepalived removes its static_ipaddress when it stops, and Bulkhead does not add them. Set them up another way before the switch.",
        "keepalived.conf:36: keepalived removes its virtual_routes when it stops, and Bulkhead does not add them. Set them up another way before the switch.",
      ]
    `);
    expect(result.missing).toEqual([
      expect.stringContaining("bulkhead secrets set script-page --cluster lb"),
    ]);
  });

  it("ends in an accepted plan, or in one that names what is missing", () => {
    expect(fixtures.map((text) => errorsOf(run(text)))).toEqual([
      [],
      [],
      [expect.stringMatching(/^B-secret: .* script-page/)],
    ]);
  });

  it("reports every statement once, with its line", () => {
    for (const text of fixtures) expect(unreported(text, run(text))).toEqual([]);
    const { items } = run(fixture("pair"));
    expect(
      items
        .filter(({ verdict }) => verdict !== "taken-over")
        .map(({ line, verdict, statement }) => `${line} ${verdict}: ${statement}`),
    ).toMatchInlineSnapshot(`
      [
        "7 no-equivalent: notification_email",
        "7 no-equivalent: ops@example.org",
        "16 behaves-differently: script /usr/local/bin/check-site ...",
        "29 behaves-differently: advert_int 1",
        "30 behaves-differently: authentication",
        "31 behaves-differently: auth_type PASS",
        "32 behaves-differently: auth_pass ********",
        "40 behaves-differently: proxy_runs",
        "41 behaves-differently: site_answers",
        "44 behaves-differently: notify_master /usr/local/bin/announce ...",
        "45 behaves-differently: notify /usr/local/bin/log-state",
        "46 no-equivalent: garp_master_dealy ...",
      ]
    `);
    expect(items.at(-1)?.note).toContain("Did you mean garp_master_delay?");
  });

  it("reads other line endings, a byte order mark and pasted spaces alike", () => {
    const text = fixture("pair");
    for (const variant of [
      text.replaceAll("\n", "\r\n"),
      text.replaceAll("\n", "\r"),
      `\ufeff${text.replaceAll("    ", "\u00a0\t")}`,
    ])
      expect(run(variant)).toEqual(run(text));
  });
});

describe("syntax", () => {
  const vipsIn = (text: string, included = {}, hostId: string | null = null) => {
    const file = hostFile("/etc/keepalived/keepalived.conf", text, included);
    return configuredVips(file, { hostId, include: file.include }).map((vip) => vip.replace("10.0.", ""));
  };

  it.each([
    ["10.0.0.1!10.0.0.2\n10.0.0.3#x\n  ! 10.0.0.4", ["0.1", "0.3"]],
    ['dev eth0 10.0.0.1/24\n"10.0.0.2"', ["0.1", "0.2"]],
    ["~SEQ(I, 2) 10.0.0.$I", ["0.1", "0.2"]],
    ["$LAST=1\n~SEQ(I, 7, -3, $LAST) 10.0.0.$I", ["0.7", "0.4", "0.1"]],
    ["~SEQx(I, 10, 0xb) fd00::$I", ["fd00::a", "fd00::b"]],
    ["~LST({A, B}, {1,2}, {3,4}) ~LST(C, 0, 5) 10.0.${A}.${B}${C}", ["1.20", "1.25", "3.40", "3.45"]],
    ["$BOTH= \\\n$N=1 \\\n10.0.0.$N \\\n$N=2 \\\n10.0.0.$N\n$BOTH", ["0.1", "0.2"]],
    ["$A=${B}.1\n$B=10.0.0\n$A", ["0.1"]],
    ["@a 10.0.0.1\n@^a 10.0.0.2\n@b 10.0.0.3\n@^b 10.0.0.4", ["0.1", "0.4"]],
  ])("expands %j", (lines, vips) => {
    expect(vipsIn(instance("", lines), {}, "a")).toEqual(vips);
  });

  it("follows keepalived where braces are wrong, and warns", () => {
    const unclosed = instance().slice(0, -2);
    expect(clusterOf(run(unclosed)).vips).toEqual(["10.20.0.100/24"]);
    expect(run(unclosed).warnings[0]).toBeDefined();
    expect(run(`}\n${instance()}}`).fleetFile).toBe(run(instance()).fleetFile);
    const misspelled = run(instance("track_scripts {\ncheck\n}"));
    expect(misspelled.clusters).toEqual([]);
    expect(misspelled.warnings).toContainEqual(
      expect.stringMatching(/^keepalived.conf:3: .* ends the enclosing block early/),
    );
  });

  it("follows includes in order, and reports their own lines", () => {
    const included = {
      "20-b.conf": "10.0.0.2\nincluder more/{x,y}.inc",
      "10-a.conf": "10.0.0.1",
      ".hidden.conf": "10.0.0.8",
      "y.inc": "10.0.0.3",
      "other.txt": "10.0.0.9",
    };
    expect(vipsIn(instance("", "include conf.d/[0-9]*.conf"), included)).toEqual(["0.1", "0.2", "0.3"]);
    const result = run([
      hostFile("main.conf", "include a.conf\nincludea /etc/gone.conf", {
        "a.conf": `include a.conf\n${instance()}`,
      }),
    ]);
    expect(itemOf(result, "vrrp_instance")).toMatchObject({ file: "a.conf", line: 2 });
    expect(
      result.items
        .filter(({ verdict }) => verdict === "no-equivalent")
        .map(({ file, line }) => `${file}:${line}`),
    ).toEqual(["main.conf:2", "a.conf:1"]);
    expect(result.warnings).toContainEqual(
      expect.stringMatching(/^main.conf:2: No file was found for "include \/etc\/gone.conf"/),
    );
  });

  const chain = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`${at}`, `include ${at + 1}`]));
  it.each([
    ["# nothing\n", /is empty/],
    ["version: 1\nwlbs: none", /not a keepalived configuration/],
    ["\0", /binary/],
    [instance("priority {{ priority }}"), /line 3: this is a template/],
    ["#".repeat(1_000_001), /larger than 1 MB/],
    ["~SEQ(A, 99999999999) ~SEQ(B, 99999) x", /more than 20000 lines/],
    ["$A=$A $A\n$A", /more than 1023 characters/],
    ["$A=x\\\n$A\n$A", /nested more than 32/],
    [`~SEQ(A, 9999) ${"x".repeat(999)}`, /more than 4 MB/],
    ["include 0", /nested more than 16/],
    ["include *a*a*a*a*a*b", /more than 4 wildcards/],
    ["~SEQ(A, 501) include none", /more than 500 files/],
    ["virtual_server_group g {\n10.0.0.0/8 80\n}\nvirtual_server group g {\n}", /more than 1024 addresses/],
  ])("refuses input %#", (text, message) => {
    expect(() => run([hostFile("k.conf", text, chain)])).toThrow(message);
  });
});

describe("hosts", () => {
  const [high, low] = [instance("priority 150"), instance("priority 90")];
  const three = [...machines, machine("lb-3", "10.20.0.3")];
  const withLines = (text: string, lines: string) => text.replace("interface", `${lines}\ninterface`);

  it.each([
    ["names", ["lb-3=a", high], ["LB-1=b", low]],
    ["file names", ["keepalived-lb-3.conf", high], ["lb-1/etc/keepalived/keepalived.conf", low]],
    [
      "router IDs",
      ["a", `global_defs { router_id LB_3 }\n${high}`],
      ["b", `global_defs { lvs_id lb-1.example.org }\n${low}`],
    ],
    [
      "source addresses",
      ["a", withLines(high, "unicast_src_ip 10.20.0.3")],
      ["b", withLines(low, "mcast_src_ip 10.20.0.1")],
    ],
    [
      "each other's peers",
      ["a", withLines(high, "unicast_peer { 10.20.0.1 }")],
      ["b", withLines(low, "unicast_peer { 10.20.0.3 }")],
    ],
  ])("are matched by %s", (_, ...files) => {
    const result = run(files.map(([name = "", text = ""]) => hostFile(name, text)).reverse(), {
      machines: three,
    });
    expect(clusterOf(result).hosts).toEqual({
      "lb-3": { id: 1, dedicatedIp: "10.20.0.3/24" },
      "lb-1": { id: 2, dedicatedIp: "10.20.0.1/24" },
    });
    expect([...result.warnings, ...result.missing]).toEqual([]);
  });

  it("must not be named against their addresses", () => {
    expect(() => run([hostFile("lb-1=a", withLines(high, "unicast_src_ip 10.20.0.2"))])).toThrow(
      "a: its addresses are those of lb-2, not lb-1.",
    );
  });

  it("are guessed only if the subnet leaves no choice, with the address's holder first", () => {
    const holding = [
      machine("lb-1", "10.20.0.1"),
      machine("lb-2", "10.20.0.100", "10.20.0.2"),
      machine("far", "10.9.0.1"),
    ];
    const result = run(instance("state MASTER"), { machines: holding });
    expect(clusterOf(result).hosts["lb-2"]).toEqual({ id: 1, dedicatedIp: "10.20.0.2/24" });
    expect(result.warnings).toEqual([expect.stringContaining("the import chose lb-2 and lb-1")]);
    expect(hostsOf(run(high, { machines: three }))).toEqual(["unknown-1", "unknown-2"]);
    expect(hostsOf(run([hostFile("lb-2=a", high)], { machines: three, hosts: ["lb-3", "lb-1"] }))).toEqual([
      "lb-2",
      "lb-3",
      "lb-1",
    ]);
  });

  it("are marked where the files don't say enough, and a plan names exactly that", () => {
    const result = run([hostFile("lb-1=a", instance("state MASTER\nunicast_src_ip 10.20.0.1"))], {
      machines: null,
    });
    expect(result.fleetFile).toMatch(
      /unknown-2: \{ id: 2 \} # TODO: replace the name .* fill in its IPv4 address/,
    );
    expect(result.missing).toHaveLength(1);
    expect(errorsOf(result)).toEqual([
      "wlbs.web.hosts.unknown-2.dedicatedIp: the field dedicatedIp is missing",
    ]);
    const peer = run([hostFile("lb-1=a", instance("unicast_peer { 10.20.0.7 }"))]);
    expect(errorsOf(peer)).toEqual([expect.stringMatching(/^B-not-enrolled: .*unknown-1/)]);
  });

  it("form one cluster per pair, whose name never replaces an existing one", () => {
    const other = instance("", "10.20.0.200");
    const files = [...pairOf(high, low), hostFile("db-1=c", other), hostFile("db-2=d", other)];
    const enrolled = [...machines, machine("db-1", "10.20.0.11"), machine("db-2", "10.20.0.12")];
    const result = run(files, { machines: enrolled, takenNames: ["LB"] });
    expect(result.clusters).toEqual(["lb-2", "db"]);
    expect(result.fleetFile).toContain("--only lb-2 db");
    expect(errorsOf(result, enrolled)).toEqual([]);
  });
});

describe("VRRP", () => {
  it("gives each address of an active-active pair its own order", () => {
    const both = (first: number, second: number) =>
      instance(`priority ${first}`) + instance(`priority ${second}`, "10.20.0.101").replace("WEB", "MAIL");
    expect(clusterOf(run(pairOf(both(150, 100), both(100, 150)))).rules).toEqual({
      web: { vip: "10.20.0.100", ports: "0-65535", mode: "single", forwardLocal: true },
      mail: {
        vip: "10.20.0.101",
        ports: "0-65535",
        mode: "single",
        forwardLocal: true,
        priorities: { "lb-2": 1, "lb-1": 2 },
      },
    });
  });

  it.each([
    ["priority 150\nnopreempt", "", false],
    ["priority 150\nnopreempt\nstate MASTER", "", undefined],
    ["priority 150", "nopreempt", undefined],
    ["", "", false],
  ])("fails back like keepalived with %j and %j", (first, second, failback) => {
    expect(ruleOf(run(pairOf(instance(first), instance(second)))).failback).toBe(failback);
  });

  it.each([
    ['"pidof /usr/sbin/nginx >/dev/null 2>&1"', { process: { name: "nginx" } }],
    ["'/bin/systemctl -q is-active nginx.service'", { unit: { name: "nginx.service" } }],
    ['"</dev/tcp/127.0.0.1/443"', { tcp: { port: 443 } }],
    [
      '"curl -f http://localhost/#top"',
      { script: { command: "/usr/bin/env", args: ["curl", "-f", "http://localhost/#top"], user: "root" } },
    ],
    [
      '"[[ -f /run/down ]] && exit 1 || exit 0"',
      {
        script: {
          command: "/bin/bash",
          args: ["-c", "[[ -f /run/down ]] && exit 1 || exit 0"],
          user: "root",
        },
      },
    ],
    [
      `"/bin/x 'a: [b], #c' \\x41 true 010 '' '\\n'"`,
      { script: { command: "/bin/x", args: ["a: [b], #c", "A", "true", "010", "", "\n"], user: "root" } },
    ],
    ["/bin/x unquoted", { script: { command: "/bin/x", user: "root" } }],
  ])("converts the check %s", (script, probe) => {
    const result = run(checked(script));
    expect(ruleOf(result).probe).toEqual(
      "script" in probe ? { script: { ...probe.script, sandbox: false } } : probe,
    );
    expect(errorsOf(result)).toEqual([]);
  });

  it.each([
    ["defined too late", `${instance("track_script { check }")}vrrp_script check { script /bin/x }`],
    ["reversed", checked("/bin/x", "weight 2 reverse")],
    ["weighted in a sync group", `vrrp_sync_group WEB { group { WEB } }\n${checked("/bin/x")}`],
    ["with an escape character", checked('"/bin/x \\E[2J"')],
  ])("leaves out a check that is %s, and warns", (_, text) => {
    const result = run(text);
    expect(ruleOf(result).probe).toBeUndefined();
    expect(itemOf(result, "check")?.verdict).toBe("no-equivalent");
    expect(result.warnings).toContainEqual(expect.stringContaining("This check is left out."));
  });

  it("never gives one host's script to the other if theirs differ", () => {
    const follow = (peer: string) => instance(`notify_backup "/bin/follow ${peer}"\nnotify_master /bin/lead`);
    const result = run(pairOf(follow("10.20.0.2"), follow("10.20.0.1")));
    expect(ruleOf(result).hooks).toEqual([{ when: "serving", command: "/bin/lead", user: "root" }]);
    expect(result.warnings).toEqual([expect.stringMatching(/^a.conf:3: .* differs between the hosts/)]);
  });

  it.each([
    ["weight -60", "standby"],
    ["weight 0", undefined],
  ])("runs notify_backup after a failed check only if keepalived did: %s", (weight, hookState) => {
    const result = run(
      checked('"pidof nginx"', weight).replace("interface", "notify_backup /bin/follow\ninterface"),
    );
    expect(ruleOf(result).probe.process.hookState).toBe(hookState);
    expect(ruleOf(result).hooks).toMatchObject([{ when: "standby", waitForDrain: false }]);
    expect(errorsOf(result)).toEqual([]);
  });

  it("imports nothing if a script moves the address", () => {
    const result = run("vrrp_instance CLOUD {\nnotify_master /bin/claim-address\n}");
    expect(result).toMatchObject({
      clusters: [],
      fleetFile: "",
      warnings: [expect.stringContaining("stay with keepalived")],
    });
  });
});

describe("LVS", () => {
  const server = (head: string, addresses = ["10.20.0.1", "10.20.0.2"], inside = "") =>
    `virtual_server ${head} {\nlb_kind DR\n${addresses.map((address) => `real_server ${address} {\n${inside}\n}\n`).join("")}}\n`;

  it("keeps one serving host where each host is its own real server", () => {
    const own = (address: string) => instance() + server("10.20.0.100 3306", [address], "TCP_CHECK {\n}");
    const result = run([hostFile("a", own("10.20.0.1")), hostFile("b", own("10.20.0.2"))]);
    expect(hostsOf(result)).toEqual(["lb-1", "lb-2"]);
    expect(clusterOf(result).rules).toMatchObject({
      web: { mode: "single", probe: { tcp: { port: 3306, whenAllFail: "stop" } } },
    });
    expect(errorsOf(result)).toEqual([]);
  });

  it("keeps the hooks of directors that are real servers too", () => {
    const text = instance("notify_master /bin/lead") + server("10.20.0.100 80");
    const result = run(pairOf(text, text));
    expect(clusterOf(result).rules).toMatchObject({
      "tcp-80": { ports: 80 },
      web: { ports: ["0-79", "81-65535"], hooks: [{}] },
    });
    expect(errorsOf(result)).toEqual([]);
  });

  it("gives a host no share of a service that it does not run", () => {
    const result = run(
      `virtual_server_group mail { 10.20.0.100-101 25 }\n${server("group mail", ["10.20.0.2"])}${server("10.20.0.100 80")}`,
    );
    expect(clusterOf(result).rules).toEqual({
      mail: { ports: 25, protocol: "tcp", affinity: "none", weights: { "lb-1": 0, "lb-2": 1 } },
      "tcp-80": { vip: "10.20.0.100", ports: 80, protocol: "tcp", affinity: "none" },
    });
    expect(errorsOf(result)).toEqual([]);
  });

  it("takes one firewall mark for all ports, and asks for the ports of several", () => {
    expect(clusterOf(run(instance() + server("fwmark 1"))).rules).toEqual({
      "mark-1": { ports: "0-65535", affinity: "none" },
    });
    const result = run(instance() + server("fwmark 1") + server("fwmark 2"));
    expect(errorsOf(result)).toEqual([1, 2].map((mark) => expect.stringContaining(`mark-${mark}.ports`)));
  });
});

describe("secrets", () => {
  const secret = "hunter2x";
  it.each([
    `authentication { auth_type PASS auth_pass ${secret} }`,
    `authentication {\nauth_pas ${secret}\n${secret}\n}`,
    `auth_pass=${secret}`,
    `authentication {\nauth_pass a}huntress\n}`,
    `track_script {\nauth_pass ${secret}\n}`,
    `$PW=${secret}\nauthentication { auth_pass $PW }\nnotify "/bin/x $PW"`,
    `@other auth_pass ${secret}`,
    `notify "/bin/x --password=${secret}"`,
    `notify "/usr/bin/sudo -u db mysql -h db -P 1 -u root -p${secret} -e 'select 1'"`,
    `notify "/bin/check -u admin -p ${secret}"`,
    `notify "PGPASSWORD=${secret} psql | cat"`,
    `notify "curl -H 'Authorization: Bearer ${secret}' https://a:${secret}@example.org"`,
    `notify "curl https://chat.example.org/hooks/${secret}0123456789abcdef"`,
    `notify "/bin/check -u admin -p ${secret} || exit 1"`,
    `track_process { p }\n}\nvrrp_track_process p { process "x -u a -p ${secret}" }\n${instance("track_process { p }").replace("WEB", "TWO")}`,
    `notfy "/bin/x ${secret}"`,
  ])("stay out of the result: %j", (lines) => {
    expect(
      JSON.stringify(run(`vrrp_instance WEB {\nvirtual_ipaddress { 10.20.0.100 }\n${lines}\n}`)),
    ).not.toMatch(/hunt/);
  });

  it("become named secrets in arguments", () => {
    expect(ruleOf(run(checked(`"/usr/bin/redis-cli -a ${secret} ping"`))).probe.script.args).toEqual([
      "-a",
      "${secret:script-check}",
      "ping",
    ]);
  });
});
