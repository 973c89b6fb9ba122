/** Parses real output from firewalld 1.3, ufw 0.36 and nft 1.0.6. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import {
  adviceLines,
  blockedPorts,
  commandsFor,
  type Firewall,
  readFirewalld,
  readRuleset,
  readUfw,
  servicesIn,
} from "./index.ts";

/** The protocol and first port of each blocked range, or null if there is no firewall. */
function closed(firewall: Firewall | null): string[] | null {
  if (!firewall) return null;
  const found = (["wlbs", "mscs", "witness"] as const).flatMap((tier) => blockedPorts(firewall, tier));
  return found.map(({ protocol, first }) => (protocol === "igmp" ? protocol : `${protocol} ${first}`));
}
const all = ["udp 2504", "igmp", "udp 5405", "tcp 5403"];

describe("firewalld", () => {
  const zones = readFileSync(new URL("testdata/firewalld-zones.txt", import.meta.url), "utf8");
  const place = { zones, defaultZone: "public\n", interface: "eth0" };
  const read = (text: string, services: string[] = []): Firewall =>
    readFirewalld({ ...place, zones: text, services });
  /** The sample output with one zone field replaced. */
  const withField = (zone: string, field: string, value: string): string =>
    zones.replace(new RegExp(`^${zone}\\n(?: .*\\n)*`, "m"), (block) =>
      block.replace(new RegExp(`^ {2}${field}:.*`, "m"), `  ${field}: ${value}`),
    );

  test("a default install blocks everything, and the commands open the ports without a reload", () => {
    expect(servicesIn(place)).toEqual(["dhcpv6-client", "ssh"]);
    const firewall = read(zones, ["ssh\n  ports: 22/tcp\n  protocols: \n"]);
    expect(closed(firewall)).toEqual(all);
    expect(adviceLines(firewall, ["wlbs"])).toEqual([
      "This machine's firewall, firewalld (zone public), blocks ports that Bulkhead needs. Run as root:",
      "For a front-tier host, open UDP 2504-2505 and IGMP:",
      "  firewall-cmd --zone=public --add-port=2504-2505/udp",
      "  firewall-cmd --zone=public --add-protocol=igmp",
      "  firewall-cmd --permanent --zone=public --add-port=2504-2505/udp",
      "  firewall-cmd --permanent --zone=public --add-protocol=igmp",
    ]);
  });

  test.each([
    ["ports", "2504-2505/udp 5403/tcp", ["igmp", "udp 5405"]],
    ["ports", "2504/udp 5405/udp 5406/udp", ["udp 2504", "igmp", "tcp 5403"]],
    ["protocols", "igmp", ["udp 2504", "udp 5405", "tcp 5403"]],
    ["target", "ACCEPT", []],
    [
      "rich rules",
      '\n\trule family="ipv4" source address="10.9.0.0/24" port port="2504-2505" protocol="udp" accept',
      ["igmp", "udp 5405", "tcp 5403"],
    ],
    ["rich rules", '\n\trule family="ipv4" source address="10.9.0.0/24" accept', []],
    ["rich rules", '\n\trule family="ipv4" source address="10.9.0.0/24" service name="ssh" accept', all],
  ])("%s: %s", (field, value, rest) => {
    expect(closed(read(withField("public", field, value)))).toEqual(rest);
  });

  test("a service opens its ports", () => {
    const service = "high-availability\n  ports: 2224/tcp 5403/tcp 5404/udp 5405-5412/udp\n  protocols: \n";
    expect(closed(read(zones, [service]))).toEqual(["udp 2504", "igmp"]);
  });

  test("uses the zone of the interface", () => {
    const firewall = read(withField("internal", "interfaces", "eth0"));
    expect(firewall.name).toBe("firewalld (zone internal)");
    expect(closed(read(withField("trusted", "interfaces", "eth0")))).toEqual([]);
    // A permissive zone on another interface does not affect this one.
    expect(closed(read(withField("trusted", "interfaces", "docker0")))).toEqual(all);
  });
});

