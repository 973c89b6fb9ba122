/** Finds out whether the cluster interface receives anything after a boot, and whether it loses packets. It sends nothing while it is healthy. */
import {
  cleanLink,
  confirmsLoss,
  type Echoes,
  hasBadLink,
  type LinkQuality,
  type MachineStatus,
  nextLinkQuality,
  peersToTest,
  type Reception,
  type WlbsPolicy,
} from "@bulkhead/core/wlbs";
import type { Neighbors } from "@bulkhead/nft";
import { type ModuleContext, sleep } from "@bulkhead/runtime";
import type { WlbsDependencies } from "../dependencies.ts";
import type { Driver, KernelSample } from "../driver/driver-types.ts";

interface Options extends Pick<ModuleContext, "clock" | "log"> {
  sources: Pick<WlbsDependencies, "readNeighbors" | "forgetNeighbors" | "ping" | "solicit">;
  driver: Pick<Driver, "testLink">;
  onChange(): void;
}

interface Host {
  policy: WlbsPolicy;
  status: MachineStatus;
  device: string;
}

/** The pause after a test that has found nothing, and between the tests of a known loss. */
const restMs = { clean: 3_000, lossy: 8_000 };
const neighborsMax = 3;
const answerMs = 50;

/** An IPv6 address could be that of another host. */
function ipv4Of({ gateways, heard }: Neighbors): string[] {
  return [...new Set([...gateways, ...heard])].filter((address) => !address.includes(":"));
}

export class ReceptionWatch {
  readonly #options: Options;
  #quality = cleanLink;
  #isSilent = false;
  #isSuspect = false;
  #restsUntil = 0;
  /** By host ID. */
  #lostPercents = new Map<number, number>();

  constructor(options: Options) {
    this.#options = options;
  }

  get reception(): Reception {
    return this.#isSilent ? "silent" : hasBadLink(this.loss) ? "lossy" : "good";
  }

  get loss(): LinkQuality["loss"] {
    return this.#quality.loss;
  }

  /** Call it before the host joins after a boot. The link may have worked for a moment, so only a new answer counts. */
  async listen(device: string): Promise<void> {
    const { sources, clock } = this.#options;
    const known = await sources.readNeighbors(device);
    if (!known) return;
    await sources.forgetNeighbors(device);
    for (const address of ipv4Of(known).slice(0, neighborsMax)) sources.solicit(address);
    await sleep(clock, answerMs);
    await this.#checkSilence(device);
  }

  /** A gateway is asked for its MAC, in case the network is only quiet. */
  async #checkSilence(device: string): Promise<void> {
    const { sources } = this.#options;
    const neighbors = await sources.readNeighbors(device);
    this.#isSilent = neighbors?.heard.length === 0;
    if (this.#isSilent) for (const gateway of neighbors?.gateways ?? []) sources.solicit(gateway);
  }

  suspect(): void {
    this.#isSuspect = true;
  }

  /** Call it once a second. */
  async check(host: Host, sample: KernelSample | null): Promise<void> {
    const { members } = host.status;
    if (this.#isSilent) {
      if (members.length > 1 || sample?.isSolicited || sample?.traffic.foreignPackets) this.#isSilent = false;
      else await this.#checkSilence(host.device);
      if (!this.#isSilent) this.#options.onChange();
    }
    if (members.some(({ hostId, lostPercent }) => lostPercent > (this.#lostPercents.get(hostId) ?? 0)))
      this.suspect();
    this.#lostPercents = new Map(members.map(({ hostId, lostPercent }) => [hostId, lostPercent]));
    if ((this.#isSuspect || this.loss) && this.#options.clock.monotonicMs() >= this.#restsUntil)
      void this.#investigate(host);
  }

  async #investigate(host: Host): Promise<void> {
    const { clock, log } = this.#options;
    const before = this.loss?.place;
    this.#restsUntil = Number.POSITIVE_INFINITY;
    do await this.#test(host);
    while (this.#quality.lossyTests > 0 && this.loss === null);
    this.#isSuspect = false;
    this.#restsUntil = clock.monotonicMs() + (this.loss ? restMs.lossy : restMs.clean);
    if (this.loss?.place === before) return;
    log.warn(
      { ...this.loss },
      this.loss ? "packets to or from the other hosts are lost" : "the packet loss is over",
    );
    this.#options.onChange();
  }

  async #test(host: Host): Promise<void> {
    const { driver, clock } = this.#options;
    const { policy, status } = host;
    const tested = peersToTest(status.members.filter(({ hostId }) => hostId !== status.hostId));
    const addresses = policy.hosts.flatMap(({ hostId, dedicatedIp }) =>
      tested.some((peer) => peer.hostId === hostId) ? dedicatedIp : [],
    );
    // The loss of the driver's thread is reported elsewhere.
    const peers = await driver.testLink(addresses).catch(() => []);
    const others = confirmsLoss(this.#quality, peers) ? await this.#pingNeighbors(host) : [];
    this.#quality = nextLinkQuality(this.#quality, { peers, others }, clock.monotonicMs());
  }

  async #pingNeighbors({ policy, device }: Host): Promise<Echoes[]> {
    const { sources } = this.#options;
    const neighbors = await sources.readNeighbors(device);
    const own = [
      ...policy.hosts.map(({ dedicatedIp }) => dedicatedIp),
      ...policy.vips.map(({ address }) => address),
    ];
    const others = neighbors ? ipv4Of(neighbors).filter((address) => !own.includes(address)) : [];
    return Promise.all(others.slice(0, neighborsMax).map((address) => sources.ping(address)));
  }
}
