/** Post-install check for anything that would keep this machine from serving: connection, cluster, packages, firewall. */
import { distributionOf, installCommand, nodePurposes } from "@bulkhead/core/fleet";
import { requestLocalServer } from "@bulkhead/runtime";
import * as z from "zod";
import type { NodePaths } from "../base/paths.ts";
import { osReleaseOf } from "../base/system-files.ts";
import { preparedServices } from "../machine/software.ts";
import { awaitJoined } from "./await-joined.ts";
import { firewallAdvice } from "./firewall-advice.ts";

/** The first connection takes a second, plus five for each dead address listed before the working one. */
const linkMsMax = 15_000;

/** Returns one line for each tier whose programs are missing below the file system root `root`. */
export function missingPackages(service: string, root: string): string[] {
  const distribution = distributionOf(osReleaseOf(root));
  return nodePurposes
    .filter((tier) => service === "none" || service === tier.service)
    .filter((tier) => !preparedServices(root).includes(tier.service))
    .map(
      ({ title, need }) => `To use this machine as a ${title}, run: ${installCommand(distribution, [need])}`,
    );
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

/** Waits for as long as a normal first connection can take. A machine that was just prepared for a role needs no advice. */
export async function check({ root, socket }: NodePaths, isPrepared = false): Promise<Check> {
  const facts = await settledFacts(socket);
  const link = facts.linked
    ? "The agent is connected to the controller."
    : `The agent is not connected to the controller yet: ${facts.linkProblem}.`;
  const lines = [
    link,
    ...(facts.service === "wlbs" ? [await awaitJoined(socket)] : []),
    ...(isPrepared ? [] : [...missingPackages(facts.service, root), ...(await firewallAdvice(socket))]),
  ];
  return { isLinked: facts.linked, lines };
}

async function settledFacts(socket: string): Promise<z.infer<typeof factsResult>["data"]> {
  const deadline = performance.now() + linkMsMax;
  for (;;) {
    const answer = await requestLocalServer(socket, { verb: "status" }, { timeoutMs: linkMsMax });
    const { data } = factsResult.parse(answer);
    if (data.linked || performance.now() > deadline) return data;
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}
