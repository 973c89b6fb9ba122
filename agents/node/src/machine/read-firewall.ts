/** Reads the local firewall's inbound rules, using the firewall's own tools. */
import { networkInterfaces } from "node:os";
import {
  type Firewall,
  readFirewalld,
  readRuleset,
  readUfw,
  servicesIn,
  setsToList,
} from "@bulkhead/core/firewall";
import { type Execution, type RunCommand, runWithLongTimeout } from "@bulkhead/runtime";
import { ruleFiles } from "./rule-files.ts";

/** Returns null if there is no inbound filter or it cannot be read. `runUfw`: even a ufw query writes to /run. */
export async function readFirewall(
  run: RunCommand = runWithLongTimeout,
  runUfw: RunCommand = run,
  root = "/",
): Promise<Firewall | null> {
  const firewalld = await readFirewalldRules(run);
  if (firewalld) return firewalld;
  const ufw = await runUfw("ufw", ["status", "verbose"]);
  return (ufw.code === 0 ? readUfw(ufw.stdout) : null) ?? (await readPlainRules(run, root));
}

async function readPlainRules(run: RunCommand, root: string): Promise<Firewall | null> {
  const outputOf = async (file: string, ...args: string[]): Promise<string | undefined> => {
    const { code, stdout } = await run(file, args);
    return code === 0 ? stdout : undefined;
  };
  const ruleset = await outputOf("nft", "-j", "-t", "list", "ruleset");
  const sets = [];
  for (const set of ruleset ? setsToList(ruleset) : [])
    sets.push(await outputOf("nft", "-j", "list", ...set));
  return readRuleset({
    nft: ruleset ? { ruleset, sets: sets.filter((text) => text !== undefined) } : undefined,
    iptables: await outputOf("iptables-save"),
    ...ruleFiles(root),
  });
}

/** Returns null if firewalld is not installed or not running. */
async function readFirewalldRules(run: RunCommand): Promise<Firewall | null> {
  const ask = (...args: string[]): Promise<Execution> => run("firewall-cmd", args);
  const zones = await ask("--list-all-zones");
  if (zones.code !== 0) return null;
  const nic = await externalInterface(run);
  // NetworkManager can assign a zone, which the stored zones then don't list.
  const own = await ask(`--get-zone-of-interface=${nic}`);
  const defaultZone = (own.code === 0 ? own : await ask("--get-default-zone")).stdout;
  const texts = { zones: zones.stdout, defaultZone, interface: nic };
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
