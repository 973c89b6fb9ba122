/** Reads and switches large receive offload (LRO), with which a NIC merges the frames that it receives. */
import { existsSync, readdirSync } from "node:fs";
import type { RunCommand } from "./run-program.ts";

export const netDevices = "/sys/class/net";

/**
 * The ioctl behind ethtool, for machines without it. Every Debian and Ubuntu has Perl, and Node has no ioctl. The numbers are those of
 * SIOCETHTOOL, ETHTOOL_GFLAGS, ETHTOOL_SFLAGS and ETH_FLAG_LRO.
 */
const perlProgram = String.raw`
  my ($nic, $wanted) = @ARGV;
  socket(my $socket, 2, 2, 0) or die "$!\n";
  sub call {
    my $data = pack("LL", @_);
    my $request = pack("Z16 P8 x24", $nic, $data);
    ioctl($socket, 0x8946, $request) or die "$!\n";
    (unpack("LL", $data))[1];
  }
  call(0x26, call(0x25, 0) & ~0x8000 | ($wanted eq "on" ? 0x8000 : 0)) if $wanted;
  print "large-receive-offload: ", call(0x25, 0) & 0x8000 ? "on" : "off";`;

/** The interfaces that are stacked directly below or above this one. Empty if it is gone. */
export function adjacentInterfaces(name: string, side: "lower" | "upper", devices = netDevices): string[] {
  const entries = existsSync(`${devices}/${name}`) ? readdirSync(`${devices}/${name}`) : [];
  return entries.flatMap((entry) => (entry.startsWith(`${side}_`) ? entry.slice(side.length + 1) : []));
}

/** The NICs that receive for an interface: itself, or those below a bond, VLAN or bridge. */
export function nicsOf(name: string, devices = netDevices): string[] {
  const below = adjacentInterfaces(name, "lower", devices).flatMap((lower) => nicsOf(lower, devices));
  return existsSync(`${devices}/${name}/device`) ? [name, ...below] : below;
}

/** Null if the machine has no program that can tell. */
export async function readLro(run: RunCommand, nic: string): Promise<boolean | null> {
  let { code, stdout } = await run("ethtool", ["-k", nic]);
  if (code === null) ({ code, stdout } = await run("perl", ["-e", perlProgram, "--", nic]));
  return code === 0 ? /^large-receive-offload: on/m.test(stdout) : null;
}

/** Returns whether it has that state afterward. The kernel can accept a request and not carry it out. */
export async function setLro(run: RunCommand, nic: string, state: "on" | "off"): Promise<boolean> {
  const { code } = await run("ethtool", ["-K", nic, "lro", state]);
  if (code === null) await run("perl", ["-e", perlProgram, "--", nic, state]);
  return (await readLro(run, nic)) === (state === "on");
}
