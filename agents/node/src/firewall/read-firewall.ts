/** Asks this machine's firewall, with its own commands, what it lets in. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { type Firewall, readFirewalld, readNftables, readUfw, servicesIn } from "@bulkhead/core/firewall";
import type { CommandOutput, RunCommand } from "@bulkhead/runtime";

/** Where distributions keep the rules of nftables.service: Red Hat's place first, since it has a file of the other name, too. */
const configurations = ["/etc/sysconfig/nftables.conf", "/etc/nftables.conf"];

/** Both firewalls are Python programs, which take seconds to start on a busy machine; a whole ruleset is long. Never rejects. */
export const patiently: RunCommand = (file, args) =>
  new Promise((resolve) => {
    execFile(file, [...args], { timeout: 60_000, maxBuffer: 64 * 1024 * 1024 }, (error, stdout, stderr) => {
      const exitCode = error === null ? 0 : typeof error.code === "number" ? error.code : null;
      resolve({ exitCode, stdout, stderr });
    });
  });

/** Null: nothing filters what comes in, or it cannot be told. `runUfw`: ufw writes to /run also when it is only asked. */
export async function readFirewall(
  run: RunCommand = patiently,
  runUfw: RunCommand = run,
): Promise<Firewall | null> {
  const firewalld = await askFirewalld(run);
  if (firewalld) return firewalld;
  const ufw = await runUfw("ufw", ["status", "verbose"]);
  const active = ufw.exitCode === 0 ? readUfw(ufw.stdout) : null;
  if (active) return active;
  const ruleset = await run("nft", ["-j", "-t", "list", "ruleset"]);
  return ruleset.exitCode === 0 ? readNftables(ruleset.stdout, configuration()) : null;
}

/** Null: not installed, or it does not run. */
async function askFirewalld(run: RunCommand): Promise<Firewall | null> {
  const ask = (...args: string[]): Promise<CommandOutput> => run("firewall-cmd", args);
  const zones = await ask("--list-all-zones");
  if (zones.exitCode !== 0) return null;
  const texts = {
    zones: zones.stdout,
    defaultZone: (await ask("--get-default-zone")).stdout,
    interface: await outerInterface(run),
  };
  const services: string[] = [];
  for (const name of servicesIn(texts)) services.push((await ask(`--info-service=${name}`)).stdout);
  return readFirewalld({ ...texts, services });
}

/** The card of the default route; without one, the first that has an address. */
async function outerInterface(run: RunCommand): Promise<string> {
  const routes = await run("ip", ["route", "show", "default"]);
  const [, name] = /\bdev (\S+)/.exec(routes.stdout) ?? [];
  const cards = Object.entries(networkInterfaces());
  return name ?? cards.find(([, addresses]) => addresses?.some(({ internal }) => !internal))?.[0] ?? "";
}

function configuration(): { path: string; text: string } | null {
  for (const path of configurations) {
    try {
      return { path, text: readFileSync(path, "utf8") };
    } catch {
      // Not this distribution's place.
    }
  }
  return null;
}
