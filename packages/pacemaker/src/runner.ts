/**
 * A single interface to Pacemaker and Corosync for reading the live state, writing the configuration and
 * moving groups. All processes are started through `Execute`.
 */

import { isSameConfigurationEpoch, type MscsPolicy } from "@bulkhead/core/mscs";
import { type Execute, execute, executeOk } from "@bulkhead/runtime/machine";
import { createActions } from "./actions.ts";
import { epochOf, inspectCib } from "./cib/inspect.ts";
import { queryCib, writeCib } from "./cib/live-copy.ts";
import { mergeCib } from "./cib/merge.ts";
import { modelToWrite } from "./cib/trials.ts";
import { modelFor } from "./cib/upgrade.ts";
import { readForcedQuorum } from "./corosync/forced-quorum.ts";
import { readPingTimeouts } from "./corosync/ping-timeouts.ts";
import {
  createLiveReader,
  type LiveReaderOptions,
  readLinks,
  readQdevice,
  readQuorum,
} from "./live/read-live-state.ts";
import { createUnits } from "./machine/units.ts";
import type { XmlElement } from "./xml.ts";

export interface RunnerOptions {
  cluster: string;
  /** This node and its pair's policy, which provides the network names. */
  membership?: LiveReaderOptions["membership"];
  /** Defaults to running the real programs. */
  run?: Execute;
}

export type PacemakerRunner = ReturnType<typeof createPacemakerRunner>;

export function createPacemakerRunner(options: RunnerOptions) {
  const run = options.run ?? execute;
  const reader = createLiveReader({ ...options, run });

  const write = (change: (cib: XmlElement) => XmlElement | null) =>
    writeCib(run, options.membership?.()?.node, change);

  const edit = async (change: (cib: XmlElement) => XmlElement) => {
    await write(change);
  };

  const cib = () => queryCib(run);

  return {
    /**
     * The live view. If Pacemaker is not responding, all states are unknown and the view gives the reason.
     * Never rejects.
     */
    read: reader.read,
    /** The most recently started `read`, from any caller. */
    newestRead: reader.newestRead,
    /** Like `read`, but also queries Corosync for links, votes and the witness. */
    readAll: reader.readAll,
    /** Compares the live CIB with the policy. Rejects with `ProgramError` while Pacemaker is down. */
    async inspect(policy: MscsPolicy) {
      const live = await cib();
      return inspectCib(live, modelFor(live, policy));
    },
    /**
     * Writes the policy to the pair's CIB, from either node. Returns `outdated` without writing if the
     * configuration has changed since `expectedEpoch`. Pass null to skip that check.
     */
    apply: (policy: MscsPolicy, expectedEpoch: string | null) =>
      write((live) => {
        const isOther = expectedEpoch !== null && !isSameConfigurationEpoch(epochOf(live), expectedEpoch);
        return isOther ? null : mergeCib(live, modelToWrite(live, policy));
      }),
    /** Reads the live CIB. Rejects if Pacemaker is down. */
    cib,
    /**
     * Applies a change to the current CIB, and retries after a concurrent update. Nothing is written if the
     * change has no effect.
     */
    edit,
    actions: createActions({ run, edit, cib }),
    /** Corosync's membership, or null if Corosync is not responding. */
    quorum: () => readQuorum(run),
    forcedQuorum: () => readForcedQuorum(run),
    /** Null if corosync-qdevice is not responding. */
    qdevice: () => readQdevice(run),
    /** The links to the other node. Empty if Corosync is not responding. */
    links: () => readLinks(run),
    pingTimeouts: () => readPingTimeouts(run),
    /** Makes Corosync reload its configuration file on every member. This ends a forced quorum. */
    async reloadCorosync() {
      await executeOk(run, ["corosync-cfgtool", "-R"]);
    },
    units: createUnits(run),
  };
}
