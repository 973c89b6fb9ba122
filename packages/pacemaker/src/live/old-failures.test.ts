/** What the real crm_mon makes of a failure that was recovered from, but never cleared. */

import { toClusterView } from "@bulkhead/core/mscs";
import { execute, missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { withCib } from "../testing/cib-file.ts";
import { withNodesUp } from "../testing/simulate.ts";
import { readCrmMon } from "./crm-mon.ts";

const hasTools = (await missingPrograms(["crm_mon"])).length === 0;

const agent = 'id="db" class="ocf" provider="pacemaker" type="Stateful"';
const cloned = (promotable: boolean) =>
  `<clone id="all"><meta_attributes id="meta"><nvpair id="roles" name="promotable" value="${promotable}"/></meta_attributes><primitive ${agent}/></clone>`;
const kinds = {
  plain: `<group id="all"><primitive ${agent}/></group>`,
  cloned: cloned(false),
  replicated: cloned(true),
};

const unfinished = 193;

/** `call` is also its time in seconds. */
function entry(id: string, { task, rc, call }: { task: string; rc: number; call: number }) {
  const interval = task === "monitor" ? 1000 : 0;
  const status = rc === unfinished ? -1 : 0;
  const key = `1:${call}:0:44e924b3-f6ee-4b97-834e-51229a61dea1`;
  return `<lrm_rsc_op id="db_${id}" operation_key="db_${task}_${interval}" operation="${task}" interval="${interval}"
    crm_feature_set="3.16.1" transition-key="${key}" transition-magic="${status}:${rc};${key}" on_node="db-1"
    call-id="${rc === unfinished ? -1 : call}" rc-code="${rc}" op-status="${status}" last-rc-change="${1_700_000_000 + call}"/>`;
}

async function stateWith(kind: keyof typeof kinds, entries: string[]) {
  const cib = withNodesUp(
    `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"><configuration>
    <crm_config/><nodes/><resources>${kinds[kind]}</resources><constraints/></configuration><status/></cib>`,
    ["db-1", "db-2"],
  ).replace(
    "<lrm_resources/>",
    `<lrm_resources><lrm_resource ${agent}>${entries.join("")}</lrm_resource></lrm_resources>`,
  );
  const { stdout } = await withCib(cib, (file) =>
    execute("env", [`CIB_file=${file}`, "crm_mon", "--output-as=xml", "--inactive"]),
  );
  const view = toClusterView(readCrmMon(stdout), { cluster: "data", witnessVotes: null, cibEpoch: null });
  const resource = view.groups[0]?.resources[0];
  return (resource?.instances?.[0] ?? resource)?.state;
}

describe.skipIf(!hasTools).each(["monitor", "start"])("after a failed %s", (task) => {
  const failure = entry("last_failure_0", { task, rc: 1, call: 20 });

  it.each([
    ["plain", "start"],
    ["plain", "stop"],
    ["cloned", "start"],
    ["cloned", "stop"],
    ["replicated", "start"],
    ["replicated", "stop"],
    ["replicated", "promote"],
    ["replicated", "demote"],
  ] as const)("a %s resource is pending during a later %s, but not its recovery", async (kind, later) => {
    const begun = (call: number) => entry("last_0", { task: later, rc: unfinished, call });
    expect(await stateWith(kind, [failure, begun(40)])).toBe("pending");
    expect(await stateWith(kind, [failure, begun(21)])).toBe("failed");
  });

  it.each(["plain", "cloned", "replicated"] as const)("a %s resource is failed until then", async (kind) => {
    const started = (call: number) => entry("last_0", { task: "start", rc: 0, call });
    expect(await stateWith(kind, [started(10), failure])).toBe("failed");
    expect(await stateWith(kind, [failure, started(30)])).toBe("online");
  });
});
