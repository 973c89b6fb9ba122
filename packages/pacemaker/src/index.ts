/**
 * The interface to Pacemaker and Corosync: configuration files, live state, and the runner that calls their
 * tools.
 */

export * from "./actions.ts";
export { reported as reportedAttribute, request as leaveRequest } from "./attributes.ts";
export * from "./cib/adopt-cib.ts";
export * from "./cib/changed-parameters.ts";
export * from "./cib/edit.ts";
export * from "./cib/facts.ts";
export * from "./cib/inspect.ts";
export * from "./cib/merge.ts";
export * from "./cib/node-names.ts";
export * from "./cib/read.ts";
export * from "./cib/removals.ts";
export * from "./cib/retired-fencing.ts";
export * from "./cib/saved-cib.ts";
export * from "./cib/trials.ts";
export * from "./cib/undone-changes.ts";
export * from "./cib/upgrade.ts";
export * from "./cib/watchdog.ts";
export * from "./cib/write.ts";
export * from "./corosync/cfgtool.ts";
export * from "./corosync/nss.ts";
export * from "./corosync/qdevice-tool.ts";
export * from "./corosync/quorum-tool.ts";
export * from "./corosync/read-conf.ts";
export * from "./corosync/write-conf.ts";
export * from "./fence-metadata.ts";
export * from "./live/crm-mon.ts";
export * from "./live/daemon-watch.ts";
export * from "./live/daemons.ts";
export { logStamp, maxStampAgeMs } from "./live/log-stamp.ts";
export * from "./live/read-live-state.ts";
export * from "./live/subscribe.ts";
export * from "./live/timestamps.ts";
export * from "./machine/units.ts";
export * from "./ocf-metadata.ts";
export * from "./runner.ts";
export * from "./what-if/simulate.ts";
export * from "./xml.ts";
