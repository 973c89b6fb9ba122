/** The schema of a pair's fencing: fence devices in the order in which they are tried, and the watchdog. */
import {
  defaultsTo,
  defineMessages,
  type Field,
  type FieldError,
  type Message,
  optional,
  required,
} from "../../fleet/index.ts";

export const fenceDeviceFields = [
  {
    name: "agent",
    title: "Fence agent",
    help: "A program in /usr/sbin on both nodes, for example fence_ipmilan.",
    kind: "text",
    length: [1, 128],
    pattern: {
      source: "^fence_[a-z0-9_]+$",
      says: "expected the name of a fence agent in /usr/sbin, for example fence_ipmilan",
    },
    values: "the name of a fence agent",
    ...required,
  },
  {
    name: "parameters",
    title: "Parameters",
    help: "The agent's parameters for both nodes.",
    kind: "parameters",
    ...optional,
  },
  {
    name: "nodes",
    title: "Parameters by node",
    help: "The agent's parameters for fencing a specific node, such as the address of its BMC.",
    kind: "map",
    key: "node",
    item: { kind: "parameters" },
    ...defaultsTo({}),
    isAlwaysWritten: true,
  },
] as const satisfies readonly Field[];

const [agentField, parametersField, { isAlwaysWritten: _, ...nodesField }] = fenceDeviceFields;

export const defaultWatchdogDevice = "/dev/watchdog";

export const fencingFields = [
  { ...agentField, ...optional },
  parametersField,
  nodesField,
  {
    name: "fallbacks",
    title: "Fallback devices",
    help: "More fence devices. Each is tried if those before it have failed.",
    kind: "list",
    // Pacemaker has nine levels, and `agent` and the watchdog take one each.
    length: [0, 7],
    item: { kind: "object", fields: fenceDeviceFields },
    ...defaultsTo([]),
    isSparse: true,
  },
  {
    name: "watchdog",
    title: "Watchdog fencing",
    help: "A node that hangs or loses quorum resets itself. Needs a witness, a watchdog device and the package sbd. Fence devices are tried first.",
    kind: "flag",
    ...defaultsTo(false),
    isSparse: true,
  },
  {
    name: "watchdogDevice",
    title: "Watchdog device",
    help: "The same on both nodes.",
    kind: "text",
    length: [1, 32],
    pattern: { source: "^/dev/watchdog[0-9]*$", says: "expected /dev/watchdog or /dev/watchdogN" },
    values: "/dev/watchdog or /dev/watchdogN",
    ...defaultsTo(defaultWatchdogDevice),
    isSparse: true,
  },
] as const satisfies readonly Field[];

const say = defineMessages({
  "unused-device": () => ({
    message: "watchdogDevice has no effect without watchdog: true",
    fix: "Set watchdog: true, or remove it.",
    path: ["watchdogDevice"],
    about: ["no-watchdog"],
  }),
  "no-agent": (hasWatchdog: boolean) => ({
    message: "agent is missing",
    fix: hasWatchdog
      ? "Name the first fence device, for example agent: fence_ipmilan."
      : "Add a fence agent, for example agent: fence_ipmilan, or set watchdog: true.",
  }),
});

/** Refuses settings that would have no effect. */
export function checkFencingFields(written: Record<string, unknown>): Message<FieldError>[] {
  const hasWatchdog = written["watchdog"] === true;
  const isSet = (name: string) => Object.keys(written[name] ?? {}).length > 0;
  if (!hasWatchdog && (written["watchdogDevice"] ?? defaultWatchdogDevice) !== defaultWatchdogDevice)
    return [say("unused-device")];
  if (isSet("agent") || (hasWatchdog && !["parameters", "nodes", "fallbacks"].some(isSet))) return [];
  return [say("no-agent", hasWatchdog)];
}
