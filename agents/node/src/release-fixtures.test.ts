/** Today's agent opens the identity, settings and bundle that each release stored on a node. */
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { openSecrets } from "@bulkhead/protocol";
import { fixtureVersions, nodesOf, unpackNode } from "@bulkhead/testkit/release-fixtures";
import { assert, describe, expect, it, onTestFinished } from "vitest";
import { loadConfig } from "./base/config.ts";
import { loadIdentity } from "./base/identity.ts";
import { nodePaths } from "./base/paths.ts";
import { loaders } from "./modules/service-modules.ts";
import { UpdateFiles } from "./patch/update-records.ts";
import { createPolicyStore, loadNodeState } from "./policy/policy-store.ts";

const { readPolicy } = loaders(new URL("main.ts", import.meta.url).href);

describe.each(fixtureVersions())("the files of %s", (version) => {
  it.each(Object.entries(nodesOf(version)))("open on %s", async (node, stored) => {
    const root = mkdtempSync(join(tmpdir(), "bulkhead-release-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    unpackNode(stored, root);
    const paths = nodePaths(root);

    expect(loadConfig(paths.config)).toMatchObject({ value: { controllers: ["http://10.77.9.1:7700"] } });
    const identity = loadIdentity(paths.identity);
    assert(identity.ok, JSON.stringify(identity));
    expect(identity.value.node).toBe(node);

    const { applied, attempt, problem } = loadNodeState(
      createPolicyStore(paths.policy),
      identity.value.controllerKey,
    );
    expect({ attempt, problem }).toEqual({ attempt: null, problem: null });
    assert(applied !== null);
    const { policy, generation, sealedSecrets } = applied.payload;
    expect(generation).toBe(stored.generation);
    assert(policy.service !== "none");
    expect(await readPolicy(policy)).toMatchObject({ ok: true, value: { service: policy.service } });
    assert(sealedSecrets !== null);
    expect(openSecrets(sealedSecrets, identity.value.sealingKey, { node, generation })).toMatchObject({
      ok: true,
    });

    for (const file of globSync(join(paths.patches, "*.json"))) {
      const update = new UpdateFiles(paths.patches, basename(file, ".json"));
      expect(update.record.read()).toMatchObject({ kind: "good", value: { result: { failure: null } } });
      expect(update.output()).toContain("Updated.");
    }
  });
});
