/**
 * A long-lived `nft -i`: starting a process for every change or reading would cost ten times as much. A shell that dies or does not answer is replaced with the next request, and one that has read many lines
 * before that: nft keeps every line as history and looks through it at each further one, without a bound.
 */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { NftProcesses } from "./nft-processes.ts";
import { startInteractiveNft } from "./tool.ts";

/** `describe` asks the kernel nothing and always prints one line: the mark behind the answer to a request. */
const endRequest = "describe meta mark";
const endAnswer = /^meta expression, datatype mark .*\n/m;

/** An nft with readline repeats what it is told behind its prompt, also where no terminal is; one with libedit does not. */
const echo = /^nft> .*\n/gm;

/** What one without either says before it ends. */
const noEditor = /interactive CLI not supported/;

/**
 * After so many lines a new process takes over. Measured with nft 1.0.6: a renewal of the lease costs twice the processor time after
 * 12,000 lines, twelve times after 72,000 (an hour of renewals at `fast`, where nft has to do them), and each line stays in memory.
 */
const linesOfOneLife = 2_500;

export interface NftShell {
  /** Short lines in, printed text out (errors included). Rejects when there is no answer within the limit. */
  request(lines: readonly string[]): Promise<string>;
  /** Ends the process; a later request starts another. */
  close(): void;
}

interface Waiting {
  lines: readonly string[];
  resolve(text: string | Promise<string>): void;
  reject(error: Error): void;
  limit: NodeJS.Timeout;
}

export class InteractiveNft implements NftShell {
  readonly #limitMs: () => number;
  readonly #linesOfOneLife: number;
  #child: ChildProcessWithoutNullStreams | null = null;
  #lineCount = 0;
  #text = "";
  #waiting: Waiting[] = [];
  /** Takes over when nft turns out to have no `-i`. */
  #processes: NftProcesses | null = null;

  /** `limitMs`: for an answer. `lines`: after which a process is replaced. */
  constructor(limitMs: number | (() => number) = 1_000, lines = linesOfOneLife) {
    this.#limitMs = typeof limitMs === "number" ? () => limitMs : limitMs;
    this.#linesOfOneLife = lines;
  }

  /** Process id while it runs, for tests. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  request(lines: readonly string[]): Promise<string> {
    if (this.#processes) return this.#processes.request(lines);
    // Not while it works: two processes would not keep the order of what they are told.
    if (this.#lineCount >= this.#linesOfOneLife && this.#waiting.length === 0) this.close();
    const child = this.#child ?? this.#start();
    this.#lineCount += lines.length + 1;
    return new Promise((resolve, reject) => {
      const limit = setTimeout(() => this.#end(child, "nft does not answer"), this.#limitMs());
      this.#waiting.push({ lines, resolve, reject, limit });
      child.stdin.write(`${lines.join("\n")}\n${endRequest}\n`);
    });
  }

  close(): void {
    if (this.#child) this.#end(this.#child, "closed");
  }

  #start(): ChildProcessWithoutNullStreams {
    const child = startInteractiveNft();
    this.#child = child;
    this.#lineCount = 0;
    this.#text = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => this.#hear(child, text));
    child.stdin.on("error", () => undefined);
    child.on("error", (error) => this.#end(child, error.message));
    child.on("close", () => this.#end(child, "nft ended"));
    return child;
  }

  #hear(child: ChildProcessWithoutNullStreams, text: string): void {
    if (child !== this.#child) return;
    this.#text += text;
    for (let end = endAnswer.exec(this.#text); end; end = endAnswer.exec(this.#text)) {
      const answer = this.#text.slice(0, end.index).replaceAll(echo, "");
      this.#text = this.#text.slice(end.index + end[0].length);
      const waiting = this.#waiting.shift();
      clearTimeout(waiting?.limit);
      waiting?.resolve(answer);
    }
  }

  #end(child: ChildProcessWithoutNullStreams, cause: string): void {
    if (child !== this.#child) return;
    this.#child = null;
    child.stdin.destroy();
    child.kill("SIGKILL");
    const waiting = this.#waiting;
    this.#waiting = [];
    if (noEditor.test(this.#text)) this.#processes = new NftProcesses(this.#limitMs());
    for (const { lines, resolve, reject, limit } of waiting) {
      clearTimeout(limit);
      if (this.#processes) resolve(this.#processes.request(lines));
      else reject(new Error(`No answer from the running nft: ${cause}.`));
    }
  }
}
