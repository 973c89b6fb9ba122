/** What an incident is called: its gravest trouble, of equals the first; and where it is. */
import type { Incident, PastTrouble } from "./types.ts";

export function mainTrouble({ troubles }: Pick<Incident, "troubles">): PastTrouble | undefined {
  return troubles.find(({ severity }) => severity === "error") ?? troubles[0];
}

const kindWords: Record<Incident["place"]["kind"], string> = {
  wall: "The wall",
  audit: "The audit log",
  wlbs: "WLBS cluster",
  mscs: "Pair",
  node: "Node",
  controller: "Controller",
};

/** A fleet has only one of these. */
export const isNameless = (kind: Incident["place"]["kind"]): boolean => kind === "wall" || kind === "audit";

export function placeText({ place: { kind, name } }: Pick<Incident, "place">): string {
  return isNameless(kind) ? kindWords[kind] : `${kindWords[kind]} ${name}`;
}
