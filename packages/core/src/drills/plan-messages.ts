/** The messages in a drill's preview: refusals, effects on clients, and risks. */
import { fixBy, showProblems, type WrittenFix } from "../fixes/fix.ts";
import { createRefusal, defineMessages, formatList, type Message, render } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import { secondsText } from "./text.ts";

const notReady = (name: string, reason: string, fix: WrittenFix) =>
  createRefusal("B-drill", [], { message: `${name} is not ready for a drill`, reason, ...fix });

/** `lastMs`: how long the same failover took last time. */
const lengthText = (lastMs: number | null, estimate: string): string =>
  lastMs === null ? estimate : `about ${duration(lastMs)}`;

export const say = defineMessages({
  fault: (cluster: string, fault: Message) =>
    notReady(cluster, render(fault), fixBy("Fix that first", showProblems)),
  "out-of-service": (node: string) =>
    notReady(node, "It is not in service.", {
      fix: "Return it to service, or name only the other machines.",
    }),
  "failover-limit": (node: string, service: string) =>
    notReady(node, `Another failover would use up the failover limit of ${service}.`, {
      fix: "Raise failover.threshold, or run a gentle drill.",
    }),
  "lasting-fence": (pair: string, agent: string) =>
    notReady(pair, `${agent} leaves a node off or cut off, and the drill could not bring it back.`, {
      fix: "Use fencing that reboots the node, or name only other clusters and pairs.",
    }),
  "no-machine": () =>
    createRefusal("B-patch-request", [], {
      message: "There is no machine to drill",
      reason: "A drill takes front hosts and the nodes of pairs, but no witnesses or spare nodes.",
      fix: "Name a deployed cluster or pair.",
    }),
  "host-drains": (timeoutS: number) =>
    `No interruption. Connections still open after ${duration(timeoutS * 1000)} are closed.`,
  "host-crashes": (waitMs: number) =>
    `Its connections break, and new ones wait about ${secondsText(waitMs)}.`,
  "no-groups": () => "No interruption, because it runs no group.",
  "groups-move": (ids: string[], lastMs: number | null) =>
    `${formatList(ids)} ${ids.length > 1 ? "move" : "moves"} away and back. Each time, clients reconnect and wait for ${lengthText(lastMs, "the restart, usually seconds")}.`,
  "groups-fail": (ids: string[], lastMs: number | null, tokenMs: number) =>
    `Clients of ${formatList(ids)} fail for ${lengthText(lastMs, `at least ${duration(tokenMs)}`)}, and wait during the move back.`,
  affects: (ids: string[]) => `This affects ${formatList(ids)}.`,
  resets: (isUnfenced: boolean) =>
    `${isUnfenced ? "The drill" : "Fencing"} resets a node, with everything else that runs on it. Its pair cannot fail over until the node is back.`,
  "wiring-unconfirmed": (pairs: string[]) =>
    `The fence devices of ${formatList(pairs)} cannot confirm which machine they switch. If their plugs or addresses are swapped, the drill resets the serving node, and clients fail until a node is back.`,
  "outage-counts": (ms: number) =>
    `The outage of a hard step counts against availability, and alerts only after ${duration(ms)}.`,
  unmeasured: (ids: string[]) =>
    `Interruptions of ${formatList(ids)} are not measured, for lack of an outside check.`,
});
