/** Lets a lab test, which cannot import the compiler, turn a pair's CIB back to revision 0. */
import { createHash } from "node:crypto";
import { type MscsPolicy, stockModel } from "@bulkhead/core/mscs";

/** The digest with which agent 0.2 would mark the policy in a node's `mscs/checked-policy`, whose first line is a checksum. */
export function stockDigest(policyFile: string): string {
  const policy = JSON.parse(policyFile.slice(policyFile.indexOf("\n"))) as MscsPolicy;
  return createHash("sha256")
    .update(JSON.stringify(stockModel(policy)))
    .digest("hex")
    .slice(0, 16);
}
