/** The File Share (SMB) resource type. */
import { defaultsTo, forAllDistributions, required } from "../../fleet/index.ts";
import { defineResourceType, needsAddress, needsDisk } from "./descriptor.ts";

export const smbShare = defineResourceType({
  type: "smbShare",
  title: "File Share (SMB)",
  help: "A directory that Samba shares. smbd itself always runs on both nodes, and smb.conf on both must end with: include = /run/bulkhead-samba/shares.conf.",
  fields: [
    {
      name: "share",
      title: "Share name",
      help: "The name that clients enter after the server name.",
      kind: "text",
      pattern: {
        source: "^[A-Za-z0-9][A-Za-z0-9_.-]{0,79}$",
        says: "expected a share name of 1 to 80 letters, digits, dots, dashes or underscores",
      },
      values: "1 to 80 letters, digits, dots, dashes or underscores",
      ...required,
    },
    {
      name: "directory",
      title: "Directory",
      help: "The shared directory, on one of the group's disks.",
      kind: "path",
      ...required,
    },
    {
      name: "readOnly",
      title: "Read only",
      help: "Clients can read but not write.",
      kind: "flag",
      ...defaultsTo(false),
    },
  ],
  requires: [needsDisk, needsAddress],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 20, looksAliveS: 10, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  // Our agent stores the share in /run. The stock agent stores it in /etc, where it survives a power loss:
  // the rebooted node then offers the share alongside the owner, and Pacemaker fixes that with a restart.
  agent: {
    provider: "bulkhead",
    type: "smb-share",
    parameters: { share: "share", directory: "path", readOnly: "read_only" },
  },
  // The stock agent writes each share to its own file. smb.conf includes
  // /etc/samba/conf.d/pacemaker-includes.conf.
  stockAgent: {
    provider: "heartbeat",
    type: "smb-share",
    parameters: { share: "share", directory: "path", readOnly: "read_only" },
    write: (_values, { group, resource }) => ({ outfile: `/etc/samba/conf.d/${group}.${resource}.inc` }),
  },
  example: { share: "docs", directory: "/srv/docs", readOnly: true },
  summary: ({ share, directory }) => `${share}: ${directory}`,
  program: () => ({ program: "smbd", packages: forAllDistributions("samba") }),
});
