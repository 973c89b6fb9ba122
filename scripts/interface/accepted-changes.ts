/** Differences from the latest release that the comparison reports, and why each one is acceptable. No tool writes this list. */

interface AcceptedChange {
  reason: string;
  /** Each is a reported line, or the end of several. */
  changes: string[];
}

export const acceptedChanges: readonly AcceptedChange[] = [
  {
    reason: "These were hidden aliases of `bulkhead silence`, which the manual of 0.6.0 does not show.",
    changes: [
      "bulkhead silence begin: removed",
      "bulkhead work: removed",
      "bulkhead work begin: removed",
      "bulkhead work end: removed",
      "bulkhead maintenance: removed",
      "bulkhead maintenance begin: removed",
      "bulkhead maintenance end: removed",
    ],
  },
  {
    reason:
      "On a node, these ended a service or a protection without the confirmation that the controller asks for.",
    changes: ["offline", "recopy", "evict", "rebuild", "confirm-off"].map(
      (name) => `bulkhead-agent mscs ${name} > --yes: now required`,
    ),
  },
  {
    reason: "mscs.agentForm shares its type with the fleet file's fields, and never returned this key.",
    changes: ["> later: removed"],
  },
  {
    reason:
      "A daily backup could be eight days old without an alert. The default is still 192 for the admin's own tool.",
    changes: ["backup > maxAgeHours: default changed from 192 to none"],
  },
  {
    reason:
      "A snapshot of a virtual machine caused a failover at the earlier timers. Stored files keep them.",
    changes: [
      'heartbeat: default changed from "default" to "virtual"',
      "tokenMs: default changed from 1000 to 5000",
    ],
  },
  {
    reason: "The pattern of an IPv6 address is wider: it may now end in an IPv4 address.",
    changes: ["|::([0-9a-fA-F]{1,4})?)$"],
  },
];
