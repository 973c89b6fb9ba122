/** The single definition of the roles of people and API tokens. The API, the console and the manual all use it. */

/** Each description completes the phrase "is allowed to". */
export const permissions = {
  see: "view the fleet, its plans, deployments and incidents",
  release: "release versions of an application, and read the output of releases",
  operate:
    "run commands on hosts, pairs and groups, read nodes' logs, validate pairs, patch machines, run drills, acknowledge incidents, and schedule maintenance windows",
  deploy: "plan and deploy fleet files, and rotate heartbeat keys",
  enrol: "enroll, update, replace and remove nodes, and announce the controller's address",
  people: "manage people and API tokens",
  readLog: "read the audit log",
  exportLog: "export the audit log",
  sendLog: "choose where the audit log is sent",
  sendAlerts: "choose who is notified of incidents",
} as const;
export type Permission = keyof typeof permissions;

interface Role {
  title: string;
  /** One sentence. */
  text: string;
  may: readonly Permission[];
}

/** Ordered from least to most privileged. Viewers cannot read the audit log, which has people's addresses and failed sign-in input. */
export const roles = {
  viewer: { title: "Viewer", text: "Can view the fleet, but cannot change anything.", may: ["see"] },
  auditor: {
    title: "Auditor",
    text: "Can view the fleet, and read and export the audit log.",
    may: ["see", "readLog", "exportLog"],
  },
  releaser: {
    title: "Releaser",
    text: "Can view the fleet, start releases, and read their output.",
    may: ["see", "release"],
  },
  operator: {
    title: "Operator",
    text: "Can run commands on hosts, pairs and groups, read nodes' logs, validate pairs, patch machines, start releases, run drills, acknowledge incidents, and schedule maintenance windows.",
    may: ["see", "release", "operate", "readLog"],
  },
  admin: {
    title: "Admin",
    text: "Has full access, including deploying, enrolling nodes, and managing people and API tokens.",
    may: [
      "see",
      "release",
      "operate",
      "deploy",
      "enrol",
      "people",
      "readLog",
      "exportLog",
      "sendLog",
      "sendAlerts",
    ],
  },
} as const satisfies Record<string, Role>;
export type RoleId = keyof typeof roles;

export const roleIds = Object.keys(roles) as [RoleId, ...RoleId[]];

export function may(role: RoleId, permission: Permission): boolean {
  return (roles[role].may as readonly Permission[]).includes(permission);
}

/** Parses a stored role. A role that this version does not know falls back to viewer. */
export function storedRole(text: string): RoleId {
  return roleIds.find((id) => id === text) ?? "viewer";
}
