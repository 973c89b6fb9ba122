import { expect, it } from "vitest";
import type { Finding } from "../../../fixes/finding.ts";
import type { Source } from "../fields.ts";
import { type CopyAttempt, copyFindings, type SourceHost, sourceLoginFindings } from "./copying.ts";

const source = { hosts: ["old"], port: 5432, user: "copier" } as Source;
const facts = {
  major: 15,
  isPrimary: true,
  mayReplicate: true,
  maxSenders: 10,
  freeSenders: 6,
  tablespaces: [] as string[],
} as SourceHost;
const attempt: CopyAttempt = {
  host: "old",
  facts,
  replicationError: null,
  dataBytes: 9,
  major: 15,
  freeBytes: 9,
};

const linesOf = (findings: Finding[]): string =>
  findings
    .map(({ severity, message, fix }) => `${severity === "error" ? "error" : "warning"}: ${message} ${fix}`)
    .join("\n");

const [primary, standby, down] = [
  { host: "a", facts },
  { host: "b", facts: { ...facts, isPrimary: false } },
  { host: "c", facts: null, error: "refused" },
];

it.each([
  ["a primary and a standby", [primary, standby], /^$/],
  ["a primary and a server that is down", [primary, down], /^warning.*log in to c.*$/],
  ["a standby and a server that is down", [standby, down], /^error.*log in to c.*$/],
  ["only a standby", [standby], /^error: There is no primary.*$/],
  ["two primaries", [primary, primary], /^warning.*each take writes.*$/],
])("judges %s", (_, answers, expected) => {
  expect(linesOf(sourceLoginFindings("db-1", source, answers))).toMatch(expected);
});

it.each([
  [{}, {}, /^$/],
  [{ freeBytes: null, dataBytes: 99 }, {}, /^$/],
  [{ dataBytes: 10 }, {}, /^error.*Enlarge.*$/],
  [{}, { major: 12 }, /^error.*Upgrade the source.*$/],
  [{}, { mayReplicate: false }, /^error.*ALTER ROLE "copier".*$/],
  [{}, { freeSenders: 5 }, /^warning.*5 of 10.*$/],
  [{ replicationError: "no" }, {}, /^error.*pg_hba.*$/],
  [{ replicationError: "no" }, { freeSenders: 0 }, /^error.*Raise max_wal_senders.*$/],
  [{}, { tablespaces: ["fast"] }, /^error.*fast.*$/],
])("judges the attempt %j on the source %j", (own, theirs, expected) => {
  const findings = copyFindings("db-1", source, { ...attempt, ...own, facts: { ...facts, ...theirs } });
  expect(linesOf(findings)).toMatch(expected);
});
