/** The File Share (NFS) resource type. */
import { defaultsTo, required } from "../../fleet/index.ts";
import { defineResourceType, needsAddress, needsDisk } from "./descriptor.ts";

export const nfsShare = defineResourceType({
  type: "nfsShare",
  title: "File Share (NFS)",
  help: "A directory that is exported over NFS. The NFS server itself always runs on both nodes.",
  fields: [
    {
      name: "directory",
      title: "Directory",
      help: "The exported directory, on one of the group's disks.",
      kind: "path",
      ...required,
    },
    {
      name: "clients",
      title: "Clients",
      help: "The clients allowed to mount it: a network such as 10.77.0.0/24, a host name, or * for all.",
      kind: "text",
      pattern: {
        source: "^[A-Za-z0-9*?.:/_@-]{1,255}$",
        says: "expected a network, a host name or *, without spaces",
      },
      values: "a network, a host name or `*`",
      ...required,
    },
    {
      name: "options",
      title: "Export options",
      help: "Options in /etc/exports format, excluding fsid.",
      kind: "text",
      pattern: { source: "^[a-z0-9_,=]{1,255}$", says: "expected export options separated by commas" },
      values: "export options, separated by commas",
      ...defaultsTo("rw,sync,no_subtree_check"),
    },
    {
      name: "fsid",
      title: "File system id",
      help: "Identifies the export on both nodes, so that clients keep their file handles after a failover. 0 is the NFSv4 root.",
      kind: "number",
      range: [0, 65_535],
      ...required,
    },
  ],
  requires: [needsDisk, needsAddress],
  holdsSharedDisk: false,
  defaults: { pendingTimeoutS: 120, looksAliveS: 10, isAliveS: null },
  isAliveLevel: null,
  monitorTimeoutS: 20,
  agent: {
    provider: "heartbeat",
    type: "exportfs",
    parameters: { directory: "directory", clients: "clientspec", options: "options", fsid: "fsid" },
  },
  example: { directory: "/srv/nfs", clients: "*", options: "rw,sync", fsid: 1 },
  summary: ({ directory, clients }) => `${directory} for ${clients}`,
  program: () => ({
    program: "exportfs",
    packages: { debian: "nfs-kernel-server", redhat: "nfs-utils", suse: "nfs-kernel-server" },
  }),
});
