/**
 * The engine behind one interface: read the live state, write the configuration, move a group. Everything that
 * starts a process goes through `Execute`.
 */
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { epochOf, inspectCib, isSameConfigurationEpoch } from "./cib/inspect.ts";
import { mergeCib } from "./cib/merge.ts";
import { modelFor } from "./cib/upgrade.ts";
import { readForcing } from "./corosync/forced-quorum.ts";
import { EngineError } from "./errors.ts";
import { createSight, readLinks, readQuorum, type SightOptions } from "./live/read-live-state.ts";
import { type Execute, execute, executeOk } from "./machine/execute.ts";
import { createUnits } from "./machine/units.ts";
import { createOrders } from "./orders.ts";
import { parseXml, renderXml, type XmlElement } from "./xml.ts";

/** cibadmin's exit code when the CIB was older than the live one (CRM_EX_OLD). */
const outdatedExit = 103;
/** State changes (`num_updates`) may come between reading and writing; each try reads anew. */
const writeTries = 20;

export interface RunnerOptions {
  cluster: string;
  /** This node and the policy of its pair, for the names of networks. */
  membership?: SightOptions["membership"];
  /** Default: the machine's own programs. */
  run?: Execute;
}

export type PacemakerRunner = ReturnType<typeof createPacemakerRunner>;

export function createPacemakerRunner(options: RunnerOptions) {
  const run = options.run ?? execute;
  const sight = createSight({ ...options, run });

  const edit = async (change: (cib: XmlElement) => XmlElement) => {
    await writeCib(run, change);
  };

  const cib = () => queryCib(run);

  return {
    /** The live view; a blind one, with the reason, when the engine does not answer. Never rejects. */
    read: sight.read,
    /** The `read` that began last, whoever asked for it. */
    newestRead: sight.newestRead,
    /** Like `read`, and asks Corosync again: links, votes and the witness. */
    readAll: sight.readAll,
    /** Compares the live CIB with the policy. Rejects with `EngineError` while Pacemaker is down. */
    async inspect(policy: MscsPolicy) {
      const live = await cib();
      return inspectCib(live, modelFor(live, policy));
    },
    /**
     * Writes the policy into the CIB of the pair; either node may do it. `outdated`: the configuration is no longer
     * the one of `expectedEpoch` (null: whatever is there), and nothing was written.
     */
    apply: (policy: MscsPolicy, expectedEpoch: string | null) => applyCib(run, policy, expectedEpoch),
    /** Reads the live CIB as it is. Rejects while the engine is away. */
    cib,
    /**
     * Changes the live CIB: the change is made on the CIB as it is, and once more when somebody else was quicker. What
     * changes nothing writes nothing.
     */
    edit,
    orders: createOrders({ run, edit, cib }),
    /** Membership as Corosync sees it; null while Corosync does not answer. */
    quorum: () => readQuorum(run),
    forcing: () => readForcing(run),
    /** The links to the other node; empty while Corosync does not answer. */
    links: () => readLinks(run),
    /** Makes Corosync on every member read its own file again. This ends a forced quorum. */
    async reloadCorosync() {
      await executeOk(run, ["corosync-cfgtool", "-R"]);
    },
    units: createUnits(run),
  };
}

async function queryCib(run: Execute): Promise<XmlElement> {
  return parseXml(await executeOk(run, ["cibadmin", "--query"]), "cib");
}

async function applyCib(
  run: Execute,
  policy: MscsPolicy,
  expectedEpoch: string | null,
): Promise<"written" | "outdated"> {
  return writeCib(run, (live) => {
    const isOther = expectedEpoch !== null && !isSameConfigurationEpoch(epochOf(live), expectedEpoch);
    return isOther ? null : mergeCib(live, modelFor(live, policy));
  });
}

/**
 * `change` gives null when it no longer wants to write. The engine itself refuses a document that is older than its own,
 * so no lock is needed.
 */
async function writeCib(
  run: Execute,
  change: (live: XmlElement) => XmlElement | null,
): Promise<"written" | "outdated"> {
  for (let left = writeTries; left > 0; left -= 1) {
    const live = await queryCib(run);
    const wanted = change(live);
    if (wanted === null) return "outdated";
    if (renderXml(wanted) === renderXml(live)) return "written";
    const done = await run("cibadmin", ["--replace", "--xml-pipe"], {
      stdin: renderXml(wanted),
    });
    if (done.code === 0) return "written";
    if (done.code !== outdatedExit) {
      throw new EngineError(`Pacemaker refused the configuration: ${done.stderr.trim()}`, done.code);
    }
  }
  throw new EngineError(
    "The configuration of the pair keeps changing while it is written; try again",
    outdatedExit,
  );
}
