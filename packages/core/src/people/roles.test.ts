/** The roles and their permissions, as documented in docs/guides/people.md. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import {
  intersectGrants,
  permissions,
  refuseRole,
  roleBlockedBy,
  roleIds,
  roles,
  storedRole,
} from "./index.ts";

it("gives each role its permissions", () => {
  expect(Object.fromEntries(roleIds.map((id) => [id, roles[id].may.join(" ")]))).toEqual({
    viewer: "see",
    auditor: "see readLog exportLog",
    releaser: "see release",
    operator: "see release operate readLog",
    admin: Object.keys(permissions).join(" "),
  });
});

it("is documented in the manual", () => {
  const page = readFileSync(new URL("../../../../docs/guides/people.md", import.meta.url), "utf8");
  const lines = roleIds.map((id) => `| \`${id}\` | ${roles[id].text} | ${roles[id].may.join(", ")} |`);
  expect(page).toContain(lines.join("\n"));
});

it("names the missing permission and the roles that have it", () => {
  expect(refuseRole({ role: "operator", clusters: null }, "operate")).toBeNull();
  expect(roleBlockedBy({ role: "operator", clusters: null }, "operate")).toBeNull();
  expect(roleBlockedBy({ role: "viewer", clusters: null }, "operate")).toBe(
    "Your role is viewer. This requires the operator or admin role.",
  );
  expect(refuseRole({ role: "viewer", clusters: null }, "operate")).toMatchObject({
    message: `The role "viewer" is not allowed to run commands on hosts, pairs and groups, read nodes' logs, validate pairs, patch machines, run drills, acknowledge incidents, and schedule maintenance windows`,
    reason: 'This requires the "operate" permission, which these roles have: operator, admin.',
  });
});

it("treats an unknown role as viewer", () => {
  expect(storedRole("owner")).toBe("viewer");
  expect(storedRole("admin")).toBe("admin");
});

it("intersects two grants", () => {
  const web = { role: "operator", clusters: ["web"] } as const;
  expect(intersectGrants({ role: "admin", clusters: null }, web)).toEqual(web);
  expect(intersectGrants({ role: "auditor", clusters: ["WEB", "data"] }, web)).toEqual({
    role: "viewer",
    clusters: ["WEB"],
  });
  expect(intersectGrants({ role: "viewer", clusters: ["data"] }, web).clusters).toEqual([]);
});
