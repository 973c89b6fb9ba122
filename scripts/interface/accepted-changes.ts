/** Differences from a release that the comparison reports, and why each one is acceptable. No tool writes this list. */

interface AcceptedChange {
  versions: string[];
  reason: string;
  /** Each is a reported line, or the end of several. */
  changes: string[];
}

export const acceptedChanges: readonly AcceptedChange[] = [
  {
    versions: ["0.1.0"],
    reason:
      "The new rules for names allow every name that a fleet could have, which was 1 to 63 characters long.",
    changes: [
      "minLength changed from 0 to 1",
      "maxLength changed from none to 63",
      "maxLength changed from none to 128",
      "object(resource) > name: maxLength changed from none to 257",
      "must now match ^[A-Za-z0-9]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?$",
      "must now match ^[A-Za-z]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?$",
      String.raw`must now match ^(?!.*\.[0-9]+$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*$`,
    ],
  },
  {
    versions: ["0.1.0"],
    reason: "The same rule as before, with the length and both letter cases written into the pattern.",
    changes: [
      String.raw`internetName: must now match ^(?=.{1,253}$)[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(\.[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$`,
    ],
  },
  {
    versions: ["0.1.0"],
    reason: "Since 0.2.0, an omitted interface is detected by its subnet. The fallback is still eth0.",
    changes: [
      '(ipAddress) > interface: default changed from "eth0" to none',
      "MscsResource(ipAddress) > interface: can now be null",
      "HostIntent > interface: can now be null",
    ],
  },
  {
    versions: ["0.1.0"],
    reason:
      "Omitted still means no arguments. Since 0.2.0, a path that looks like a command line needs `args: []`.",
    changes: ["probe > script > args: default changed from [] to none"],
  },
  {
    versions: ["0.1.0"],
    reason: "Since 0.2.0, there is only one prediction, so there are no differences between two.",
    changes: ["WhatIfAnswer > differences: now always empty"],
  },
  {
    versions: ["0.1.0", "0.2.0"],
    reason: "The new rules allow every MAC address and resource name that the old ones did.",
    changes: [
      "clusterMac: maxLength changed from none to 4096",
      "clusterMac: must now match ^[0-9a-fA-F]{2}([:-][0-9a-fA-F]{2}){5}$",
      "must now match ^(?!__proto__$)[A-Za-z_][A-Za-z0-9_.-]*$",
    ],
  },
  {
    versions: ["0.1.0", "0.2.0"],
    reason: "Narrower since 0.3.0, but the names of fence agents are far shorter.",
    changes: ["fencing > agent: maxLength changed from none to 128"],
  },
  {
    versions: ["0.1.0", "0.2.0"],
    reason:
      "Null only for a pair that is fenced by its watchdog alone, which these versions could not deploy.",
    changes: ["Fencing > agent: can now be null"],
  },
  {
    versions: ["0.1.0", "0.2.0"],
    reason:
      "mscs.agentForm shares its type with the fleet file's fields. The default of an agent's parameter is never an object.",
    changes: ["Field > fallback: can now be object"],
  },
  {
    versions: ["0.2.0"],
    reason: "mscs.agentForm shares its type with the fleet file's fields, and never returned these.",
    changes: [
      'Field > kind: no longer returns "own"',
      "Field > later: can now be string",
      "Field > isFilled: removed",
    ],
  },
  {
    versions: ["0.2.0"],
    reason: "The new rule for account names allows every email address.",
    changes: [
      "email: format changed from email to includes",
      "email: must now match @",
      String.raw`email: must now match ^[^\p{Cc}\p{Cs}]*$`,
    ],
  },
];
