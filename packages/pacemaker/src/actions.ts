/**
 * The low-level Pacemaker actions that commands are built from. Changes that must be atomic are made in a
 * single CIB write. If Pacemaker rejects it because of a concurrent change, it is retried on the newer CIB.
 */

import { escapeControls } from "@bulkhead/core/fleet";
import { retryAttribute } from "@bulkhead/core/mscs";
import { type Execute, executeOk, ProgramError } from "@bulkhead/runtime/machine";
import { queryAttribute, reported, request } from "./attributes.ts";
import {
  hasNodeAttribute,
  isBanned,
  isSetOffline,
  memberIds,
  type Pin,
  pauseAttribute,
  withBans,
  withNodeAttribute,
  withOffline,
  withoutBans,
  withoutHalt,
  withoutPins,
  withPin,
  withProperty,
} from "./cib/edit.ts";
import { groupParts } from "./cib/group-parts.ts";
import { simulatedFailureStatus } from "./cib/simulated-failure.ts";
import { supportAttribute } from "./cib/upgrade.ts";
import { minimumWaitAttribute, watchdogAttribute } from "./cib/watchdog.ts";
import { forceQuorum } from "./corosync/forced-quorum.ts";
import { declaredPrefix } from "./live/shared-reasons.ts";
import { renderXml, type XmlElement } from "./xml.ts";

/** On an idle pair, Pacemaker responds within a second. */
const clearLimitMs = 5_000;

export interface ActionTools {
  run: Execute;
  /** The live CIB. */
  cib(): Promise<XmlElement>;
  edit(change: (cib: XmlElement) => XmlElement): Promise<void>;
}

const standby = "standby";

/** All actions reject with `ProgramError` if Pacemaker is down or refuses them. IDs are CIB IDs. */
export type PacemakerActions = ReturnType<typeof createActions>;

