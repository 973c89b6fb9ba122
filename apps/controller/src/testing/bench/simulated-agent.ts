/** An agent that dials, reports and converges at the pace of a real host. */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { WlbsStatus } from "@bulkhead/core/wlbs";
import { defaultLinkTiming } from "@bulkhead/net";
import type { ToController } from "@bulkhead/protocol";
import { FakeAgent } from "../fake-agent.ts";
import { hostReport, survivorsOf } from "./host-reports.ts";

const statusEveryMs = 1_000;
const convergesMs = 500;

export interface SimulatedAgentOptions {
  baseUrl: string;
  address: string;
  /** A local source address, so that each simulated machine has its own. */
  from: string;
  reports: readonly WlbsStatus[];
}

export class SimulatedAgent extends FakeAgent {
  readonly #reports: readonly WlbsStatus[];
  readonly #from: string;
  #count = 0;
  #convergedAt = 0;
  #isSiteDown = false;
  /** When the last bundle arrived and when the link was last established, in epoch ms. */
  bundleAt = 0;
  welcomeAt = 0;
  isDegraded = false;

  constructor({ baseUrl, address, from, reports }: SimulatedAgentOptions) {
    super({ baseUrl, address, machineId: `machine-${address}`, timing: defaultLinkTiming, statusEveryMs });
    this.#reports = reports;
    this.#from = from;
    this.speaker = {
      instance: address,
      machineId: `machine-${address}`,
      hostname: address,
      address,
      controller: baseUrl,
    };
    this.followsAddresses = true;
    this.takesPolls = true;
    this.answer = ({ args }) => {
      const result = {
        outcome: "passed",
        text: "connection accepted",
        source: address,
        ms: 0.5,
        isConnected: true,
      };
      const checks = JSON.parse(args.checks ?? "[]") as unknown[];
      this.commands.length = 0;
      return { code: "ok", message: "", data: checks.map(() => result) };
    };
  }

  /** A host in the failed site disconnects. The others take over its clients. */
  async setSiteDown(isSiteDown: boolean): Promise<void> {
    const policy = this.bundles.at(-1)?.policy;
    if (policy?.service !== "wlbs") return;
    this.#isSiteDown = isSiteDown;
    if (survivorsOf(policy.wlbs).hosts.some(({ node }) => node === this.name)) this.report();
    else if (isSiteDown) await this.disconnect();
    else this.connect();
  }

  override report(): void {
    const policy = this.bundles.at(-1)?.policy;
    if (!this.isWelcome) return;
    if (policy?.service === "wlbs") {
      const status = hostReport(this.#reports, {
        policy: this.#isSiteDown ? survivorsOf(policy.wlbs) : policy.wlbs,
        node: this.name,
        count: this.#count++,
        isDegraded: this.isDegraded,
      });
      const isConverging = Date.now() < this.#convergedAt;
      if (isConverging && status.service === "wlbs") status.wlbs.state = "converging";
      this.status = status;
    } else super.report();
  }

  override send(frame: ToController): void {
    super.send(frame);
    if (frame.type === "inventory") this.welcomeAt = Date.now();
    if (frame.type !== "bundleResult") return;
    this.bundleAt = Date.now();
    this.#convergedAt = this.bundleAt + convergesMs;
    // Only the last one is needed, and there are many agents.
    this.bundles.splice(0, this.bundles.length - 1);
    for (const delayMs of [100, convergesMs + 100]) setTimeout(() => this.report(), delayMs);
  }

  /** Only verifies the bundle, as in the baseline, because these agents share the controller's CPUs. */
  protected override examine(): null {
    return null;
  }

  protected override async post(url: string, body: string): Promise<{ status: number; body: string }> {
    const headers = { "content-type": "application/json" };
    const asked = request(url, { method: "POST", headers, localAddress: this.#from, agent: false }).end(body);
    const [answer] = (await once(asked, "response")) as [IncomingMessage];
    return { status: answer.statusCode ?? 0, body: await text(answer) };
  }
}
