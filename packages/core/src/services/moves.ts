/** Decides whether a planned move has left the clients of its groups served. */
import { formatList } from "../fleet/index.ts";
import type { PairCommand } from "../mscs/index.ts";
import { isSuspectFromOutside } from "./outside.ts";
import { isServed, type Service, serviceSentence } from "./service.ts";

export function movesGroups({ verb, mode }: PairCommand): boolean {
  if (verb === "pause") return mode === "drain";
  return verb === "resume"
    ? mode === "immediate" || mode === "policy"
    : verb === "move" || verb === "moveBack";
}

/** A group whose clients were served on `from`. */
export interface Placement {
  group: string;
  from: string;
}

function ownerOf({ nodes }: Service): string | null {
  const [owner, second] = nodes.filter(({ share }) => share > 0);
  return owner && !second ? owner.node : null;
}

export function placementsOf(services: readonly Service[]): Placement[] {
  return services.filter(isServed).flatMap((service) => {
    const from = ownerOf(service);
    return from === null ? [] : [{ group: service.name, from }];
  });
}

function isVerdictDue({ cause, outside }: Service): boolean {
  return cause === "transition" || cause === "no-report" || outside?.state === "pending";
}

/** The moved groups whose clients fail. Null while a verdict is due. */
export function failedMoves(before: readonly Placement[], services: readonly Service[]): Placement[] | null {
  const moved = before.flatMap((placement) => {
    const service = services.find(({ name }) => name === placement.group);
    return service && ownerOf(service) !== placement.from ? [{ placement, service }] : [];
  });
  if (moved.some(({ service }) => isVerdictDue(service))) return null;
  return moved.filter(({ service }) => isSuspectFromOutside(service)).map(({ placement }) => placement);
}

/** Whether the groups are back on their nodes, and their clients are served there. */
export function isUndone(placements: readonly Placement[], services: readonly Service[]): boolean {
  return placements.every(({ group, from }) =>
    services.some(
      (service) =>
        service.name === group && ownerOf(service) === from && isServed(service) && !isVerdictDue(service),
    ),
  );
}

interface Undo {
  from: string;
  /** The errors of the commands that were meant to undo the move. */
  errors: readonly string[];
  isConfirmed: boolean;
}

export function undoText(failed: readonly Service[], { from, errors, isConfirmed }: Undo): string {
  const names = formatList(failed.map(({ id }) => id));
  const doubt = isConfirmed ? "" : ", but no check has confirmed that clients are served there";
  const undone =
    errors.length === 0
      ? `Moved ${names} back to ${from}${doubt}.`
      : `The move back to ${from} failed: ${errors.join(" ")}`;
  const owners = formatList([...new Set(failed.flatMap((service) => ownerOf(service) ?? []))]);
  const symptoms = failed.map((service) => serviceSentence(service, "was"));
  return [...symptoms, undone, `Check the firewall and the server's settings on ${owners}.`].join(" ");
}
