/** Reads the results of probes that crm_mon does not list. */

import { getOwn } from "@bulkhead/core/fleet";
import type { CrmMonFailure } from "@bulkhead/core/mscs";
import { parseXml } from "../xml.ts";

const results: Readonly<Record<string, string>> = { "2": "invalid parameter", "5": "not installed" };

/** Pacemaker treats these as "stopped", but the resource is still banned from that node. */
export const readFailedProbes = (text: string): CrmMonFailure[] => readProbes(text, / rc-code="[25]"/);

/** The probes that Pacemaker takes as proof that a resource is not running. */
export const readStoppedProbes = (text: string): CrmMonFailure[] => readProbes(text, / rc-code="[257]"/);

/** `text` is the whole CIB. Only the matching records are parsed, because this runs many times during a move. */
function readProbes(text: string, result: RegExp): CrmMonFailure[] {
  const records = text.match(/<lrm_rsc_op id="[^"]*_last_0"(?:\s+[\w-]+="[^"]*")*\s*\/>/g) ?? [];
  return records
    .filter((record) => record.includes(' operation="monitor"') && result.test(record))
    .map((record) => {
      const { id = "", on_node: node = "", ...others } = parseXml(record, "lrm_rsc_op").attributes;
      return {
        node,
        resource: id.replace(/_last_0$/, ""),
        task: "monitor",
        result: getOwn(results, others["rc-code"] ?? "") ?? "",
        reason: others["exit-reason"] ?? "",
        at: Number(others["last-rc-change"] ?? 0) * 1000,
      };
    });
}
