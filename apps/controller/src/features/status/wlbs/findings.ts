/** Merges the findings of a cluster's hosts by kind, keeping each host's evidence. */

import assert from "node:assert/strict";
import type { ClusterFinding } from "@bulkhead/api";
import { formatList } from "@bulkhead/core/fleet";
import { findingKey } from "@bulkhead/core/stored";
import type { HostProblem, WlbsPolicy } from "@bulkhead/core/wlbs";
import type { HostReport } from "../../../base/reports/host-reports.ts";

/** On a broken network segment, every host reports every other one. The first few messages are enough. */
const textsMax = 3;
const evidenceMax = 32;

type ReportedProblem = HostProblem & { node: string };

/** Sorted by severity, then oldest first. `split` is the split that the controller detected, if any. */
export function clusterFindings(
  policy: WlbsPolicy,
  hosts: readonly HostReport[],
  split: ClusterFinding | null,
): ClusterFinding[] {
  const reported = hosts.flatMap(({ host, fresh }) =>
    (fresh?.findings ?? []).map((finding) => ({ ...finding, node: host.node })),
  );
  const byKind = Map.groupBy(reported, findingKey);
  const joined = [...byKind.values()].map((reports) => joinedFinding(policy, reports));
  return withSplit(joined, split).toSorted((a, b) => rank(a) - rank(b) || a.since - b.since);
}

function rank({ severity }: ClusterFinding): number {
  return severity === "error" ? 0 : 1;
}

function joinedFinding(policy: WlbsPolicy, reports: readonly ReportedProblem[]): ClusterFinding {
  const [first] = reports;
  assert(first, "A group has at least one report");
  const texts = [...new Set(reports.map(({ text }) => text))];
  const evidence = evidenceOf(reports, texts.length);
  return {
    kind: first.kind,
    severity: reports.some(({ severity }) => severity === "error") ? "error" : "warn",
    text: joinedText(policy, reports, texts),
    cure: [...new Set(reports.map(({ cure }) => cure))].slice(0, textsMax).join(" "),
    evidence,
    since: Math.min(...reports.map(({ since }) => since)),
    hosts: affectedHosts(policy, reports),
    ...(first.claim && { claim: first.claim }),
  };
}

/** Prefixes each line with the reporting host. If the hosts' messages differ, they are included too. */
function evidenceOf(reports: readonly ReportedProblem[], textCount: number): string[] {
  const lines = reports.flatMap(({ node, ...finding }) => {
    const message = textCount > 1 ? [finding.text] : [];
    const seen = finding.evidence.length > 0 ? finding.evidence : ["reports this problem"];
    return [...message, ...(message.length > 0 ? finding.evidence : seen)].map((line) => `${node}: ${line}`);
  });
  return [...new Set(lines)].slice(0, evidenceMax);
}

function joinedText(
  policy: WlbsPolicy,
  reports: readonly ReportedProblem[],
  texts: readonly string[],
): string {
  const [first = ""] = texts;
  if (texts.length === 1) return first;
  if (reports[0]?.kind === "cluster-mac-blocked") {
    const nodes = [...new Set(reports.map(({ node }) => node))];
    return `Frames to the cluster MAC ${policy.clusterMac} do not reach ${formatList(nodes)} from every host.`;
  }
  const more = texts.length - textsMax;
  return joinedSentences([
    ...texts.slice(0, textsMax),
    ...(more > 0
      ? [`There ${more === 1 ? "is 1 more report" : `are ${more} more reports`} like these.`]
      : []),
  ]);
}

/** Removes repeated sentences, keeping the last occurrence of each. */
function joinedSentences(texts: readonly string[]): string {
  const sentences = texts.flatMap((text) => text.split(/(?<=\.) /));
  return sentences.filter((sentence, index) => sentences.lastIndexOf(sentence) === index).join(" ");
}

function affectedHosts(policy: WlbsPolicy, reports: readonly ReportedProblem[]): string[] {
  const affected = new Set(reports.flatMap(({ node, peers = [] }) => [node, ...peers]));
  return policy.hosts.map(({ node }) => node).filter((node) => affected.has(node));
}

/** A split that the controller sees now replaces the hosts' finding about a past one, but keeps its evidence. */
function withSplit(findings: ClusterFinding[], split: ClusterFinding | null): ClusterFinding[] {
  if (!split) return findings;
  const reports = findings.find(({ kind }) => kind === split.kind);
  const evidence = [...split.evidence, ...(reports?.evidence ?? [])].slice(0, evidenceMax);
  const hosts = [...new Set([...split.hosts, ...(reports?.hosts ?? [])])];
  return [{ ...split, evidence, hosts }, ...findings.filter((finding) => finding !== reports)];
}
