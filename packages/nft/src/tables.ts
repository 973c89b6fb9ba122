/** Manages our tables in the kernel. An update is one transaction, and a full replacement is two. */
import { hasComment } from "./narrow-listings.ts";
import type { NftShell } from "./nft-shell.ts";
import { withoutGuardMark } from "./ruleset/guard-mark.ts";
import { renderRemoval } from "./ruleset/render.ts";
import { scriptFor } from "./ruleset/script.ts";
import type { Ruleset } from "./ruleset/table.ts";
import { withScript } from "./script-file.ts";
import { firstErrorLine, runTool } from "./tool.ts";

export class Tables {
  readonly #shell: NftShell;
  /** The kernel's ruleset as far as we know. If null, the next change starts from scratch. */
  #current: Ruleset | null = null;

  constructor(shell: NftShell) {
    this.#shell = shell;
  }

  get current(): Ruleset | null {
    return this.#current;
  }

  /** Adopts an earlier process's ruleset, so that counters and remembered clients survive a restart. */
  adopt(existing: Ruleset | null): void {
    this.#current = existing;
  }

  /**
   * Returns true if anything changed. Rejects, leaving the tables as they were, if the kernel refuses the ruleset. Calls
   * `onRestored` if another program had modified the tables.
   */
  async change(wanted: Ruleset, onRestored?: () => void): Promise<boolean> {
    const before = this.#current;
    let wasChanged = false;
    if (before) {
      const lines = scriptFor(before, wanted);
      if (lines.length === 0) return false;
      const answer = await this.#tryShell(lines);
      if (answer === "") {
        this.#current = wanted;
        return true;
      }
      wasChanged = onRestored !== undefined && answer !== null && !(await this.isIntact());
    }
    // The kernel's state is not what we expected, so replace everything. Open the flush guard last, or it would pass
    // a segment that arrived just before the filter.
    const closed = withoutGuardMark(wanted);
    await this.#replace(closed);
    if ((await this.#tryShell(scriptFor(closed, wanted))) !== "") await this.#replace(wanted);
    this.#current = wanted;
    if (wasChanged) onRestored?.();
    return true;
  }

  /** Whether the current ruleset's signatures are still in the kernel. False if nft hangs; the repair then reports why. */
  async isIntact(): Promise<boolean> {
    const signed = (this.#current ?? []).flatMap((table) =>
      table.chains
        .filter(({ hook }) => hook !== null)
        .map(({ name: chain }) => ({
          family: table.family,
          chain,
          comment:
            table.rules.find((rule) => rule.chain === chain)?.text.match(/comment "[^"]*"$/)?.[0] ?? "",
        })),
    );
    if (signed.length === 0) return false;
    for (const signature of signed) if (!(await hasComment(this.#shell, signature))) return false;
    return true;
  }

  async remove(): Promise<void> {
    this.#current = null;
    const result = await runTool("nft", [renderRemoval()]);
    if (result.code !== 0) throw new Error(`nft could not remove the tables: ${firstErrorLine(result)}`);
  }

  async #replace(ruleset: Ruleset): Promise<void> {
    const result = await withScript(scriptFor(null, ruleset), (path) => runTool("nft", ["-f", path]));
    if (result.code !== 0) throw new Error(`nft rejected the ruleset: ${firstErrorLine(result)}`);
    this.#current = ruleset;
  }

  /** Returns nft's output, which is empty on success, or null if nft did not respond. */
  async #tryShell(lines: readonly string[]): Promise<string | null> {
    try {
      const include = (path: string): Promise<string> => this.#shell.request([`include "${path}"`]);
      return (await withScript(lines, include)).trim();
    } catch {
      return null;
    }
  }
}
