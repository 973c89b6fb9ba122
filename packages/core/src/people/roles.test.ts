/** The table of roles, as docs/people.md tells it. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { commonGrant, permissions, refuseRole, roleBlockedBy, roleIds, roles, storedRole } from "./index.ts";

it("gives each role what it is for", () => {
  expect(Object.fromEntries(roleIds.map((id) => [id, roles[id].may.join(" ")]))).toEqual({
    viewer: "see",
    auditor: "see readLog exportLog",
    operator: "see operate readLog",
    admin: Object.keys(permissions).join(" "),
  });
});

it("stands in the manual", () => {
  const page = readFileSync(new URL("../../../../docs/people.md", import.meta.url), "utf8");
  const lines = roleIds.map((id) => `| \`${id}\` | ${roles[id].text} | ${roles[id].may.join(", ")} |`);
  expect(page).toContain(lines.join("\n"));
});

it("names the missing permission and who has it", () => {
  expect(refuseRole({ role: "operator", clusters: null }, "operate")).toBeNull();
  expect(roleBlockedBy({ role: "operator", clusters: null }, "operate")).toBeNull();
  expect(roleBlockedBy({ role: "viewer", clusters: null }, "operate")).toBe(
    "Your role is viewer. This needs the role operator or admin.",
  );
  expect(refuseRole({ role: "viewer", clusters: null }, "operate")).toMatchObject({
    message:
      'The role "viewer" may not give commands to hosts, pairs and groups, validate pairs, and plan work',
    reason: 'That needs the permission "operate", which these roles have: operator, admin.',
  });
});

it("lets a role that this version does not know do the least", () => {
  expect(storedRole("owner")).toBe("viewer");
  expect(storedRole("admin")).toBe("admin");
});

it("leaves of two grants only what both allow", () => {
  const web = { role: "operator", clusters: ["web"] } as const;
  expect(commonGrant({ role: "admin", clusters: null }, web)).toEqual(web);
  expect(commonGrant({ role: "auditor", clusters: ["WEB", "data"] }, web)).toEqual({
    role: "viewer",
    clusters: ["WEB"],
  });
  expect(commonGrant({ role: "viewer", clusters: ["data"] }, web).clusters).toEqual([]);
});
