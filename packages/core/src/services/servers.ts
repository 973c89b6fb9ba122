/** Decides whether the resources of a group, which Pacemaker shows as online, get their work done. */

import { defineMessages, outputText, withoutPeriod, withPeriod } from "../fleet/index.ts";
import { servingNodes } from "../mscs/live/instances.ts";
import type { GroupView, ResourceView, ServerObservation } from "../mscs/live/view.ts";
import { isServer } from "../mscs/resources/types.ts";
import type { MscsGroup } from "../mscs/types.ts";
import { probesOf } from "../probes/index.ts";
import { established } from "./pair-node.ts";
import { type Status, serviceStates } from "./service.ts";
import { down, explain, partlyDown, unknown } from "./status.ts";

/** A resource on one node. `text` is what its agent has observed. */
type Server = { name: string; node: string; text: string; fix: string | null };

function withAdvice(what: string, { text, fix }: Server) {
  return explain(`${what}. ${withoutPeriod(text)}`, fix && withPeriod(fix));
}

const logFix = (name: string, node: string): string => `If this lasts, check the log of ${name} on ${node}.`;

const say = defineMessages({
  unreported: (name: string, node: string) =>
    explain(`the agent on ${node} has not reported on the probe of ${name}`),
  outage: (server: Server) => withAdvice(`${server.name} on ${server.node} has stalled`, server),
  impairment: (server: Server) => withAdvice(`${server.name} on ${server.node} works only in part`, server),
  unaccepted: ({ name, node, text }: Server) =>
    explain(
      `${name} on ${node} is running, but ${text}`,
      "Check whether it is hung or has reached its connection limit.",
    ),
  failing: ({ name, node, text }: Server) =>
    explain(`${name} on ${node} fails its probe (${text})`, logFix(name, node)),
  starting: ({ name, node, text }: Server) =>
    explain(`${name} on ${node} has started, but doesn't pass its probe yet (${text})`, logFix(name, node)),
  "on-trial": ({ name, node, text }: Server) =>
    explain(
      `the changed probe of ${name} on ${node} has never passed (${text})`,
      "If clients are served, correct the probe. Otherwise, repair the server.",
    ),
  unable: ({ name, node, text }: Server) =>
    explain(
      `the probe of ${name} on ${node} cannot run (${text})`,
      `Install what it needs on ${node}, or correct it in the fleet file.`,
    ),
  unproven: ({ name, node }: Server) =>
    explain(
      `no recent check has shown that a new client of ${name} on ${node} can commit`,
      `Check that the user postgres can log in on ${node}, and that the node's disks respond.`,
    ),
  unwatched: ({ name, node, text }: Server) =>
    explain(
      `the agent cannot check whether ${name} on ${node} accepts connections (${text})`,
      `Repair that on ${node}, or give ${name} a probe.`,
    ),
});

/** Null if they do. */
export function serversStatus(group: MscsGroup, seen: GroupView): Status | null {
  const nodes = servingNodes(seen);
  const found = established(seen).flatMap((view) => {
    const resource = group.resources.find(({ name }) => name === view.name);
    // The group's other servers may still serve clients.
    const isOptional =
      resource?.restart.action !== "failover" &&
      group.resources.some((other) => other !== resource && isServer(other));
    return nodes.flatMap((node) => {
      const own = view.observations?.filter((one) => one.node === node) ?? [];
      if (own.length === 0 && resource && probesOf(resource).length > 0)
        return unknown("pending", say("unreported", view.name, node));
      return own.flatMap(
        (one) => statusOf(view, one, isOptional || nodes.length > 1 ? partlyDown : down) ?? [],
      );
    });
  });
  return found.toSorted((a, b) => serviceStates.indexOf(a.state) - serviceStates.indexOf(b.state))[0] ?? null;
}

function statusOf(
  { name, failCount }: ResourceView,
  { node, kind, text, fix }: ServerObservation,
  fail: typeof down,
): Status | null {
  if (kind === "passing") return null;
  const message = say(kind, {
    name,
    node,
    text: outputText(text),
    fix: fix === undefined ? null : outputText(fix),
  });
  if (kind === "outage" || kind === "unaccepted") return fail("stalled", message);
  if (kind === "impairment") return partlyDown("impaired", message);
  if (kind === "failing") return fail("probe-failing", message);
  if (kind === "unproven") return unknown("no-report", message);
  if (kind === "starting") return { ...fail("transition", message), isPlanned: failCount === 0 };
  return unknown(kind === "on-trial" ? "probe-on-trial" : "probe-unable", message);
}
