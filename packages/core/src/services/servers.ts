/** Decides whether the resources of a group, which Pacemaker shows as online, get their work done. */

import { outputText } from "../fleet/index.ts";
import { servingNodes } from "../mscs/live/instances.ts";
import type { GroupView, ResourceView, ServerObservation } from "../mscs/live/view.ts";
import { isServer } from "../mscs/resources/types.ts";
import type { MscsGroup } from "../mscs/types.ts";
import { probesOf } from "../probes/index.ts";
import { causeAndFix } from "../released/messages.ts";
import { established } from "./pair-node.ts";
import { type ServiceStatus, serviceStates } from "./service.ts";
import { down, partlyDown, unknown } from "./status.ts";

/** Null if they do. */
export function serversStatus(group: MscsGroup, seen: GroupView): ServiceStatus | null {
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
        return unknown("pending", `the agent on ${node} has not reported on the probe of ${view.name}`);
      return own.flatMap(
        (one) => statusOf(view, one, isOptional || nodes.length > 1 ? partlyDown : down) ?? [],
      );
    });
  });
  return found.toSorted((a, b) => serviceStates.indexOf(a.state) - serviceStates.indexOf(b.state))[0] ?? null;
}

function statusOf(
  { name, failCount }: ResourceView,
  { node, kind, text: output }: ServerObservation,
  fail: typeof down,
): ServiceStatus | null {
  const server = `${name} on ${node}`;
  const text = outputText(output);
  const { cause, fix } = causeAndFix(text);
  const repair = `If this lasts, check the log of ${server}.`;
  switch (kind) {
    case "outage":
      return fail("stalled", `${server} has stalled. ${cause}`, fix && `${fix}.`);
    case "impairment":
      return partlyDown("impaired", `${server} works only in part. ${cause}`, fix && `${fix}.`);
    case "unaccepted":
      return fail(
        "stalled",
        `${server} is running, but ${text}`,
        "Check whether it is hung or has reached its connection limit.",
      );
    case "failing":
      return fail("probe-failing", `${server} fails its probe (${text})`, repair);
    case "starting":
      return {
        ...fail("transition", `${server} has started, but doesn't pass its probe yet (${text})`, repair),
        isPlanned: failCount === 0,
      };
    case "on-trial":
      return unknown(
        "probe-on-trial",
        `the changed probe of ${server} has never passed (${text})`,
        "If clients are served, correct the probe. Otherwise, repair the server.",
      );
    case "unable":
      return unknown(
        "probe-unable",
        `the probe of ${server} cannot run (${text})`,
        `Install what it needs on ${node}, or correct it in the fleet file.`,
      );
    case "unwatched":
      return unknown(
        "probe-unable",
        `the agent cannot check whether ${server} accepts connections (${text})`,
        `Repair that on ${node}, or give ${name} a probe.`,
      );
    case "passing":
      return null;
  }
}
