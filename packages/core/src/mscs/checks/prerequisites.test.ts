/** Differences between the nodes that keep one of them from starting a group. */
import { expect, it } from "vitest";
import type { Readiness, ServiceFact } from "../readiness/facts.ts";
import { samplePair } from "../testing/sample.ts";
import { setupGaps } from "./catalog.ts";
import { gapText } from "./check.ts";
import { prerequisiteChecks } from "./prerequisites.ts";

const service: ServiceFact = {
  group: "sql",
  resource: "db",
  user: "postgres",
  uid: 104,
  gid: 110,
  version: "15",
  data: null,
};
const data = { path: "/srv/sql/data", uid: 104, version: "15" };

function found(...nodes: Partial<Readiness>[]): string[] {
  const reports = nodes.map((part, index) => ({
    node: `db-${index + 1}`,
    readiness: { lacks: [], services: [], mentions: [], ...part },
  }));
  return setupGaps({ policy: samplePair(), reports }, prerequisiteChecks).map(gapText);
}

const cases: [Partial<ServiceFact>, Partial<ServiceFact>, RegExp][] = [
  [
    { data },
    { uid: 1999 },
    /^db-2 cannot start sql: User postgres has UID 1999 on db-2, but .*data belongs to UID 104.*usermod -u 104/,
  ],
  [{ uid: 1999 }, { data }, /^db-1 cannot start sql: User postgres has UID 1999/],
  [{}, { uid: 1999 }, /^db-2 cannot start sql: .*UID 1999 on db-2 and UID 104 on db-1/],
  [{ data }, { gid: 1999 }, /^db-2 may fail to start sql: .*GID 1999/],
  [
    { data },
    { version: "16" },
    /^db-2 cannot start sql: It has PostgreSQL 16, but .*data was created by version 15/,
  ],
  [{ data, uid: 7 }, {}, /^db-1 cannot start sql: User postgres has UID 7/],
];

it.each(cases)("compares %j with %j", (first, second, sentence) => {
  expect(found({ services: [{ ...service, ...first }] }, { services: [{ ...service, ...second }] })).toEqual([
    expect.stringMatching(sentence),
  ]);
});

it("finds nothing for identical nodes, or with a released agent", () => {
  expect(found({ services: [{ ...service, data }] }, { services: [service] })).toEqual([]);
  expect(found({ services: [{ ...service, data }] })).toEqual([]);
});

it("names a path in a parameter only if one node has it and the other does not", () => {
  const mentions = (isPresent: boolean) => ({
    mentions: [{ group: "sql", resource: "db", path: "/etc/x.conf", isPresent }],
  });
  expect(found(mentions(false), mentions(false))).toEqual([]);
  expect(found(mentions(true), mentions(false))).toEqual([
    expect.stringMatching(/^db-2 may fail.*x.conf.*only on db-1/),
  ]);
});
