/** Fleet files as people type and paste them. Unambiguous variants are accepted, and the rest are rejected with a position and a fix. */
import { describe, expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const sample = `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    mode: multicast
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, dedicatedIp: 10.77.0.2/24 }
    rules:
      http: { ports: 80, protocol: tcp, affinityTimeoutMin: 20, probe: { http: { path: /healthz, contains: ok } } }
mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1
    fencing: { agent: fence_apc, nodes: { db-1: { plug: 1.1 }, db-2: { plug: 1.10 } } }
    groups:
      sql:
        failback: { allow: false }
        resources:
          disk: { type: filesystem, device: /dev/sdb1, mount: /srv/sql, options: noatime }
`;

/** The sample with one replacement, which must change it. */
function changed(from: string | RegExp, to: string): string {
  const text = sample.replace(from, to);
  expect(text).not.toBe(sample);
  return text;
}

function intentOf(text: string) {
  const result = parseFleet(text);
  return result.ok ? result.intent : result.problems;
}

it.each(["1.1", "1.10", "00", "0022", "12345678901234567890", "1e3", "0x1F", "yes", "~", "1_000", ".5"])(
  "%s is preserved as typed wherever a string is expected",
  (typed) => {
    const plug = typed === "~" ? '"~"' : typed;
    const text = changed("contains: ok", `contains: ${plug}`).replace("plug: 1.10", `plug: ${plug}`);
    expect(intentOf(text)).toMatchObject({
      wlbs: { web: { rules: { http: { probe: { check: { bodyContains: typed } } } } } },
      mscs: { data: { fencing: { nodes: { "db-1": { plug: "1.1" }, "db-2": { plug: typed } } } } },
    });
  },
);

describe("unambiguous input is accepted:", () => {
  it("a quoted number in a field that also takes a keyword", () => {
    const disk = "type: filesystem";
    expect(intentOf(changed(disk, `${disk}, retryAfterS: "7200"`))).toEqual(
      intentOf(changed(disk, `${disk}, retryAfterS: 7200`)),
    );
  });

  it.each([true, false])("a quoted %s in a field that also takes settings", (flag) => {
    const rule = "ports: 80";
    expect(intentOf(changed(rule, `${rule}, pgbouncer: "${flag}"`))).toEqual(
      intentOf(changed(rule, `${rule}, pgbouncer: ${flag}`)),
    );
  });

  it.each([
    ["[10.77.0.100/24]", "10.77.0.100/24"],
    ["id: 1", 'id: "1"'],
    ["allow: false", 'allow: "false"'],
    ["version: 1", 'version: "1"'],
    ["protocol: tcp", "protocol: TCP"],
    ["type: filesystem", "type: Filesystem"],
    ["mode: multicast", "mode:"],
    ["failback: { allow: false }", "failback:"],
  ])("%s as %s", (from, to) => {
    expect(intentOf(changed(from, to))).toEqual(intentOf(sample));
  });

  it("all kinds of line endings", () => {
    for (const end of ["\r\n", "\r"])
      expect(intentOf(sample.replaceAll("\n", end))).toEqual(intentOf(sample));
  });

  it("typographic quotes in free text", () => {
    const read = intentOf(changed("contains: ok", "contains: \u201cok\u201d"));
    expect(read).toMatchObject({
      wlbs: { web: { rules: { http: { probe: { check: { bodyContains: "\u201cok\u201d" } } } } } },
    });
  });

  it.each([
    ["mode: multicast", "mode:", "wlbs.web.mode"],
    ["mode: multicast", "mode: #direct", "wlbs.web.mode"],
    ["protocol: tcp", "protocol: ~", "wlbs.web.rules.http.protocol"],
  ])("an emptied field, with a warning: %s becomes %s", (from, to, name) => {
    expect(parseFleet(changed(from, to))).toMatchObject({
      ok: true,
      warnings: [{ rule: "B-empty", objects: [{ name: "web" }, { name }] }],
    });
  });

  it("an empty section", () => {
    const web = sample.slice(0, sample.indexOf("mscs:"));
    expect(intentOf(`${web}mscs:\n`)).toEqual(intentOf(web));
    expect(intentOf(changed("http: { path: /healthz, contains: ok }", "tcp"))).toMatchObject({
      wlbs: { web: { rules: { http: { probe: { check: { kind: "tcp", port: 80 } } } } } },
    });
  });
});

/** Each row is `[text, replacement, line, message, fix]`. */
const refused: [string | RegExp, string, number, RegExp, string | RegExp][] = [
  [
    "mode: multicast",
    "mode: \u201cmulticast\u201d",
    5,
    /typographic/,
    'Write "multicast" with straight quotes.',
  ],
  ["path: /healthz", 'path: "/healthz\u201d', 10, /typographic/, 'Write "/healthz" with straight quotes.'],
  ["    mode:", "\u00a0\u00a0\u00a0\u00a0mode:", 5, /no-break space/, /retype it/],
  ["mode: m", "mode:\u00a0m", 5, /no-break space/, /retype it/],
  ["version", "```yaml\nversion", 1, /code fence \(```\)/, /Remove the lines/],
  ["    mode:", "\tmode:", 5, /with a tab/, "Replace each tab with two spaces."],
  ["noatime", "noatime,nodev,ro", 20, /comma ends the value of options/, /options: "noatime,nodev,ro"/],
  ["plug: 1.1 ", "plug: 1,2 ", 15, /comma ends the value of plug/, 'Write plug: "1,2" in quotes.'],
  ["allow: false", "allow: yes", 18, /true or false, not yes/, "Write true."],
  ["mount: /srv/sql", 'mount: ""', 20, /mount cannot be empty/, /absolute path/],
  ["Min: 20", "Min: 5m", 10, /number of minutes, not 5m/, "Write 5."],
  ["Min: 20", "Min: 1h", 10, /number of minutes, not 1h/, "Write 60."],
  ["witness: witness-1", "witness: [w]", 14, /takes one value, not a list/, "Write witness: w."],
  ["[db-1, db-2]", "db-1, db-2", 13, /nodes takes a list/, "Write [db-1, db-2]."],
  [/hosts:\n.*\n.*/, "hosts:\n      - web-1", 7, /a map of fields, not a list/, /Remove the dashes/],
  [/rules:\n.*/, "rules:", 9, /rules is empty/, /rules: \{\} for no rules/],
  ["protocol: tcp", "weights: { web-1: 6, web-2 }", 10, /web-2 has no value/, /Add a value for web-2/],
  ["id: 1", "id:1", 7, /space is missing after the colon/, "Write id: 1."],
  ["mode: multicast", "mode:multicast", 5, /space is missing after the colon/, "Write mode: multicast."],
  ["dedicatedIp", "dedicated_ip", 7, /unknown field dedicated_ip/, "Write dedicatedIp."],
  ["mode: multicast", "mode: anycast", 5, /one of unicast.*not anycast/, /one of: unicast/],
  ["[db-1, db-2]", "[db-1, db-2", 14, /a \[ before this point is not closed/, /Add \]/],
  ["fence_apc", '"fence_apc', 15, /a quote on this line is not closed/, /closing quote/],
  ["10.77.0.100/24", "{{ vip }}", 4, /placeholders/, /Replace the placeholder with its value/],
  ["mscs:", "---\nmscs:", 11, /second YAML document/, /Remove the --- line/],
  [
    "http: { path: /healthz, contains: ok }",
    "script: { command: /usr/bin/check --port 80 }",
    10,
    /include the program's arguments/,
    "Write command: /usr/bin/check, args: [--port, 80]. If the whole string is the program's path, add args: [].",
  ],
];

const rows = refused.map((row) => ({ row, title: JSON.stringify(row[1]) }));

it.each(rows)("$title is rejected with a readable message", ({ row: [from, to, line, message, cure] }) => {
  const result = parseFleet(changed(from, to));
  expect(result.problems).toEqual([
    expect.objectContaining({
      line,
      message: expect.stringMatching(message),
      cure: typeof cure === "string" ? cure : expect.stringMatching(cure),
    }),
  ]);
});

it("quotes that are part of a string survive a round trip", () => {
  const first = parseFleet(changed("contains: ok", 'contains: "\u201cok\u201d"'));
  if (!first.ok) throw new Error(JSON.stringify(first.problems));
  expect(parseFleet(formatFleet(first.intent))).toEqual(first);
});

it("a path may contain a space", () => {
  const script = "script: { command: /opt/my checks/web }";
  expect(parseFleet(changed("http: { path: /healthz, contains: ok }", script)).ok).toBe(true);
});

it.each(["[]", "[-w, 3]"])("with args: %s, the whole command is the program's path", (args) => {
  const script = `script: { command: /srv/check -a.sh, args: ${args} }`;
  const first = parseFleet(changed("http: { path: /healthz, contains: ok }", script));
  if (!first.ok) throw new Error(JSON.stringify(first.problems));
  expect(first.intent.wlbs["web"]?.rules["http"]?.probe?.check).toMatchObject({
    command: "/srv/check -a.sh",
  });
  expect(parseFleet(formatFleet(first.intent))).toEqual(first);
});

it.each([
  ["vrrp_instance FRONT {\n  interface eth0\n}", "this is a Keepalived configuration, not a fleet file"],
  ["hello", "this is not a fleet file"],
  ["wlbs: {}", "the field version is missing"],
  ["# nothing yet\n", "the file is empty"],
  [`version: ${"[".repeat(33)}`, "brackets are nested more than 32 levels deep"],
  [`version: [${"&a 1, ".repeat(1001)}]`, /more than 1000 anchors/],
  [`version: 1\nwlbs:\n${Array.from({ length: 1001 }, (_, i) => `  w${i}:\n`).join("")}`, /more than 1000/],
  [`version: 1\n#${" ".repeat(1_000_000)}`, "the file is larger than 1 MB"],
])("a file that is too large or is not a fleet file gets a single error (%#)", (text, message) => {
  const result = parseFleet(text);
  expect(result.problems).toEqual([
    expect.objectContaining({
      message: typeof message === "string" ? message : expect.stringMatching(message),
    }),
  ]);
});
