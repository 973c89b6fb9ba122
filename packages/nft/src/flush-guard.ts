/**
 * Keeps TCP away from the virtual IPs while our tables are missing, as after `nft flush ruleset`. The host would otherwise reset
 * other hosts' connections and accept their new clients. An XFRM policy, which a flush leaves alone, discards the segments that
 * our rules have not marked (docs/internals/decisions/0023).
 */
import type { OnUnsupported } from "./kernel-features.ts";
import { otherMarks } from "./ruleset/context.ts";
import { withScript } from "./script-file.ts";
import { firstErrorLine, runTool } from "./tool.ts";

/** The priority identifies our policies. */
const ours = "dir in action block priority 2504";

/** Ignores the draining mark, because during a flush, ingress still sets it after the rule that drops strays is gone. */
const isUnmarked = `mark 0 mask ${otherMarks}`;

/** The policies expire, so that one left by a dead agent cannot block the address for good. */
const lifetimeS = 60;
const renewEveryMs = 20_000;

export class FlushGuard {
  #onUnsupported: OnUnsupported | undefined;
  #vips = "";
  #renewedAt = Number.NEGATIVE_INFINITY;

  constructor(onUnsupported?: OnUnsupported) {
    this.#onUnsupported = onUnsupported;
  }

  /** Does nothing if the addresses are unchanged, so that it never delays a takeover. */
  async cover(vips: readonly string[]): Promise<void> {
    if (vips.join() !== this.#vips) await this.#write(vips);
  }

  async renew(vips: readonly string[]): Promise<void> {
    if (performance.now() - this.#renewedAt >= renewEveryMs) await this.#write(vips);
  }

  /** Also removes an earlier process's policies. */
  async remove(): Promise<void> {
    this.#vips = "";
    await runTool("ip", `xfrm policy deleteall ${ours}`.split(" "));
  }

  /** A failure is reported once, because the host can serve without the guard. */
  async #write(vips: readonly string[]): Promise<void> {
    this.#vips = vips.join();
    this.#renewedAt = performance.now();
    // TCP is given by number, because a minimal system has no /etc/protocols.
    const lines = vips.map(
      (vip) => `xfrm policy update dst ${vip} proto 6 ${ours} ${isUnmarked} limit time-hard ${lifetimeS}`,
    );
    const problem = await withScript(lines, (path) => runTool("ip", ["-batch", path])).then(
      (result) => (result.code === 0 ? null : firstErrorLine(result)),
      String,
    );
    if (problem === null) return;
    this.#onUnsupported?.("cannot add an XFRM policy, so flushing nftables may reset connections", problem);
    this.#onUnsupported = undefined;
  }
}
