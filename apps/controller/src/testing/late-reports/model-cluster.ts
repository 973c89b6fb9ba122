/** The reports of three front hosts. They converge at once, and a probe needs a few seconds for its verdict. */
import type { NodePolicy } from "@bulkhead/core/plan";
import type { CommandResult, CommandVerb, StatusReport } from "@bulkhead/protocol";
import { memberView, ruleView, wlbsStatus } from "../statuses.ts";
import { type ModelAgent, ok, type Tier } from "./model-agent.ts";
import type { World } from "./world.ts";

export const hostNames = ["web-1", "web-2", "web-3"] as const;
/** No server answers on this path. */
export const wrongPath = "/nope";

interface Host {
  isOn: boolean;
  isStarted: boolean;
  /** Its probe would fail now. */
  isBroken: boolean;
  /** The probe's verdict, which follows `isBroken`. */
  isFailing: boolean;
  isProbePending: boolean;
  verdict: Promise<void>;
}

export class ModelCluster implements Tier {
  /** Called before a host starts. */
  onStart: (name: string) => void = () => {};
  readonly #world: World;
  readonly #hosts = new Map<string, Host>();
  #epoch = 1;

  constructor(world: World) {
    this.#world = world;
  }

  host(name: string): Host {
    const host = this.#hosts.get(name) ?? {
      isOn: true,
      isStarted: true,
      isBroken: false,
      isFailing: false,
      isProbePending: false,
      verdict: Promise.resolve(),
    };
    this.#hosts.set(name, host);
    return host;
  }

  get isServing(): boolean {
    return this.#owners.length > 0;
  }

  setBroken(name: string, isBroken: boolean): void {
    const host = this.host(name);
    host.isBroken = isBroken;
    host.verdict = this.#world.sleep(1_000, 2_900).then(() => {
      Object.assign(host, { isFailing: host.isBroken, isProbePending: false });
      this.#epoch += 1;
    });
  }

  read({ name }: ModelAgent): StatusReport {
    const { isStarted, isFailing, isProbePending } = this.host(name);
    const idOf = (host: string): number => hostNames.findIndex((each) => each === host) + 1;
    const members = hostNames.filter((each) => this.host(each).isOn && this.host(each).isStarted);
    const shares = this.#owners.map((host, at, { length }) => ({
      host,
      count: Math.floor((4096 + at) / length),
    }));
    const ownedCount = shares.find(({ host }) => host === name)?.count ?? 0;
    const health = isFailing
      ? ({ health: "failing", healthText: "status 404" } as const)
      : ({ health: "healthy" } as const);
    return wlbsStatus({
      hostId: idOf(name),
      state: isStarted ? "converged" : "stopped",
      isDefaultHost: members[0] === name,
      epoch: isStarted ? `${this.#epoch}.1` : null,
      members: isStarted ? members.map((each) => memberView(idOf(each))) : [],
      tables: [shares.map(({ host, count }) => `${idOf(host)}x${count}`).join() || "0x4096"],
      rules: [ruleView({ ...health, ownedCount })],
      ownedCount,
      ...(isProbePending && { pendingProbes: ["http"] }),
    });
  }

  async recheck({ name }: ModelAgent): Promise<void> {
    await this.#world.sleep(0, 1_000);
    await this.host(name).verdict;
  }

  async obey({ name }: ModelAgent, verb: CommandVerb): Promise<CommandResult> {
    if (verb === "wlbs.start") this.onStart(name);
    this.#world.log(`${name} runs ${verb}`);
    this.host(name).isStarted = verb === "wlbs.start";
    this.#epoch += 1;
    return ok();
  }

  apply({ name }: ModelAgent, policy: NodePolicy): void {
    this.host(name).isProbePending = true;
    this.setBroken(name, JSON.stringify(policy).includes(wrongPath));
  }

  onPower({ name, isOn }: ModelAgent): void {
    const host = this.host(name);
    Object.assign(host, { isOn, isFailing: host.isBroken });
    this.#epoch += 1;
  }

  get #owners(): string[] {
    return hostNames.filter((name) => {
      const { isOn, isStarted, isFailing } = this.host(name);
      return isOn && isStarted && !isFailing;
    });
  }
}
