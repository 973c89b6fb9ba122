/** Why a service is not checked from outside, or not fully, and how its checks fail. No text names an observer. */
import { defineMessages, endpointText, outputText, type ProgramOutput } from "../fleet/index.ts";
import type { CheckResult, Endpoint } from "./check.ts";

export const hint = defineMessages({
  "no-observer": () =>
    "The fleet has no node of the other tier. Enroll a spare node, and name it in outsideCheck.observers.",
  // These block a machine after 100 connections in a row without a login, and the observers are often their clients.
  "no-port": () =>
    "Its port is unknown. Set outsideCheck.port, unless its server bans clients that don't log in, as MySQL and MariaDB do.",
  "no-address": () => "The group has no IP address.",
  udp: () => "Outside checks use TCP.",
  "extended-affinity": () => "With extended affinity, the checks would keep a drain from finishing.",
  "on-change-only": () =>
    "Its server logs, and may ban, clients that connect without logging in, so it is checked only after a change.",
  mysql: () =>
    "MySQL and MariaDB block an observer after 100 of these checks, unless skip_name_resolve is on.",
  unreached: () => "No observer reaches these hosts.",
  affinity: () =>
    "With this affinity, each observer reaches only one host. To cover more hosts, name more nodes in outsideCheck.observers.",
  "none-connected": () =>
    "No observer is connected with an agent that supports outside checks. Update the agents of the other tier and of spare nodes.",
  "no-answer": () => "No observer has answered.",
  excluded: () =>
    "The rule's sources exclude the observers. Add their addresses, or name other nodes in outsideCheck.observers.",
  "never-passed": (endpoint: Endpoint, { isConnected, outcome, text }: CheckResult) => {
    const fix =
      isConnected || outcome === "skipped"
        ? "Correct outsideCheck, or what it needs on the observers."
        : "Allow these connections, or name other nodes in outsideCheck.observers. If clients fail too, check the network and the firewall.";
    return `The observers' checks fail (${endpointText(endpoint)}: ${outputText(text)}). ${fix}`;
  },
});

/** The controller compares these as JSON, so their arguments hold nothing that changes from round to round. */
export const failureDetail = defineMessages({
  unusable: (endpoint: string, output: ProgramOutput) => `${endpoint}: ${outputText(output)}`,
  blocked: (endpoint: string, output: ProgramOutput) =>
    `${endpoint}: ${outputText(output)}, for an observer that reaches other hosts`,
  lossy: (endpoint: string) => `${endpoint}: packets are lost, so connections take a second or longer`,
});
