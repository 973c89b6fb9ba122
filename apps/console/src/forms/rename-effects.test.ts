import { type PlainMap, setAt } from "@bulkhead/core/draft/plain-data";
import { expect, it } from "vitest";
import { renameBlockedBy, renameConflict, renameEffects } from "./rename-effects.ts";

const file: PlainMap = {
  wlbs: { web: { rules: { http: { uses: ["data/sql"] }, admin: {} } }, plain: {} },
  mscs: {
    data: {
      groups: {
        sql: { resources: { ip: { type: "ipAddress" }, db: { type: "replicatedPostgresql" } } },
        app: { dependsOn: ["sql"], resources: { ip: { type: "ipAddress" } } },
      },
    },
  },
};
const deployed = { file, deployedFile: file };
const undeployed = { file, deployedFile: {} };
const sql = ["mscs", "data", "groups", "sql"];
const effects = (files: typeof deployed, path: string[]) =>
  renameEffects(files, path, "x")
    .map(({ text }) => text)
    .join(" ");

it("refuses to rename a running pair, but not one that is only in the draft", () => {
  expect(renameBlockedBy(deployed, ["mscs", "data"])).toContain("running pair");
  expect(renameBlockedBy(undeployed, ["mscs", "data"])).toBeNull();
  expect(renameBlockedBy(deployed, sql)).toBeNull();
});

it("refuses to lose the settings of an adopted pair, even before its first deployment", () => {
  const adopted = setAt(
    setAt(file, ["mscs", "data", "engine"], "adopted"),
    ["mscs", "data", "keepSettings"],
    true,
  );
  const files = { file: adopted, deployedFile: {} };
  expect(renameBlockedBy(files, [...sql, "resources", "ip"])).toContain("would be lost");
  expect(renameBlockedBy(files, ["mscs", "data"])).toContain("running pair");
});

it("reads a cluster's protection from the deployed file, as the planner does", () => {
  const guarded = setAt(file, ["wlbs", "web", "protected"], true);
  expect(renameBlockedBy({ file, deployedFile: guarded }, ["wlbs", "web"])).toContain("protected");
  expect(renameBlockedBy({ file: guarded, deployedFile: file }, ["wlbs", "web"])).toBeNull();
});

it("refuses the name of another deployed object, but allows a rename to be taken back", () => {
  expect(renameConflict(deployed, sql, "app")).toContain("still deployed as app");
  expect(renameConflict(deployed, ["mscs", "data", "groups", "renamed"], "sql")).toBeNull();
});

it("names the interruption, the affected groups, the data and the references", () => {
  expect(effects(deployed, sql)).toMatch(
    /Clients are interrupted.*also interrupt app.*unlogged tables.*history.*references in app and http/,
  );
  expect(effects(deployed, ["mscs", "data", "groups", "app"])).not.toContain("unlogged");
  expect(renameEffects(undeployed, sql, "x").filter(({ isDisruptive }) => isDisruptive)).toEqual([]);
});

it("counts a cluster's default rule as deployed", () => {
  expect(effects(deployed, ["wlbs", "plain", "rules", "default"])).toContain("history");
});
