/**
 * Writes corosync.conf and reloads a running Corosync. Changing the heartbeat addresses takes several steps
 * (`nextLinks` in core). `advance` runs the steps that have to wait for the other node.
 */
import { hostname } from "node:os";
import { errorText } from "@bulkhead/core/fleet";
import {
  areSameLinks,
  keptLinks,
  type Links,
  linksOf,
  type MscsPolicy,
  nextLinks,
} from "@bulkhead/core/mscs";
import { corosyncConf, formerTokens, listedNodes, type PacemakerRunner } from "@bulkhead/pacemaker";
import {
  createSerialQueue,
  type Logger,
  readOrNull,
  sleep,
  type WaitContext,
  writeIfChanged,
} from "@bulkhead/runtime";
import { type ClusterPaths } from "../files.ts";
import { preserveQuorumDuring } from "./forced-quorum.ts";

export interface CorosyncConfOptions extends WaitContext {
  /** This node. */
  node: string;
  runner: PacemakerRunner;
  paths: ClusterPaths;
  log: Logger;
}

interface Target {
  policy: MscsPolicy;
  evicted: string | null;
  formerTokensMs?: number[];
}

/** Twice the period in which knet takes over a new ping timeout. */
export const pingTimeoutDelayMs = 2_000;

export class CorosyncConf {
  readonly #options: CorosyncConfOptions;
  readonly #queue = createSerialQueue();
  /** Null if Corosync already uses the policy's links. */
  #pending: { target: Target; text: string } | null = null;
  /** The current links with their connection state, and the time of their last change. */
  #stable = { state: "", sinceMs: 0 };

  constructor(options: CorosyncConfOptions) {
    this.#options = options;
  }

  /** Why Corosync is not using the policy's links yet, or null if it is. */
  get pendingLinks(): string | null {
    return this.#pending?.text ?? null;
  }

  /**
   * Applies as many steps as are currently safe. Set `mustReload` if another file that Corosync reads has
   * changed.
   */
  write(target: Target, mustReload: boolean): Promise<void> {
    return this.#queue.run(() => this.#write(target, mustReload));
  }

  /** Serializes other work that reloads Corosync with this class's own reloads. */
  exclusively(work: () => Promise<void>): Promise<void> {
    return this.#queue.run(work);
  }

