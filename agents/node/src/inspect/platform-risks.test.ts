/** From a machine's offloads and SELinux state to the doctor's risks. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type MachineReport, type Member, machineRisks } from "@bulkhead/core/doctor";
import { type RunCommand, runCommand } from "@bulkhead/runtime";
import { afterAll, expect, it } from "vitest";
import { mergingNics } from "./offloads.ts";
import { selinuxFacts } from "./selinux.ts";

const root = mkdtempSync(join(tmpdir(), "bulkhead-platform-"));
afterAll(() => rmSync(root, { recursive: true }));

function write(path: string, text = "") {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

function risksOf(parts: Partial<MachineReport>) {
  const others = ["units", "servers", "disks", "clock", "conntrack", "updates", "pauses"];
  const report = {
    ...Object.fromEntries(others.map((name) => [name, { error: "" }])),
    ...parts,
  } as MachineReport;
  return machineRisks({ node: "a", place: { kind: "mscs", name: "c" } } as Member, {
    report,
    clockAheadMs: 0,
    lowDisks: [],
  })
    .filter(({ code }) => code !== "not-checked")
    .map(({ id, severity }) => `${severity} ${id}`);
}

it("names a NIC with LRO below a bond, also without ethtool", async () => {
  for (const file of ["bond0/lower_ens1", "ens1/device/class", "vmxnet3"]) write(file);
  symlinkSync("../../vmxnet3", join(root, "ens1/device/driver"));
  const check = async (code: number | null, stdout: string) =>
    risksOf({
      merging: { value: await mergingNics(async () => ({ code, stdout, stderr: "" }), "bond0", root) },
    });
  expect(await check(0, "large-receive-offload: on\n")).toEqual(["serious c:frames-merged:a:ens1"]);
  expect(await check(0, "generic-receive-offload: on\nlarge-receive-offload: off\n")).toEqual([]);
  expect(await check(null, "")).toEqual(["warning c:frames-merged:a:ens1"]);
});

it("names wrong labels and a server's recent denials, only while SELinux is enforcing", async () => {
  const line = (ageS: number, domain: string, permissive = 0) =>
    `type=AVC msg=audit(${Math.round(Date.now() / 1000) - ageS}.120:77): avc:  denied  { name_bind } for  pid=9 comm="x" src=6543 scontext=system_u:system_r:${domain}:s0 tcontext=system_u:object_r:unreserved_port_t:s0 tclass=tcp_socket permissive=${permissive}\n`;
  const lines = [
    line(9, "postgresql_t"),
    line(5, "postgresql_t"),
    line(99_999, "httpd_t"),
    line(5, "smbd_t", 1),
    line(5, "mandb_t"),
  ];
  write("var/log/audit/audit.log", lines.join(""));
  const run: RunCommand = async (file, args) =>
    file === "stat"
      ? { code: 0, stdout: `system_u:object_r:${args.at(-1)?.slice(1)}:s0\n`, stderr: "" }
      : runCommand(file, args);
  const check = async () =>
    risksOf({ selinux: { value: await selinuxFacts(run, root, ["/var_t", "/postgresql_db_t"]) } });
  expect(await check()).toEqual([]);
  write("sys/fs/selinux/enforce", "1");
  expect(await check()).toEqual([
    "serious c:selinux-denies:a:/var_t",
    "warning c:selinux-denies:a:postgresql_t/unreserved_port_t",
  ]);
});
