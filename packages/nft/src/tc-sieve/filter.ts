/** Puts the program on a card as a filter of tc, and takes it away. Other filters stay as they are. */
import { readFileSync } from "node:fs";
import { filePrefix, withFile } from "../script-file.ts";
import { complaint, runTool } from "../tool.ts";
import { codeSection } from "./object-file.ts";
import { sieveProgram } from "./program.ts";

/** Behind the filters of others, which so see all that they saw without it. */
const placeOn = (card: string): string[] => ["dev", card, "ingress", "protocol", "ip", "pref", "65000"];

const ours = ["handle", "0xb01c", "bpf"];

export class CardFilter {
  readonly card: string;
  /** Filters hang on a qdisc, which may be somebody else's. */
  #ownsQdisc = false;

  constructor(card: string) {
    this.card = card;
  }

  async add(secret: bigint): Promise<void> {
    if (!mayLoadPrograms()) throw new Error("the agent lacks CAP_BPF; run the install script again");
    // If there can be none, the next command says so.
    const qdisc = await runTool("tc", ["qdisc", "add", "dev", this.card, "clsact"]);
    this.#ownsQdisc ||= qdisc.status === 0;
    const words = ["filter", "add", ...placeOn(this.card), ...ours, "direct-action", "skip_hw"];
    const result = await withFile(sieveProgram(secret, processorCount()), (path) =>
      runTool("tc", [...words, "object-file", path, "section", codeSection]),
    );
    if (result.status !== 0) throw new Error(complaint(result));
  }

  /** What an earlier process has left. */
  async removeOld(): Promise<void> {
    if (await this.remove()) this.#ownsQdisc = true;
  }

  /** False: there was none, or there is no tc. */
  async remove(): Promise<boolean> {
    // By the name of its file: tc shows the program's own only with CAP_SYS_ADMIN.
    const isThere = (await said(["filter", "show", ...placeOn(this.card)])).includes(` ${filePrefix}`);
    if (isThere) await said(["filter", "del", ...placeOn(this.card), ...ours]);
    return isThere;
  }

  /** Only an empty one. The kernel may stop the card's queues for a moment, so this is for a host that serves no more. */
  async removeQdisc(): Promise<void> {
    if (!this.#ownsQdisc) return;
    const filters = await Promise.all(
      ["ingress", "egress"].map((way) => said(["filter", "show", "dev", this.card, way])),
    );
    if (filters.join("") === "") await said(["qdisc", "del", "dev", this.card, "clsact"]);
  }
}

/** Bit 39 is CAP_BPF. Units that older install scripts wrote do not have it. */
function mayLoadPrograms(): boolean {
  const bits = /^CapBnd:\s*(\w+)/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1] ?? "0";
  return (BigInt(`0x${bits}`) >> 39n) % 2n === 1n;
}

/** The file reads like "0-3,8-11". `os.cpus()` would ask each processor for its speed, which is slow on large machines. */
function processorCount(): number {
  const last = /(\d+)\s*$/.exec(readFileSync("/sys/devices/system/cpu/online", "utf8"))?.[1];
  return Number(last ?? 0) + 1;
}

function said(words: readonly string[]): Promise<string> {
  return runTool("tc", words).then(
    ({ stdout }) => stdout,
    () => "",
  );
}
