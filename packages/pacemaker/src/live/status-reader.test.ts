/** What the real crm_mon shows while Pacemaker rewrites a node's resource history, and what the live view makes of it. */

import { drainProgress } from "@bulkhead/core/mscs";
import { type Execute, execute, missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { withCib } from "../testing/cib-file.ts";
import { withNodesUp } from "../testing/simulate.ts";
import { createLiveReader } from "./read-live-state.ts";

const hasTools = (await missingPrograms(["crm_mon"])).length === 0;

const agent = 'id="db" class="ocf" provider="pacemaker" type="Stateful"';
const kinds = {
  group: `<group id="sql"><primitive ${agent}/></group>`,
  clone: `<clone id="sql"><primitive ${agent}/></clone>`,
};
const key = "1:1:0:44e924b3-f6ee-4b97-834e-51229a61dea1";

/** The last operation on db-1, or its erased history. */
type History = "start" | "stop" | "monitor" | "erased";

function cibWith(resources: string, history: History): string {
  const cib = withNodesUp(
    `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"><configuration>
    <crm_config/><nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`,
    ["db-1", "db-2"],
  );
  if (history === "erased") return cib;
  const entry = `<lrm_rsc_op id="db_last_0" operation_key="db_${history}_0" operation="${history}" interval="0"
    crm_feature_set="3.16.1" transition-key="${key}" transition-magic="0:0;${key}" on_node="db-1"
    call-id="1" rc-code="${history === "monitor" ? 7 : 0}" op-status="0" last-rc-change="1700000000"/>`;
  return cib.replace(
    "<lrm_resources/>",
    `<lrm_resources><lrm_resource ${agent}>${entry}</lrm_resource></lrm_resources>`,
  );
}

describe.skipIf(!hasTools).each(Object.entries(kinds))("the drain of a %s", (_, resources) => {
  /** Each call of crm_mon sees the next history, and then the last one again. */
  function pairWith(...histories: History[]) {
    let calls = 0;
    const run: Execute = (program, args) => {
      const at = Math.min(program === "crm_mon" ? calls++ : Math.max(0, calls - 1), histories.length - 1);
      return withCib(cibWith(resources, histories[at] ?? "erased"), (file) =>
        execute("env", [`CIB_file=${file}`, program, ...args]),
      );
    };
    const { read } = createLiveReader({ cluster: "data", run });
    return { read, calls: () => calls, progress: async () => drainProgress(await read(), "db-1").state };
  }

  it("is not done while an election has erased the history, but as soon as the resource has stopped", async () => {
    const { progress, calls } = pairWith("start", "erased", "erased", "start", "stop");
    expect([await progress(), await progress(), await progress()]).toEqual(["waiting", "waiting", "done"]);
    expect(calls()).toBe(5);
  });

  it("is never done while the history stays empty, which delays only one reading", async () => {
    const { read, progress, calls } = pairWith("start", "erased");
    expect([await progress(), await progress()]).toEqual(["waiting", "waiting"]);
    const before = calls();
    expect((await read()).groups).toMatchObject([{ state: "unknown" }]);
    expect(calls()).toBe(before + 1);
  });

  it("is done once a probe has found the resource stopped", async () => {
    const { progress } = pairWith("start", "erased", "monitor");
    expect([await progress(), await progress()]).toEqual(["waiting", "done"]);
  });
});
