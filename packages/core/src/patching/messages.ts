/** The messages about one machine in a patch run or drill: its status, notes and reasons to halt. */
import {
  defineMessages,
  formatList,
  type Message,
  type Refusal,
  type RefusalText,
  render,
  serviceList,
  shellWord,
} from "../fleet/index.ts";
import { duration, plural } from "../format/format.ts";
import { type Service, serviceSentence } from "../services/index.ts";
import { type Machine, type PairState, returnCommand } from "./fleet.ts";
import type { UpdateReport } from "./progress.ts";
import { updateUnit } from "./request.ts";

type ServiceNode = Service["nodes"][number];

const withoutReboot = {
  required: "A reboot is pending.",
  unknown: "Not rebooted, so old code may still be running.",
};

export const say = defineMessages({
  // The state of the fleet.
  service: (service: Service) => serviceSentence(service),
  moving: (service: string) => `${service} is moving.`,
  "checking-outside": (service: string) => `Checking ${service} from outside.`,
  "fault-elsewhere": () => "A service outside this run has a new problem. See bulkhead status.",
  "cannot-serve": (id: string, { node, detail }: ServiceNode) => `${node} cannot serve ${id} (${detail}).`,
  unprotected: ({ name, protection }: PairState) =>
    `Pair ${name} is not protected: ${protection.why[0]?.replace(/\.$/, "")}.`,
  silent: (node: string) => `${node} is not reporting.`,
  unconfirmed: (node: string) => `Unconfirmed: ${node} has not reported its current state.`,
  unsafe: (obstacle: Message<RefusalText | Refusal>) => {
    const { message, reason } = render(obstacle);
    return `${message}. ${reason}`;
  },
  fix: (obstacle: Message<RefusalText | Refusal>) => {
    const text = render(obstacle);
    return "fix" in text ? text.fix : text.cure;
  },

  // Taking the machine out.
  "not-started": () => "Not started.",
  replaced: (node: string) => `${node} was replaced by another machine.`,
  reassigned: (node: string) => `A deployment changed the role of ${node}.`,
  worse: () => "The fleet is worse than before the run.",
  "state-unknown": (node: string) => `${node} is not reporting its state.`,
  "stopping-suspended": () => "Stopping the suspended host.",
  "moving-groups": ({ name, clusters }: Machine, groups: string[]) =>
    `Moving ${serviceList(clusters.join(), groups) || "groups"} off ${name}.`,
  draining: () => "Draining.",
  "connections-left": (count: number) => `Draining: ${plural(count, "connection")} left.`,
  "connections-cut": (count: number) => `The drain timed out with ${plural(count, "connection")} open.`,
  "workers-left": (workers: string[]) => `Draining: waiting for ${formatList(workers)} to finish.`,
  "work-cut": (text: string) => `${text}.`,
  drained: () => "Drained. Checking the other machines.",
  "only-host": ({ clusters }: Machine) => `No other host of ${clusters[0]} is serving.`,
  "drain-overdue": (node: string, ms: number) => `${node} was not drained within ${duration(ms)}.`,
  "drain-canceled": (node: string) => `Another command canceled the drain of ${node}.`,

  // The update and the reboot.
  "state-changed": (node: string) => `Another command changed the state of ${node} during the run.`,
  "checking-others": () => "Checking the other machines.",
  "checking-code": () => "Checking for old code.",
  updating: () => "Updating.",
  "awaiting-answer": (node: string) =>
    `Waiting for ${node} to answer. An update continues without its agent.`,
  "no-answer": (node: string) => `${node} stopped answering during its update, which may still be running.`,
  updated: () => "Updated.",
  "not-updated": () => "Not updated.",
  "update-failed": (failure: string | null) => failure ?? "The update failed.",
  "update-broken": (node: string) => `The update failed on ${node}.`,
  "update-interrupted": (node: string) =>
    `The update on ${node} was interrupted, for example by a reboot, and may be half installed. It was not repeated.`,
  "update-overdue": (node: string, ms: number) =>
    `The update on ${node} is still running after ${duration(ms)}. It was not stopped, because that can leave packages half installed. Inspect it there with systemctl status ${shellWord(updateUnit)}. If it is stuck, stop it with systemctl kill ${shellWord(updateUnit)}.`,
  "reboot-unneeded": () => "No reboot was needed.",
  "old-code": (state: keyof typeof withoutReboot, reason: UpdateReport["reboot"]["reason"]) =>
    `${withoutReboot[state]} ${reason ?? ""}`.trim(),
  rebooting: () => "Rebooting.",
  rebooted: () => "Rebooted.",
  "not-rebooted": () => "Not rebooted.",
  "reboot-ignored": (node: string, ms: number) =>
    `${node} accepted the reboot, but has not rebooted after ${duration(ms)}. Check systemctl list-jobs there.`,
  "reboot-overdue": (node: string, ms: number) =>
    `${node} did not come back within ${duration(ms)} of its reboot. Check its console, power and network.`,
  unchanged: (node: string) => `${node} was not changed.`,

  // Bringing it back.
  canceled: () => "Canceled.",
  "canceled-early": () => "Canceled before any change.",
  "not-rejoined": (node: string) => `${node} has not rejoined.`,
  "checking-health": () => "Checking its health.",
  "awaiting-health": () => "Waiting for it to be healthy.",
  unhealthy: (node: string, ms: number) => `${node} is not healthy after ${duration(ms)}.`,
  returning: () => "Returning it.",
  "return-failed": () => "The return failed.",
  "not-back": (node: string) => `${node} is not in service yet.`,
  "not-serving": (id: string, { node, detail }: ServiceNode) => `${node} does not serve ${id} (${detail}).`,
  steadying: () => "Checking that everything stays healthy.",
  "unhealthy-after-return": (node: string, ms: number) =>
    `${node} is not healthy ${duration(ms)} after its return.`,
  withdrawing: () => "Its clients fail. Taking it out of service.",
  "never-out": ({ name, role }: Machine) =>
    role === null ? `${name} is reporting.` : `${name} is in service.`,
  "still-out": (node: string) => `${node} stays out of service, as before.`,
  back: (node: string) => `${node} is back in service.`,
  runs: (node: string, pair: string, groups: string[]) => `${node} runs ${serviceList(pair, groups)}.`,
  "left-out": (machine: Machine) =>
    `${machine.name} stays out of service. When it is ready, run ${returnCommand(machine)}.`,
});
