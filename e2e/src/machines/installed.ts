/** Builds the controller's Debian package, and installs it on a lab node. */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect } from "vitest";
import { inNodeWith, lab, labData, runProgram } from "../system.ts";
import { checkout, command } from "./manual.ts";
import { expectSuccess, runInTerminal } from "./steps.ts";

/** The host path of a file in a node's /run/lab. */
export const sharedFile = (node: string, name: string): string =>
  join(labData, "lab/nodes", node, "share", name);

/** Runs a command line as root on the node. The timeout allows for installing PostgreSQL. */
export function runOn(node: string, line: string): Promise<string> {
  return expectSuccess(
    inNodeWith(node, ["sh", "-c", `cd /run/lab && ${line}`], { input: "", timeoutMs: 600_000 }),
  );
}

/** Compressing a package takes a minute on two busy cores. */
const withoutCompression = `#!/bin/sh
for word; do shift; case $word in -[Zz]*) ;; *) set -- "$@" "$word" ;; esac; done
exec /usr/bin/dpkg-deb -Znone "$@"
`;

/** `program` gets the directory for the package as its last argument. Resolves with the package's path. */
export async function buildPackage(
  program = [join(checkout, "scripts/package.ts"), "--out"],
  isCompressed = process.env["BULKHEAD_LONG"] === "1",
): Promise<string> {
  mkdirSync(labData, { recursive: true });
  const directory = mkdtempSync(join(labData, "package-"));
  if (!isCompressed) writeFileSync(join(directory, "dpkg-deb"), withoutCompression, { mode: 0o755 });
  const env = { PATH: `${directory}:${process.env["PATH"]}` };
  await expectSuccess(runProgram(process.execPath, [...program, directory], env));
  return join(directory, readdirSync(directory).find((file) => file.endsWith(".deb")) ?? "");
}

export async function installController(node: string, file: string): Promise<void> {
  await runOn(node, "rm -f bulkhead_*.deb; echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/lab");
  copyFileSync(file, sharedFile(node, basename(file)));
  // The checkout's package can have the same version and size as the last release's.
  await runOn(node, `DEBIAN_FRONTEND=noninteractive ${command(/^apt-get install .*\.\//)} --yes --reinstall`);
}

/** Runs the install command that the controller prints with a token. */
export async function enrollAsPrinted(controller: string, node: string, role = ""): Promise<void> {
  const output = await runOn(
    controller,
    `${command(/nodes token NAME/, { node })}${role && ` --role ${role}`}`,
  );
  const [install = ""] = /curl .*$/m.exec(output) ?? [];
  expect(install).toContain("--pinnedpubkey sha256//");
  expect(install).toContain(command(/install\.sh/).replace(/.*(?=\/install\.sh)/, ""));
  const token = /^ *(bh1\.\S+)$/m.exec(output)?.[1] ?? "";
  await expectSuccess(runInTerminal(node, install, role ? `${token}\ny` : token));
}

export async function pointHostName(node: string, name: string, to: string): Promise<void> {
  const address = (await runOn(to, "hostname -I | tr ' ' '\\n' | grep -m 1 10.77.0.")).trim();
  await runOn(node, `sed -i 's/^.* ${name}$/${address} ${name}/' /etc/hosts`);
}

/** Backs the controller up, cuts its power, and restores it on a new machine. Resolves with the restore's output. */
export async function restoreElsewhere(from: string, to: string, file: string): Promise<string> {
  const secret = 'echo "correct horse battery" > /root/passphrase';
  const backup = "fleet.backup --passphrase-file /root/passphrase";
  await runOn(from, `${secret}; bulkhead server backup ${backup}`);
  copyFileSync(sharedFile(from, "fleet.backup"), sharedFile(to, "fleet.backup"));
  await lab({ verb: "kill", node: from });

  await installController(to, file);
  await runOn(to, "systemctl stop bulkhead");
  const output = await runOn(to, `${secret}; bulkhead server restore ${backup}`);
  expect(output).toContain(`Add publicUrl: https://${from}:7700 to the settings.`);
  await runOn(to, `sed -i 's,^publicUrl:.*,publicUrl: https://${from}:7700,' /etc/bulkhead/server.yaml`);
  await runOn(to, "systemctl start bulkhead");
  return output;
}
