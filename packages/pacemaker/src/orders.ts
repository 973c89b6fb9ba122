/**
 * What commands ask of the engine, one small order each. Everything that must hold together is one write of the CIB,
 * which the engine refuses when somebody else was quicker; then it is made anew on the newer CIB.
 */

import { retryAttribute } from "@bulkhead/core/mscs";
import { declaredFailure } from "./cib/declared-failure.ts";
import {
  bannedGroups,
  hasNodeAttribute,
  isOrderedOffline,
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
import { supportAttribute } from "./cib/upgrade.ts";
import { forceQuorum } from "./corosync/forced-quorum.ts";
import { EngineError } from "./errors.ts";
import { type Execute, executeOk } from "./machine/execute.ts";
import { renderXml, type XmlElement } from "./xml.ts";

/** On a calm pair the engine answers within a second. */
const clearLimitMs = 5_000;

export interface OrderTools {
  run: Execute;
  /** The live CIB. */
  cib(): Promise<XmlElement>;
  edit(change: (cib: XmlElement) => XmlElement): Promise<void>;
}

const standby = "standby";

/** All reject with `EngineError` while the engine is away, or when it refuses. Ids are those of the CIB. */
export type EngineOrders = ReturnType<typeof createOrders>;

export function createOrders(tools: OrderTools) {
  const { run, edit } = tools;
  return {
    /** Draws a group to a node until the pin is taken away or its time is over. */
    pin: (pin: Pin) => edit((cib) => withPin(cib, pin)),
    /** Takes away the pins of the agent of this node: of one group, or (null) all. */
    unpin: (by: string, group: string | null) => edit((cib) => withoutPins(cib, by, group)),
    setOffline: (id: string, isOffline: boolean) => edit((cib) => withOffline(cib, id, isOffline)),
    /** Takes back the orders to be offline of a group and of all its members. */
    setGroupOnline: (group: string) =>
      edit((cib) =>
        [group, ...memberIds(cib, group)].reduce((changed, id) => withOffline(changed, id, false), cib),
      ),
    /** Brings some members of a group online and leaves the others offline. */
    setMembersOnline: (group: string, online: readonly string[]) =>
      edit((cib) => withMembersOnline(cib, group, online)),
    /** Tells the engine that a resource has failed; it then acts, and counts, as if a check had found it so. */
    fail: (id: string, node: string) => declareFailed(tools, id, node),
    /** Forgets the failures of a group or resource, and lifts a group's limit; null = of all, and the fencing that has failed. */
    async clear(id: string | null) {
      await edit((cib) => withoutHalt(cib, id));
      await clear(run, id);
    },
    /** Forgets the failures of a resource on one node, so that it may run there again. */
    async clearOn(id: string, node: string) {
      // Without --force it would be the whole group of the resource.
      const command = ["crm_resource", "--cleanup", "--resource", id, "--node", node, "--force"] as const;
      await executeOk(run, command, { timeoutMs: clearLimitMs });
    },
    /** Makes all nodes forget a resource and probe it again. */
    async reprobe(id: string) {
      await executeOk(run, ["crm_resource", "--refresh", "--resource", id, "--force"]);
    },
    /** Announces the latest CIB revision that this node's agent supports. */
    async announceRevision(revision: number) {
      await executeOk(run, ["attrd_updater", "--name", supportAttribute, "--update", String(revision)]);
    },
    /** Shows both nodes that this one keeps retrying a resource. The mark is lost when the node leaves. */
    async markRetried(id: string, isRetried: boolean) {
      const change = isRetried ? ["--update", "1"] : ["--delete"];
      await executeOk(run, ["attrd_updater", "--name", retryAttribute(id), ...change]);
    },
    /** The node's groups move away, and none comes. */
    drain: (node: string) => edit((cib) => withNodeAttribute(cib, node, { name: standby, value: "on" })),
    /** The node keeps its groups; those in `away` do not come to it. */
    keep: (node: string, away: readonly string[]) => edit((cib) => withKeep(cib, node, away)),
    /** Keeps more groups from a node that is paused with `keep`; true if there was something to do. */
    keepAway: (node: string, away: readonly string[]) => keepAway(edit, node, away),
    resume: (node: string) => edit((cib) => withResumed(cib, node)),
    setMaintenance: (isOn: boolean) =>
      edit((cib) => withProperty(cib, "maintenance-mode", isOn ? "true" : null)),
    /** What the engine still has to do before all is as its configuration says, such as "start of sql.ip on db-1". Takes two seconds. */
    unfinished: () => unfinished(run),
    /** The resources that Pacemaker is about to start or stop. */
    changing: async () => ((await pendingChanges(run)) ?? []).map(({ id }) => id),
    /**
     * True once after the pair has come up with no node left over from before. The note of it lives in the engine's own
     * memory, which a node loses when it leaves.
     */
    hasFormedAnew: () => hasFormedAnew(run),
    /** Tells the engine that a node which it could not fence is off. It then goes on as if it had fenced it. */
    async confirmOff(node: string) {
      await executeOk(run, ["stonith_admin", "--confirm", node]);
    },
    forceQuorum: () => forceQuorum(run),
    /** Takes a node that is down out of the engine's memory. */
    async forgetNode(node: string) {
      await executeOk(run, ["crm_node", "--force", "--remove", node]);
    },
  };
}

/** While the group as a whole is ordered offline, that order becomes one of each other member. */
function withMembersOnline(cib: XmlElement, group: string, online: readonly string[]): XmlElement {
  const members = memberIds(cib, group);
  const free = isOrderedOffline(cib, group)
    ? members.reduce((changed, id) => withOffline(changed, id, true), withOffline(cib, group, false))
    : cib;
  return online.reduce((changed, id) => withOffline(changed, id, false), free);
}

async function hasFormedAnew(run: Execute): Promise<boolean> {
  const name = ["--name", "bulkhead-formed"] as const;
  // Without the attribute the query fails, as it does while the engine is away: then setting it fails too.
  const { stdout } = await run("attrd_updater", ["--query", ...name, "--all"]);
  if (stdout.includes('value="1"')) return false;
  await executeOk(run, ["attrd_updater", ...name, "--update", "1"]);
  return true;
}

async function declareFailed({ run, cib }: OrderTools, id: string, node: string): Promise<void> {
  const state = declaredFailure(await cib(), { resource: id, node, nowMs: Date.now() });
  // Without a check of its own there is nothing to imitate: then the engine's tool, which counts twice.
  if (state === null) await executeOk(run, ["crm_resource", "--fail", "--resource", id, "--node", node]);
  else
    await executeOk(run, ["cibadmin", "--modify", "--allow-create", "--scope", "status", "--xml-pipe"], {
      stdin: renderXml(state),
    });
}

/**
 * The tool waits until nothing of the resources goes on any more, for example a start that hangs. By then the engine has long been
 * told; whoever asked sees in the status when the failures are forgotten.
 */
async function clear(run: Execute, id: string | null): Promise<void> {
  const command = ["crm_resource", "--cleanup", ...(id === null ? [] : ["--resource", id])] as const;
  await executeOk(run, command, { timeoutMs: clearLimitMs }).catch((error: unknown) => {
    if (!(error instanceof EngineError && error.code === null)) throw error;
  });
  if (id === null) await executeOk(run, ["stonith_admin", "--cleanup", "--history", "*"]);
}

/** The tool's exit code when its time is over (CRM_EX_TIMEOUT). */
const timeoutExit = 124;

async function unfinished(run: Execute): Promise<string[]> {
  const changes = await pendingChanges(run);
  if (changes?.length === 0) return ["start of the checks"];
  return (changes ?? []).map(({ id, verb, node }) => `${verb} of ${id} on ${node}`);
}

/** Pending actions other than checks; null = Pacemaker is idle. */
async function pendingChanges(run: Execute): Promise<{ id: string; verb: string; node: string }[] | null> {
  const command = ["--wait", "--timeout", "1"] as const;
  const { code, stdout, stderr } = await run("crm_resource", command);
  if (code === 0) return null;
  if (code !== timeoutExit) throw new EngineError(`crm_resource --wait: ${stderr.trim()}`, code);
  // Some versions list them on one channel, some on the other.
  const actions = `${stdout}\n${stderr}`.matchAll(/Action \d+: (\S+)_([a-z-]+)_\d+\s+on (\S+)/g);
  return [...actions]
    .map(([, id = "", verb = "", node = ""]) => ({ id, verb, node }))
    .filter(({ verb }) => verb !== "monitor");
}

function withKeep(cib: XmlElement, node: string, away: readonly string[]): XmlElement {
  const marked = withNodeAttribute(cib, node, { name: pauseAttribute, value: "keep" });
  return withBans(withNodeAttribute(marked, node, { name: standby, value: null }), node, away);
}

async function keepAway(edit: OrderTools["edit"], node: string, away: readonly string[]): Promise<boolean> {
  let isChanged = false;
  await edit((cib) => {
    const missing = away.filter((group) => !bannedGroups(cib, node).includes(group));
    isChanged = missing.length > 0 && hasNodeAttribute(cib, node, { name: pauseAttribute, value: "keep" });
    return isChanged ? withBans(cib, node, missing) : cib;
  });
  return isChanged;
}

function withResumed(cib: XmlElement, node: string): XmlElement {
  const active = withNodeAttribute(cib, node, { name: standby, value: null });
  return withoutBans(withNodeAttribute(active, node, { name: pauseAttribute, value: null }), node);
}
