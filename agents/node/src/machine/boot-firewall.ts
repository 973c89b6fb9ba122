/** Reads the firewall as the next boot would load it. */
import type { Firewall } from "@bulkhead/core/firewall";
import { type RunCommand, shellWords } from "@bulkhead/runtime";
import { readFirewall } from "./read-firewall.ts";
import { ruleFiles } from "./rule-files.ts";
import { networkInterfaceNames } from "./system.ts";

export interface BootSources {
  run: RunCommand;
  root: string;
  /** Files that count although no enabled service loads them, because the running rules come from them. */
  alsoLoads: readonly string[];
}

/**
 * Rule files are loaded into an empty network namespace, which leaves the machine's own rules alone. Resolves with "unknown" if they
 * don't load there, for example because they contain host names.
 */
export async function readBootFirewall({
  run,
  root,
  alsoLoads,
}: BootSources): Promise<Firewall | null | "unknown"> {
  const { nftablesFile, iptablesFile } = ruleFiles(root);
  const loaders = [
    { file: nftablesFile, load: ["nft", "--file"], units: ["nftables"] },
    { file: iptablesFile, load: ["iptables-restore"], units: ["netfilter-persistent", "iptables"] },
  ];
  const isEnabled = async (unit: string): Promise<boolean> =>
    (await run("systemctl", ["--root", root, "is-enabled", unit])).code === 0;
  const loads: string[] = [];
  for (const { file, load, units } of loaders)
    if (file && (alsoLoads.includes(file.path) || (await Promise.all(units.map(isEnabled))).includes(true)))
      loads.push(`${shellWords([...load, file.path])} >&2`);
  // nft refuses a rule with `iif` unless the interface exists.
  const interfaces = networkInterfaceNames().map(
    (name) => `ip link add name ${shellWords([name])} type bridge || true`,
  );
  const inNamespace: RunCommand = (file, args) =>
    run("unshare", [
      "--net",
      "sh",
      "-ec",
      [...interfaces, ...loads, 'exec "$@"'].join("\n"),
      "-",
      file,
      ...args,
    ]);
  const stored: RunCommand = async (file, args) => {
    if (file === "firewall-cmd")
      return await run(file, args[0]?.startsWith("--get-") ? args : ["--permanent", ...args]);
    if (file !== "nft" && file !== "iptables-save") return await run(file, args);
    return loads.length > 0 ? await inNamespace(file, args) : { code: null, stdout: "", stderr: "" };
  };
  const found = await readFirewall(stored, run, root);
  return found ?? (loads.length === 0 || (await inNamespace("true", [])).code === 0 ? null : "unknown");
}
