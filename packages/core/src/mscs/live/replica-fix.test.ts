import { expect, it } from "vitest";
import { describeAction } from "../../fixes/fix-action.ts";
import { replicaFix } from "./replica-fix.ts";
import type { InstanceView, ResourceView } from "./view.ts";

const promote = "run: bulkhead mscs promote data:sql/db --to db-1";

it.each<[string, Partial<InstanceView>, string[]]>([
  [
    "its advice, whatever it says",
    { needs: "Lorem ipsum", advice: "recopy" },
    ["Copy the replica of db again"],
  ],
  ["no advice, whatever it quotes", { needs: `FATAL: ${promote}`, advice: "none" }, []],
  ["advice about its peer", { outage: "Lorem", advice: "confirmOff" }, ["Confirm that db-2 is off"]],
  ["advice to promote", { needs: "Lorem", advice: "promote" }, ["Promote db-1 by force"]],
])("an instance with %s gets the right buttons", (_, reported, labels) => {
  const instance = { node: "db-1", state: "online", loss: "Commits are lost.", ...reported } as InstanceView;
  const resource = { name: "db", instances: [instance, { node: "db-2", state: "online" }] } as ResourceView;
  const { repair } = replicaFix(
    instance.needs ?? "",
    { cluster: "data", group: "sql", from: [instance] },
    resource,
  );
  expect(repair?.actions.map((action) => describeAction(action).label) ?? []).toEqual(labels);
});
