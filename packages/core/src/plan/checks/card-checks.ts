/** Network cards (R15, B-card): a card that is named is there, and one that is left out can be found on each node. */
import { networkOf, type Refusal } from "../../fleet/index.ts";
import {
  cardInForce,
  cardsText,
  findsCards,
  type GroupAddress,
  hasCard,
  hostCards,
  subnetCards,
} from "../cards.ts";
import { nodeNamed } from "../facts.ts";
import { refusal, warning } from "../refuse.ts";
import type { Intent, Inventory, InventoryNode } from "../types.ts";
import { eachResource, type GroupPlace, resourceObjects } from "./mscs-parts.ts";

/** Hosts that name no card, and none could be found. With a name, `checkR15` looks for the dedicated IP there. */
export function checkHostCards(intent: Intent, inventory: Inventory): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { hosts }]) =>
    Object.entries(hosts).flatMap(([name, host]) => {
      const node = nodeNamed(inventory, name);
      if (host.interface !== null || node === undefined) return [];
      const several = hostCards(inventory, name, host);
      return [
        refusal(
          "R15",
          [
            ["wlbs-cluster", cluster],
            ["wlbs-host", name],
          ],
          {
            message:
              several.length > 1
                ? `Dedicated IP ${host.dedicatedIp} is on ${several.join(" and ")} of ${name}`
                : `Dedicated IP ${host.dedicatedIp} is on no network card of ${name}, which has ${cardsText(node)}`,
            reason: "A host's card is found by its dedicated IP, unless the fleet file names it.",
            cure:
              several.length > 1
                ? `Write interface: ${several[0]} for ${name}, or take the address off the other card.`
                : `Write the address that ${name} has, or configure this one on it.`,
          },
        ),
      ];
    }),
  );
}

/** Group addresses: on every node of the pair there is the card that is named, or one that can be found. */
export function checkGroupCards(intent: Intent, inventory: Inventory): Refusal[] {
  return eachResource(intent, (resource, at) => {
    if (resource.type !== "ipAddress") return [];
    return inventory.nodes
      .filter(({ name }) => at.pair.nodes.includes(name))
      .flatMap((node) => {
        const place = { intent, inventory, at, node, resource };
        return resource.interface === null ? unfound(place) : absent(place, resource.interface);
      });
  });
}

interface CardPlace {
  intent: Intent;
  inventory: Inventory;
  at: GroupPlace;
  node: InventoryNode;
  resource: GroupAddress & { name: string };
}

/** A node that is well with this card has it, though it may be without a cable just now: there it is a warning. */
function absent({ inventory, at, node, resource }: CardPlace, card: string): Refusal[] {
  if (hasCard(node, card) === true) return [];
  const speak = cardInForce(inventory, resource.address) === card ? warning : refusal;
  return [
    speak("B-card", [...resourceObjects(at, resource.name), ["node", node.name]], {
      message: `${node.name} has no network card ${card} for ${resource.address} of group ${at.name}: it has ${cardsText(node)}`,
      reason: "The address could not come up there, and the group would have nowhere to fail over to.",
      cure: `Leave interface of ${resource.name} out: then each node finds its card by the subnet.`,
    }),
  ];
}

function unfound(place: CardPlace): Refusal[] {
  const { at, node, resource } = place;
  const subnet = networkOf(resource);
  const subnetText = `${subnet.address}/${subnet.prefixLength}`;
  const say = (words: Pick<Refusal, "message" | "reason" | "cure">) => [
    refusal("B-card", [...resourceObjects(at, resource.name), ["node", node.name]], words),
  ];
  if (!findsCards(node))
    return say({
      message: `The nodes of ${at.cluster} name the card of ${subnetText} differently, and the agent of ${node.name} is too old to find it by the subnet`,
      reason: `One configuration holds for both nodes, so ${resource.address} must find its card where it starts.`,
      cure: `Run the install command again on ${node.name}, which updates its agent, and plan again.`,
    });
  if (at.pair.engine === "adopted") return [];
  const cards = subnetCards(place, node, resource);
  if (cards.length === 1) return [];
  return cards.length === 0
    ? say({
        message: `${node.name} has no network card in ${subnetText}, the subnet of ${resource.address} of group ${at.name}: it has ${cardsText(node)}`,
        reason: "The card of an address is found by its subnet, unless the fleet file names it.",
        cure: `Give ${node.name} an address of its own in ${subnetText}, or write interface: and the card at ${resource.name}.`,
      })
    : say({
        message: `${cards.join(" and ")} of ${node.name} are both in ${subnetText}, the subnet of ${resource.address} of group ${at.name}`,
        reason: "The subnet does not show which of them should carry the address.",
        cure: `Write interface: ${cards[0]} at ${resource.name}, or take one of the two out of that subnet.`,
      });
}
