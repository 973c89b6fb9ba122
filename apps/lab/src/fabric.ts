/**
 * The fabric: the lab's main process inside its namespaces. It owns the bridges, the nodes, the power strips and the control socket.
 * When it exits for any reason, the kernel kills everything else in the lab.
 */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type LabRequest, serveControl } from "./control.ts";
import { attachDisks, ensureSharedDisks } from "./disks/shared-disk.ts";
import { awaitController, bringUpFleet } from "./fleet/bring-up.ts";
import { buildBridges, linksOf } from "./network.ts";
import { createLabNode, type LabNode } from "./node.ts";
import { type LabPaths, labPaths, nodePaths } from "./paths.ts";
import { servePower } from "./power/power-strip.ts";
import { progress } from "./progress.ts";
import { ensureSeed, prepareShare } from "./provision.ts";
import { startRelay } from "./relay.ts";
import { run } from "./run.ts";
import { type NodeSpec, network, nodeSpecs, type PairChoice, type Tier, withRouter } from "./topology.ts";
import { readTraffic } from "./traffic-report.ts";

export interface FabricOptions {
  dataDir: string;
  tiers: Tier[];
  pairs: PairChoice;
  router: boolean;
  /** Corosync token timeout of the pairs, in ms; null = the default. */
  tokenMs: number | null;
  /** If false, only boots the nodes, without enrolling them or applying the fleet file. */
  fleet: boolean;
  /** Root directory of the system that the nodes are based on. */
  system: string;
  /** The parent cgroup of each node's systemd; null = systemd cannot run here. */
  controlGroup: string | null;
}

/** Runs the lab until standard input closes or a stop signal arrives. */
export async function runFabric(options: FabricOptions): Promise<void> {
  const startedAt = performance.now();
  const paths = labPaths(options.dataDir, options.system);
  process.chdir(paths.data);
  const nodes = new Map<string, LabNode>();
  const end = stopOnRequest(nodes, paths);
  const local = nodeSpecs(options.pairs).filter(({ tier }) => options.tiers.includes(tier));
  const specs = options.router ? withRouter(local) : local;
  await progress("network", buildBridges);
  await progress("disks", () => prepareDisks(paths, specs));
  const relay = {
    host: network.controllerAddress,
    port: network.controllerPort,
    socketPath: "controller.sock",
  };
  await startRelay(relay);
  for (const spec of specs) nodes.set(spec.name, await createNode(spec, paths, options.controlGroup));
  await servePowerStrips(nodes, paths);
  await serveControl("lab.sock", (request) => handleRequest(request, nodes, paths));
  await writeFile(
    paths.infoFile,
    `${JSON.stringify({ tiers: options.tiers, vip: network.vip, nodes: [...nodes.keys()] })}\n`,
  );
  // Booting nodes would take the CPU from a starting controller, and their agents would then back off.
  // A replicated pair takes the longest to start, and needs no controller for that, so it goes first.
  const early = [...nodes.values()].filter(
    ({ spec }) => options.pairs === "recommended" && spec.tier === "back",
  );
  const controller = options.fleet ? progress("controller", awaitController) : null;
  await Promise.all([controller, ...early.map((node) => node.powerOn())]);
  await progress("nodes", () => Promise.all([...nodes.values()].map((node) => node.powerOn())));
  const problems = options.fleet ? await bringUpFleet({ ...options, nodes, files: paths.files }) : [];
  const ms = Math.round(performance.now() - startedAt);
  console.log(JSON.stringify({ ready: true, ms, pairs: options.pairs, problems }));
  await end;
}

