/** Opens a role's ports with the real nft, and loads the changed file as the next boot would. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readNftables } from "@bulkhead/core/firewall";
import { distributionOf } from "@bulkhead/core/fleet";
import { expect, it, onTestFinished } from "vitest";
import { type PreparationStep, preparationFor } from "./preparation.ts";

const namespace = process.getuid?.() === 0 ? "-n" : "-Urn";
const env = { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` };
const hasNft = spawnSync("unshare", [namespace, "nft", "list", "ruleset"], { env }).status === 0;

/** Each call starts with an empty ruleset. */
function inNamespace(script: string): string {
  const { status, stdout, stderr } = spawnSync("unshare", [namespace, "sh", "-ec", script], {
    env,
    encoding: "utf8",
  });
  expect(status, stderr).toBe(0);
  return stdout;
}

const table = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop;
    tcp dport 22 accept
  }
}`;

it.skipIf(!hasNft).each([
  ["a newline", `${table}\n`],
  ["a brace", table],
  ["a comment", `${table}\n# The end`],
])("a file that ends with %s loads the admin's rules and the new ones", (_, text) => {
  const directory = mkdtempSync(join(tmpdir(), "bh-nftables-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "nftables.conf");
  writeFileSync(path, text);
  const load = `nft -f ${path}`;
  // Some versions of nft cannot load a file that ends within a comment.
  const loadRunning = `echo '${table}' | nft -f -`;
  const steps = (rules: string): PreparationStep[] =>
    preparationFor("front", {
      distribution: distributionOf("ID=debian"),
      firewall: readNftables(inNamespace(`${rules}; nft -j -t list ruleset`), { path, text }),
      hasPostgresql: false,
      isMember: true,
      controllerPort: null,
    });

  const prepared = inNamespace(
    [loadRunning, ...steps(loadRunning).map(({ script }) => script), "nft list ruleset"].join("\n"),
  );
  const booted = inNamespace(`${load}; nft list ruleset`);

  expect(booted).toBe(prepared);
  for (const rule of ["policy drop", "tcp dport 22 accept", "tcp dport 443 accept"])
    expect(booted).toContain(rule);
  expect(steps(load)).toEqual([]);
});