export function createActions(tools: ActionTools) {
  const { run, edit } = tools;
  /** Sets a transient attribute of this node. Null removes it. */
  async function publish(name: string, value: string | number | null): Promise<void> {
    const change = value === null ? ["--delete"] : ["--update", String(value)];
    await executeOk(run, ["attrd_updater", "--name", name, ...change]);
  }
  return {
    /** Pins groups to nodes until the pins are removed or expire. */
    pin: (...pins: Pin[]) => edit((cib) => pins.reduce(withPin, cib)),
    /** Removes an agent's pins for a group, or for all groups if `group` is null. */
    unpin: (by: string, group: string | null) => edit((cib) => withoutPins(cib, by, group)),
    setOffline: (id: string, isOffline: boolean) => edit((cib) => withOffline(cib, id, isOffline)),
    /** Clears the offline state of a group and all of its members. */
    setGroupOnline: (group: string) =>
      edit((cib) =>
        [group, ...memberIds(cib, group)].reduce((changed, id) => withOffline(changed, id, false), cib),
      ),
    /** Brings some members of a group online and leaves the others offline. */
    setMembersOnline: (group: string, online: readonly string[]) =>
      edit((cib) => withMembersOnline(cib, group, online)),
    /** Reports a resource as failed. Pacemaker reacts to it and counts it like a failed monitor. */
    fail: (id: string, node: string) => simulateFailure(tools, id, node),
    /** Like `fail`, for a real failure that Pacemaker's checks on this node have missed. */
    async declareFailed(id: string, node: string, reason: string) {
      await publish(declaredPrefix + id, `${Date.now()} ${escapeControls(reason).slice(0, 400)}`);
      await simulateFailure(tools, id, node);
    },
    /**
     * Clears the failures of a group or resource, and a group's halted marker. With null, clears all of them
     * and the fencing history.
     */
    async clear(id: string | null) {
      let parts: string[] = [];
      await edit((cib) => {
        parts = groupParts(cib, id ?? "").map(({ attributes }) => attributes["id"] ?? "");
        return withoutHalt(cib, id);
      });
      await clear(run, id === null ? null : parts.length === 0 ? [id] : parts);
    },
    /** Clears a resource's failures on one node, so that it can run there again. */
    async clearOn(id: string, node: string) {
      // Without --force, this would clean up the resource's whole group.
      const command = ["crm_resource", "--cleanup", "--resource", id, "--node", node, "--force"] as const;
      await executeOk(run, command, { timeoutMs: clearLimitMs });
    },
    /** Discards a resource's history on all nodes and probes it again. */
    async reprobe(id: string) {
      await executeOk(run, ["crm_resource", "--refresh", "--resource", id, "--force"]);
    },
    /** Announces the latest CIB revision that this node's agent supports. */
    announceRevision: (revision: number) => publish(supportAttribute, revision),
    /** Publishes that sbd runs on this node, or with null that it does not. */
    announceWatchdog: (waitS: number | null) => publish(watchdogAttribute, waitS),
    announceMinimumWait: (waitS: number) => publish(minimumWaitAttribute, waitS),
    /** Writes all node attributes to the CIB, including the unchanged ones. */
    async rewriteAttributes() {
      await executeOk(run, ["attrd_updater", "--refresh"]);
    },
    /** Publishes that this node keeps retrying a resource. The attribute is dropped when the node leaves. */
    markRetried: (id: string, isRetried: boolean) => publish(retryAttribute(id), isRetried ? 1 : null),
    /** Reports on this node's instance of a resource, in place of its resource agent. Null removes the report. */
    report: (id: string, kind: "replication" | "outage" | "fix-outage", value: string | null) =>
      publish(`bulkhead-${kind}-${id}`, value),
    /** Leaves a request for the resource agent on a node, which removes it when it acts. Null withdraws it. */
    request: (id: string, node: string, verb: string | null) => request(run, { id, node }, verb),
    isRequested: async (id: string, node: string) => (await reported(run, { id, node }, "request")) !== "",
    reported: (id: string, node: string, kind: string) => reported(run, { id, node }, kind),
    /** Moves all groups off the node and keeps new ones from starting there. */
    drain: (node: string) => edit((cib) => withNodeAttribute(cib, node, { name: standby, value: "on" })),
    /** Pauses the node without moving its groups. The groups in `away` are banned from it. */
    pause: (node: string, bannedGroupNames: readonly string[]) =>
      edit((cib) => withPause(cib, node, bannedGroupNames)),
    /** Bans more groups from a node that is paused with `keep`. Returns true if anything changed. */
    banFromPaused: (node: string, bannedGroupNames: readonly string[]) =>
      banFromPaused(edit, node, bannedGroupNames),
    resume: (node: string) => edit((cib) => withResumed(cib, node)),
    setMaintenance: (isOn: boolean) =>
      edit((cib) => withProperty(cib, "maintenance-mode", isOn ? "true" : null)),
    /** Pacemaker's pending actions, such as "start of sql.ip on db-1". Takes two seconds. */
    pendingActions: () => pendingActions(run),
    /** The resources that Pacemaker is about to start or stop. */
    changing: async () => ((await pendingChanges(run)) ?? []).map(({ id }) => id),
    /**
     * Returns true once after a cold start of the whole pair. It uses a transient attribute, which a node
     * loses when it leaves.
     */
    detectColdStart: () => detectColdStart(run),
    /**
     * Confirms that a node that could not be fenced is off. Pacemaker then continues as if fencing had
     * succeeded.
     */
    async confirmOff(node: string) {
      await executeOk(run, ["stonith_admin", "--confirm", node]);
    },
    forceQuorum: () => forceQuorum(run),
    /** Removes a node that is down from Pacemaker's node list. */
    async removeNode(node: string) {
      await executeOk(run, ["crm_node", "--force", "--remove", node]);
    },
  };
}

/** If the whole group is offline, its offline state is moved to each of the other members. */
function withMembersOnline(cib: XmlElement, group: string, online: readonly string[]): XmlElement {
  const members = memberIds(cib, group);
  const free = isSetOffline(cib, group)
    ? members.reduce((changed, id) => withOffline(changed, id, true), withOffline(cib, group, false))
    : cib;
  return online.reduce((changed, id) => withOffline(changed, id, false), free);
}

