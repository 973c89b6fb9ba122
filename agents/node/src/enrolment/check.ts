/** What stands between this machine and its service, for the person who has just installed the agent: link, packages, firewall. */
import { accessSync, constants, readFileSync } from "node:fs";
import { join } from "node:path";
import { distributionOf, installCommand, type Need } from "@bulkhead/core/fleet";
import { askLocalServer } from "@bulkhead/runtime";
import * as z from "zod";
import { firewallAdvice } from "../firewall/firewall-advice.ts";
import type { NodePaths } from "../paths.ts";

/** A first link takes a second; a dead address before the right one in the settings takes five. */
const linkMsMax = 15_000;

/** What each tier needs on a node, by a program of it. */
const tiers: readonly { service: string; as: string; need: Need; programs: readonly string[] }[] = [
  { service: "wlbs", as: "a host of the front tier", need: "nftables", programs: ["nft"] },
  {
    service: "mscs",
    as: "a node of a pair",
    need: "pair",
    programs: ["corosync", "pacemakerd", "corosync-qdevice", "crm_mon"],
  },
  { service: "witness", as: "the witness of a pair", need: "witness", programs: ["corosync-qnetd"] },
];

/** `root`: where the system's programs and files are. Nothing for a tier whose programs are there. */
export function missingPackages(service: string, root: string): string[] {
  const distribution = distributionOf(textOf(join(root, "etc/os-release")));
  return tiers
    .filter((tier) => service === "none" || service === tier.service)
    .filter(({ programs }) => programs.some((program) => !isInstalled(program, root)))
    .map(({ as, need }) => `As ${as} it needs packages: ${installCommand(distribution, [need])}`);
}

function isInstalled(program: string, root: string): boolean {
  return ["usr/sbin", "usr/bin", "sbin", "bin"].some((folder) => {
    try {
      accessSync(join(root, folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

const factsResult = z.object({
  data: z.object({
    service: z.enum(["none", "wlbs", "mscs", "witness"]),
    linked: z.boolean(),
    linkProblem: z.string().nullable(),
  }),
});

export interface Check {
  isLinked: boolean;
  lines: string[];
}

/** Waits for the link as long as an honest one takes. */
export async function check({ root, socket }: NodePaths): Promise<Check> {
  const facts = await settledFacts(socket);
  const link = facts.linked
    ? "The agent is linked with its controller."
    : `The agent has no link with its controller yet: ${facts.linkProblem}.`;
  const lines = [link, ...missingPackages(facts.service, root), ...(await firewallAdvice(facts.service))];
  return { isLinked: facts.linked, lines };
}

async function settledFacts(socket: string): Promise<z.infer<typeof factsResult>["data"]> {
  const deadline = performance.now() + linkMsMax;
  for (;;) {
    const answer = await askLocalServer(socket, { verb: "status" }, { timeoutMs: linkMsMax });
    const { data } = factsResult.parse(answer);
    if (data.linked || performance.now() > deadline) return data;
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}
