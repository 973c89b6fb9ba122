import { mapValues } from "@bulkhead/core/fleet";
import type { Intent } from "@bulkhead/core/plan";
import { heartbeatPresets } from "@bulkhead/core/wlbs";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { parseFleet, withEarlierDefaults, withoutEarlierDefaults } from "./index.ts";

const file = `# our fleet
version: 1
wlbs:
  web:
    # the shop
    vips: [10.77.0.100/24]
    hosts:
      web-1: { id: 1, dedicatedIp: 10.77.0.1/24 }
mscs:
  data:
    nodes: [db-1, db-2]
    networks:
      heartbeat: { subnet: 10.78.0.0/24 }
    groups: {}
  mail:
    nodes: [db-3, db-4]
    groups: {}
`;

function intentOf(text: string): Intent {
  const parsed = parseFleet(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.intent;
}

const today = intentOf(file);
const stored: Intent = {
  wlbs: mapValues(today.wlbs, (cluster) => ({ ...cluster, heartbeat: heartbeatPresets.metal })),
  mscs: mapValues(today.mscs, (pair) => ({ ...pair, tokenMs: 1000 })),
};

it.each([
  ["block style", file],
  ["Windows line endings", file.replaceAll("\n", "\r\n")],
  ["carriage returns", file.replaceAll("\n", "\r")],
  ["one stated token", file.replace("  mail:\n", "$&    tokenMs: 1000\n")],
  ["a stated heartbeat", file.replace("    hosts:\n", "    heartbeat: default\n$&")],
  [
    "merge keys",
    file.replace("  data:", "$& &pair").replace("  mail:\n", "$&    <<: *pair\n    networks: {}\n"),
  ],
])("adds only lines to a stored file with %s", (_, text) => {
  const stated = withEarlierDefaults(text, stored);
  expect(intentOf(stated)).toEqual(stored);
  expect(withoutEarlierDefaults(stated)).toBe(text);
  expect(withEarlierDefaults(stated, stored)).toBe(stated);
});

it.each([
  ["JSON", JSON.stringify(parse(file), null, 2)],
  ["flow style", stringify(parse(file), { collectionStyle: "flow" })],
  ["an anchor on a key", file.replace("    vips:", "    &key vips:")],
])("keeps the meaning of a stored file with %s", (_, text) => {
  expect(intentOf(withEarlierDefaults(text, stored))).toEqual(stored);
});

it("leaves a file of this version alone", () => {
  expect(withEarlierDefaults(file, today)).toBe(file);
});
