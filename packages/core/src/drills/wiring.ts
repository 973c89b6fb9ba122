/** Decides, without switching anything, whether a pair's fence devices point at the right machines. */
import type { Refusal } from "../fleet/index.ts";
import { createRefusal } from "../fleet/refusals/create.ts";
import type { FenceWiring } from "../mscs/index.ts";

export interface WiringVerdict {
  /** Set if a device would reset the other node. */
  refusal: Refusal | null;
  /** The hardware itself confirms every device. Labels can be wrong, so they only ever refuse. */
  isConfirmed: boolean;
}

/** `wiring` has both nodes, with null for one that did not answer. */
export function judgeWiring(pair: string, wiring: ReadonlyMap<string, FenceWiring | null>): WiringVerdict {
  const identifies = (node: string, labels: string[]): string | undefined =>
    labels.find((label) =>
      wiring.get(node)?.identities.some((id) => id.toLowerCase() === label.toLowerCase()),
    );
  let isConfirmed = true;
  for (const [node, own] of wiring) {
    const peer = [...wiring.keys()].find((other) => other !== node) ?? "";
    isConfirmed &&= own !== null;
    for (const labels of own?.targets ?? []) {
      const [isOwn, peers] = [identifies(node, labels) !== undefined, identifies(peer, labels)];
      isConfirmed &&= isOwn && peers === undefined;
      const wrong = isOwn
        ? undefined
        : (peers ?? labels.find((label) => namedIn(label, [node, peer]) === peer));
      if (wrong !== undefined) return { refusal: swapped({ pair, node, peer, wrong }), isConfirmed: false };
    }
  }
  return { refusal: null, isConfirmed };
}

/** The only node that the label names. "db-1-bmc" names db-1, but neither db nor db-10. */
function namedIn(label: string, nodes: string[]): string | null {
  const words = (text: string): string =>
    ` ${text
      .toLowerCase()
      .split(/[^a-z0-9]+/)
      .join(" ")} `;
  const named = nodes.filter((node) => words(label).includes(words(node)));
  return named.find((node) => named.every((other) => words(node).includes(words(other)))) ?? null;
}

function swapped({ pair, node, peer, wrong }: Record<"pair" | "node" | "peer" | "wrong", string>): Refusal {
  return createRefusal("B-fence-swapped", [["mscs-cluster", pair]], {
    about: [node],
    message: `Fencing ${node} would reset ${peer}`,
    reason: `A fence device of ${node} points at "${wrong}".`,
    fix: `Correct the addresses or plugs in the fencing of ${pair}. If only a label on the device is wrong, correct that.`,
  });
}
