/** Fallback for an nft built without a line editor, and hence without `-i`: one process per line, in request order. */
import { createSerialQueue } from "@bulkhead/runtime/machine";
import type { NftShell } from "./nft-shell.ts";
import { runTool } from "./tool.ts";

export class NftProcesses implements NftShell {
  readonly #limitMs: number;
  readonly #queue = createSerialQueue();

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  request(lines: readonly string[]): Promise<string> {
    return this.#queue.run(() => this.#run(lines));
  }

  /** There is no long-running process to stop. */
  close(): void {}

  async #run(lines: readonly string[]): Promise<string> {
    let text = "";
    for (const line of lines) {
      const { code, stdout, stderr } = await runTool("nft", [line], { limitMs: this.#limitMs });
      if (code === null) throw new Error("No response from nft: timed out.");
      text += stdout + stderr;
    }
    return text;
  }
}
