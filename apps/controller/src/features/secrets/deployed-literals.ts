/** The passwords that fleet files have given to each node. A node can repeat one long after it has left the file. */
import type { MscsIntent, WlbsIntent } from "@bulkhead/core/plan";
import { literalRedactions, literalsIn, type Redactions, spellingsOf } from "@bulkhead/core/secrets";

const none: Redactions = new Map();

export class DeployedLiterals {
  readonly #all = new Map<string, string>();
  readonly #byNode = new Map<string, Redactions>();

  add(clusters: readonly (WlbsIntent | MscsIntent)[]): void {
    for (const cluster of clusters) {
      const found = literalRedactions(literalsIn(cluster).flatMap(spellingsOf));
      if (found.size === 0) continue;
      for (const [value, replacement] of found) this.#all.set(value, replacement);
      for (const node of "hosts" in cluster ? Object.keys(cluster.hosts) : cluster.nodes)
        this.#byNode.set(node.toLowerCase(), new Map([...this.of(node), ...found]));
    }
  }

  /** Null stands for the whole fleet. */
  of(node: string | null): Redactions {
    return node === null ? this.#all : (this.#byNode.get(node.toLowerCase()) ?? none);
  }
}
