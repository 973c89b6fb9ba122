/** Checks that a DRBD resource is configured so that a failover cannot lose acknowledged writes. */

import { hostname } from "node:os";
import { shellWord } from "@bulkhead/core/fleet";
import type { MissingPrerequisite, MscsPolicy } from "@bulkhead/core/mscs";
import { type Execute, readTextOrEmpty, unsandboxed } from "@bulkhead/runtime";
import { versionOf } from "../machine.ts";

type Fault = Pick<MissingPrerequisite, "text" | "fix">;

/** The resource's settings come first, because they override the common ones. A missing drbdadm is reported elsewhere. */
const dump = `command -v drbdadm >/dev/null || exit 3
[ -e /proc/drbd ] || modprobe -qn drbd || exit 4
drbdadm dump "$1" || exit 1
drbdadm dump all | sed -n '/^common {/,/^}/p'`;

const compatScript = "/usr/lib/ocf/resource.d/bulkhead/.drbd-compat";

/** `safety` checks only what could lose data, which refuses a policy. `takeover` also checks what would stall one. */
type Scope = "safety" | "takeover";

export async function missingForDrbd(
  run: Execute,
  { groups, nodes }: MscsPolicy,
  scope: Scope,
): Promise<MissingPrerequisite[]> {
  const found: MissingPrerequisite[] = [];
  for (const group of groups)
    for (const resource of group.resources) {
      if (resource.type !== "drbd") continue;
      const subject = `Resource ${resource.name} of group ${group.name}`;
      for (const { text, fix } of await faultsOf(run, resource.resource, {
        nodes: nodes.map(({ node }) => node),
        scope,
      }))
        found.push({ group: group.name, text: `${subject} ${text}`, fix });
    }
  return found;
}

async function faultsOf(
  run: Execute,
  name: string,
  { nodes, scope }: { nodes: string[]; scope: Scope },
): Promise<Fault[]> {
  // DRBD's handlers name the node in Pacemaker by its host name.
  if (!nodes.includes(hostname()))
    return [
      {
        text: `needs the host name to be the node's name (${nodes.join(" or ")}), but it is ${hostname()}`,
        fix: "Change the host name, here and in the DRBD configuration",
      },
    ];
  const { code, stdout, stderr } = await unsandboxed(run)("sh", ["-c", dump, "sh", name], {
    timeoutMs: 60_000,
  });
  if (code === 0)
    return [
      ...drbdSettingFaults(name, stdout),
      ...(scope === "takeover" ? await drbdHandlerFaults(run, name, stdout) : []),
    ];
  if (code === 3) return [];
  if (code === 4)
    return [
      { text: "needs DRBD, which the running kernel does not support", fix: "Install its kernel module" },
    ];
  const reason = stderr.trim().split("\n", 1)[0]?.slice(0, 300) ?? "";
  return [
    {
      text: `needs the DRBD resource ${name}, which drbdadm cannot read (${reason})`,
      fix: "Define it in /etc/drbd.d on both nodes",
    },
  ];
}

/** Reads the handler itself, because distributions backport its fix. See .drbd-compat. */
export async function drbdHandlerFaults(run: Execute, name: string, settings: string): Promise<Fault[]> {
  const command = /^\s*fence-peer\b.*/m.exec(settings)?.[0] ?? "";
  const handler = /\/[^\s"]*crm-fence-peer[\w.]*/.exec(command)?.[0];
  if (handler === undefined || command.includes(compatScript)) return [];
  const source = await readTextOrEmpty(handler);
  if (!source.includes("$in_ccm = false") || source.includes("$in_ccm =~")) return [];
  const version = await versionOf(run, "pacemakerd");
  if (version === "unknown" || /^2\.(0|1\.[0-6])\b/.test(version)) return [];
  return [
    {
      text: `would block all writes for minutes after a failure, because DRBD's fence-peer handler is too old for Pacemaker ${version}`,
      fix: `In /etc/drbd.d on both nodes, start the fence-peer command of ${name} with "${compatScript} ${handler}"`,
    },
  ];
}

/** `settings` is the output of `drbdadm dump`. */
export function drbdSettingFaults(name: string, settings: string): Fault[] {
  const valueOf = (key: string) => new RegExp(`^\\s*${key}\\b\\s*(.*);$`, "m").exec(settings)?.[1];
  const unfence = [valueOf("after-resync-target"), valueOf("unfence-peer")].join();
  const checks: [isMet: boolean, text: string][] = [
    [(valueOf("protocol") ?? "C") === "C", 'needs "protocol C", or a failover loses the latest writes'],
    [
      (valueOf("allow-two-primaries") ?? "no") === "no",
      'must not have "allow-two-primaries", or both nodes can write',
    ],
    [
      valueOf("fencing") === "resource-and-stonith",
      'needs "fencing resource-and-stonith", or a disconnected node can take over with old data',
    ],
    [
      /crm-fence-peer/.test(valueOf("fence-peer") ?? ""),
      "needs the fence-peer handler crm-fence-peer.sh, or a disconnected node can take over with old data",
    ],
    [
      /crm-unfence-peer/.test(unfence),
      "needs the after-resync-target handler crm-unfence-peer.sh, or a node that was disconnected can never take over",
    ],
  ];
  const fix = `Correct ${name} in /etc/drbd.d on both nodes, as in the manual's page on DRBD, then run: drbdadm adjust ${shellWord(name)}`;
  return checks.flatMap(([isMet, text]) => (isMet ? [] : [{ text, fix }]));
}
