import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execute } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { survey } from "./survey.ts";

it("gives each path its own facts, also after a missing one and with unusual names", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-survey-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const data = join(directory, "dä ta|*");
  const program = join(directory, "it's \\n %n");
  const link = join(directory, "dangling");
  mkdirSync(data);
  writeFileSync(join(data, "PG_VERSION"), "15\n");
  writeFileSync(program, "", { mode: 0o755 });
  symlinkSync("none", link);
  const { uid, dev: device } = statSync(directory);
  const plain = { uid, device, isDirectory: false, isExecutable: false, postgresVersion: null };
  expect(await survey(execute, [link, data, "/none", program, `${data}/..`], ["nofs", "proc"])).toEqual({
    paths: new Map<string, unknown>([
      [data, { ...plain, isDirectory: true, postgresVersion: "15" }],
      [program, { ...plain, isExecutable: true }],
      [`${data}/..`, { ...plain, isDirectory: true }],
    ]),
    unsupported: ["nofs"],
  });
});
