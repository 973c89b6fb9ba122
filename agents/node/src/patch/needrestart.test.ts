import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { installNeedrestartSettings, removeNeedrestartSettings } from "./needrestart.ts";

it("adds the cluster's units to needrestart's exemptions, and leaves nothing behind", () => {
  const root = mkdtempSync(join(tmpdir(), "bulkhead-needrestart-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "etc"));
  writeFileSync(join(root, "etc/os-release"), "ID=ubuntu\n");
  installNeedrestartSettings(root);
  const program = `%nrconf = (override_rc => { qr(^dbus) => 0 }); do shift; die $@ if $@;
    print join " ", grep { my $unit = "$_.service"; !grep { $unit =~ $_ } keys %{$nrconf{override_rc}} } @ARGV`;
  const units = ["dbus", "corosync", "corosync-qdevice", "pacemaker", "sbd", "bulkhead-patch", "nginx"];
  const file = join(root, "etc/needrestart/conf.d/bulkhead.conf");
  expect(execFileSync("perl", ["-e", program, file, ...units], { encoding: "utf8" })).toBe("nginx");
  expect(removeNeedrestartSettings(root)).toEqual([file]);
  expect(readdirSync(join(root, "etc"))).toEqual(["os-release"]);
});
