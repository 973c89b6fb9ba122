/** Runs the manual's playbook with the real Ansible. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { data, installed, runProgram } from "../system.ts";
import { checkout, command, playbook } from "./manual.ts";
import { expectSuccess } from "./steps.ts";

/** Resolves with Ansible's verbose output. */
export function runPlaybook(nodes: readonly string[]): Promise<string> {
  const directory = join(data, "ansible");
  mkdirSync(directory, { recursive: true });
  const writeProgram = (name: string, script: string, args = '"$@"'): void =>
    writeFileSync(join(directory, name), `#!/bin/sh\nexec '${process.execPath}' '${script}' ${args}\n`, {
      mode: 0o755,
    });
  const ssh = join(import.meta.dirname, "ssh-program.ts");
  writeProgram("ssh", ssh);
  if (installed.node === null) writeProgram("bulkhead", join(checkout, "apps/cli/bin/bulkhead.mjs"));
  else writeProgram("bulkhead", ssh, `${installed.node} "bulkhead $*" </dev/null`);
  writeFileSync(join(directory, "enroll.yml"), playbook());
  writeFileSync(join(directory, "inventory"), nodes.join("\n"));
  const env = {
    PATH: `${directory}:${process.env["PATH"]}`,
    LC_ALL: "C.UTF-8",
    ANSIBLE_HOME: directory,
    ANSIBLE_REMOTE_USER: "root",
    ANSIBLE_REMOTE_TMP: "/var/tmp",
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
    ANSIBLE_PIPELINING: "true",
    ANSIBLE_SSH_TRANSFER_METHOD: "piped",
    ANSIBLE_VERBOSITY: "1",
  };
  // Ansible refuses the non-blocking pipes that Node gives a child.
  const line = `cd '${directory}' && ${command(/^ansible-playbook /)} >output 2>&1; code=$?; cat output; exit $code`;
  return expectSuccess(runProgram("sh", ["-c", line], env));
}
