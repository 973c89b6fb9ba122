/** Detects which optional rules this kernel accepts. Before 5.16 there is no egress hook; minimal kernels lack `dup`. */
import { checkMinimumVersion, extractVersion, tooOldFix } from "@bulkhead/core/fleet";
import type { DataPlane } from "@bulkhead/core/wlbs";
import type { HostFacts } from "./ruleset/facts.ts";
import { fastPathProbe } from "./ruleset/fast-path.ts";
import { firewallBypassTexts, rollCallText } from "./ruleset/heartbeats.ts";
import { timeWaitLines } from "./ruleset/resets.ts";
import { tableName } from "./ruleset/table.ts";
import { firstErrorLine, runTool } from "./tool.ts";

export type KernelFeatures = Pick<
  HostFacts,
  "hasEgress" | "hasFirewallBypass" | "hasFastPath" | "answersRollCall" | "hasSocketLookup"
>;

/** Reports a feature that the host must run without, along with nft's error. */
export type OnUnsupported = (message: string, problem: string) => void;

/** Rejects if nft is too old for the required rules. */
export async function probeFeatures(
  plane: DataPlane,
  onUnsupported?: OnUnsupported,
  run = runTool,
): Promise<KernelFeatures> {
  const old = checkMinimumVersion("nft", extractVersion((await run("nft", ["--version"])).stdout));
  if (old !== null) throw new Error(`${old}. ${tooOldFix}.`);
  const isAccepted = async (
    otherwise: string,
    lines: string[],
    { sets = "", family = "netdev" } = {},
  ): Promise<boolean> => {
    const script = `table ${family} ${tableName}_probe { ${sets} chain probe { ${lines.join("; ")}; }; }`;
    const result = await run("nft", ["-c", script]);
    if (result.code !== 0)
      onUnsupported?.(`nft rejected an optional rule, so ${otherwise}`, firstErrorLine(result));
    return result.code === 0;
  };
  const [hasEgress, hasFirewallBypass, hasFastPath, answersRollCall, hasSocketLookup] = await Promise.all([
    isAccepted("this host neither tests the cluster MAC nor announces IPv6 addresses", [
      `type filter hook egress device "${plane.interface}" priority 0`,
    ]),
    isAccepted(
      "unicast heartbeats cannot bypass this host's firewall",
      Object.values(firewallBypassTexts(plane)),
    ),
    isAccepted("dropping other hosts' frames uses more CPU time", [fastPathProbe.rule], {
      sets: `${fastPathProbe.set};`,
    }),
    isAccepted("the cluster cannot reset the connections of a lost host", [
      rollCallText(plane, "02:00:00:00:00:01"),
    ]),
    isAccepted(
      "a socket in TIME_WAIT can prevent the reset of a lost host's connection",
      ["type filter hook prerouting priority 0", ...timeWaitLines],
      { family: "inet" },
    ),
  ]);
  return { hasEgress, hasFirewallBypass, hasFastPath, answersRollCall, hasSocketLookup };
}
