/** Writes a WLBS cluster: what has its default value is left out, so that what is said stands out. */
import { mapValues, writtenOf } from "@bulkhead/core/fleet";
import type { RuleIntent, WlbsIntent } from "@bulkhead/core/plan";
import {
  clusterFields,
  hostFields,
  type Probe,
  portText,
  probeFields,
  rangesOf,
  ruleFields,
} from "@bulkhead/core/wlbs";
import { heartbeatPresets, timeoutMsFor } from "./intent-wlbs.ts";
import { commandLine, nameOf } from "./schema-probe.ts";

/** Undefined fields are not written. Intents of earlier plans lack the fields that came later: they have their defaults. */
export function fromWlbs(cluster: WlbsIntent) {
  return {
    protected: cluster.protected,
    vips: cluster.vips,
    clusterMac: cluster.clusterMac ?? undefined,
    heartbeat: presetName(cluster.heartbeat) ?? cluster.heartbeat,
    ...writtenOf(clusterFields, cluster),
    hosts: mapValues(cluster.hosts, (host) => ({
      id: host.id,
      interface: host.interface ?? undefined,
      dedicatedIp: host.dedicatedIp,
      ...writtenOf(hostFields, host),
    })),
    rules: mapValues(cluster.rules, fromRule),
  };
}

function fromRule(rule: RuleIntent) {
  const { probe } = rule;
  const ports = rangesOf(rule).map((range) =>
    range.startPort === range.endPort ? range.startPort : portText(range),
  );
  return {
    vip: rule.vip ?? undefined,
    ports: ports.length === 1 ? ports[0] : ports,
    ...writtenOf(ruleFields, rule),
    weights: rule.weights ?? undefined,
    priorities: rule.priorities ?? undefined,
    probe: probe ? fromProbe(probe, rule) : undefined,
  };
}

function fromProbe(probe: Probe, rule: RuleIntent) {
  const { check } = probe;
  const timing = {
    ...writtenOf(probeFields, probe),
    timeoutMs: unless(probe.timeoutMs, timeoutMsFor(probe.periodMs)),
  };
  if (check.kind === "script") {
    const { command, args } = check;
    const isPlain = args.length === 0 && commandLine(command) === null;
    return { script: { command, args: isPlain ? undefined : args, ...timing } };
  }
  const port = rule.protocol === "udp" ? check.port : unless(check.port, rule.startPort);
  if (check.kind === "tcp") return { tcp: { port, ...timing } };
  const { path, host, statusMin, statusMax, bodyContains } = check;
  const status = unless(`${statusMin}-${statusMax}`, "200-399");
  const request = { path, port, host: host ?? undefined, status, contains: bodyContains ?? undefined };
  if (check.tls === undefined) return { http: { ...request, ...timing } };
  const { serverName, authority } = check.tls;
  const named = unless(serverName, nameOf(undefined, request.host)) ?? undefined;
  const tls = { serverName: named, authority: typeof authority === "string" ? authority : authority.file };
  return { https: { ...request, ...tls, authority: unless(tls.authority, "any"), ...timing } };
}

function unless<T>(value: T, usual: NoInfer<T>): T | undefined {
  return value === usual ? undefined : value;
}

function presetName(heartbeat: WlbsIntent["heartbeat"]): string | null {
  const found = Object.entries(heartbeatPresets).find(
    ([, preset]) => preset.periodMs === heartbeat.periodMs && preset.tolerance === heartbeat.tolerance,
  );
  return found?.[0] ?? null;
}
