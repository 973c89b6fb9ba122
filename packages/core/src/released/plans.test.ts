import { expect, it } from "vitest";
import { secretReference as ref } from "../secrets/index.ts";
import { clusterOfRemoval, maskChange } from "./plans.ts";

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

it.each([
  "group sql: parameters of db change from passwd Invented, user a to user a",
  "group sql: parameters of db change from none to a b, test_passwd x, Invented to y",
  "group sql: command line of app changes from /bin/app --password Invented to /bin/app",
  "value of fence parameter pwd for db-1 changes from Invented to none",
  "http: probe changes from script /bin/check --token Invented every 1 s to none",
])("masks the secret in: %s", (line) => expect(maskChange(line)).toMatch(/ changes? from \*+ to \*+$/));

it.each([
  "token timeout changes from 1000 ms to 2000 ms",
  "group sql: parameters of db change from user a to user b",
  `group sql: parameters of db change from passwd ${ref("db@1")} to passwd ${ref("db@2")}`,
  `value of fence parameter password changes from ${ref("a@1")} to ${ref("a@2")}`,
])("finds no secret in: %s", (line) => expect(maskChange(line)).toBe(line));