describe("ufw", () => {
  const status = (...rules: string[]): string =>
    [
      "Status: active",
      "Logging: on (low)",
      "Default: deny (incoming), allow (outgoing), disabled (routed)",
      "New profiles: skip",
      "",
      "To                         Action      From",
      "--                         ------      ----",
      ...rules,
      "",
    ].join("\n");

  test("once enabled it blocks everything, and each port range gets a command", () => {
    const firewall = readUfw(status());
    expect(closed(firewall)).toEqual(all);
    expect(firewall && adviceLines(firewall, ["wlbs", "mscs", "witness"])).toEqual([
      "This machine's firewall, ufw, blocks ports that Bulkhead needs. As root, run the commands for this machine's role.",
      "For a front-tier host, open UDP 2504-2505 and IGMP:",
      "  ufw allow 2504:2505/udp",
      "  ufw allow proto igmp from any",
      "For a pair node, open UDP 5405-5406:",
      "  ufw allow 5405:5406/udp",
      "For a witness, open TCP 5403:",
      "  ufw allow 5403/tcp",
    ]);
  });

  test.each([
    ["2504:2505/udp              ALLOW IN    Anywhere                  ", ["igmp", "udp 5405", "tcp 5403"]],
    [
      "Anywhere/igmp              ALLOW IN    Anywhere/igmp             ",
      ["udp 2504", "udp 5405", "tcp 5403"],
    ],
    ["5403                       ALLOW IN    10.9.0.0/24", ["udp 2504", "igmp", "udp 5405"]],
    [
      "5405,5406/udp (Corosync)   ALLOW IN    Anywhere                   # the pair",
      ["udp 2504", "igmp", "tcp 5403"],
    ],
    ["Anywhere on eth1           ALLOW IN    Anywhere", []],
    ["5403/tcp (v6)              DENY IN     Anywhere (v6)", all],
    ["22/tcp                     LIMIT IN    Anywhere", all],
  ])("%s", (rule, rest) => {
    expect(closed(readUfw(status(rule)))).toEqual(rest);
  });

  test("the first matching rule decides, and an inactive firewall blocks nothing", () => {
    const rules = [
      "2505/udp                   DENY IN     Anywhere",
      "Anywhere                   ALLOW IN    10.9.0.0/24",
    ];
    expect(closed(readUfw(status(...rules)))).toEqual(["udp 2504"]);
    expect(readUfw("Status: inactive\n")).toBeNull();
  });
});

