/** What nfs-share adds to the stock agent. A real NFS server needs Debian's kernel: see e2e/src/vms/pair.test.ts. */
import { execFileSync } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { canRunOcf, ocf, ocfAgents, shellProgram } from "./testing/ocf-agent.ts";

const agent = ocfAgents();

async function share(threads: number) {
  const one = await agent("nfs-share", {
    directory: "/",
    clientspec: "192.0.2.0/24",
    fsid: "1",
    rmtab_backup: "none",
    unlock_on_stop: "0",
  });
  const nfsd = join(one.directory, "nfsd");
  const table = join(one.directory, "exports");
  await shellProgram(
    one.directory,
    "bin/exportfs",
    `case "$*" in *-u*) : > ${table} ;; *-o*) echo / 192.0.2.0/24 > ${table} ;; *) cat ${table} ;; esac`,
  );
  await mkdir(join(one.directory, "state"));
  await mkdir(nfsd);
  await writeFile(join(nfsd, "threads"), `${threads}\n`);
  return { nfsd, reason: one.reason, run: (action: string) => one.run(action, { nfsd }) };
}

describe.skipIf(!canRunOcf)("nfs-share", () => {
  it("does not start without an NFS server, and fails when the server stops", async () => {
    const { nfsd, run, reason } = await share(0);
    expect(await run("start")).toBe(ocf.failed);
    expect(reason()).toContain("NFS server is not running");
    expect(await run("monitor")).toBe(ocf.notRunning);
    await writeFile(join(nfsd, "threads"), "8\n");
    expect([await run("start"), await run("monitor")]).toEqual([ocf.success, ocf.success]);
    await writeFile(join(nfsd, "threads"), "0\n");
    expect(await run("monitor")).toBe(ocf.failed);
  });

  it("expires only the clients that have a file open on its disk", async () => {
    const { nfsd, run } = await share(8);
    const device = execFileSync("sh", ["-c", "printf %02x:%02x $(mountpoint -d / | tr : ' ')"], {
      encoding: "utf8",
    });
    for (const [client, superblock] of Object.entries({ 1: device, 2: "fff:ff" })) {
      await mkdir(join(nfsd, "clients", client), { recursive: true });
      await writeFile(
        join(nfsd, "clients", client, "states"),
        `- 0x1: { type: open, superblock: "${superblock}:13" }\n`,
      );
      await writeFile(join(nfsd, "clients", client, "ctl"), "");
    }
    expect([await run("start"), await run("stop"), await run("monitor")]).toEqual([
      ocf.success,
      ocf.success,
      ocf.notRunning,
    ]);
    const commands = await Promise.all(
      ["1", "2"].map((client) => readFile(join(nfsd, "clients", client, "ctl"), "utf8")),
    );
    expect(commands).toEqual(["expire\n", ""]);
  });
});
