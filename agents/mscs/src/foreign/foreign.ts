/**
 * Detects a cluster on this node that Bulkhead did not set up, and evaluates it for adoption. Everything here
 * is read-only.
 */

import { readFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { errorText, inSubnet, networkOf, parseCidr } from "@bulkhead/core/fleet";
import { type AdoptionFindings, type ForeignPair, type MscsNetwork } from "@bulkhead/core/mscs";
import {
  adoptCib,
  type CorosyncSettings,
  createLiveReader,
  parseXml,
  readForeignCorosync,
  readTokenMs,
} from "@bulkhead/pacemaker";
import { type CommandResult, type CommandVerb } from "@bulkhead/protocol";
import { type Execute, execute, executeOk } from "@bulkhead/runtime";
import { handleAgents, handleInspect } from "../inspector/handlers.ts";
import { firstOutputLine } from "../inspector/machine.ts";
import { testDevice } from "../inspector/test-device.ts";
import { handleWhatIf } from "../what-if.ts";

export interface ForeignOptions {
  run?: Execute;
  confFile?: string;
  /** The addresses of this node's interfaces, in CIDR notation. */
  ownCidrs?: () => string[];
  /** Maps Pacemaker node names to enrolled names. */
  enrolledAs?: Record<string, string>;
}

/** Returns null if there is no such cluster, or if it is configured but Pacemaker is not running. */
export async function readForeignPair(options: ForeignOptions = {}): Promise<ForeignPair | null> {
  const settings = await readSettings(options);
  if (settings === null) return null;
  const reader = createLiveReader({ cluster: settings.cluster, run: options.run ?? execute });
  const view = await reader.readAll();
  if (view.engineBlind !== null) return null;
  const nodes = namedNodes(
    settings,
    view.nodes.map((node) => node.name),
  );
  return { cluster: settings.cluster, nodes, witness: settings.witness, view };
}

/** Rejects with a message if there is no pair to adopt or Pacemaker is not responding. */
export async function readAdoption(options: ForeignOptions = {}): Promise<AdoptionFindings> {
  const settings = await readSettings(options);
  if (settings === null) {
    throw new Error("Nothing to adopt: this node is not running a pair that was set up outside Bulkhead.");
  }
  const run = options.run ?? execute;
  const cib = parseXml(await executeOk(run, ["cibadmin", "--query"]), "cib");
  const { view } = (await readForeignPair(options)) ?? { view: null };
  return adoptCib(cib, {
    ...settings,
    tokenMs: (await runningTokenMs(run)) ?? settings.tokenMs,
    nodes: namedNodes(settings, view?.nodes.map((node) => node.name) ?? []),
    networks: networksOf(settings, (options.ownCidrs ?? localCidrs)()),
    enrolledAs: options.enrolledAs ?? {},
  });
}

/** Returns null if Corosync does not report it. */
async function runningTokenMs(run: Execute): Promise<number | null> {
  return readTokenMs(await firstOutputLine(run, "corosync-cmapctl", ["-g", "runtime.config.totem.token"]));
}

async function readSettings({
  confFile = "/etc/corosync/corosync.conf",
}: ForeignOptions): Promise<CorosyncSettings | null> {
  const text = await readFile(confFile, "utf8").catch(() => null);
  return text === null ? null : readForeignCorosync(text);
}

/**
 * Node names are optional in corosync.conf. Missing ones are taken from Pacemaker, which lists them in node
 * ID order.
 */
function namedNodes({ nodes }: CorosyncSettings, names: readonly string[]): ForeignPair["nodes"] {
  return nodes.map((node, index) => ({ ...node, name: node.name || names[index] || `node-${node.nodeId}` }));
}

/** One network for each link whose subnet is known from this node's own address. */
function networksOf({ nodes }: CorosyncSettings, cidrs: readonly string[]): MscsNetwork[] {
  const subnets = cidrs.flatMap((text) => parseCidr(text) ?? []);
  return ([0, 1] as const).flatMap((link) => {
    const own = subnets.find(({ address }) => nodes.some((node) => node.addresses[link] === address));
    if (own === undefined || !nodes.every((node) => inSubnet(node.addresses[link] ?? "", own))) return [];
    const { address, prefixLength } = networkOf(own);
    return [{ name: `link-${link}`, subnet: `${address}/${prefixLength}`, role: "both" as const, link }];
  });
}

function localCidrs(): string[] {
  return Object.values(networkInterfaces()).flatMap((rows) => (rows ?? []).flatMap(({ cidr }) => cidr ?? []));
}

/** Parses a JSON object of strings. Empty if the controller did not send one. */
function readNames(text: string | undefined): Record<string, string> {
  const value: unknown = text === undefined ? {} : JSON.parse(text);
  const names = Object.entries(value ?? {}).filter(
    (entry): entry is [string, string] => typeof entry[1] === "string",
  );
  return Object.fromEntries(names);
}

/** Handles commands on a node that is not in a Bulkhead pair. Never rejects. */
export async function handleUnpairedCommand(
  verb: CommandVerb,
  args: Record<string, string>,
): Promise<CommandResult> {
  try {
    if (verb === "mscs.whatIf") return await handleWhatIf(null, args);
    if (verb === "mscs.inspect")
      return await handleInspect({ node: args["node"] ?? "", nowMs: Date.now }, args);
    if (verb === "mscs.testDevice") return await testDevice(execute, args);
    if (verb === "mscs.agents") return await handleAgents(args);
    if (verb !== "mscs.adoption")
      return { code: "bad-params", message: `${verb} is not supported on a node without a service` };
    const enrolledAs = readNames(args["enrolledAs"]);
    return {
      code: "ok",
      message: "Preview of adopting this pair",
      data: await readAdoption({ enrolledAs }),
    };
  } catch (error) {
    return { code: "failed", message: errorText(error) };
  }
}
