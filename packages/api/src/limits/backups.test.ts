import type { Intent } from "@bulkhead/core/plan";
import { expect, it } from "vitest";
import { foreignBackups } from "./backups.ts";

const intent = (backup?: object): Intent =>
  ({ wlbs: {}, mscs: { data: { groups: { sql: { backup } } } } }) as never;
const deployed = { machine: "witness-1", keepDays: 14 };

it.each([
  { wish: "set up backups", before: undefined, after: deployed, refusals: 1 },
  { wish: "choose the machine", before: deployed, after: { machine: "spare-1" }, refusals: 1 },
  { wish: "choose the directory", before: deployed, after: { ...deployed, directory: "/srv" }, refusals: 1 },
  { wish: "choose the stanza", before: deployed, after: { ...deployed, stanza: "mail-post" }, refusals: 1 },
  { wish: "choose a bucket", before: deployed, after: { ...deployed, s3: { bucket: "other" } }, refusals: 1 },
  { wish: "change the retention", before: deployed, after: { ...deployed, keepDays: 30 }, refusals: 0 },
  { wish: "stop the backups", before: deployed, after: undefined, refusals: 0 },
  { wish: "name the stanza of their own tool", before: undefined, after: { stanza: "sql" }, refusals: 0 },
])("a limited admin who wants to $wish", ({ before, after, refusals }) => {
  expect(foreignBackups(intent(after), intent(before), { clusters: ["data"] } as never)).toHaveLength(
    refusals,
  );
});
