/**
 * Pacemaker treats some failed probes as "stopped". crm_mon does not list them, but the resource is still
 * banned from that node.
 */

import { getOwn } from "@bulkhead/core/fleet";
import type { CrmMonFailure } from "@bulkhead/core/mscs";
import { parseXml } from "../xml.ts";

const results: Readonly<Record<string, string>> = { "2": "invalid parameter", "5": "not installed" };

/**
 * `text` is the whole CIB. Only the matching records are parsed, because this runs many times during a move.
 */
export function readFailedProbes(text: string): CrmMonFailure[] {
  const records = text.match(/<lrm_rsc_op id="[^"]*_last_0"(?:\s+[\w-]+="[^"]*")*\s*\/>/g) ?? [];
  return records
    .filter((record) => record.includes(' operation="monitor"') && / rc-code="[25]"/.test(record))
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
