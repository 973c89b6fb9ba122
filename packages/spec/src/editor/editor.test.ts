import type { Field, Shape } from "@bulkhead/core/fleet";
import { fleetFields } from "@bulkhead/core/plan";
import { describe, expect, it } from "vitest";
import { helpFor } from "./help.ts";
import { completionsAt, helpAt } from "./index.ts";

/** `|` marks the cursor. */
const split = (text: string): [string, number] => [text.replace("|", ""), text.indexOf("|")];
const labels = (text: string): string[] => completionsAt(...split(text)).options.map(({ label }) => label);

const web = (rules: string): string =>
  `version: 1\nwlbs:\n  web:\n    hosts: { web-1: { id: 1 }, web-2: { id: 2 } }\n    rules:\n      ${rules}\n`;
const sql = (resource: string): string =>
  `mscs:\n  data:\n    nodes: [db-1, db-2]\n    groups:\n      sql:\n        resources:\n          ip: { type: ipAddress }\n          db: ${resource}\n`;

describe("completion", () => {
  it.each([
    ["an empty file", "|", ["version", "wlbs", "mscs"]],
    ["the top level, without what is there", "version: 1\nm|\nwlbs: {}\n", ["mscs"]],
    ["a value in a flow map", web("http: { protocol: | }"), ["tcp", "udp", "both"]],
    ["a value in a block", web("http:\n        mode: si|"), ["multiple", "single", "disabled"]],
    ["a flag", web("http: { failback: t| }"), ["true", "false"]],
    [
      "the first field of a section",
      web("http:\n        probe:\n          |"),
      ["tcp", "http", "https", "script", "unit", "process", "mount"],
    ],
    ["the hosts of the cluster", web("http: { weights: { web-1: 5, | } }"), ["web-2"]],
    [
      "a keyword or an object",
      "wlbs:\n  web:\n    heartbeat: |",
      ["metal", "fast", "nlb", "virtual", "default"],
    ],
    ["the fields of that object", "wlbs:\n  web:\n    heartbeat: { | }", ["periodMs", "tolerance"]],
    ["a resource without a type", sql("{ | }"), ["type"]],
    ["the nodes of the pair", sql("{ type: postgresql, possibleOwners: [db-1, |] }"), ["db-2"]],
    ["the other resources", sql("{ type: postgresql, dependsOn: [|] }"), ["ip"]],
    ["a name that the author chooses", web("|"), []],
    ["a comment", web("http: {} # pro|"), []],
    ["a quoted string", web('http: { protocol: "a t|" }'), []],
    ["an unknown section", "other:\n  |", []],
  ])("in %s", (_, text, expected) => expect(labels(text)).toEqual(expected));

  it("offers the fields of a resource's type", () => {
    expect(labels(sql("{ type: p| }"))).toContain("postgresql");
    expect(labels(sql("{ type: postgresql, | }"))).toEqual(expect.arrayContaining(["dataDir", "dependsOn"]));
    expect(labels(sql("{ type: ipAddress, | }"))).not.toEqual(expect.arrayContaining(["isAliveS"]));
  });

  it("works between other fields, and in an unclosed map", () => {
    expect(labels(web("http:\n        ports: 80\n        pro|\n        mode: single"))).toContain("protocol");
    expect(labels(web("http: { ports: 80, pro|"))).toContain("protocol");
  });

  it.each([
    [web("http:\n        pro|"), "protocol", "protocol: "],
    [web("http:\n        pro|"), "probe", "probe:\n          "],
    [web("http: { pro| }"), "probe", "probe: "],
    [web("http: { pro|: tcp }"), "protocol", "protocol"],
  ])("inserts what follows the name (%#)", (text, name, insert) => {
    const { from, options } = completionsAt(...split(text));
    expect(from).toBe(text.indexOf("pro|"));
    expect(options.find(({ label }) => label === name)?.insert).toBe(insert);
  });
});

describe("help", () => {
  it("describes the field of a key or a value", () => {
    const help = {
      title: "Protocol",
      help: "The protocol that the rule covers.",
      details: "Values: tcp, udp, both. Default: both.",
    };
    expect(helpAt(...split(web("http: { pro|tocol: tcp }")))).toEqual(help);
    expect(helpAt(...split(web("http: { protocol: tcp| }")))).toEqual(help);
    expect(helpAt(...split(web("http: { protocol: tcp }|")))).toEqual(help);
    expect(helpAt(...split(web("http:\n  |      protocol: tcp")))).toEqual(help);
    expect(helpAt(...split(web("ht|tp: {}")))?.title).toBe("Port rules");
    expect(helpAt(...split(web("http: { unkn|own: 1 }")))).toBeNull();
  });

  it("exists for every field", () => {
    const below = ({ fields = [], item, options = [] }: Shape): Field[] => [
      ...fields,
      ...[...fields, ...(item ? [item] : []), ...options].flatMap(below),
    ];
    const all = below({ kind: "object", fields: fleetFields });
    expect(all.length).toBeGreaterThan(100);
    for (const field of all) expect(helpFor(field).help).toMatch(/\w+ \w+/);
  });
});
