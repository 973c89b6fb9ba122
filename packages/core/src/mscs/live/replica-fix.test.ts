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
  ["a released agent's command", { needs: `If its data is lost, ${promote}` }, ["Promote db-1 by force"]],
  ["a released agent's quotation", { needs: `It failed: ${promote}. Free up space.` }, []],
  ["a released agent's command for another node", { needs: `If it is lost, ${promote}0` }, []],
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
