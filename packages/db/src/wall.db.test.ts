/** The wall in the database: neither direct SQL nor concurrent admins can violate it. */
import assert from "node:assert/strict";
import { refusalLine } from "@bulkhead/core/fleet";
import type { Plan } from "@bulkhead/core/plan";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import type pg from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { RefusedByDatabase } from "./errors.ts";
import { refusalFromError } from "./refusals.ts";
import { applierOn } from "./testing/apply.ts";
import { startTestServer, type TestDatabase, type TestServer, untilBlocked } from "./testing/database.ts";
import { enrollAll, plan } from "./testing/fleet.ts";

// Creating a database takes a second on an idle machine, and much longer on a busy one.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 120_000 });

let server: TestServer;
let test: TestDatabase;
let sql: pg.Client;

/** A deployed fleet; see `testing/fleet.ts`. */
beforeAll(async () => {
  server = await startTestServer(async (db) => {
    await enrollAll(db);
    await applierOn(db)("p1");
  });
  test = await server.fresh();
  sql = await test.connect();
});
afterAll(async () => {
  await test.close();
  await server.stop();
});

const place = (node: string, words: string) => `insert into "NodeClaim" values ('${node}', '${words}')`;
const use = (address: string, words: string) =>
  `insert into "AddressClaim" values ('${address}', '${words}')`;
const vipOf = (cluster: string) => `the virtual IP of wlbs-cluster ${cluster}`;
const ipOf = (resource: string) => `the floating address of resource data/sql/${resource}`;

interface Spoken {
  code: string;
  constraint: string;
  /** The refusal that Bulkhead derives from the error. */
  line: string;
}

async function refused(statement: string, client = sql): Promise<Spoken> {
  const error: unknown = await client.query(statement).then(
    () => null,
    (thrown: unknown) => thrown,
  );
  if (!error) throw new Error(`the database accepted: ${statement}`);
  const refusal = refusalFromError(error);
  return { ...(error as Spoken), line: refusal ? refusalLine(refusal) : "" };
}

const service = "R1_node_has_one_service";
const oneUse = "R4_R5_R6_R7_address_has_one_use";

describe("direct SQL", () => {
  beforeEach(() => sql.query("begin"));
  afterEach(() => sql.query("rollback"));

  it.each([
    ["a WLBS host in a pair", place("web-1", "in MSCS pair data"), service, /^R1: .*node has one service/],
    ["a node of a pair in a cluster", place("db-1", "in WLBS cluster web"), service, /^R1:/],
    ["a witness in a cluster", place("witness-1", "in WLBS cluster web"), service, /^R1:/],
    ["a host in two clusters", place("web-1", "in WLBS cluster shop"), service, /^R1:/],
    [
      "a second role through an update",
      `update "NodeClaim" set "node" = 'db-1' where "node" = 'web-1'`,
      service,
      /^R1:/,
    ],
    [
      "a machine that never enrolled",
      place("web-9", "in WLBS cluster web"),
      "B_claimed_node_is_enrolled",
      /^$/,
    ],
    [
      "deleting a claimed node",
      `delete from "Node" where "name" = 'web-1'`,
      "B_claimed_node_is_enrolled",
      /^$/,
    ],
    [
      "a machine under two names",
      `update "Node" set "machineId" = 'machine-web-1' where "name" = 'db-2'`,
      "R2_one_name_per_machine",
      /^R2: /,
    ],
    [
      "an address with a network part",
      use("192.0.2.9/24", vipOf("shop")),
      "R4_R5_address_is_canonical",
      /^R4:/,
    ],
    ["IPv4 hidden in IPv6", use("::ffff:192.0.2.100", ipOf("ip2")), "R4_R5_address_is_canonical", /^R4:/],
  ])("refuses %s", async (...[, statement, constraint, line]) => {
    expect(await refused(statement)).toMatchObject({ constraint, line: expect.stringMatching(line) });
  });

  it.each([
    ["a group address on a virtual IP", use("192.0.2.100", ipOf("ip2"))],
    ["a virtual IP on a group address", use("192.0.2.50", vipOf("shop"))],
    [
      "a virtual IP on a second link",
      `update "AddressClaim" set "address" = '198.51.100.11' where "address" = '192.0.2.100'`,
    ],
    ["a group address on a dedicated IP", use("192.0.2.1", ipOf("ip2"))],
    ["a group address twice", use("192.0.2.50", ipOf("ip2"))],
    ["a dedicated IP twice", use("192.0.2.1", "the dedicated IP of wlbs-host web-9")],
    ["a virtual IP on a dedicated IP", use("192.0.2.1", vipOf("shop"))],
    ["a virtual IP of two clusters", use("2001:db8::64", vipOf("shop"))],
    ["the same in another spelling", use("2001:DB8:0::0064", vipOf("shop"))],
  ])("refuses %s", async (_, statement) => {
    expect(await refused(statement)).toMatchObject({ code: "23P01", constraint: oneUse });
  });
});

