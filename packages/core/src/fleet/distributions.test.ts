/** Detects each distribution from the /etc/os-release that it ships. */
import { expect, it } from "vitest";
import { checkMinimumVersion, distributionOf, forAllDistributions, installCommand } from "./distributions.ts";

it.each([
  ["Debian 13", 'PRETTY_NAME="Debian GNU/Linux 13 (trixie)"\nVERSION_ID="13"\nID=debian\n', "debian"],
  ["Ubuntu 24.04", 'NAME="Ubuntu"\nVERSION_ID="24.04"\nID=ubuntu\nID_LIKE=debian\n', "debian"],
  ["RHEL 9", 'NAME="Red Hat Enterprise Linux"\nID="rhel"\nID_LIKE="fedora"\nVERSION_ID="9.4"\n', "redhat"],
  ["AlmaLinux 10", 'ID="almalinux"\nID_LIKE="rhel centos fedora"\nVERSION_ID="10.0"\n', "redhat"],
  ["SLES 15", 'NAME="SLES"\nID="sles"\nID_LIKE="suse"\nVERSION_ID="15.6"\n', "suse"],
  ["Leap 16", 'NAME="openSUSE Leap"\nID="opensuse-leap"\nID_LIKE="suse opensuse"\n', "suse"],
  ["a derivative", "ID=linuxmint\nID_LIKE='ubuntu debian'\n", "debian"],
  ["the ID alone", "ID=sles_sap", "suse"],
  ["nothing", "", "debian"],
])("recognizes %s", (_, text, family) => {
  expect(distributionOf(text).family).toBe(family);
});

it("lists each package once, under the distribution's name for it", () => {
  expect(
    installCommand(distributionOf("ID=debian"), ["nftables", forAllDistributions("samba"), "nftables"]),
  ).toBe("apt-get install --no-upgrade --no-install-recommends nftables samba");
  expect(installCommand(distributionOf("ID=sles"), ["witness"])).toBe(
    `sh -c 'new=$(for p; do rpm -q --quiet $p || echo $p; done); [ -z "$new" ] || zypper install --no-recommends $new' - corosync-qnetd mozilla-nss-tools openssl`,
  );
});

it("lists the packages that Ubuntu has instead of resource-agents", () => {
  const names = installCommand(distributionOf("ID=ubuntu\nID_LIKE=debian"), ["pair"]).split(" ");
  expect(names).toContain("resource-agents-extra");
  expect(names).not.toContain("resource-agents");
});

it("rejects the versions in SUSE 15, and accepts versions that it cannot parse", () => {
  expect(checkMinimumVersion("nft", "0.9.8")).toBe("nft 0.9.8 is too old: Bulkhead needs 1.0 or newer");
  expect(checkMinimumVersion("corosync", "2.4.6")).not.toBeNull();
  expect(
    ["2.1.2+20211124", "3.0.0", "10.0", "unknown"].flatMap(
      (it) => checkMinimumVersion("pacemakerd", it) ?? [],
    ),
  ).toEqual([]);
});
