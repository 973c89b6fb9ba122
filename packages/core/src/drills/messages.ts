/** The messages of a drill's step, besides those that it shares with a patch run. */
import {
  defineMessages,
  formatList,
  type Message,
  outputText,
  render,
  sentence,
  serviceList,
  shellWord,
  withPeriod,
} from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { FenceReport } from "../mscs/index.ts";
import type { Machine } from "../patching/fleet.ts";
import type { Measurement } from "./client-meter.ts";

const errorSuffix = ({ error }: FenceReport): string => (error ? `: ${outputText(error)}` : "");

export const say = defineMessages({
  "awaiting-checks": () => "Waiting for the outside checks.",
  obstacle: (obstacle: Message) => withPeriod(render(obstacle)),
  "clients-harmed": ({ service, refused }: Measurement) =>
    `New connections to ${service} ${refused > 0 ? "were refused" : "failed"}.`,
  "awaiting-drain": () => "Clients fail. Waiting for the result of the drain.",
  "hosts-took-over": () => "The other hosts took over.",
  "peer-took-over": ({ peers, clusters }: Machine, groups: string[]) =>
    `${peers[0]} took over ${serviceList(clusters.join(), groups)}.`,
  "back-early": (groups: string[]) => `It was back so soon that ${formatList(groups)} restarted on it.`,
  "failover-overdue": (node: string, ms: number) =>
    `Clients were not served ${duration(ms)} after ${node} was reset.`,

  // The reset.
  "awaiting-answers": () => "Waiting for the nodes to answer.",
  "down-early": (node: string) => `${node} went down before the drill reset it.`,
  resetting: () => "Resetting.",
  fencing: (node: string) => `Fencing ${node}.`,
  "fence-failed": (node: string, fence: FenceReport) =>
    sentence(`Pacemaker could not fence ${node}${errorSuffix(fence)}`),
  "fence-fallback": (node: string, fence: FenceReport) =>
    sentence(
      `Only a fallback fenced ${node}, because ${formatList(fence.failedDevices)} failed${errorSuffix(fence)}`,
    ),
  "fence-swapped": (node: string, peer: string) =>
    `${peer} went down while it was fencing ${node}. Their fence devices may be swapped.`,
  "fence-forgotten": (peer: string) =>
    `The result of the fence test is unknown, because the agent on ${peer} restarted.`,
  "fence-overdue": (node: string, ms: number) => `Fencing ${node} did not finish within ${duration(ms)}.`,
  "survived-fence": (node: string) =>
    `The fence device reported success, but ${node} kept running. It may switch another machine.`,
  "survived-crash": (node: string) => `${node} accepted the reset, but kept running.`,
  reset: (node: string, isCrashed: boolean) =>
    `${node} ${isCrashed ? "crashed" : "was fenced"}, and has a new boot ID.`,
  "awaiting-node": (node: string, hasBooted: boolean) =>
    `Waiting for ${node} to ${hasBooted ? "rejoin" : "boot"}.`,
  "boot-overdue": (node: string, ms: number) =>
    `${node} did not come back within ${duration(ms)}. Check that it is powered on, and that bulkhead-agent starts at boot.`,
  "rejoin-overdue": (node: string, ms: number) =>
    `${node} has booted, but did not rejoin within ${duration(ms)}. See bulkhead nodes logs ${shellWord(node)}.`,

  // The return.
  "awaiting-return": (node: string) => `Waiting for ${node} to serve again.`,
  "standby-later": (node: string) => `${node} can take over again once it rejoins.`,
  "moving-back": () => "Moving its groups back.",
  "move-back-stuck": (node: string) => `The move back to ${node} did not finish.`,
});
