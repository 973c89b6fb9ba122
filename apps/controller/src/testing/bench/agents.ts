/** Controls the benchmark's processes of simulated agents. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { WlbsStatus } from "@bulkhead/core/wlbs";

interface JoiningMachine {
  address: string;
  from: string;
  token: string;
}

export type AgentsCommand =
  | { name: "join"; baseUrl: string; reports: readonly WlbsStatus[]; machines: readonly JoiningMachine[] }
  | { name: "look" }
  /** Makes two hosts of every cluster report a fault. */
  | { name: "degrade" }
  /** Disconnects the second half of every cluster's hosts, or brings them back. */
  | { name: "outage"; isSiteDown: boolean }
  /** Opens a plain WebSocket for each agent, which first sends its current bundle. */
  | { name: "dialPlain"; url: string };

/** Times are in epoch ms; 0 means never. */
export interface AgentsView {
  linked: number;
  welcomeAt: number[];
  bundleAt: { name: string; at: number }[];
  plainAt: number[];
  /** The reasons why links closed since the last poll. */
  closes: string[];
}

type Answer = { id: number; view: AgentsView } | { id: number; problem: string };

/** Each process runs half of the agents, since the machine has at least two cores. */
const processCount = 2;

export class Agents {
  readonly #children: ChildProcess[] = Array.from({ length: processCount }, () =>
    fork(join(import.meta.dirname, "agents-program.ts")),
  );
  #orders = 0;

  async join(order: Omit<Extract<AgentsCommand, { name: "join" }>, "name">): Promise<void> {
    const share = (index: number) => order.machines.filter((_, at) => at % processCount === index);
    const joined = this.#children.map((child, index) =>
      this.#ask(child, { ...order, name: "join", machines: share(index) }),
    );
    await Promise.all(joined);
  }

  async ask(order: AgentsCommand): Promise<AgentsView> {
    const views = await Promise.all(this.#children.map((child) => this.#ask(child, order)));
    return {
      linked: views.reduce((sum, { linked }) => sum + linked, 0),
      welcomeAt: views.flatMap(({ welcomeAt }) => welcomeAt),
      bundleAt: views.flatMap(({ bundleAt }) => bundleAt),
      plainAt: views.flatMap(({ plainAt }) => plainAt),
      closes: views.flatMap(({ closes }) => closes),
    };
  }

  async end(): Promise<void> {
    const ends = this.#children.map((child) => once(child, "exit"));
    for (const child of this.#children) child.disconnect();
    await Promise.all(ends);
  }

  #ask(child: ChildProcess, order: AgentsCommand): Promise<AgentsView> {
    const id = ++this.#orders;
    return new Promise((resolve, reject) => {
      const listen = (answer: Answer) => {
        if (answer.id !== id) return;
        child.off("message", listen);
        if ("view" in answer) resolve(answer.view);
        else reject(new Error(answer.problem));
      };
      child.on("message", listen);
      child.send({ id, order });
    });
  }
}
