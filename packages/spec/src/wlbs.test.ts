import { readFileSync } from "node:fs";
import { heartbeatPresets } from "@bulkhead/core/wlbs";
import { describe, expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const full = `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24, "fd77::100/64"]
    mode: unicast
    clusterMac: 02-BF-0A-4D-00-64
    internetName: www.example.com
    heartbeat: { periodMs: 50, tolerance: 10 }
    partition: majority
    filterIcmp: true
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24, initialState: suspended, retainSuspended: false }
    rules:
      http: { ports: 80, protocol: tcp, affinity: none, probe: { http: { path: /healthz } } }
      https:
        vip: "FD77:0::100"
        ports: 443
        protocol: tcp
        affinityTimeoutMin: 20
        weights: { web-2: 80 }
        probe: { tcp: { periodMs: 500, rise: 1, fall: 3, whenAllFail: stop } }
      dns: { ports: 53, protocol: udp, probe: { tcp: { port: 53 } } }
      app:
        ports: 9000-9001
        probe: { http: { path: /, port: 9100, host: app.example.com, status: 204, contains: ok, timeoutMs: 50 } }
      admin: { ports: 8080-8090, mode: single, priorities: { web-1: 2, web-2: 1 }, probe: { script: { command: /bin/check, args: [--quick] } } }
      proxy: { ports: 3128, probes: [{ unit: { name: squid } }, { process: { name: squid } }, { script: { command: /bin/check, user: root } }] }
      smtp: { ports: 587, hooks: [{ command: /bin/notify, keepalivedArgs: true }, { when: serving, command: /bin/up, args: [a], group: adm }] }
      closed: { ports: 1-79, mode: disabled }
`;

function intentOf(text: string) {
  const result = parseFleet(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.intent.wlbs.web ?? expect.fail("web");
}

describe("a WLBS cluster", () => {
  it("is parsed with every parameter in canonical form", () => {
    const web = intentOf(full);
    expect(web).toMatchObject({
      vips: ["10.77.0.100/24", "fd77::100/64"],
      clusterMac: "02:bf:0a:4d:00:64",
      internetName: "www.example.com",
      heartbeat: { periodMs: 50, tolerance: 10 },
      partition: "majority",
      filterIcmp: true,
    });
    expect(web.hosts["web-2"]).toMatchObject({ initialState: "suspended", retainSuspended: false });
    expect(web.rules.https).toMatchObject({
      vip: "fd77::100",
      affinityTimeoutMin: 20,
      weights: { "web-2": 80 },
    });
    expect(web.rules.admin).toMatchObject({ mode: "single", priorities: { "web-1": 2, "web-2": 1 } });
  });

  it("has probes with their defaults, which use the rule's first port", () => {
    const { http, https, app, admin } = intentOf(full).rules;
    expect(http?.probe).toEqual({
      check: {
        kind: "http",
        port: 80,
        path: "/healthz",
        host: null,
        statusMin: 200,
        statusMax: 399,
        bodyContains: null,
      },
      periodMs: 1000,
      timeoutMs: 1000,
      rise: 2,
      fall: 2,
      whenAllFail: "serve",
    });
    expect(https?.probe).toMatchObject({
      check: { kind: "tcp", port: 443 },
      timeoutMs: 500,
      whenAllFail: "stop",
    });
    expect(app?.probe?.check).toMatchObject({
      port: 9100,
      statusMin: 204,
      statusMax: 204,
      bodyContains: "ok",
    });
    expect(admin?.probe?.check).toEqual({ kind: "script", command: "/bin/check", args: ["--quick"] });
  });

  it("can turn off failback for a single-mode rule", () => {
    const text = full.replace("mode: single,", "mode: single, failback: false,");
    expect(intentOf(full).rules.admin).not.toHaveProperty("failback");
    expect(intentOf(text).rules.admin).toMatchObject({ failback: false });
    const first = parseFleet(text);
    expect(first.ok && parseFleet(formatFleet(first.intent))).toEqual(first);
  });

  it("reloads a rule's server on a drain only if the rule names a service", () => {
    const withFields = (fields: string) => full.replace("mode: single,", `mode: single, ${fields},`);
    expect(intentOf(withFields("reloadOnDrain: false")).rules.admin).not.toHaveProperty("reloadOnDrain");
    expect(intentOf(withFields("reloadOnDrain: true, unit: nginx")).rules.admin?.reloadOnDrain).toBe(true);
    for (const fields of ["reloadOnDrain: true", "reloadOnDrain: true, unit: app.socket"])
      expect(() => intentOf(withFields(fields))).toThrow("reloadOnDrain needs a systemd service to reload");
  });

  it("has HTTPS probes that default to the name in host and accept any certificate", () => {
    const tlsOf = (probe: string) => {
      const text = full.replace("http: { path: /healthz }", `https: { path: /, ${probe} }`);
      const first = parseFleet(text);
      if (!first.ok) throw new Error(JSON.stringify(first.problems));
      expect(parseFleet(formatFleet(first.intent)), probe).toEqual(first);
      return intentOf(text).rules.http?.probe?.check;
    };
    expect(tlsOf("port: 8443")).toMatchObject({ port: 8443, tls: { serverName: null, authority: "any" } });
    expect(tlsOf("host: shop.example.com:8443, authority: system")).toMatchObject({
      tls: { serverName: "shop.example.com", authority: "system" },
    });
    expect(tlsOf("host: a.example, serverName: b.example, authority: /etc/ssl/ca.pem")).toMatchObject({
      tls: { serverName: "b.example", authority: { file: "/etc/ssl/ca.pem" } },
    });
  });

  it("gets NLB's default rule if rules is omitted (KB 203597), and no rule if it is empty", () => {
    const bare = full.slice(0, full.indexOf("    rules:"));
    const rule = { startPort: 0, endPort: 65_535, protocol: "both", mode: "multiple", affinity: "single" };
    expect(intentOf(bare).rules).toMatchObject({ default: rule });
    expect(intentOf(`${bare}    rules: {}\n`).rules).toEqual({});
  });

  it("survives a round trip, also without rules and with defaults", () => {
    const bare = full.slice(0, full.indexOf("    rules:"));
    const short = full.replace(/ {4}(clusterMac|internetName|heartbeat|partition|filterIcmp):.*\n/g, "");
    for (const text of [full, bare, short]) {
      const first = parseFleet(text);
      if (!first.ok) throw new Error(JSON.stringify(first.problems));
      expect(parseFleet(formatFleet(first.intent))).toEqual(first);
    }
  });

  it("is written without its default values", () => {
    const first = parseFleet(full.replace(/ {4}(clusterMac|partition|filterIcmp):.*\n/g, ""));
    const text = first.ok ? formatFleet(first.intent) : "";
    expect(text).toContain("mode: unicast");
    for (const word of ["clusterMac", "partition", "filterIcmp", "null"]) expect(text).not.toContain(word);
  });

  it("from an earlier plan, which lacks newer fields, is written with their defaults", () => {
    const { vips, mode, heartbeat, hosts } = intentOf(full.replace("clusterMac: 02-BF-0A-4D-00-64", ""));
    const formerRule = { startPort: 80, endPort: 80, protocol: "tcp", mode: "multiple", affinity: "none" };
    const formerHost = (node: string) => {
      const { retainSuspended: _retain, ...rest } = hosts[node] ?? expect.fail(node);
      return { ...rest, initialState: "started" };
    };
    const former = {
      vips,
      mode,
      heartbeat,
      hosts: { "web-1": formerHost("web-1") },
      rules: { http: formerRule },
    };
    const again = intentOf(formatFleet({ wlbs: { web: former as never }, mscs: {} }));
    expect(again).toMatchObject({ ...former, clusterMac: null, partition: "serve", filterIcmp: false });
    expect(again.rules.http).toMatchObject({ vip: null, weights: null, probe: null, affinityTimeoutMin: 0 });
    expect(again.hosts["web-1"]?.retainSuspended).toBe(true);
  });

  it("has heartbeat presets for detection in 0.5 s, in 0.3 s, as in NLB, and in 2 s", () => {
    const detectMs = Object.values(heartbeatPresets).map(({ periodMs, tolerance }) => periodMs * tolerance);
    expect([...new Set(detectMs)]).toEqual([500, 300, 5000, 2000]);
    expect(intentOf(full.replace(/ *heartbeat: .*\n/, "")).heartbeat).toEqual(heartbeatPresets.virtual);
    expect(intentOf(full.replace(/heartbeat: .*/, "heartbeat: default")).heartbeat).toEqual(
      heartbeatPresets.metal,
    );
  });
});

/** Each row is `[text to replace, replacement, field, message, fix]`. */
const mistakes: [string, string, string, RegExp, RegExp][] = [
  ['[10.77.0.100/24, "fd77::100/64"]', "[]", "vips", /virtual IP/, /at least 1/],
  ["id: 2", "id: 33", "hosts.web-2.id", /33|32/, /at most 32/],
  ["mode: unicast", "mode: anycast", "mode", /unicast/, /one of: unicast, multicast, igmp, direct/],
  ["02-BF-0A-4D-00-64", "02-BF-0A", "clusterMac", /six bytes/, /./],
  ["www.example.com", "www_example", "internetName", /host name/, /./],
  ["periodMs: 50,", "periodMs: 49,", "heartbeat.periodMs", /50/, /at least 50/],
  ["{ periodMs: 50, tolerance: 10 }", "slow", "heartbeat", /50 to 10000/, /./],
  ["initialState: suspended", "initialState: paused", "hosts.web-2.initialState", /suspended/, /suspended/],
  ["ports: 8080-8090", "ports: 8090-8080", "rules.admin.ports", /not a port or port range/, /8080-8090/],
  ["ports: 443", "ports: 65536", "rules.https.ports", /not a port or port range/, /0 to 65535/],
  ["ports: 443", "ports: true", "rules.https.ports", /one port or a range/, /./],
  ["FD77:0::100", "everywhere", "rules.https.vip", /not an IP address/, /virtual IPs/],
  [
    "affinityTimeoutMin: 20",
    "affinityTimeoutMin: 241",
    "rules.https.affinityTimeoutMin",
    /240/,
    /at most 240/,
  ],
  ["web-2: 80", "web-2: 101", "rules.https.weights.web-2", /100/, /at most 100/],
  ["web-1: 2,", "web-1: 0,", "rules.admin.priorities.web-1", /1/, /at least 1/],
  ["path: /healthz", "path: healthz", "rules.http.probe.http.path", /path of the request/, /./],
  [
    "status: 204",
    "status: 204-199",
    "rules.app.probe.http.status",
    /not an HTTP status code or range/,
    /200-399/,
  ],
  ["timeoutMs: 50 ", "timeoutMs: 60001 ", "rules.app.probe.http.timeoutMs", /60,?000/, /./],
  ["command: /bin/check", "command: check", "rules.admin.probe.script.command", /absolute path/, /./],
  ["tcp: { port: 53 }", "tcp: {}", "rules.dns.probe", /only UDP/, /TCP port/],
  ["{ tcp: { port: 53 } }", "{}", "rules.dns.probe", /exactly one kind/, /tcp: \{\}/],
  [
    "http: { path: /healthz }",
    "https: { path: /, authority: ca.pem }",
    "rules.http.probe.https.authority",
    /any/,
    /./,
  ],
  [
    "http: { path: /healthz }",
    "https: { path: /, authority: system }",
    "rules.http.probe.https.serverName",
    /server name is required/,
    /Set serverName/,
  ],
  [
    "tcp: { port: 53 }",
    "tcp: { port: 53 }, http: { path: / }",
    "rules.dns.probe",
    /exactly one kind/,
    /tcp: \{\}/,
  ],
  ["rise: 1", "rise: 0", "rules.https.probe.tcp.rise", /1/, /at least 1/],
];

const rows = mistakes.map((mistake) => ({ mistake, title: `${mistake[1]} is a mistake in ${mistake[2]}` }));

it.each(rows)("$title", ({ mistake: [from, to, field, message, cure] }) => {
  const text = full.replace(from, to);
  const result = parseFleet(text);
  const [problem] = result.problems;
  expect(problem?.path).toBe(`wlbs.web.${field}`);
  expect(`${problem?.message}; ${problem?.cure}`).toMatch(message);
  expect(problem?.cure).toMatch(cure);
  const original = full.split("\n");
  const changed = text.split("\n").findIndex((line, index) => line !== original[index]);
  expect(problem?.line).toBe(changed + 1);
});

it("rejects a probe without a port if its rule starts at port 0", () => {
  const result = parseFleet(full.replace("ports: 443", "ports: 0-443"));
  const [problem] = result.problems;
  expect(problem).toMatchObject({ line: 22, path: "wlbs.web.rules.https.probe" });
  const overTls = full
    .replace("ports: 80,", "ports: 0-80,")
    .replace("http: { path: /healthz }", "https: { path: / }");
  expect(parseFleet(overTls)).toMatchObject({ problems: [{ path: "wlbs.web.rules.http.probe" }] });
  expect(problem?.message).toContain("port 0");
  expect(problem?.cure).toContain("Set the probe's port");
});

it.each([
  ["docs/reference/fleet-file.md", "direct"],
  ["apps/lab/fleet.yaml", "multicast"],
])("%s contains a valid fleet file", (file, mode) => {
  const text = readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8");
  const yaml = /```yaml\n([\s\S]*?)```/.exec(text)?.[1] ?? text;
  expect(parseFleet(yaml)).toMatchObject({ ok: true, intent: { wlbs: { web: { mode } } } });
});

it.each([
  ["probe: { tcp: {} }, probes: [{ tcp: {} }]", "cannot have both probe and probes"],
  ["probe: [{ tcp: {} }, { unit: { name: a } }]", "probes"],
  ["probe: { tcp: {}, unit: { name: a } }", "list them under probes"],
  ["probes: []", "at least one probe"],
  ["probes: [{ tcp: {} }, { unit: { name: a, whenAllFail: stop } }]", "the same whenAllFail"],
  ["protocol: udp, probes: [{ unit: { name: a } }, { tcp: {} }]", "covers only UDP"],
  ["probe: { process: { name: /usr/sbin/nginx } }", "without its path"],
  ["probe: { unit: { name: --all } }", "the name of a unit"],
  ["hooks: [{ command: notify.sh }]", "absolute"],
  ["hooks: [{ command: /bin/notify --master }]", "args: [--master]"],
  ["hooks: [{ command: /bin/notify, when: master }]", "serving"],
  ["hooks: [{ command: /bin/notify, user: root root }]", "the name of a user"],
])("a rule with %s is refused", (fields, hint) => {
  const result = parseFleet(full.replace("mode: disabled", fields));
  expect(result.problems.map(({ message, cure }) => `${message} ${cure}`)).toEqual([
    expect.stringContaining(hint),
  ]);
});
