/** What the bundled CLI loads before it knows the command, which is most of a daily command's time. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bundleProgram } from "../build.mjs";

const outdir = mkdtempSync(join(tmpdir(), "bulkhead-cli-"));
beforeAll(() => bundleProgram({ outdir, place: outdir, version: "1.2.3" }), 120_000);
afterAll(() => rmSync(outdir, { recursive: true }));

const textOf = (file: string) => readFileSync(join(outdir, file), "utf8");

/** The entry point and the chunks that it reaches through imports of this form. */
function reached(imports: RegExp): string[] {
  const files = new Set(["bulkhead.mjs"]);
  for (const file of files) for (const [, chunk = ""] of textOf(file).matchAll(imports)) files.add(chunk);
  return [...files];
}

const atStart = () => reached(/(?:from|import)\s*"\.\/([A-Z\d]+\.mjs)"/g);
const ever = () => reached(/"\.\/([A-Z\d]+\.mjs)"/g);

it.each(["ZodError", "YAMLParseError", "XMLParser"])("loads the library of %s only on demand", (name) => {
  const withName = (files: string[]) => files.filter((file) => textOf(file).includes(name));
  expect(withName(ever())).not.toEqual([]);
  expect(withName(atStart())).toEqual([]);
});

it("has no chunk that fails to load, as a cycle of imports can cause", () => {
  const imports = ever()
    .slice(1)
    .map((chunk) => `await import("./${chunk}");`);
  const run = (...args: string[]) => execFileSync(process.execPath, args, { cwd: outdir, encoding: "utf8" });
  expect(run("--input-type=module", "-e", imports.join(""))).toBe("");
  expect(run("bulkhead.mjs", "--version")).toBe("1.2.3\n");
});
