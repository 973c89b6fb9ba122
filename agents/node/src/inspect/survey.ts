/** Handles `node.survey`: what this machine could serve. It changes nothing. */

import { existsSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { canonicalAddress, distributionOf, inSubnet, isIpv4, isServerUnit } from "@bulkhead/core/fleet";
import type { Survey } from "@bulkhead/core/proposal";
import type { CommandResult } from "@bulkhead/protocol";
import { runOutsideSandbox } from "@bulkhead/runtime";
import { nodePaths } from "../base/paths.ts";
import { loadRole } from "../base/role.ts";
import { osReleaseOf } from "../base/system-files.ts";
import { whoAnswers } from "../machine/network.ts";
import { postgresClusters, preparedServices } from "../machine/software.ts";
import { localAddresses } from "../machine/system.ts";
import { listeningServers } from "./servers.ts";
import { surveyTunable } from "./tunable.ts";
import { upstreamUnits } from "./upstreams.ts";
import { firstUrl, probedAddress, visitSite } from "./visit.ts";

/** `vips` are the virtual IPs that the machine already serves. */
export async function surveyMachine(
  root: string,
  { address: asked = "", url = "" }: Record<string, string>,
  vips: readonly string[],
): Promise<CommandResult> {
  const address = canonicalAddress(asked);
  const nic =
    address &&
    localAddresses()
      .find((own) => inSubnet(address, own))
      ?.interface.split(":")[0];
  const [found, answers] = await Promise.all([
    // TCP servers are reported for any range.
    listeningServers(runOutsideSandbox, [[0, 0]], async (unit) => ({ unit, state: "", startsAtBoot: null })),
    nic ? whoAnswers(nic, [address]) : [],
  ]);
  const wildcard = address === null || isIpv4(address) ? "0.0.0.0" : "::";
  const servers = found.filter((server) => ["*", wildcard, address].includes(server.address));
  const own = address && probedAddress(localAddresses(), address, vips);
  const first = firstUrl(url, servers);
  const role = loadRole(nodePaths(root).role);
  const tunable = await surveyTunable(root);
  const data: Survey = {
    preparedFor: preparedServices(root),
    ...(role && { role }),
    lacksFenceAgents: distributionOf(osReleaseOf(root)).lacksFenceAgents.filter(
      (agent) => !existsSync(join(root, "usr/sbin", agent)),
    ),
    servers: servers.map(({ port, program, unit, state }) => ({
      port,
      program,
      ...(state !== "unknown" && isServerUnit(unit) && { unit }),
    })),
    upstreamUnits: await upstreamUnits(root, found, runOutsideSandbox),
    hasHomePage: servers.some(({ port }) => port === 80) && (await hasHomePage()),
    postgresql: postgresClusters(root),
    ...(tunable && { tunable }),
    addressHolder: answers[0]?.mac ?? null,
    ...(own && first && { visit: await visitSite(own, first) }),
  };
  return { code: "ok", message: "", data };
}

function hasHomePage(): Promise<boolean> {
  return new Promise((resolve) => {
    get("http://127.0.0.1/", { agent: false, signal: AbortSignal.timeout(1_000) }, (response) => {
      resolve((response.statusCode ?? 500) < 400);
      response.destroy();
    }).on("error", () => resolve(false));
  });
}
