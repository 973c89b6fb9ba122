/**
 * The wall on a running fleet. Two violations (R1: both services on one node; R4: an MSCS address that is a virtual IP) must each be
 * rejected by the planner, by the API, by the database, and by an agent that receives a correctly signed bundle.
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import { beforeAll, describe, expect, it } from "vitest";
import { connectAsOwner } from "../database.ts";
import { restoreLab, snapshot } from "../fleet.ts";
import { ApiError, data, inNode, mutate, query, type Refusal, tiers, until, vip } from "../system.ts";

interface PlanView {
  id: string;
  hash: string;
  report: { refusals: Refusal[]; plan: unknown };
}

interface AuditRecord {
  action: string;
  outcome: string;
  detail: Record<string, unknown>;
}

/** A violation of each rule: as an edit of the current fleet file, as a database row, and as the node that gets a bundle. */
const forbidden = [
  {
    rule: "R1",
    edit: (yaml: string) => yaml.replaceAll("db-2", "web-1"),
    objects: ["web-1", "web", "data"],
    sql: `INSERT INTO "NodeClaim" VALUES ('web-1', 'in MSCS pair data')`,
    held: /R1_node_has_one_service[^]+\(web-1, in WLBS cluster web\)/,
    node: "web-1",
  },
  {
    rule: "R4",
    edit: (yaml: string) => yaml.replace("10.77.0.50/24", `${vip}/24`),
    objects: [vip, "web"],
    sql: `INSERT INTO "AddressClaim" VALUES ('${vip}', 'the floating address of resource data/sql/second')`,
    held: /R4_R5_R6_R7_address_has_one_use[^]+, the virtual IP of wlbs-cluster web\)/,
    node: "db-1",
  },
];

/** Canonical JSON, the signed form of a bundle: sorted keys, no white space. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, entry]) => `${JSON.stringify(key)}:${canonical(entry)}`).join(",")}}`;
}

/** Signs a bundle with the controller's real key. */
function signed(payload: unknown): string {
  const key: KeyObject = createPrivateKey(readFileSync(join(data, "secrets/signing.key")));
  const der = createPublicKey(key).export({ type: "spki", format: "der" });
  const bytes = Buffer.from(canonical(payload));
  return JSON.stringify({
    payload: bytes.toString("base64"),
    signature: sign(null, bytes, key).toString("base64"),
    keyId: createHash("sha256").update(der).digest("base64url").slice(0, 22),
  });
}

/** The pair's policy with `node` as its second node and `address` as the group's address. */
function pairPolicy(node: string, address: string) {
  const restart = { action: "failover", threshold: 3, periodS: 900, delayMs: 500 };
  const ip = {
    name: "ip",
    type: "ipAddress",
    address,
    prefixLength: 24,
    interface: "eth0",
    dependsOn: [],
    possibleOwners: [],
    restart,
    pendingTimeoutS: null,
    looksAliveS: null,
    isAliveS: null,
    retryAfterS: 3600,
  };
  return {
    service: "mscs",
    mscs: {
      cluster: "data",
      engine: "made",
      nodes: [
        { node: "db-1", nodeId: 1, address: "10.77.0.11", secondAddress: null },
        { node, nodeId: 2, address: node === "db-2" ? "10.77.0.12" : "10.77.0.1", secondAddress: null },
      ],
      networks: [{ name: "service", subnet: "10.77.0.0/24", role: "both", link: 0 }],
      witness: { node: "witness-1", address: "10.77.0.20" },
      fencing: { agent: "fence_bulkhead_lab", parameters: {}, nodes: {} },
      tokenMs: 1000,
      groups: [
        {
          name: "sql",
          preferredOwners: [],
          failback: { allow: false, windowHours: null },
          failover: { threshold: 3, periodHours: 6 },
          priority: "medium",
          antiAffinity: [],
          persistentState: true,
          resources: [ip],
        },
      ],
    },
    wall: { vips: [{ address: vip, cluster: "web" }], mscsAddresses: [{ address, owner: "group sql" }] },
  };
}

async function offer(node: string, policy: unknown): Promise<string> {
  const { nodes } = await snapshot();
  const self = nodes.find(({ name }) => name === node);
  const generation = (self?.generation.applied ?? 0) + 1;
  const payload = {
    formatVersion: 1,
    node,
    machineId: self?.machineId,
    generation,
    issuedAt: Date.now(),
    policy,
    sealedSecrets: null,
  };
  await inNode(node, ["sh", "-c", "cat > /run/offered.json"], signed(payload));
  const answer = await inNode(node, ["bulkhead-agent", "apply", "/run/offered.json"]);
  expect(answer.code).not.toBe(0);
  return answer.stdout + answer.stderr;
}

/** Runs a statement as the database owner, bypassing the controller, and returns the expected error. */
async function direct(statement: string): Promise<string> {
  const client = await connectAsOwner();
  try {
    const outcome: unknown = await client.query(statement).catch((error: unknown) => error);
    if (!(outcome instanceof pg.DatabaseError)) throw new Error("The database accepted the statement.");
    return `${outcome.message}\n${outcome.detail}`;
  } finally {
    await client.end();
  }
}

describe.skipIf(!tiers.includes("back")).each(forbidden)(
  "$rule on a running fleet",
  ({ rule, edit, objects, sql, held, node }) => {
    let plan: PlanView;
    beforeAll(async () => {
      await restoreLab();
      const { yaml } = await query<{ yaml: string }>("intent.current");
      plan = await mutate<PlanView>("plans.create", { yaml: edit(yaml) });
    });

    it("is rejected by the planner, which names the objects and a fix", () => {
      expect(plan.report.plan).toBeNull();
      const refusal = plan.report.refusals.find((one) => one.rule === rule);
      expect(refusal?.objects.map(({ name }) => name)).toEqual(expect.arrayContaining(objects));
      expect(refusal?.reason).toMatch(/Q223157|KB|virtual IP/i);
      expect(refusal?.cure.length).toBeGreaterThan(20);
    });

    it("is rejected by the API if deployed anyway, and the attempt is audited", async () => {
      const attempt = await mutate("deployments.start", { planId: plan.id, hash: plan.hash }).catch(
        (error: unknown) => error,
      );
      expect(attempt).toBeInstanceOf(ApiError);
      expect((attempt as ApiError).refusals.map((one) => one.rule)).toContain(rule);
      const records = await query<AuditRecord[]>("audit.list", { limit: 20 });
      const refusedApply = records.find(
        ({ action, outcome }) => action.startsWith("deployment.") && outcome === "refused",
      );
      expect(JSON.stringify(refusedApply?.detail)).toContain(`"${rule}"`);
    });

    it("is rejected by the database", async () => {
      expect(await direct(sql)).toMatch(held);
    });

    it("is rejected by an agent that receives a correctly signed bundle", async () => {
      const policy = rule === "R1" ? pairPolicy("web-1", "10.77.0.50") : pairPolicy("db-2", vip);
      const output = await offer(node, policy);
      console.log(`${node}: ${output.trim()}`);
      expect(output).toContain(`${rule}: `);
      const running = await inNode(node, ["systemctl", "is-active", "corosync"]);
      expect(running.stdout.trim()).toBe(node === "web-1" ? "inactive" : "active");
      await until("the refusal to be in the audit log", async () => {
        const records = await query<AuditRecord[]>("audit.list", { limit: 20 });
        const found = records.find(
          ({ action, outcome }) => action === "bundle.offer" && outcome === "refused",
        );
        return String(found?.detail["message"]).includes(`${rule}: `) ? true : null;
      });
    });
  },
);
