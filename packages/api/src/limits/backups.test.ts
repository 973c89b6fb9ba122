import type { Intent } from "@bulkhead/core/plan";
import { expect, it } from "vitest";
import { foreignBackups } from "./backups.ts";

const intent = (backup?: object): Intent =>
  ({ wlbs: {}, mscs: { data: { groups: { sql: { backup } } } } }) as never;
const deployed = { machine: "witness-1", keepDays: 14 };

it.each([
  ["set up backups", undefined, deployed, 1],
  ["choose the machine", deployed, { machine: "spare-1" }, 1],
  ["choose the directory", deployed, { ...deployed, directory: "/srv" }, 1],
  ["choose the stanza", deployed, { ...deployed, stanza: "mail-post" }, 1],
  ["choose a bucket", deployed, { ...deployed, s3: { bucket: "other" } }, 1],
  ["change the retention", deployed, { ...deployed, keepDays: 30 }, 0],
  ["stop the backups", deployed, undefined, 0],
  ["name the stanza of their own tool", undefined, { stanza: "sql" }, 0],
])("a limited admin who wants to %s", (_, before, after, refusals) => {
  expect(foreignBackups(intent(after), intent(before), { clusters: ["data"] } as never)).toHaveLength(
    refusals,
  );
});
