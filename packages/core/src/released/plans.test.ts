import { expect, it } from "vitest";
import { clusterOfRemoval } from "./plans.ts";

it.each([
  "WLBS cluster pair is not in this file: web-1 stops serving 10.0.0.1",
  "pair pair is not in this file: its group sql stops on db-1 and db-2",
  "host cluster leaves WLBS cluster pair: its connections are closed",
  "virtual IP 10.0.0.1 leaves WLBS cluster pair: it becomes unreachable",
  "port rule my-cluster of pair no longer applies: port 80 is blocked",
  "node db-pair leaves pair pair: the groups that run on it stop there",
  "group pg-cluster of pair pair is not in this file: db stops",
  "resource cluster of group pg-cluster in pair is not in this file and stops",
])("finds the cluster of the stored removal %j", (text) => {
  expect(clusterOfRemoval({ object: { kind: "fleet", name: "" }, what: "", text })).toBe("pair");
});
