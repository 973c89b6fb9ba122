/** Reads and writes the live CIB, of which each node has its own copy. */

import { compareConfigurationEpochs, compareEpochs } from "@bulkhead/core/mscs";
import { type Execute, executeOk, ProgramError } from "@bulkhead/runtime/machine";
import { parseXml, renderXml, type XmlElement } from "../xml.ts";
import { epochOf } from "./inspect.ts";
import { sectionItems } from "./sections.ts";

/** cibadmin's exit code when the CIB was older than the live one (CRM_EX_OLD). */
const outdatedExit = 103;
/** For an option that this version of cibadmin lacks (CRM_EX_USAGE). */
const usageExit = 64;
/** Status updates (`num_updates`) can occur between a read and a write, so each attempt reads the CIB again. */
const maxWriteAttempts = 20;
/** The pauses add up to 19 s. Pacemaker repairs a lagging copy 5 s after the last update. */
const pauseStepMs = 100;
const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export async function queryCib(run: Execute): Promise<XmlElement> {
  return parseXml(await executeOk(run, ["cibadmin", "--query"]), "cib");
}

/**
 * `node` is this node, and `change` returns null to cancel the write. No lock is needed, because Pacemaker rejects a
 * document that is older than its own. The result is "written" only if the coordinator has the change.
 */
export async function writeCib(
  run: Execute,
  node: string | undefined,
  change: (live: XmlElement) => XmlElement | null,
): Promise<"written" | "outdated"> {
  let isSilent = false;
  for (let attempt = 0; attempt < maxWriteAttempts; attempt += 1) {
    const live = await queryCib(run);
    const wanted = change(live);
    if (wanted === null) return "outdated";
    // A node can miss updates while it joins. Its write would then succeed on its own copy alone.
    const coordinator = await coordinatorEpoch(run, node, live);
    isSilent = coordinator === null;
    if (isSilent || compareEpochs(epochOf(live), coordinator) < 0) {
      await pause(attempt * pauseStepMs);
      continue;
    }
    const isNeeded = renderXml(wanted) !== renderXml(live);
    if (isNeeded && !(await replaceCib(run, wanted))) continue;
    const isConfirmed = isNeeded ? !otherCoordinator(live, node) : hasConfiguration(coordinator, live);
    if (!isConfirmed) await confirmWrite(run, node);
    return "written";
  }
  throw new ProgramError(
    isSilent
      ? "Could not write the pair's configuration because Pacemaker's coordinator is not responding. Try again"
      : "Could not write the pair's configuration because it keeps changing. Try again",
    outdatedExit,
  );
}

/** Returns false if Pacemaker's copy is newer. */
async function replaceCib(run: Execute, cib: XmlElement): Promise<boolean> {
  const { code, stderr } = await run("cibadmin", ["--replace", "--xml-pipe"], { stdin: renderXml(cib) });
  if (code === 0 || code === outdatedExit) return code === 0;
  throw new ProgramError(`Pacemaker rejected the configuration: ${stderr.trim()}`, code);
}

/** Each node judges a write by its own copy, so the coordinator may have rejected it. It accepts this node's copy, which is newer now. */
async function confirmWrite(run: Execute, node: string | undefined): Promise<void> {
  for (let attempt = 0; attempt < maxWriteAttempts; attempt += 1) {
    const live = await queryCib(run);
    const coordinator = await coordinatorEpoch(run, node, live);
    if (hasConfiguration(coordinator, live)) return;
    if (coordinator !== null) await replaceCib(run, live);
    await pause(attempt * pauseStepMs);
  }
  throw new ProgramError(
    "Unconfirmed: this node has changed the pair's configuration, but Pacemaker's coordinator does not have the change. Check bulkhead problems",
    outdatedExit,
  );
}

function hasConfiguration(epoch: string | null, live: XmlElement): boolean {
  return epoch !== null && compareConfigurationEpochs(epoch, epochOf(live)) >= 0;
}

/** Undefined if this node is the coordinator, or if none has been elected. The next one adopts the newest copy. */
function otherCoordinator(live: XmlElement, node: string | undefined): string | undefined {
  const name = sectionItems(live, "nodes").find(
    ({ attributes }) => attributes["id"] === live.attributes["dc-uuid"],
  )?.attributes["uname"];
  return name === node ? undefined : name;
}

/** Null if the coordinator does not answer. If it has failed, this node succeeds it within seconds. */
async function coordinatorEpoch(
  run: Execute,
  node: string | undefined,
  live: XmlElement,
): Promise<string | null> {
  const coordinator = otherCoordinator(live, node);
  if (coordinator === undefined) return epochOf(live);
  const query = ["--query", "--node", coordinator, "--xpath", "/cib", "--no-children", "--timeout", "2"];
  const { code, stdout } = await run("cibadmin", query);
  // Pacemaker 3 deprecates --node. Without it, only the controller compares the copies.
  if (code === usageExit) return epochOf(live);
  return code === 0 ? epochOf(parseXml(stdout, "cib")) : null;
}
