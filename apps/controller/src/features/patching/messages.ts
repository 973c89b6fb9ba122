/** The controller's own messages about patch runs and drills. Core has the others. */
import type { PatchControl } from "@bulkhead/api";
import { createRefusal, defineMessages, type Message, refusalLine, render } from "@bulkhead/core/fleet";
import { type Machine, returnCommand } from "@bulkhead/core/patching";
import { fixBy } from "@bulkhead/core/problems";

const participles = { pause: "paused", resume: "resumed", finish: "finished" };

export const say = defineMessages({
  checking: () => "Checking that it is safe.",
  ready: () => "Ready for your work. When you are done, return it to service.",
  "not-allowed": (actor: string, node: string) =>
    `${actor}, who started this run, may no longer operate ${node}.`,
  removed: (node: string) => `${node} was removed.`,
  "not-found": (what: string) => `${what} was not found.`,
  refused: refusalLine,
  "node-refused": (node: string, reason: string) => `${node}: ${reason}`,
  "left-behind": (machine: Pick<Machine, "role" | "clusters" | "name">) =>
    `If ${machine.name} is still out of service and is ready, run ${returnCommand(machine)}.`,
  "cannot-update": (node: string, why: Message) =>
    createRefusal("B-patch-node", [["node", node]], {
      message: `${node} cannot run the update`,
      reason: render(why),
      fix: `Fix that on ${node}, or leave it out of the run.`,
    }),
  "cannot-release": (node: string, why: Message) =>
    createRefusal("B-patch-node", [["node", node]], {
      message: `${node} cannot run the release script`,
      reason: render(why),
      fix: `Fix that on ${node}, and release again.`,
    }),
  "cannot-control": (id: string, verb: PatchControl, isOtherKind: boolean) =>
    createRefusal("B-patch-state", [], {
      message: `Job ${id.slice(0, 8)} cannot be ${participles[verb]}`,
      reason: isOtherKind
        ? `Only ${verb === "finish" ? "maintenance" : "a patch run"} can be ${participles[verb]}.`
        : "It has ended or was canceled.",
      ...fixBy("Check its state", { kind: "show", what: "job", name: id }),
    }),
});