/** Falls back to tmpfs if the data directory's file system cannot be the upper layer of an overlay. */
async function prepareDisks(paths: LabPaths, specs: NodeSpec[]): Promise<void> {
  await ensureSeed(paths);
  const trial = `${paths.disks}/trial`;
  await mkdir(`${trial}/upper`, { recursive: true });
  await mkdir(`${trial}/work`, { recursive: true });
  // Try each lower layer: a data directory inside one of them cannot be its upper layer.
  let works = true;
  for (const lower of ["etc", "usr", "var", "opt"]) {
    const layers = `lowerdir=${join(paths.system, lower)},upperdir=${trial}/upper,workdir=${trial}/work`;
    const plain = await run(["mount", "-t", "overlay", "-o", layers, "overlay", "/mnt"]);
    const mounted =
      plain.code === 0
        ? plain
        : await run(["mount", "-t", "overlay", "-o", `${layers},userxattr`, "overlay", "/mnt"]);
    works &&= mounted.code === 0;
    if (mounted.code === 0) await run(["umount", "/mnt"]);
  }
  await rm(trial, { recursive: true, force: true });
  if (!works) {
    const mounted = await run(["mount", "-t", "tmpfs", "-o", "mode=755", "disks", paths.disks]);
    if (mounted.code !== 0) throw new Error(`Cannot create the nodes' disks: ${mounted.stderr.trim()}`);
  }
  await ensureSharedDisks(paths, specs);
}

/** Each pair has a separate power strip, which only its two nodes can control. */
async function servePowerStrips(nodes: Map<string, LabNode>, paths: LabPaths): Promise<void> {
  for (const { spec } of nodes.values()) {
    if (spec.pair === null) continue;
    const pair = [...nodes.values()].filter((node) => node.spec.pair === spec.pair);
    await servePower(nodePaths(paths, spec.name).share.slice(paths.data.length + 1), pair);
  }
}

async function createNode(
  spec: NodeSpec,
  paths: LabPaths,
  controlGroup: FabricOptions["controlGroup"],
): Promise<LabNode> {
  await prepareShare(paths, spec);
  return createLabNode({
    spec,
    paths,
    controlGroup,
    ...(spec.kind === "db" ? { attachDisks: () => attachDisks(paths, spec) } : {}),
  });
}

async function handleRequest(
  request: LabRequest,
  nodes: Map<string, LabNode>,
  paths: LabPaths,
): Promise<Record<string, unknown>> {
  if (request.verb === "status")
    return { nodes: await Promise.all([...nodes.values()].map((node) => node.status())) };
  if (request.verb === "traffic") return { traffic: await readTraffic(paths) };
  const node = nodes.get(request.node);
  if (node === undefined) {
    throw new Error(`Unknown node '${request.node}'. The lab has ${[...nodes.keys()].join(", ")}.`);
  }
  if (request.verb === "exec")
    return { ...(await node.exec(request.argv, request.input, request.timeoutMs)) };
  const startedAt = performance.now();
  const more = await applyFault(request, node);
  return { node: await node.status(), ms: Math.round(performance.now() - startedAt), ...more };
}

/** Injects a fault, or clears all faults. Resolves with extra fields for the response. */
async function applyFault(
  request: Exclude<LabRequest, { verb: "status" | "traffic" | "exec" }>,
  node: LabNode,
): Promise<Record<string, unknown>> {
  switch (request.verb) {
    case "kill":
      await node.powerOff();
      return {};
    case "cut":
      await node.cut(request.link === "all" ? linksOf(node.spec) : [request.link ?? "eth0"]);
      return {};
    case "kill-process":
      return { processes: await node.signalProcesses(request.name, request.signal ?? "SIGKILL") };
    case "fill":
      return { bytes: await node.fill(request.path) };
    default:
      await node[request.verb]();
      return {};
  }
}

/** Resolves after a stop request, once every node is off and its disks are detached. */
function stopOnRequest(nodes: Map<string, LabNode>, paths: LabPaths): Promise<void> {
  return new Promise((resolve) => {
    const end = async () => {
      await Promise.allSettled([...nodes.values()].map((node) => node.powerOff()));
      await rm(paths.socket, { force: true });
      await rm(paths.infoFile, { force: true });
      resolve();
      process.exit(0);
    };
    process.once("SIGTERM", () => void end());
    process.once("SIGINT", () => void end());
    process.stdin.once("end", () => void end()).once("error", () => void end());
    process.stdin.resume();
  });
}
