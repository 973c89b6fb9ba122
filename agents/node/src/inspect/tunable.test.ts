import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { surveyTunable } from "./tunable.ts";

const config = "etc/postgresql/17/main/postgresql.conf";
const data = "var/lib/postgresql/17/main";
const initial = `data_directory = '/${data}'\nshared_buffers = 128MB # min 128kB\n#log_lock_waits = off\ninclude_dir = 'conf.d'\n`;

function survey(files: Record<string, string>): ReturnType<typeof surveyTunable> {
  const root = mkdtempSync(join(tmpdir(), "bulkhead-tunable-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries({
    [config]: initial,
    [`${data}/PG_VERSION`]: "17\n",
    [`${data}/pg_wal/segment`]: "",
    ...files,
  })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return surveyTunable(root);
}

it("finds the library of the cluster's version, and no choice in a new cluster", async () => {
  expect(await survey({ "usr/lib/postgresql/17/lib/pg_stat_statements.so": "" })).toMatchObject({
    hasStatements: true,
    chosen: [],
  });
  expect(await survey({ "usr/lib/postgresql/15/lib/pg_stat_statements.so": "" })).toMatchObject({
    hasStatements: false,
  });
});

it("finds the admin's own settings, or else reports nothing", async () => {
  const files = {
    "etc/postgresql/17/main/conf.d/own.conf": "Shared_Buffers = 1GB",
    [`${data}/postgresql.auto.conf`]: "shared_preload_libraries = 'timescaledb'",
  };
  expect((await survey(files))?.chosen).toEqual(["shared_buffers", "shared_preload_libraries"]);
  expect(await survey({ [config]: `${initial}include '/srv/own.conf'\n` })).toBeUndefined();
});
