/** Runs the install commands with the real package managers, on empty packages in a private root. */
import { execFileSync, type SpawnSyncReturns, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { distributionOf, forAllDistributions, installCommand } from "@bulkhead/core/fleet";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";

const namespace = process.getuid?.() === 0 ? "-n" : "-Urn";
const has = (...programs: string[]): boolean =>
  programs.every((program) => spawnSync("unshare", [namespace, program, "--version"]).status === 0);

/** Name, version and dependency. Version 1 of those in `installed` is on the machine. */
const available: [string, number, string?][] = [
  ...[1, 2].flatMap((version): [string, number, string?][] => [
    ["pacemaker", version, `Requires: pacemaker-libs = ${version}`],
    ["pacemaker-cli", version, `Requires: pacemaker-libs = ${version}`],
    ["pacemaker-libs", version],
    ["corosync", version],
    ["openssl", version],
    ["zlib", version],
  ]),
  ["corosync-qdevice", 2, "Requires: corosync >= 2"],
  ["postgresql-server", 2, "Requires: openssl >= 2"],
  ["nftables", 2, "Requires: zlib >= 2"],
  ["busybox-nftables", 2, "Provides: nftables"],
];
const installed = ["corosync-1", "openssl-1", "pacemaker-1", "pacemaker-libs-1", "zlib-1"];
const withNftables = [...installed.filter((name) => name !== "zlib-1"), "nftables-2", "zlib-2"].sort();

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "bh-packages-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text, { mode: path.startsWith("bin/") ? 0o755 : 0o644 });
}

function sh(script: string): SpawnSyncReturns<string> {
  const env = {
    PATH: `${directory}/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
    HOME: directory,
    ZYPP_LOGFILE: `${directory}/zypper.log`,
    APT_CONFIG: `${directory}/apt.conf`,
  };
  return spawnSync("unshare", [namespace, "sh", "-ec", script], { cwd: directory, env, encoding: "utf8" });
}

function succeed(script: string): string {
  const { status, stdout, stderr } = sh(script);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

const packages = (): string[] => succeed("rpm -qa --qf '%{NAME}-%{VERSION}\\n'").trim().split("\n").sort();
const unattended = (id: string, names: string): string =>
  `${distributionOf(`ID=${id}`).installUnattended} ${names}`;
const advised = (id: string, names: string): string =>
  installCommand(distributionOf(`ID=${id}`), [forAllDistributions(names)]);

describe.skipIf(!has("dnf", "zypper", "rpm", "rpmbuild", "createrepo_c"))("RPM", () => {
  beforeAll(() => {
    for (const [name, version, dependency = ""] of available)
      write(
        `specs/${name}-${version}.spec`,
        `Name: ${name}\nVersion: ${version}\nRelease: 1\nSummary: Empty\nLicense: MIT\nBuildArch: noarch\n${dependency}\n%description\n%files\n`,
      );
    // Debian's rpm would keep its database in the home directory, where zypper doesn't look.
    write(".rpmmacros", `%_dbpath /var/lib/rpm\n%_topdir ${directory}/build\n`);
    const root = `${directory}/root`;
    succeed(`rpmbuild --quiet --dbpath ${directory}/db -bb specs/*; createrepo_c --quiet build/RPMS`);
    // These also answer the prompts of the interactive commands.
    const options = {
      rpm: `--root ${root}`,
      dnf: `--installroot ${root} --releasever 9 --assumeyes`,
      zypper: `--root ${root} --non-interactive`,
    };
    for (const [program, words] of Object.entries(options)) {
      const path = execFileSync("sh", ["-c", `command -v ${program}`], { encoding: "utf8" }).trim();
      // Without this directory in PATH, because zypper runs rpm with its own --root.
      write(`bin/${program}`, `#!/bin/sh\nPATH=\${PATH#*:} exec ${path} ${words} "$@"\n`);
    }
  });
  beforeEach(() => {
    rmSync(join(directory, "root"), { recursive: true, force: true });
    const repository = `[highavailability]\nname=HA\nbaseurl=file://${directory}/build/RPMS\ngpgcheck=0\n`;
    write("root/etc/dnf/dnf.conf", "[main]\nbest=True\n");
    write("root/etc/yum.repos.d/ha.repo", `${repository}enabled=0\n`);
    write("root/etc/zypp/repos.d/ha.repo", repository);
    succeed(`rpm -i ${installed.map((name) => `build/RPMS/noarch/${name}-1.noarch.rpm`).join(" ")}`);
  });

  describe.each([
    ["unattended", "rhel", unattended],
    ["advised", "rhel", advised],
    ["unattended", "sles", unattended],
    ["advised", "sles", advised],
  ])("the %s command on %s", (_, id, command) => {
    it("installs what is missing with its libraries, and upgrades no package that it names", () => {
      succeed(command(id, "pacemaker corosync nftables openssl"));
      expect(packages()).toEqual(withNftables);
    });

    it("changes nothing if all are installed", () => {
      succeed(command(id, "pacemaker openssl"));
      expect(packages()).toEqual(installed);
    });

    it("fails for an unknown package, and names it", () => {
      const { status, stderr } = sh(command(id, "nonsense"));
      expect(status).not.toBe(0);
      expect(stderr).toContain("nonsense");
    });
  });

  it.each([
    ["unattended", unattended],
    ["advised", advised],
  ])("the %s dnf command chooses the version that fits the installed Pacemaker", (_, command) => {
    succeed(command("rhel", "pacemaker-cli"));
    expect(packages()).toEqual([...installed, "pacemaker-cli-1"].sort());
  });

  it.each([
    ["rhel", "corosync-qdevice", /corosync-1.*Update this machine/s],
    ["rhel", "openssl postgresql-server", /openssl-1.*Update this machine/s],
    ["sles", "corosync-qdevice", /would upgrade corosync\. Update this machine/],
    ["sles", "openssl postgresql-server", /would upgrade openssl\. Update this machine/],
    ["sles", "pacemaker-cli", /would upgrade pacemaker(-libs)?\. Update this machine/],
  ])("on %s, installing %s fails instead of upgrading through a dependency", (id, names, message) => {
    const { status, stderr } = sh(unattended(id, names));
    expect(packages()).toEqual(installed);
    expect(status).toBe(1);
    expect(stderr).toMatch(message);
  });

  it("the advised dnf command fails instead of upgrading Corosync through a dependency", () => {
    expect(sh(advised("rhel", "corosync-qdevice")).status).toBe(1);
    expect(packages()).toEqual(installed);
  });
});

it.skipIf(!has("apt-get"))("the advised apt command upgrades no package that it names", () => {
  const entry = (name: string, version: number, more: string): string =>
    `Package: ${name}\nVersion: ${version}\nArchitecture: all\n${more}\n\n`;
  const offered = ["pacemaker", "nftables"].map((name) => entry(name, 2, `Filename: ${name}.deb\nSize: 1`));
  write("debs/Packages", offered.join(""));
  write("apt.conf", `Dir "${directory}/apt";\nAPT::Sandbox::User "root";\n`);
  write("apt/etc/apt/sources.list", `deb [trusted=yes] file:${directory}/debs ./\n`);
  write("apt/var/lib/dpkg/status", entry("pacemaker", 1, "Status: install ok installed"));
  succeed("mkdir -p apt/var/lib/apt/lists apt/var/cache/apt/archives; apt-get update");
  const plan = succeed(`${advised("debian", "pacemaker nftables")} --simulate`);
  expect(plan.match(/^Inst \S+/gm)).toEqual(["Inst nftables"]);
});
