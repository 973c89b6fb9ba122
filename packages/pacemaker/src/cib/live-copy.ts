/** Reads and writes the live CIB, of which each node has its own copy. */
import { setTimeout as pause } from "node:timers/promises";
import { compareEpochs } from "@bulkhead/core/mscs";
import { PacemakerError } from "../errors.ts";
import { type Execute, executeOk } from "../machine/execute.ts";
import { parseXml, renderXml, type XmlElement } from "../xml.ts";
import { epochOf } from "./inspect.ts";
import { sectionItems } from "./sections.ts";

/** cibadmin's exit code when the CIB was older than the live one (CRM_EX_OLD). */
const outdatedExit = 103;
/** Status updates (`num_updates`) can occur between a read and a write, so each attempt reads the CIB again. */
const maxWriteAttempts = 20;
/** The pauses add up to 19 s. Pacemaker repairs a lagging copy 5 s after the last update. */
const pauseStepMs = 100;

export async function queryCib(run: Execute): Promise<XmlElement> {
  return parseXml(await executeOk(run, ["cibadmin", "--query"]), "cib");
}

/**
 * `node` is this node, and `change` returns null to cancel the write. No lock is needed, because Pacemaker rejects a
 * document that is older than its own.
 */
export async function writeCib(
  run: Execute,
  node: string | undefined,
  change: (live: XmlElement) => XmlElement | null,
): Promise<"written" | "outdated"> {
  for (let attempt = 0; attempt < maxWriteAttempts; attempt += 1) {
    const live = await queryCib(run);
    const wanted = change(live);
    if (wanted === null) return "outdated";
    if (renderXml(wanted) === renderXml(live)) return "written";
    if (await isBehindCoordinator(run, node, live)) {
      await pause(attempt * pauseStepMs);
      continue;
    }
    const done = await run("cibadmin", ["--replace", "--xml-pipe"], { stdin: renderXml(wanted) });
    if (done.code === 0) return "written";
    if (done.code !== outdatedExit) {
      throw new PacemakerError(`Pacemaker rejected the configuration: ${done.stderr.trim()}`, done.code);
    }
  }
  throw new PacemakerError(
    "Could not write the pair's configuration because it keeps changing. Try again",
    outdatedExit,
  );
}

/**
 * A node can miss updates while it joins. Its write would then succeed on its own copy alone, and the coordinator would
 * never act on it. False if the coordinator does not answer, because it may be the node that has failed.
 */
async function isBehindCoordinator(
  run: Execute,
  node: string | undefined,
  live: XmlElement,
): Promise<boolean> {
  const coordinator = sectionItems(live, "nodes").find(
    ({ attributes }) => attributes["id"] === live.attributes["dc-uuid"],
  )?.attributes["uname"];
  if (coordinator === undefined || coordinator === node) return false;
  const query = ["--query", "--node", coordinator, "--xpath", "/cib", "--no-children", "--timeout", "2"];
  const { code, stdout } = await run("cibadmin", query);
  return code === 0 && compareEpochs(epochOf(live), epochOf(parseXml(stdout, "cib"))) < 0;
}
