/** The forms for a replicated database's settings, clients, source and backups. */
import type { Machine } from "@bulkhead/core/draft/machines";
import { mapAt, omitUndefined, type PlainMap } from "@bulkhead/core/draft/plain-data";
import type { Field } from "@bulkhead/core/fleet";
import { resourceType } from "@bulkhead/core/mscs";
import { expect, test } from "vitest";
import { renameEffects } from "../../forms/rename-effects.ts";
import { placesUsing, secretSlotOf, withSecret } from "../../forms/secrets/secret-text.ts";
import { isOptionalObject, type Settings } from "../../forms/settings.ts";
import { validateField } from "../../forms/validators.ts";
import { backupMachines, backupValues, withBackupValues } from "./backup-values.ts";
import { newResource, resourceFile, resourceValues } from "./resource-values.ts";

const type = "replicatedPostgresql";
const nodes = ["db-1", "db-2"];
const named = (name: string, fields: readonly Field[] = resourceType(type).fields): Field =>
  fields.find((field) => field.name === name) ?? expect.fail(name);

test("settings, clients and a source round-trip through the form", () => {
  const file = {
    type,
    settings: {
      work_mem: "8MB",
      log_line_prefix: "%m '%p' ",
      search_path: '"$user", public',
      cluster_name: "",
    },
    clients: ["host app,shop app 10.0.0.0/24 scram-sha-256", "host all all all reject"],
    follow: { hosts: ["a.example.org", "fd77::1"], port: 5433, user: "copier", password: "${secret:source}" },
  };
  expect(omitUndefined(resourceFile(resourceValues("db", file), nodes))).toEqual(file);
});

test("settings are typed as in postgresql.conf", () => {
  const values = newResource(type);
  const text = "max_connections = 200\n\nwork_mem=8MB\nlog_line_prefix = '%m a=b '";
  values.settings["settings"] = text;
  expect(validateField(named("settings"), text)).toBe(true);
  expect(resourceFile(values, nodes)["settings"]).toEqual({
    max_connections: "200",
    work_mem: "8MB",
    log_line_prefix: "%m a=b ",
  });
});

test.each([
  ["settings", "port = 1", "Bulkhead sets port itself"],
  ["settings", "work_mem 8MB", "Invalid line: work_mem 8MB"],
  ["settings", "work_mem = 8MB\nwork_mem = 9MB", "work_mem is set twice"],
  ["settings", "work_mem = 8MB # for reports", "Remove the comment"],
  ["clients", "host all all all trust\nlocal all all peer", "Line 2: a line has five words"],
])("a mistake in %s is named: %s", (name, text, words) => {
  expect(validateField(named(name), text)).toContain(words);
});

test("a source's password can only be a secret", () => {
  expect(isOptionalObject(named("follow"))).toBe(true);
  const password = named("password", named("follow").fields);
  expect(secretSlotOf(password)).toBe("value");
  for (const text of ["", "hunter2"]) expect(validateField(password, text)).toContain("Use a secret");
  expect(validateField(password, withSecret("value", "hunter2", { name: "source", parameter: "" }))).toBe(
    true,
  );
});

const sql = { cluster: "data", group: "sql" };
const path = ["mscs", "data", "groups", "sql"];
const fileWith = (backup?: PlainMap): PlainMap => ({
  mscs: { data: { nodes, witness: "witness-1", groups: { sql: { backup, resources: { db: { type } } } } } },
});
const submitted = (file: PlainMap, change: Settings = {}) =>
  omitUndefined(
    mapAt(withBackupValues(file, sql, { ...backupValues(file, sql), ...change }), ...path, "backup"),
  );
const usual = { machine: "witness-1", encryptionKey: "${secret:backup-key-sql}" };

test("the unchanged backup form names the witness and a key, and replaces the admin's own tool", () => {
  expect(submitted(fileWith())).toEqual(usual);
  expect(submitted(fileWith({ command: "/usr/local/bin/last-backup", stanza: "mine" }))).toEqual(usual);
});

test("an edit of backups keeps their key and stanza, and adds or removes S3 as a whole", () => {
  const backup = { machine: "vault", encryptionKey: "${secret:old}", stanza: "shop", keepDays: 14 };
  const s3 = { endpoint: "s3.example.org", bucket: "b", accessKey: "a", secretKey: "${secret:s3}" };
  expect(submitted(fileWith(backup), { s3: { ...s3, region: "us-east-1" } })).toEqual({ ...backup, s3 });
  const { s3: unchecked = {} } = backupValues(fileWith(), sql);
  expect(submitted(fileWith({ ...backup, s3 }), { s3: unchecked })).toEqual(backup);
  expect(placesUsing(fileWith({ ...backup, s3 }), "data", "s3")).toEqual(["backups of sql"]);
});

test("front hosts and the pair's own nodes cannot be the backup machine", () => {
  const machine = (name: string, kind: "wlbs" | "mscs" | "witness", cluster: string): Machine => ({
    name,
    state: "online",
    addresses: [],
    roles: [{ kind, cluster }],
    deployedRole: null,
  });
  const machines = [
    machine("db-1", "mscs", "data"),
    machine("mail-1", "mscs", "mail"),
    machine("web-1", "wlbs", "web"),
    machine("witness-1", "witness", "data"),
  ];
  expect(backupMachines(machines, "data").map(({ text }) => text)).toEqual([
    "mail-1",
    "witness-1 (the witness)",
    "db-1 (unavailable): it is a node of this pair",
    "web-1 (unavailable): it is a front host",
  ]);
});

test("renaming a group warns that its backups would start again", () => {
  const effects = (file: PlainMap) =>
    JSON.stringify(renameEffects({ file, deployedFile: file }, path, "main"));
  expect(effects(fileWith(usual))).toContain("set their stanza to data-sql");
  expect(effects(fileWith({ ...usual, stanza: "shop" }))).not.toContain("stanza");
});
