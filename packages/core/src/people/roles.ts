/** Every role, once: what people and API tokens may do. API, console and manual have it from here. */

/** What there is to be allowed, in words that complete "may". */
export const permissions = {
  see: "see the fleet, its plans, deployments and incidents",
  operate: "give commands to hosts, pairs and groups, validate pairs, and plan work",
  deploy: "plan and deploy fleet files, and change heartbeat keys",
  enrol: "enrol, update, replace and remove nodes, and announce the controller's address",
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

/** From the one that may least. The log has the addresses of people and what strangers typed at the sign-in: not for everybody. */
export const roles = {
  viewer: { title: "Viewer", text: "Sees the fleet and changes nothing.", may: ["see"] },
  auditor: {
    title: "Auditor",
    text: "Sees the fleet, and reads and exports the audit log.",
    may: ["see", "readLog", "exportLog"],
  },
  operator: {
    title: "Operator",
    text: "Acts on what is deployed: commands to hosts, pairs and groups, validation, and planned work.",
    may: ["see", "operate", "readLog"],
  },
  admin: {
    title: "Admin",
    text: "Does everything: deploys, enrols nodes, and manages people and API tokens.",
    may: ["see", "operate", "deploy", "enrol", "people", "readLog", "exportLog", "sendLog", "sendAlerts"],
  },
} as const satisfies Record<string, Role>;
export type RoleId = keyof typeof roles;

export const roleIds = Object.keys(roles) as [RoleId, ...RoleId[]];

export function may(role: RoleId, permission: Permission): boolean {
  return (roles[role].may as readonly Permission[]).includes(permission);
}

/** A role as it was stored. One that this version does not know may do the least. */
export function storedRole(text: string): RoleId {
  return roleIds.find((id) => id === text) ?? "viewer";
}