  /** Call this about once a second. Never rejects. */
  advance(): Promise<void> {
    if (this.#pending === null) return Promise.resolve();
    return this.#queue.run(async () => {
      if (this.#pending === null) return;
      await this.#write(this.#pending.target, false).catch((error: unknown) =>
        this.#options.log.warn({ error: errorText(error) }, "cannot change the heartbeat links"),
      );
    });
  }

  async #write(target: Target, mustReload: boolean): Promise<void> {
    const { node, runner, paths } = this.#options;
    const { policy } = target;
    const wanted = linksOf(policy);
    if (!(await runner.units.isActive("corosync"))) {
      await this.#save(target, wanted);
      this.#pending = null;
      return;
    }
    const text = (await readOrNull(paths.corosyncConf))?.toString("utf8") ?? "";
    const listed = listedNodes(text);
    const quorum = await runner.quorum();
    const peer = policy.nodes.find((item) => item.node !== node);
    // If Corosync is not responding, assume that the peer is connected.
    const isAlone = quorum !== null && quorum.members.length < 2;
    const holder = listed.find(({ nodeId }) => nodeId === peer?.nodeId && quorum?.members.includes(nodeId));
    if (holder !== undefined && holder.node !== peer?.node)
      throw new Error(nodeIdConflictText(policy, holder.node));

    const current = listed.length === 0 ? wanted : listedLinks(listed, policy);
    const steps = isAlone ? stepsWithoutPeer(current, policy) : await this.#stepWithPeer(current, policy);
    const last = steps.at(-1) ?? current;
    const pingTimeoutsMs = [...(await runner.pingTimeouts())].flatMap(([link, ms]) =>
      current[link] ? ms : [],
    );
    const formerTokensMs = formerTokens(policy.tokenMs, text, pingTimeoutsMs);
    if (mustReload || formerTokensMs.length > 0 || text !== this.#text(target, last)) {
      const load = async (): Promise<void> => {
        if (formerTokensMs.length > 0) await this.#changeToken({ ...target, formerTokensMs }, current);
        await this.#load(target, [current, ...steps]);
      };
      await (quorum?.isForced ? preserveQuorumDuring(this.#options, load) : load());
    }
    this.#pending = areSameLinks(last, wanted) ? null : { target, text: pendingText(node, policy, last) };
  }

  /**
   * The other node may see a link connect up to half a token timeout later, so a link is trusted only after
   * that time.
   */
  async #stepWithPeer(current: Links, policy: MscsPolicy): Promise<Links[]> {
    const { runner, clock } = this.#options;
    const connected = (await runner.links()).filter(({ isConnected }) => isConnected).map(({ link }) => link);
    const state = JSON.stringify([current, connected]);
    if (this.#pending === null || state !== this.#stable.state)
      this.#stable = { state, sinceMs: clock.monotonicMs() };
    const isStable = clock.monotonicMs() - this.#stable.sinceMs >= policy.tokenMs / 2 + 500;
    const next = nextLinks(current, linksOf(policy), isStable ? connected : []);
    return areSameLinks(next, current) ? [] : [next];
  }

  /**
   * knet uses a new ping interval at once, but the new timeout up to a second later. Changing both together can take
   * every link down, and split the pair. So this reload uses timers that suit both tokens.
   */
  async #changeToken(target: Target, links: Links): Promise<void> {
    await this.#load(target, [links]);
    await sleep(this.#options.clock, pingTimeoutDelayMs);
  }

  /** `path` holds the current links, followed by the links after each step. */
  async #load(target: Target, path: readonly Links[]): Promise<void> {
    const { runner, log } = this.#options;
    for (const [step, links] of path.entries()) {
      const before = path[step - 1];
      if (before === undefined && path.length > 1) continue;
      log.info({ links }, "reloading the Corosync configuration");
      // Do this even if the step only adds links, because a killed agent may have written a removal without
      // reloading.
      for (const stage of before === undefined ? [links] : [keptLinks(before, links), links]) {
        await this.#save(target, stage);
        await runner.reloadCorosync();
      }
    }
  }

  async #save(target: Target, links: Links): Promise<void> {
    await writeIfChanged(this.#options.paths.corosyncConf, this.#text(target, links), 0o644);
  }

  #text({ policy, evicted, formerTokensMs }: Target, links: Links): string {
    const { node, paths } = this.#options;
    const text = corosyncConf(policy, evicted, { logs: paths.corosyncLogs, links, formerTokensMs });
    // Corosync finds its own entry by the host name, or else by ring0_addr, which is missing between two
    // reloads.
    return links[0] === null ? text.replace(`    name: ${node}\n`, `    name: ${hostname()}\n`) : text;
  }
}

/**
 * An evicted node is not listed. Any address is new for it, so it is treated as already having the desired
 * one.
 */
function listedLinks(listed: ReturnType<typeof listedNodes>, policy: MscsPolicy): Links {
  const wanted = linksOf(policy);
  const linkOf = (link: 0 | 1): Links[number] => {
    const [a, b] = policy.nodes.map(
      ({ nodeId }) => listed.find((item) => item.nodeId === nodeId)?.addresses[link],
    );
    const [wantedA, wantedB] = wanted[link] ?? wanted[0];
    return a === null || b === null ? null : [a ?? wantedA, b ?? wantedB];
  };
  return [linkOf(0), linkOf(1)];
}

/** Without the other node there is no connection to keep, but Corosync still needs one link at all times. */
function stepsWithoutPeer(current: Links, policy: MscsPolicy): Links[] {
  const next = nextLinks(current, linksOf(policy), [0, 1]);
  return areSameLinks(next, current) ? [] : [next, ...stepsWithoutPeer(next, policy)];
}

function pendingText(node: string, policy: MscsPolicy, links: Links): string {
  const names = (list: Links) => [...new Set(list.flatMap((link) => link?.join(" - ") ?? []))].join(" and ");
  return `${node} is moving its heartbeats to ${names(linksOf(policy))}. It keeps ${names(links)} until the other node answers on a new link`;
}

function nodeIdConflictText({ cluster, nodes }: MscsPolicy, member: string): string {
  return nodes.some(({ node }) => node === member)
    ? `The node order of pair ${cluster} has changed, and Corosync cannot change the ID of a running node. Restore the previous order, then apply again`
    : `${member} is still a member of pair ${cluster}, so it cannot be replaced yet. Shut it down, then apply again`;
}