describe("nftables", () => {
  const readNftables = (ruleset: string, file: { path: string; text: string } | null) =>
    readRuleset({ nft: { ruleset, sets: [] }, nftablesFile: file ? { ...file, included: [] } : undefined });
  const match = (left: unknown, right: unknown, op = "==") => ({ match: { op, left, right } });
  const port = (protocol: string) => ({ payload: { protocol, field: "dport" } });
  const state = { ct: { key: "state" } };
  const accept = { accept: null };
  const ruleset = (
    rules: unknown[][],
    { policy = "drop", chain = "input", table = "filter", family = "inet" } = {},
  ) => {
    const place = { family, table };
    const rule = (name: string) => (expr: unknown[]) => ({ rule: { ...place, chain: name, expr } });
    return JSON.stringify({
      nftables: [
        { metainfo: { version: "1.0.6" } },
        { table: { family, name: table } },
        { chain: { ...place, name: chain, type: "filter", hook: "input", prio: 0, policy } },
        { chain: { ...place, name: "world" } },
        ...rules.map(rule(chain)),
        ...[[match(port("tcp"), 5403), accept], [{ reject: null }]].map(rule("world")),
      ],
    });
  };
  /** The rules that a typical ruleset starts with. */
  const usual = [
    [match({ meta: { key: "iif" } }, "lo"), accept],
    [match(state, ["established", "related"], "in"), accept],
    [match(state, "invalid", "in"), { drop: null }],
    [match({ payload: { protocol: "icmpv6", field: "type" } }, { set: ["nd-router-advert"] }), accept],
    [match(port("tcp"), { set: [22, 80] }), accept],
  ];
  const read = (rules: unknown[][], configuration: { path: string; text: string } | null = null) =>
    readNftables(ruleset([...usual, ...rules]), configuration);

  test("a front host's own input chain is not a firewall", () => {
    expect(readNftables(ruleset([], { policy: "accept", table: "bulkhead", family: "ip" }), null)).toBeNull();
  });

  test("a drop policy blocks everything, and the commands update both the kernel and the file", () => {
    const configuration = { path: "/etc/nftables.conf", text: "flush ruleset\n\ntable inet filter {\n" };
    const firewall = read([], configuration);
    expect(closed(firewall)).toEqual(all);
    expect(commandsFor(firewall!, [{ protocol: "udp", first: 2504, last: 2505 }])).toEqual([
      "nft insert rule inet filter input udp dport 2504-2505 accept",
      "printf '%s\\n' '' 'insert rule inet filter input udp dport 2504-2505 accept' >>/etc/nftables.conf",
    ]);
    const elsewhere = read([], { ...configuration, text: "table inet other {\n" });
    expect(commandsFor(elsewhere!, [{ protocol: "igmp", first: 0, last: 0 }])).toEqual([
      "nft insert rule inet filter input ip protocol igmp accept",
      expect.stringMatching(/^# /),
    ]);
  });

  test.each<[string, unknown[][], string[]]>([
    ["a port", [[match(port("tcp"), 5403), accept]], ["udp 2504", "igmp", "udp 5405"]],
    ["a range", [[match(port("udp"), { range: [2000, 3000] }), accept]], ["igmp", "udp 5405", "tcp 5403"]],
    [
      "only for some addresses",
      [
        [
          match({ payload: { protocol: "ip", field: "saddr" } }, { prefix: { addr: "10.9.0.0", len: 24 } }),
          accept,
        ],
      ],
      [],
    ],
    ["a named set whose elements are unknown", [[match(port("udp"), "@open"), accept]], ["igmp", "tcp 5403"]],
    [
      "protocols",
      [[match({ meta: { key: "l4proto" } }, { set: ["icmp", "igmp"] }), accept]],
      ["udp 2504", "udp 5405", "tcp 5403"],
    ],
    [
      "a chain per interface",
      [
        [
          {
            vmap: {
              key: { meta: { key: "iifname" } },
              data: {
                set: [
                  ["lo", accept],
                  ["eth0", { jump: { target: "world" } }],
                ],
              },
            },
          },
        ],
      ],
      ["udp 2504", "igmp", "udp 5405"],
    ],
    [
      "a protocol's number",
      [[match({ meta: { key: "l4proto" } }, 2), accept]],
      ["udp 2504", "udp 5405", "tcp 5403"],
    ],
    ["a reject rule first", [[{ reject: null }], [accept]], all],
    ["a negated match", [[match(port("udp"), 2505, "!="), accept]], ["udp 2504", "igmp", "tcp 5403"]],
  ])("evaluates %s", (_, rules, rest) => {
    expect(closed(read(rules))).toEqual(rest);
  });

  test("blocks nothing without a filter, and ignores rules that another program manages", () => {
    expect(closed(readNftables(ruleset([], { policy: "accept" }), null))).toEqual([]);
    expect(readNftables('{"nftables": []}', null)).toBeNull();
    expect(readNftables(ruleset([], { table: "firewalld" }), null)).toBeNull();
    const iptables = readNftables(ruleset([], { family: "ip", chain: "INPUT" }), null);
    expect(commandsFor(iptables!, [{ protocol: "udp", first: 2504, last: 2505 }])[0]).toBe(
      "iptables -I INPUT -p udp --dport 2504:2505 -j ACCEPT",
    );
  });
});