async function detectColdStart(run: Execute): Promise<boolean> {
  const name = ["--name", "bulkhead-formed"] as const;
  if ((await queryAttribute(run, [...name, "--all"])).includes('value="1"')) return false;
  await executeOk(run, ["attrd_updater", ...name, "--update", "1"]);
  return true;
}

async function simulateFailure({ run, cib }: ActionTools, id: string, node: string): Promise<void> {
  const state = simulatedFailureStatus(await cib(), { resource: id, node, nowMs: Date.now() });
  if (state === null) await executeOk(run, ["crm_resource", "--fail", "--resource", id, "--node", node]);
  else
    await executeOk(run, ["cibadmin", "--modify", "--allow-create", "--scope", "status", "--xml-pipe"], {
      stdin: renderXml(state),
    });
}

/**
 * crm_resource waits for all pending operations on the resources, including a hung start. Pacemaker has
 * received the request long before that, so a timeout is ignored and the caller watches the status instead.
 */
async function clear(run: Execute, ids: readonly string[] | null): Promise<void> {
  for (const scope of ids?.map((id) => ["--resource", id]) ?? [[]])
    await executeOk(run, ["crm_resource", "--cleanup", ...scope], { timeoutMs: clearLimitMs }).catch(
      (error: unknown) => {
        if (!(error instanceof ProgramError && error.code === null)) throw error;
      },
    );
  if (ids === null) await executeOk(run, ["stonith_admin", "--cleanup", "--history", "*"]);
}

/** crm_resource's exit code on a timeout (CRM_EX_TIMEOUT). */
const timeoutExit = 124;

async function pendingActions(run: Execute): Promise<string[]> {
  const changes = await pendingChanges(run);
  if (changes?.length === 0) return ["start of the health checks"];
  return (changes ?? []).map(({ id, verb, node }) => `${verb} of ${id} on ${node}`);
}

/** Pending actions other than monitors, or null if Pacemaker is idle. */
async function pendingChanges(run: Execute): Promise<{ id: string; verb: string; node: string }[] | null> {
  const command = ["--wait", "--timeout", "1"] as const;
  const { code, stdout, stderr } = await run("crm_resource", command);
  if (code === 0) return null;
  if (code !== timeoutExit) throw new ProgramError(`crm_resource --wait: ${stderr.trim()}`, code);
  // Depending on the version, the actions are printed on stdout or stderr.
  const actions = `${stdout}\n${stderr}`.matchAll(/Action \d+: (\S+)_([a-z-]+)_\d+\s+on (\S+)/g);
  return [...actions]
    .map(([, id = "", verb = "", node = ""]) => ({ id, verb, node }))
    .filter(({ verb }) => verb !== "monitor");
}

function withPause(cib: XmlElement, node: string, bannedGroupNames: readonly string[]): XmlElement {
  const marked = withNodeAttribute(cib, node, { name: pauseAttribute, value: "keep" });
  return withBans(withNodeAttribute(marked, node, { name: standby, value: null }), node, bannedGroupNames);
}

async function banFromPaused(
  edit: ActionTools["edit"],
  node: string,
  bannedGroupNames: readonly string[],
): Promise<boolean> {
  let isChanged = false;
  await edit((cib) => {
    const missing = bannedGroupNames.filter((group) => !isBanned(cib, node, group));
    isChanged = missing.length > 0 && hasNodeAttribute(cib, node, { name: pauseAttribute, value: "keep" });
    return isChanged ? withBans(cib, node, missing) : cib;
  });
  return isChanged;
}

function withResumed(cib: XmlElement, node: string): XmlElement {
  const active = withNodeAttribute(cib, node, { name: standby, value: null });
  return withoutBans(withNodeAttribute(active, node, { name: pauseAttribute, value: null }), node);
}
