/** An adopted pair whose Pacemaker node names differ from the enrolled ones. */
import type { Execute } from "@bulkhead/runtime/machine";
import { expect, it } from "vitest";
import { createPacemakerRunner } from "../runner.ts";
import { pairPolicy } from "../testing/policy.ts";
import { withFleetNames } from "./node-names.ts";

const names = { "db-1": "db-1.example.com", "db-2": "DB-2" };
const cib = `<cib admin_epoch="0" epoch="5" num_updates="9"><configuration><crm_config/>
<nodes><node id="1" uname="${names["db-1"]}"/><node id="2" uname="${names["db-2"]}"/></nodes>
<resources><primitive id="db-2" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes id="a"><nvpair id="a1" name="host" value="DB-2"/></instance_attributes></primitive></resources>
<constraints><rsc_location id="l" rsc="db-2" node="DB-2" score="50"/><rsc_location id="r" rsc="db-2"><rule id="u" score="1"><expression id="e" attribute="#uname" operation="eq" value="DB-2"/></rule></rsc_location></constraints>
</configuration><status/></cib>`;

function bench(engine: "made" | "adopted") {
  const calls: { line: string; stdin: string }[] = [];
  const run: Execute = (command, args, options) => {
    const line = [command, ...args].join(" ");
    calls.push({ line, stdin: options?.stdin ?? "" });
    const nodes = /<nodes>.*<\/nodes>/.exec(cib)?.[0] ?? "";
    const answers: Record<string, string> = {
      "crm_node --name": `${names["db-1"]}\n`,
      "cibadmin --query --scope nodes": nodes,
      "cibadmin --query": cib,
    };
    return Promise.resolve({ code: 0, stdout: answers[line] ?? "", stderr: "" });
  };
  const membership = () => ({ node: "db-1", policy: { ...pairPolicy, engine } });
  return { calls, run: withFleetNames(run, membership) };
}

it("translates node names, but not values that only look like one", async () => {
  const { run } = bench("adopted");
  const { stdout } = await run("cibadmin", ["--query"]);
  expect(stdout).toContain('<node id="1" uname="db-1"/><node id="2" uname="db-2"/>');
  expect(stdout).toContain('rsc="db-2" node="db-2"');
  expect(stdout).toContain('attribute="#uname" operation="eq" value="db-2"');
  expect(stdout).toContain('name="host" value="DB-2"');
});

it("writes Pacemaker's names back, so that unchanged parts stay the same", async () => {
  const { run, calls } = bench("adopted");
  const runner = createPacemakerRunner({ cluster: "data", run });
  await runner.actions.drain("db-2");
  const written = calls.find(({ line }) => line.startsWith("cibadmin --replace"))?.stdin ?? "";
  expect(written).toContain('uname="DB-2"');
  expect(written).toContain('<primitive id="db-2"');
  expect(written).toContain('rsc="db-2" node="DB-2"');
  expect(written).toContain('operation="eq" value="DB-2"');
  expect(written).toMatch(/name="standby" value="on"/);
  await runner.actions.clearOn("db-2", "db-2");
  expect(calls.at(-1)?.line).toBe("crm_resource --cleanup --resource db-2 --node DB-2 --force");
});

it("does not query names in a pair that Bulkhead set up", async () => {
  const { run, calls } = bench("made");
  expect((await run("cibadmin", ["--query"])).stdout).toBe(cib);
  expect(calls).toHaveLength(1);
});
