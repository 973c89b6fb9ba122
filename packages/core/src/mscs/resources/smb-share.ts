/** File Share (SMB). */
import { sameEverywhere } from "../../fleet/index.ts";
import { describe, needsAddress, needsDisk } from "./descriptor.ts";

export const smbShare = describe({
  type: "smbShare",
  title: "File Share (SMB)",
  help: "A directory that Samba shares. smbd itself always runs on both nodes, and smb.conf on both must end with: include = /run/bulkhead-samba/shares.conf.",
  fields: [
    {
      name: "share",
      title: "Share name",
      help: "What clients enter after the server name.",
      kind: "text",
      pattern: {
        source: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,79}$",
        says: "a share name has 1-80 letters, digits, dots, dashes or underscores",
      },
      values: "1 to 80 letters, digits, dots, dashes or underscores",
      fallback: null,
      isRequired: true,
    },
    {
      name: "directory",
      title: "Directory",
      help: "The shared directory, on a disk of the group.",
      kind: "path",
      fallback: null,
      isRequired: true,
    },
    {
      name: "readOnly",
      title: "Read only",
      help: "Clients can read but not write.",
      kind: "flag",
      fallback: false,
      isRequired: false,
    },
  ],
  requires: [needsDisk, needsAddress],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 20, looksAliveS: 10, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  // Ours keeps the share in /run. The stock one keeps it in /etc, where a power loss leaves it: the node that comes back offers the
  // share beside the owner, which Pacemaker mends by a restart.
  agent: {
    provider: "bulkhead",
    type: "smb-share",
    parameters: { share: "share", directory: "path", readOnly: "read_only" },
  },
  // It writes the share into a file of its own; smb.conf includes /etc/samba/conf.d/pacemaker-includes.conf.
  stockAgent: {
    provider: "heartbeat",
    type: "smb-share",
    parameters: { share: "share", directory: "path", readOnly: "read_only" },
    write: (_values, { group, resource }) => ({ outfile: `/etc/samba/conf.d/${group}.${resource}.inc` }),
  },
  example: { share: "docs", directory: "/srv/docs", readOnly: true },
  summary: ({ share, directory }) => `${share}: ${directory}`,
  program: () => ({ program: "smbd", packages: sameEverywhere("samba") }),
});
