/** Merges the views of both nodes into one. The result does not depend on which node reported last. */
import { outputText, type ProgramOutput } from "../../fleet/index.ts";
import { mergeNetworks, type ReportedView } from "./networks.ts";
import { localObservations, withObservations } from "./observations.ts";
import type { ClusterView, GroupView, ResourceView, WitnessView } from "./view.ts";

/** `a` is the more reliable view. It supplies all cluster-wide Pacemaker state. */
export function mergeViews(a: ReportedView, b: ReportedView): ClusterView {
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
 * Each node has its own connection to the witness. A node that loses it remains a member through its peer,
 * but could not continue alone. A node without quorum is cut off from both, so its report is ignored.
 */
function mergeWitness({ node, view }: ReportedView, other: ReportedView): WitnessView {
  const isOnePart = view.hasQuorum && other.view.hasQuorum && other.view.engineBlind === null;
  const [mine, theirs] = [view.witness, other.view.witness];
  if (!isOnePart || mine.votes === theirs.votes || mine.votes === null || theirs.votes === null) return mine;
  return mine.votes ? { ...theirs, onlyFor: node } : { ...mine, onlyFor: other.node };
}

/**
 * Uses the worse result, because released agents report a device as working while it is starting. Only the
 * node that runs a device has the fence agent's error message.
 */
function mergeFencing(view: ClusterView, other: ClusterView): ClusterView["fencing"] {
  if (!other.hasQuorum || other.engineBlind !== null) return view.fencing;
  return view.fencing.map((mine) => {
    const theirs = other.fencing.find(({ device }) => device === mine.device);
    if (theirs === undefined || theirs.working === true) return mine;
    return mine.working === false ? { ...mine, why: longer(mine.why, theirs.why) } : theirs;
  });
}

/** Only the node where a resource failed has the full reason. The other node has a truncated one. */
function withReasons(group: GroupView, other: ClusterView): GroupView {
  const theirs = other.groups.find(({ name }) => name === group.name)?.resources ?? [];
  return {
    ...group,
    resources: group.resources.map((resource) => {
      const counterpart = theirs.find(({ name }) => name === resource.name);
      return counterpart === undefined
        ? resource
        : withObservations(withReason(resource, counterpart), localObservations(counterpart));
    }),
  };
}

function withReason(
  resource: ResourceView,
  { lastFailure, failureLog, warning }: ResourceView,
): ResourceView {
  // A failed resource is retried, so the other node's log may be from an attempt just before or after.
  const hasLog = resource.lastFailure !== null && failureLog !== undefined;
  return {
    ...(hasLog ? { failureLog } : {}),
    ...resource,
    lastFailure: longer(resource.lastFailure, lastFailure),
    ...(resource.warning === undefined ? {} : { warning: longer(resource.warning, warning) }),
  };
}

/** Replaces the truncated failure reasons in a node's message with the full ones from the merged view. */
export function withFullReasons(text: string, own: ClusterView, merged: ClusterView): string {
  const failuresOf = ({ groups }: ClusterView): string[] =>
    groups
      .flatMap(({ resources }) => resources.flatMap(({ lastFailure }) => lastFailure ?? []))
      .map(outputText);
  const whole = (cut: string): string => failuresOf(merged).reduce(longer<string>, cut);
  return failuresOf(own).reduce((said, cut) => said.replace(cut, whole), text);
}

/** Returns `other` if it is a longer version of `text`, and `text` otherwise. */
function longer<Text extends ProgramOutput | null>(text: Text, other: Text | undefined): Text {
  if (text === null || !other) return text;
  const [own, theirs] = [outputText(text), outputText(other)];
  return theirs.length > own.length && theirs.startsWith(own.replace(/\)$/, "")) ? other : text;
}
