/** A role leaves alone the software that a machine already uses, and installs what the machine offers. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { distributionOf, type MachineRole } from "@bulkhead/core/fleet";
import { expect, it, onTestFinished } from "vitest";
import { runLogged } from "./logged-script.ts";
import { preparationFor } from "./preparation.ts";

function newRoot(): string {
  const root = mkdtempSync(join(tmpdir(), "bh-preparation-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  return root;
}

async function packagesOf(
  role: MachineRole,
  { system = "ID=debian", isMember = false, hasPostgresql = false, offered = "" },
) {
  const root = newRoot();
  mkdirSync(join(root, "usr/bin"), { recursive: true });
  if (hasPostgresql) writeFileSync(join(root, "usr/bin/postgres"), "");
  const stdout = offered.replace(/(\S+) ?/g, "$1:\n  Installed: (none)\n  Candidate: 4.1\n");
  const run = async (file: string) => ({ code: file === "apt-cache" ? 0 : null, stdout, stderr: "" });
  const [install] = await preparationFor(role, {
    distribution: distributionOf(system),
    root,
    run,
    isMember,
    controllerPort: null,
  });
  return install?.text.split(" ") ?? [];
}

it.each([
  [{ isMember: false, hasPostgresql: false }, ["pacemaker", "postgresql"]],
  [{ isMember: false, hasPostgresql: true }, ["pacemaker"]],
  [{ isMember: true, hasPostgresql: false }, ["postgresql"]],
  [{ isMember: true, hasPostgresql: true }, []],
])("on a machine with %j, the role postgresql installs %j", async (machine, expected) => {
  const names = await packagesOf("postgresql", machine);
  expect(["pacemaker", "postgresql"].filter((name) => names.includes(name))).toEqual(expected);
});

const split = "resource-agents-base resource-agents-extra fence-agents-base fence-agents-extra";

it.each([
  ["ID=ubuntu", "", split],
  ["ID=debian", "", "resource-agents fence-agents"],
  ["ID=debian", split, split],
  ["ID=ubuntu", "resource-agents fence-agents", "resource-agents fence-agents"],
  ["ID=debian\nVERSION_ID=13", "fence-agents fence-agents-pve", "resource-agents fence-agents"],
])("%j, whose apt offers %j, gets %s", async (system, offered, expected) => {
  const names = await packagesOf("pair", { system, offered });
  expect(names.filter((name) => name.includes("-agents")).join(" ")).toBe(expected);
});

it("a failed script shows only the end of its own output", () => {
  const log = join(newRoot(), "log/prepare.log");
  runLogged("echo earlier", log);
  expect(() => runLogged("seq 600; echo broken >&2; exit 1", log)).toThrow(
    /^590\n(\d+\n){10}broken\nThe whole output is in/,
  );
  expect(() => runLogged("echo only; exit 1", log)).toThrow(/^only\n/);
});
