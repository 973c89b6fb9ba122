/** DRBD's fence-peer handler with a Pacemaker that writes node states as timestamps. */

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Execute, execute } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { drbdHandlerFaults } from "./drbd.ts";

async function script(name: string, content: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-drbd-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, name), `#!/bin/bash\n${content}\n`, { mode: 0o755 });
  return join(directory, name);
}

it.each([
  ['in_ccm="1798470000" crmd="1798470001"', 'in_ccm="true" crmd="online"', 0],
  ['in_ccm="1798470000" crmd="0"', 'in_ccm="true" crmd="offline"', 0],
  ['crmd="0" in_ccm="0"', 'crmd="offline" in_ccm="false"', 0],
  ['in_ccm="true" crmd="online"', 'in_ccm="true" crmd="online"', 102],
])("gives the handler %s as %s, and cibadmin's exit code %i", async (written, read, code) => {
  const state = (attributes: string): string => `<node_state id="2" ${attributes} expected="member">`;
  const cibadmin = await script("cibadmin", `echo '${state(written)}' "$2"; exit ${code}`);
  const handler = await script("crm-fence-peer.sh", 'cibadmin "$@"');
  const compat = join(import.meta.dirname, "../../../ocf/.drbd-compat");
  expect(
    await execute("env", [`PATH=${dirname(cibadmin)}:/usr/bin:/bin`, compat, handler, "-Q", "a b"]),
  ).toEqual({ code, stdout: `${state(read)} a b\n`, stderr: "" });
});

const old = "[[ $in_ccm = false ]]";

it.each([
  ["2.1.6", old, "", 0],
  ["2.1.7", old, "", 1],
  ["2.1.10", old, "", 1],
  ["3.0.0", old, "", 1],
  ["3.0.0", `[[ $in_ccm =~ [0-9] ]]; ${old}`, "", 0],
  ["3.0.0", old, "/usr/lib/ocf/resource.d/bulkhead/.drbd-compat ", 0],
])(
  "checks Pacemaker %s against a handler with %s and the prefix %j",
  async (...[version, source, prefix, count]) => {
    const run: Execute = async () => ({ code: 0, stdout: `Pacemaker ${version}\n`, stderr: "" });
    const handler = await script("crm-fence-peer.9.sh", source);
    const settings = `unfence-peer /bin/true;\n  fence-peer "${prefix}${handler} --timeout 600";`;
    expect(await drbdHandlerFaults(run, "r0", settings)).toHaveLength(count);
  },
);
