/** One view of a pair from what both of its nodes see, the same whichever reported last. */
import { mergeNetworks, type Sighting } from "./networks.ts";
import type { ClusterView, GroupView, ResourceView, WitnessView } from "./view.ts";

/** `a`: the better view, which counts for all that the engine knows as one. */
export function mergeViews(a: Sighting, b: Sighting): ClusterView {
  const witness = mergeWitness(a, b);
  return {
    ...a.view,
    networks: mergeNetworks(a, b),
    fencing: mergeFencing(a.view, b.view),
    witness,
    witnessVotes: witness.votes,
    groups: a.view.groups.map((group) => withReasons(group, b.view)),
  };
}

/**
 * Each node has a connection of its own to the witness. A node that has lost it goes on as a member through the other one, but could
 * not go on alone. Without quorum it is cut off from both: then it says nothing of how the pair is.
 */
function mergeWitness({ node, view }: Sighting, other: Sighting): WitnessView {
  const isOnePart = view.hasQuorum && other.view.hasQuorum && other.view.engineBlind === null;
  const [mine, theirs] = [view.witness, other.view.witness];
  if (!isOnePart || mine.votes === theirs.votes || mine.votes === null || theirs.votes === null) return mine;
  return mine.votes ? { ...theirs, onlyFor: node } : { ...mine, onlyFor: other.node };
}

/**
 * The worse verdict counts, because released agents call a device working while it starts. Only the node that runs a device has its
 * agent's error.
 */
function mergeFencing(view: ClusterView, other: ClusterView): ClusterView["fencing"] {
  if (!other.hasQuorum || other.engineBlind !== null) return view.fencing;
  return view.fencing.map((mine) => {
    const theirs = other.fencing.find(({ device }) => device === mine.device);
    if (theirs === undefined || theirs.working === true) return mine;
    return mine.working === false ? { ...mine, why: longer(mine.why, theirs.why) } : theirs;
  });
}

/** Where a resource failed its node knows the whole reason, and the other one the beginning. */
function withReasons(group: GroupView, other: ClusterView): GroupView {
  const theirs = other.groups.find(({ name }) => name === group.name)?.resources ?? [];
  return {
    ...group,
    resources: group.resources.map((resource) => {
      const twin = theirs.find(({ name }) => name === resource.name);
      return twin === undefined ? resource : withReason(resource, twin);
    }),
  };
}

function withReason(resource: ResourceView, { lastFailure, warning }: ResourceView): ResourceView {
  return {
    ...resource,
    lastFailure: longer(resource.lastFailure, lastFailure),
    ...(resource.warning === undefined ? {} : { warning: longer(resource.warning, warning) }),
  };
}

/** What a node has said with its `own` view, with the reasons in it as whole as the merged view has them. */
export function withWholeReasons(text: string, own: ClusterView, merged: ClusterView): string {
  const failuresOf = ({ groups }: ClusterView): string[] =>
    groups.flatMap(({ resources }) => resources.flatMap(({ lastFailure }) => lastFailure ?? []));
  const whole = (cut: string): string => failuresOf(merged).reduce(longer<string>, cut);
  return failuresOf(own).reduce((said, cut) => said.replace(cut, whole), text);
}

/** The other text if it only goes on where this one ends. */
function longer<Text extends string | null>(text: Text, other: string | null | undefined): Text | string {
  const beginning = text?.replace(/\)$/, "") ?? "";
  return text !== null && other && other.length > text.length && other.startsWith(beginning) ? other : text;
}
