/** The DRBD resource type. */
import { forAllDistributions, required } from "../../fleet/index.ts";
import { defineResourceType } from "./descriptor.ts";

/** For a disk that is only consistent, not up to date, up to date without its peer, and up to date with it. */
const promotionScores = "0 0 1000 10000";

/** Whether the path names a DRBD device, which can be read only on its primary. */
export const isDrbdDevice = (device: string): boolean => device.startsWith("/dev/drbd");

export const drbd = defineResourceType({
  type: "drbd",
  title: "DRBD Mirror",
  help: "A local disk that DRBD mirrors to the other node. It is writable on the group's owner.",
  fields: [
    {
      name: "resource",
      title: "DRBD resource",
      help: "Its name in /etc/drbd.d on both nodes.",
      kind: "text",
      pattern: {
        source: "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}$",
        says: "expected the name of a DRBD resource, for example r0",
      },
      values: "the name of a DRBD resource",
      ...required,
    },
  ],
  runs: "replicated",
  cloneMeta: { notify: "true" },
  requires: [],
  holdsSharedDisk: false,
  needsFencing: true,
  defaults: { pendingTimeoutS: 240, looksAliveS: 5, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 60,
  agent: {
    provider: "linbit",
    type: "drbd",
    parameters: { resource: "drbd_resource" },
    // By default, a disk that is still being copied can be promoted, and then depends on its peer for the data.
    write: () => ({ adjust_master_score: promotionScores }),
  },
  operations: (usual) => [...usual, { name: "notify", intervalS: 0, timeoutS: 90 }],
  example: { resource: "r0" },
  summary: ({ resource }) => resource,
  program: () => ({ program: "drbdadm", packages: forAllDistributions("drbd-utils") }),
  conflictingUnits: () => ["drbd"],
});