describe("a plan that has bypassed the planner", () => {
  /** Moves web-3 to a cluster of its own. */
  function withShop(vip: string, dedicatedIp = "192.0.2.33"): Plan {
    const next = plan();
    const hosts = samplePolicy(1).hosts.map((host) => ({ ...host, node: "web-3", dedicatedIp }));
    const wlbs = samplePolicy(1, { cluster: "shop", vips: [{ address: vip, prefixLength: 24 }], hosts });
    next.policies["web-3"] = { service: "wlbs", wlbs, wall: { vips: [], mscsAddresses: [] } };
    return next;
  }

  it.each([
    [
      plan("192.0.2.100"),
      /^R4: 192\.0\.2\.100 cannot be the floating address of resource data\/sql\/ip because it is already the virtual IP of wlbs-cluster web\. An MSCS address must never/,
    ],
    [withShop("192.0.2.50"), /^R4: .* the floating address .* the virtual IP of wlbs-cluster shop/],
    [withShop("198.51.100.11"), /^R4: .* the second heartbeat address of node db-1/],
    [plan("192.0.2.1"), /^R5: .* Keep the address where it is in use now/],
    [plan("192.0.2.20"), /^R5: .* the witness address/],
    [withShop("192.0.2.101", "192.0.2.1"), /^R6: .* wlbs-host web-3 .* wlbs-host web-1/],
    [withShop("192.0.2.1"), /^R6: .* the virtual IP .* the dedicated IP/],
    [withShop("2001:db8::64"), /^R7:/],
    [withShop("2001:DB8:0::0064"), /^R7:/],
  ])("is refused with its rule and both uses (%#)", async (next, line) => {
    const applying = applierOn(test.db)("p2", { parentHash: "hash-p1", plan: next });
    const error: unknown = await applying.catch((thrown: unknown) => thrown);
    assert(error instanceof RefusedByDatabase);
    expect(refusalLine(error.refusal)).toMatch(line);
  });
});

describe.each(["read committed", "repeatable read", "serializable"])(
  "two admins at once, %s",
  (isolation) => {
    it.each([
      ["one node", place("new-1", "in WLBS cluster web"), place("new-1", "in MSCS pair data"), /^R1:/],
      ["one address", use("192.0.2.60", vipOf("shop")), use("192.0.2.60", ipOf("ip2")), /^R4:/],
    ])("cannot both have %s", async (...[, one, other, line]) => {
      const own = await server.fresh();
      await enrollAll(own.db, ["new-1"]);
      const [first, second] = [await own.connect(), await own.connect()];
      for (const client of [first, second]) {
        await client.query(`begin isolation level ${isolation}`);
        // Both take their snapshot before either writes.
        await client.query('select count(*) from "AddressClaim"');
      }
      await first.query(one);
      const waiting = refused(other, second);
      await untilBlocked(own);
      await first.query("commit");
      expect((await waiting).line).toMatch(line);
      await own.close();
    });
  },
);
