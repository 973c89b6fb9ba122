/** Today's agent opens what each release stored on a pair's nodes and on its witness. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MscsPolicy, stockModel } from "@bulkhead/core/mscs";
import { inspectCib, modelDigest, modelFor, parseXml } from "@bulkhead/pacemaker";
import { type BundleEnvelope, readPublicKey, verifyOfferedBundle } from "@bulkhead/protocol";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import {
  fixtureVersions,
  nodesOf,
  type StoredNode,
  storedJson,
  unpackNode,
} from "@bulkhead/testkit/release-fixtures";
import { afterAll, assert, describe, expect, it } from "vitest";
import { clusterPaths } from "./files.ts";
import { checkPolicy } from "./inspector/checked-policy.ts";
import { createOperationStore } from "./operations/operation-store.ts";
import { readPolicy } from "./read-policy.ts";
import { createHistoryStore } from "./tracker/history-store.ts";
import { openTermStore } from "./witness/term-store.ts";

const work = mkdtempSync(join(tmpdir(), "bulkhead-release-"));
afterAll(() => rmSync(work, { recursive: true }));

/** Returns the module's state directory. */
function unpack(stored: StoredNode, service: string): string {
  const root = mkdtempSync(join(work, "node-"));
  unpackNode(stored, root);
  return join(root, "var/lib/bulkhead", service);
}

/** The bundle's policy, with the values that the node has looked up for it, such as PostgreSQL's programs. */
async function policyOf(stored: StoredNode, stateDir: string): Promise<MscsPolicy> {
  const { controllerKey } = storedJson<{ controllerKey: string }>(stored, "identity.json");
  const key = readPublicKey(controllerKey, "ed25519");
  assert(key.ok);
  const bundle = verifyOfferedBundle(
    storedJson<{ applied: BundleEnvelope }>(stored, "policy.json").applied,
    key.value,
  );
  assert(bundle.ok);
  const offered = bundle.value.payload.policy;
  const mscs = await checkPolicy(parsePolicy(offered), {
    recordFile: join(stateDir, "checked-policy"),
    log: silentLogger,
    check: (_, before) => Promise.resolve(before ?? expect.fail("The checked policy is lost.")),
  });
  return parsePolicy({ ...offered, mscs });
}

function parsePolicy(offered: unknown): MscsPolicy {
  const policy = readPolicy(offered);
  assert(policy.ok && policy.value.service === "mscs");
  return policy.value.mscs;
}

/** Reads the records and state files with the resource agent's functions, and then the term on the disk, as after a reboot. */
const readReplication = `
  HA_RSCTMP=$root/run/resource-agents instance=sql.db PATH=$root:$PATH
  for part in memory term stored-term record; do . ./$part.sh; done
  term_file=$root$term_file
  read_records
  echo "$peer_role $peer_term $term $term_state"
  set -- $published
  standing=$1 token=$2
  rm -r "$state" && mkdir "$state" && load_stored_term
  echo "$term $term_state"`;

describe.each(fixtureVersions())("the files of %s", (version) => {
  const nodes = nodesOf(version);

  describe.each(["db-1", "db-2"] as const)("on %s", (node) => {
    const stored = nodes[node];
    const stateDir = unpack(stored, "mscs");

    it("have a CIB that matches the policy, without drift", async () => {
      const policy = await policyOf(stored, stateDir);
      assert(stored.cib !== undefined);
      const live = parseXml(stored.cib, "cib");
      expect(inspectCib(live, modelFor(live, policy))).toMatchObject({
        isSamePolicy: true,
        drift: [],
        foreign: [],
      });
      // Otherwise the restarted agent would take its policy for a new one.
      expect(readFileSync(join(stateDir, "policy-in-force"), "utf8")).toBe(modelDigest(stockModel(policy)));
    });

    it("have the failover history", () => {
      const { records } = createHistoryStore({
        node,
        stateDir,
        clock: systemClock,
        log: silentLogger,
      }).load();
      const written = storedJson<{ records: { id: string; steps: { at: number }[] }[] }>(
        stored,
        "mscs/failovers.json",
      );
      expect(written.records).not.toEqual([]);
      expect(records).toMatchObject(written.records);
    });
  });

  it("have the operation of a move", async () => {
    const stores = [nodes["db-1"], nodes["db-2"]].map((stored) =>
      createOperationStore({ stateDir: unpack(stored, "mscs"), onChange: () => {} }),
    );
    const operations = (await Promise.all(stores.map((store) => store.load()))).flat();
    expect(operations).toMatchObject([{ order: { verb: "move", to: "db-2" }, state: "done" }]);
  });

  const [term] = nodes["db-1"].files["/run/resource-agents/bulkhead-sql.db.d/term"]?.split(" ") ?? [];
  if (term !== undefined)
    it("have the witness's term that the primary agreed", () => {
      const answer = openTermStore(clusterPaths(unpack(nodes["witness-1"], "witness")).terms, systemClock);
      expect(answer("data", { verb: "read", resource: "sql.db", term, node: "db-1" })).toBe(`open ${term}`);
    });

  const { records } = nodes["db-1"];
  if (records !== undefined)
    it.each([
      { me: "db-1", peer: "db-2", peerRole: "standby" },
      { me: "db-2", peer: "db-1", peerRole: "primary" },
    ] as const)("have the replication records and the term of $me", ({ me, peer, peerRole }) => {
      const root = mkdtempSync(join(work, "node-"));
      unpackNode(nodes[me], root);
      writeFileSync(join(root, "attrd_updater"), `#!/bin/sh\ncat <<'END'\n${records}END\n`, { mode: 0o755 });
      const output = execFileSync("sh", ["-c", readReplication], {
        cwd: join(import.meta.dirname, "../ocf/replicated"),
        env: { ...process.env, root, me, peer },
        encoding: "utf8",
      });
      expect(output).toBe(`${peerRole} ${term} ${term} agreed\n${term} stored\n`);
    });
});
