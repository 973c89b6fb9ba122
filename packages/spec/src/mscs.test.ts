/** Pairs in the fleet file: defaults, every resource type, and one message for each mistake. */
import { writeFields } from "@bulkhead/core/fleet";
import { exampleSettings, resourceType } from "@bulkhead/core/mscs";
import { describe, expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

/** An example of each resource type, as written in a file. */
const resources = Object.fromEntries(
  exampleSettings.map((settings) => {
    const { fields } = resourceType(settings.type);
    const written = Object.entries(writeFields(fields, settings));
    const entries = written.flatMap(([name, value]) =>
      value === undefined ? [] : [`${name}: ${JSON.stringify(value)}`],
    );
    return [settings.type, entries.join(", ")];
  }),
);

const file = (pair: string) => `version: 1\nmscs:\n  data:\n    nodes: [db-1, db-2]\n${pair}`;
const withResource = (text: string) => file(`    groups: { g: { resources: { r: { ${text} } } } }\n`);

function pairOf(text: string) {
  const result = parseFleet(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const { data } = result.intent.mscs;
  if (data === undefined) throw new Error("no pair");
  return data;
}
const messages = (text: string) => {
  const result = parseFleet(text);
  return result.problems.map(({ message, cure }) => `${message}. ${cure}`);
};

/** Matches a single error with this text in its message or its fix. */
const errorWith = (words: string) => [expect.stringContaining(words)];

describe("a pair", () => {
  it("does not require a witness, fencing or networks", () => {
    expect(pairOf(file("    groups: {}\n"))).toEqual({
      nodes: ["db-1", "db-2"],
      engine: "made",
      networks: {},
      witness: null,
      fencing: null,
      tokenMs: 5000,
      groups: {},
    });
  });

  it.each([
    ["metal", 3000],
    ["virtual", 5000],
    ["liveMigration", 10_000],
  ])("with timing: %s is the same as with tokenMs: %i", (preset, tokenMs) => {
    const withLine = (line: string) => pairOf(file(`    ${line}\n    groups: {}\n`));
    expect(withLine(`timing: ${preset}`)).toStrictEqual(withLine(`tokenMs: ${tokenMs}`));
    // An exported file spells out the default.
    expect(withLine(`timing: ${preset}\n    tokenMs: 1000`).tokenMs).toBe(tokenMs);
  });

  it("has networks in canonical form, and parameters as strings", () => {
    const { networks, fencing } = pairOf(
      file(`    networks: { a: { subnet: "FD77:0::/64" }, b: { subnet: 10.1.0.0/16, role: internal } }
    fencing: { agent: fence_ipmilan, parameters: { lanplus: true }, nodes: { db-1: { ip: 10.0.0.1, port: 7 } } }
    groups: {}\n`),
    );
    expect(networks).toEqual({
      a: { subnet: "fd77::/64", role: "both" },
      b: { subnet: "10.1.0.0/16", role: "internal" },
    });
    expect(fencing?.parameters).toEqual({ lanplus: "true" });
    expect(fencing?.nodes).toEqual({ "db-1": { ip: "10.0.0.1", port: "7" } });
  });

  it.each([
    [
      "    networks: { a: { subnet: 10.1.0.7/16 } }",
      "Expected the network address, for example 10.77.0.0/24",
    ],
    ["    timing: virtual\n    tokenMs: 2000", "is 2000, but timing: virtual means 5000"],
    ["    timing: metal\n    engine: adopted", "has no effect on an adopted pair"],
    ["    timing: vm", "liveMigration"],
    ["    tokenMs: 900", "a token timeout below 1000 ms makes healthy nodes fence each other under load"],
    [
      "    fencing: { agent: reboot }",
      "Expected the name of a fence agent in /usr/sbin, for example fence_ipmilan",
    ],
    [
      "    groups: { g: { failback: { allow: true, windowHours: [2] }, resources: {} } }",
      "expected a start hour and an end hour from 0 to 23, for example [2, 4]",
    ],
  ])("%j is refused", (line, message) => {
    const rest = line.includes("groups") ? "" : "    groups: {}\n";
    expect(messages(file(`${line}\n${rest}`))).toEqual(errorWith(message));
  });
});

describe("a resource", () => {
  it("can have any type, with the MSCS defaults", () => {
    for (const [type, fields] of Object.entries(resources)) {
      const [resource] = pairOf(withResource(`type: ${type}, ${fields}`)).groups["g"]?.resources ?? [];
      expect(resource, type).toMatchObject({
        type,
        name: "r",
        dependsOn: [],
        possibleOwners: [],
        restart: { action: "failover", threshold: 3, periodS: 900, delayMs: 500 },
        pendingTimeoutS: null,
        looksAliveS: null,
        isAliveS: null,
        retryAfterS: 3600,
      });
    }
  });

  it("is written without its default values", () => {
    const text = withResource(
      `type: genericScript, ${resources["genericScript"]}, user: root, looksAliveS: 3`,
    );
    const written = formatFleet({ wlbs: {}, mscs: { data: pairOf(text) } });
    expect(written).toContain("looksAliveS: 3");
    expect(written).not.toMatch(/user|isAliveS|retryAfterS|priority|engine|witness|delayMs/);
  });

  it.each([
    ["rabbitmq", "", 5672],
    ["mosquitto", "", 1883],
    ["mosquitto", ", port: 8883", 8883],
  ])("of the broker %s%s listens on port %i", (broker, more, port) => {
    const text = withResource(`type: messageQueue, dataDir: /srv/mq, broker: ${broker}${more}`);
    expect(pairOf(text).groups["g"]?.resources[0]).toMatchObject({ port });
  });

  it("is not retried before its restart period is over", () => {
    const text = withResource(`type: timeService, restart: { periodS: 7200 }`);
    expect(pairOf(text).groups["g"]?.resources[0]?.retryAfterS).toBe(7200);
  });

  it("is never retried with retryAfterS: never", () => {
    const text = withResource(`type: timeService, retryAfterS: never`);
    expect(pairOf(text).groups["g"]?.resources[0]?.retryAfterS).toBeNull();
  });

  it.each([
    [
      "type: timeService, isAliveS: 60",
      "isAliveS is not supported: a resource of type timeService has no thorough check, only looksAlive",
    ],
    [
      "type: dhcp",
      "Set type to one of ipAddress, networkName, filesystem, drbd, nfsShare, smbShare, printSpooler, genericService, genericApplication, genericScript, timeService, ocf, postgresql, replicatedPostgresql, messageQueue",
    ],
    ["type: ocf, agent: nginx", "Expected ocf:provider:type, for example ocf:heartbeat:nginx"],
    ["type: networkName, hostName: a_b, ip: ip", "Write a host name, for example www.example.com"],
    [
      "type: timeService, retryAfterS: soon",
      "Expected a whole number of seconds from 1 to 10000000, or never",
    ],
    ["type: timeService, colour: red", "unknown field colour"],
    ["type: filesystem, device: /dev/sdb1", "the field mount is missing"],
  ])("%s is refused", (text, message) => {
    expect(messages(withResource(text))).toEqual(errorWith(message));
  });

  it("reports the limit and a fix for a number that is out of range", () => {
    const result = parseFleet(withResource("type: timeService, restart: { threshold: 1001 }"));
    expect(result.problems).toMatchObject([
      { path: "mscs.data.groups.g.resources.r.restart.threshold", cure: "Write at most 1000." },
    ]);
  });
});

describe("fencing", () => {
  const withFencing = (text: string) => file(`    fencing: { ${text} }\n    groups: {}\n`);

  it("keeps a fallback's parameters as typed, and survives an export", () => {
    const fallback = "{ agent: fence_apc, nodes: { db-1: { plug: 1.10 } } }";
    const text = withFencing(`agent: fence_ipmilan, fallbacks: [${fallback}], watchdog: true`);
    expect(pairOf(text).fencing?.fallbacks?.[0]?.nodes).toEqual({ "db-1": { plug: "1.10" } });
    for (const pair of [text, withFencing("watchdog: true")].map(pairOf))
      expect(pairOf(formatFleet({ wlbs: {}, mscs: { data: pair } }))).toEqual(pair);
  });

  it.each([
    ["", "agent is missing"],
    ["watchdog: false", "agent is missing"],
    ["watchdog: true, parameters: { ip: 192.0.2.1 }", "agent is missing"],
    ["watchdog: true, fallbacks: [{ agent: fence_apc }]", "agent is missing"],
    ["agent: fence_apc, watchdogDevice: /dev/watchdog1", "without watchdog: true"],
    ["watchdog: true, watchdogDevice: /dev/null", "Expected /dev/watchdog"],
  ])("refuses { %s }", (text, words) => {
    expect(messages(withFencing(text))).toEqual(errorWith(words));
  });
});

describe("resources on both nodes, and gateways", () => {
  it.each([
    ["type: genericService, unit: a, runs: replicated", "genericService cannot be promoted"],
    ["type: ipAddress, address: 10.77.0.5/24, runs: both", "ipAddress runs on one node at a time"],
    ["type: genericService, unit: a, runs: both, primaries: 2", "cannot have two primaries"],
  ])("explains %s", (text, words) => {
    expect(messages(withResource(text))).toEqual(errorWith(words));
  });

  it("takes only addresses as gateways, and omits an empty list", () => {
    const withGateways = (list: string) =>
      file(`    groups: { g: { gateways: [${list}], resources: {} } }\n`);
    expect(pairOf(withGateways("10.77.0.1, fd77::1")).groups["g"]?.gateways).toEqual([
      "10.77.0.1",
      "fd77::1",
    ]);
    expect(pairOf(withGateways("")).groups["g"]).not.toHaveProperty("gateways");
    for (const wrong of ["10.77.0.1/24", "router", '"10.77.0.1 -f"'])
      expect(messages(withGateways(wrong))).toEqual(errorWith("Expected an IP address"));
  });
});

describe("the probe of a resource", () => {
  const redis = (probe: string) => withResource(`type: genericService, unit: redis, probe: { ${probe} }`);
  const probeOf = (text: string) => pairOf(text).groups.g?.resources[0]?.probe;

  it.each([String.raw`"PING\r\n"`, String.raw`'PING\r\n'`, String.raw`PING\r\n`])(
    "sends a line for %s, also after an export",
    (send) => {
      const text = redis(`tcp: { port: 6379, send: ${send}, expect: +PONG }`);
      expect(probeOf(text)).toMatchObject({
        fall: 10,
        check: { kind: "tcp", port: 6379, send: "PING\r\n", expect: "+PONG" },
      });
      const parsed = parseFleet(text);
      expect(parsed.ok && probeOf(formatFleet(parsed.intent))).toEqual(probeOf(text));
    },
  );

  it("uses the resource's port", () => {
    expect(
      probeOf(withResource("type: replicatedPostgresql, port: 5433, probe: { tcp: {} }"))?.check,
    ).toEqual({ kind: "tcp", port: 5433 });
  });

  it.each([
    [redis("tcp: {}"), "port"],
    [redis("tcp: { port: 1, send: PING }"), "expects none"],
    [withResource("type: ipAddress, address: 10.0.0.1/24, probe: { tcp: { port: 1 } }"), "is not a server"],
  ])("names a mistake (%#)", (text, message) => expect(String(messages(text))).toContain(message));
});
