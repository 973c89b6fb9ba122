/** A replicated database's settings, clients, source and backups in the fleet file. */
import { expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const file = (resource: string, backup = ""): string => `version: 1
mscs:
  data:
    nodes: [db-1, db-2]
    groups:
      sql:
        ${backup && `backup: { ${backup} }`}
        resources:
          db: { type: replicatedPostgresql, ${resource} }
`;

function groupOf(text: string) {
  const result = parseFleet(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  expect(parseFleet(formatFleet(result.intent))).toEqual(result);
  return result.intent.mscs["data"]?.groups["sql"];
}

function problemsOf(text: string): string {
  const result = parseFleet(text);
  return result.ok
    ? ""
    : result.problems.map(({ path, message, cure }) => `${path}: ${message}. ${cure}`).join("\n");
}

const key = 'machine: witness-1, encryptionKey: "${secret:key}"';

it("keeps the values of settings as they are typed", () => {
  const settings = "settings: { log_file_mode: 0640, seq_page_cost: 1.10, jit: off, fsync: true }";
  expect(groupOf(file(settings))?.resources[0]).toMatchObject({
    settings: { log_file_mode: "0640", seq_page_cost: "1.10", jit: "off", fsync: "true" },
  });
});

it("reads empty declarations as none, so that released agents accept the policy", () => {
  expect(groupOf(file("settings: {}, clients: []"))).toStrictEqual(groupOf(file("port: 5432")));
});

it.each([
  [key, 30],
  [`${key}, maxAgeHours: 192`, 192],
  ["stanza: mine", 192],
])("a backup with %s may be %d hours old", (backup, hours) => {
  expect(groupOf(file("port: 5432", backup))?.backup?.maxAgeHours).toBe(hours);
});

it("fills in the defaults of a source and of S3 storage", () => {
  const follow = 'follow: { hosts: old-db, user: copier, password: "${secret:source}" }';
  const s3 = 's3: { endpoint: s3.example.org, bucket: b, accessKey: 123, secretKey: "${secret:s3}" }';
  expect(groupOf(file(follow, `${key}, dailyAt: 23:15, ${s3}`))).toMatchObject({
    backup: { dailyAt: "23:15", s3: { region: "us-east-1", accessKey: "123" } },
    resources: [{ follow: { hosts: ["old-db"], port: 5432 } }],
  });
});

it.each([
  ["settings: { port: 1 }", "", "settings.port: Bulkhead sets port itself"],
  ["settings: { jit: on, JIT: off }", "", "JIT is set twice"],
  ["clients: [host all all all trust, local all all peer]", "", "clients.1: a line has five words"],
  ["follow: { hosts: [old-db], user: copier }", "", "password"],
  ['follow: { hosts: ["old-db:5433"], user: a, password: "${secret:a}" }', "", "without a port"],
  ["port: 5432", "machine: witness-1", "backups need an encryptionKey"],
  ["port: 5432", "keepDays: 3", "keepDays has no effect without a machine"],
  ["port: 5432", `${key}, command: /bin/true`, "for your own backup tool"],
  ["port: 5432", `${key}, s3: { endpoint: s3.example.org }`, "bucket"],
])("names the mistake in { %s } with the backup { %s }", (resource, backup, words) => {
  expect(problemsOf(file(resource, backup))).toContain(words);
});

it.each([
  ["follow: { hosts: [old-db], user: copier, password: hunter2 }", ""],
  ["port: 5432", "machine: witness-1, encryptionKey: hunter2"],
  ["port: 5432", `${key}, s3: { endpoint: e, bucket: b, accessKey: a, secretKey: hunter2 }`],
])("refuses a password in { %s } { %s } without repeating it", (resource, backup) => {
  const problems = problemsOf(file(resource, backup));
  expect(problems).toContain("bulkhead secrets set");
  expect(problems).not.toContain("hunter2");
});
