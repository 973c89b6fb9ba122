import { expect, it } from "vitest";
import { assignmentsIn, settingLines } from "../../fleet/postgresql/config-syntax.ts";
import { statusFindings, type TrialFacts, trialFindings } from "./trial.ts";

const facts: TrialFacts = {
  values: { wal_level: "replica", max_wal_senders: "2", max_replication_slots: "1", ssl_ca_file: "" },
  rejected: [],
  invalidClients: [],
  sharedBytes: 600,
  hasTls: true,
  memory: { totalBytes: 1000, hugePageBytes: 0 },
};
const clients = ["host all all all md5", "hostssl all all all cert"];

function judge(changes: Partial<TrialFacts>, declared = {}): string[] {
  const planned = { settings: {}, clients: [], ...declared };
  return trialFindings("db-1", planned, { outcome: "started", facts: { ...facts, ...changes } }).map(
    ({ severity, message }) => `${severity === "error" ? "error" : "warning"}: ${message}`,
  );
}

it.each([
  [{}, {}, []],
  [{ sharedBytes: 601 }, {}, [/^warning.*shared memory/]],
  [{ sharedBytes: 901 }, {}, [/^error.*shared memory/]],
  [{}, { settings: { huge_pages: "ON" } }, [/^error.*huge pages/]],
  [{ rejected: ["app.x"] }, {}, [/^error.*app\.x/]],
  [{ values: { wal_level: "minimal", max_wal_senders: "1" } }, {}, [/wal_level/, /max_wal_senders/]],
  [{ invalidClients: [{ line: 2, error: "no SSL" }] }, { clients }, [/"hostssl.*no SSL/, /no CA/]],
  [{ invalidClients: [{ line: 2, error: "no SSL" }], hasTls: false }, { clients }, []],
])("judges the trial %j of %j", (changes, declared, expected) => {
  expect(judge(changes, declared)).toEqual(expected.map((form): unknown => expect.stringMatching(form)));
});

it("refuses settings that fail, but only warns if they could not be tried", () => {
  const findings = (["rejected", "untried"] as const).flatMap((outcome) =>
    trialFindings("db-1", { settings: {}, clients: [] }, { outcome, cause: "x" }),
  );
  expect(findings.map(({ severity }) => severity === "error")).toEqual([true, false]);
});

it("warns if the current connections would not fit", () => {
  const count = (settings: Record<string, string>): number =>
    statusFindings("db-1", { settings, clients: [] }, { overrides: [], connections: 20 }).length;
  expect([{ max_connections: "20" }, { max_connections: "21" }, {}].map(count)).toEqual([1, 0, 0]);
});

it("reads the settings that it writes, and writes no second line", () => {
  const settings: [string, string][] = [["app.path", String.raw`it's C:\new # here`]];
  expect(assignmentsIn(settingLines(settings))).toEqual(settings);
  expect(() => settingLines([["a", "1\nb = 2"]])).toThrow("one line");
});

it("reads each form of an assignment, and skips comments and broken lines", () => {
  const text = "Port 5432 # c\r\n#a = 1\na$b.c='x\\ty'\nlonely\nb = two words\nc = ''\nd = 'open\n";
  expect(assignmentsIn(text)).toEqual([
    ["port", "5432"],
    ["a$b.c", "x\ty"],
    ["c", ""],
  ]);
});
