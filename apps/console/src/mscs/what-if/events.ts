/** The events that what-if can simulate, and the form fields that each one needs. */

import type { WhatIfQuestion } from "@bulkhead/api";
import type { MscsCluster } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";

export type EventKind = Exclude<WhatIfQuestion["kind"], "plan">;

/** The form's state. Fields that the selected event doesn't use are ignored. */
export interface EventFormValues {
  kind: EventKind;
  node: string;
  group: string;
  /** In the form `group/resource`. */
  resource: string;
  network: string;
  to: string;
  mode: "keep" | "drain";
  times: number;
}

export const eventLabels: Record<EventKind, string> = {
  nodeLoss: "A node fails (power loss, crash or hang)",
  nodeReturn: "A node rejoins",
  nodePause: "A node is paused",
  resourceFailure: "A resource fails",
  linkLoss: "A network fails",
  witnessLoss: "The witness fails",
  move: "A group is moved",
};

export const eventKinds = Object.keys(eventLabels) as EventKind[];

export interface EventField {
  name: "node" | "group" | "resource" | "network" | "to" | "mode" | "times";
  label: string;
  options: readonly { value: string; text: string }[];
}

const failureCounts = [1, 2, 3, 4, 5, 10];

/** Returns the fields for an event, with options taken from the pair. */
export function eventFields(cluster: MscsCluster, kind: EventKind): EventField[] {
  const named = (name: EventField["name"], label: string, values: readonly string[]): EventField => ({
    name,
    label,
    options: values.map((value) => ({ value, text: value })),
  });
  const nodes = cluster.nodes.map(({ name }) => name);
  switch (kind) {
    case "nodeLoss":
    case "nodeReturn":
      return [named("node", "Node", nodes)];
    case "nodePause":
      return [named("node", "Node", nodes), { name: "mode", label: "Groups", options: pauseOptions }];
    case "resourceFailure":
      return [
        named("resource", "Resource", resourceNames(cluster)),
        { name: "times", label: "Failures", options: timesOptions },
      ];
    case "linkLoss":
      return [
        named(
          "network",
          "Network",
          cluster.networks.map(({ name }) => name),
        ),
      ];
    case "witnessLoss":
      return [];
    case "move":
      return [
        {
          name: "group",
          label: "Group",
          options: cluster.groups.map(({ name }) => ({ value: name, text: serviceId(cluster.name, name) })),
        },
        named("to", "To", nodes),
      ];
  }
}

const pauseOptions = [
  { value: "drain", text: "move away (drain)" },
  { value: "keep", text: "stay on the node" },
];

const timesOptions = failureCounts.map((times) => ({
  value: String(times),
  text: times === 1 ? "once" : `${times} times in a row`,
}));

/** Returns the form's defaults: the loss of the first group's owner, which is the most common question. */
export function defaultEventValues(cluster: MscsCluster): EventFormValues {
  const group = cluster.groups[0];
  const owner = cluster.view?.groups.find(({ name }) => name === group?.name)?.owner;
  const [first] = cluster.nodes;
  return {
    kind: "nodeLoss",
    node: owner ?? first?.name ?? "",
    group: group?.name ?? "",
    resource: resourceNames(cluster)[0] ?? "",
    network: cluster.networks[0]?.name ?? "",
    to: cluster.nodes.find(({ name }) => name !== owner)?.name ?? "",
    mode: "drain",
    times: 1,
  };
}

/** Lists all resources as `group/resource`. */
function resourceNames(cluster: MscsCluster): string[] {
  return cluster.groups.flatMap((group) => group.resources.map(({ name }) => `${group.name}/${name}`));
}

/** Returns null if a required field is empty, for example because the pair has no groups. */
export function toWhatIfEvent(formValues: EventFormValues): WhatIfQuestion | null {
  const { kind, node, group, network, to, mode, times } = formValues;
  const [of = "", resource = ""] = formValues.resource.split("/");
  switch (kind) {
    case "nodeLoss":
    case "nodeReturn":
      return node ? { kind, node } : null;
    case "nodePause":
      return node ? { kind, node, mode } : null;
    case "resourceFailure":
      return resource ? { kind, group: of, resource, times } : null;
    case "linkLoss":
      return network ? { kind, network } : null;
    case "witnessLoss":
      return { kind };
    case "move":
      return group && to ? { kind, group, to } : null;
  }
}

/** Returns the heading for a prediction, such as "db-1 fails". */
export function eventTitle(pair: string, question: WhatIfQuestion): string {
  switch (question.kind) {
    case "nodeLoss":
      return `${question.node} fails`;
    case "nodeReturn":
      return `${question.node} rejoins`;
    case "nodePause":
      return `${question.node} is paused and ${question.mode === "keep" ? "keeps its groups" : "drained"}`;
    case "resourceFailure":
      return `${question.resource} in ${serviceId(pair, question.group)} fails${question.times === 1 ? "" : ` ${question.times} times in a row`}`;
    case "linkLoss":
      return `Network ${question.network} fails`;
    case "witnessLoss":
      return "The witness fails";
    case "move":
      return `${serviceId(pair, question.group)} is moved to ${question.to}`;
    case "plan":
      return "The plan is applied";
  }
}
