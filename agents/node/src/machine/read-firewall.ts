/** Reads the local firewall's inbound rules, using the firewall's own tools. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { type Firewall, readFirewalld, readNftables, readUfw, servicesIn } from "@bulkhead/core/firewall";
import type { CommandOutput, RunCommand } from "@bulkhead/runtime";
import { orNull } from "../base/system-files.ts";

/** Rule files of nftables.service. Red Hat's path comes first, because Red Hat also ships the other file. */
const configurations = ["/etc/sysconfig/nftables.conf", "/etc/nftables.conf"];

/** Uses generous limits: firewalld and ufw can take seconds to start, and rulesets can be large. Never rejects. */
export const runWithLongTimeout: RunCommand = (file, args) =>
  new Promise((resolve) => {
    execFile(file, [...args], { timeout: 60_000, maxBuffer: 64 * 1024 * 1024 }, (error, stdout, stderr) => {
      const exitCode = error === null ? 0 : typeof error.code === "number" ? error.code : null;
      resolve({ exitCode, stdout, stderr });
    });
  });

/** Returns null if there is no inbound filter or it cannot be read. `runUfw`: even a ufw query writes to /run. */
export async function readFirewall(
  run: RunCommand = runWithLongTimeout,
  runUfw: RunCommand = run,
): Promise<Firewall | null> {
  const firewalld = await readFirewalldRules(run);
  if (firewalld) return firewalld;
  const ufw = await runUfw("ufw", ["status", "verbose"]);
  const active = ufw.exitCode === 0 ? readUfw(ufw.stdout) : null;
  if (active) return active;
  const ruleset = await run("nft", ["-j", "-t", "list", "ruleset"]);
  return ruleset.exitCode === 0 ? readNftables(ruleset.stdout, configuration()) : null;
}

/** Returns null if firewalld is not installed or not running. */
async function readFirewalldRules(run: RunCommand): Promise<Firewall | null> {
  const ask = (...args: string[]): Promise<CommandOutput> => run("firewall-cmd", args);
  const zones = await ask("--list-all-zones");
  if (zones.exitCode !== 0) return null;
  const texts = {
    zones: zones.stdout,
    defaultZone: (await ask("--get-default-zone")).stdout,
    interface: await externalInterface(run),
  };
  const services: string[] = [];
  for (const name of servicesIn(texts)) services.push((await ask(`--info-service=${name}`)).stdout);
  return readFirewalld({ ...texts, services });
}

/** The interface of the default route or, failing that, the first one with an address. */
async function externalInterface(run: RunCommand): Promise<string> {
  const routes = await run("ip", ["route", "show", "default"]);
  const [, name] = /\bdev (\S+)/.exec(routes.stdout) ?? [];
  const interfaces = Object.entries(networkInterfaces());
  return name ?? interfaces.find(([, addresses]) => addresses?.some(({ internal }) => !internal))?.[0] ?? "";
}

function configuration(): { path: string; text: string } | null {
  for (const path of configurations) {
    const text = orNull(() => readFileSync(path, "utf8"));
    if (text !== null) return { path, text };
  }
  return null;
}
