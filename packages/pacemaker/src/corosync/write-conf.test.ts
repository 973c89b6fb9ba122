/** corosync.conf against its golden file. */
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { expect, it } from "vitest";
import { pairPolicy } from "../testing/policy.ts";
import { corosyncConf, corosyncConfHeader, deviceSettings, listedNodes } from "./write-conf.ts";

it("matches the golden file and starts with our header", async () => {
  const text = corosyncConf(pairPolicy);
  expect(text.startsWith(corosyncConfHeader)).toBe(true);
  await expect(text).toMatchFileSnapshot("testdata/pair.corosync.conf");
});

it("enforces the minimum token timeout", () => {
  expect(corosyncConf({ ...pairPolicy, tokenMs: 300 })).toContain("token: 1000\n  consensus: 500\n");
  expect(corosyncConf({ ...pairPolicy, tokenMs: 3000 })).toContain("token: 3000\n  consensus: 750\n");
});

it("gives each node an address on each link", () => {
  const [first, second] = pairPolicy.nodes;
  const nodes: MscsPolicy["nodes"] = [
    { ...first, secondAddress: "10.78.0.11" },
    { ...second, secondAddress: "10.78.0.12" },
  ];
  const text = corosyncConf({ ...pairPolicy, nodes });
  expect(text).toContain("ring0_addr: 10.77.0.12\n    ring1_addr: 10.78.0.12\n");
  expect(listedNodes(text)).toEqual([
    { node: "db-1", nodeId: 1, addresses: ["10.77.0.11", "10.78.0.11"] },
    { node: "db-2", nodeId: 2, addresses: ["10.77.0.12", "10.78.0.12"] },
  ]);
});

it("waits for both nodes if there is no witness", () => {
  const text = corosyncConf({ ...pairPolicy, witness: null });
  expect(text).toContain("two_node: 1\n  wait_for_all: 1\n");
  expect(text).not.toContain("device {");
});

it("lets the witness prefer the node with a replicated database's data, which needs no restart of qdevice", () => {
  const groups = [{ resources: [{ type: "replicatedPostgresql" }] }] as never;
  const text = corosyncConf({ ...pairPolicy, groups });
  expect(text).toMatch(
    / {4}heuristics {\n +mode: sync\n +interval: 1000\n +exec_data: .*\/vote"\n {4}}\n {2}}/,
  );
  expect(deviceSettings(text)).toBe(deviceSettings(corosyncConf(pairPolicy)));
});

it("extracts the settings that qdevice reads", () => {
  const settings = deviceSettings(corosyncConf(pairPolicy));
  expect(settings).toContain("tls: required\n    }\n  }");
  expect(deviceSettings(corosyncConf(pairPolicy, "db-2"))).toBe(settings);
  expect(deviceSettings(corosyncConf({ ...pairPolicy, tokenMs: 5000 }))).toMatch(
    /timeout: 5000\s+sync_timeout: 15000/,
  );
  expect(deviceSettings(corosyncConf({ ...pairPolicy, witness: null }))).toBe("");
});

it("leaves an evicted node out, and then one node is enough", () => {
  const text = corosyncConf({ ...pairPolicy, witness: null }, "db-2");
  expect(text).not.toMatch(/db-2|two_node/);
});
