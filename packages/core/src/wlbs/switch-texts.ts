/** The steps, warnings and refusals of a switch from keepalived, or back to it. */
import { fixWith } from "../fixes/fix.ts";
import {
  defineMessages,
  formatList,
  type Message,
  type RefusalText,
  render,
  serviceId,
  shellWord,
} from "../fleet/index.ts";
import type { PortRule } from "./types.ts";

type Machines = readonly { node: string }[];

const names = (machines: Machines): string => formatList(machines.map(({ node }) => node));

export const step = defineMessages({
  "stop-backups": (master: string, backups: Machines) =>
    `Keep the clients on ${master} by first stopping keepalived on ${names(backups)}.`,
  "start-first": (node: string, hasKeepalived: boolean) =>
    `Start ${node}${hasKeepalived ? " in place of its keepalived" : ""}, and check that it serves every port rule.`,
  "move-clients": (others: Machines) =>
    `If it does, move the clients to it, and stop keepalived on ${names(others)}, backups first.`,
  "start-hosts": (hosts: Machines) => `Start ${names(hosts)}.`,
  verify: () => "Check that the cluster serves, and that no other machine answers for its virtual IPs.",
  "disable-keepalived": (machines: Machines) =>
    `Disable keepalived on ${names(machines)}, so that it stays stopped after a reboot.`,
  "return-clients": (service: string, node: string) => `Move the clients of ${service} back to ${node}.`,
  "start-master": (node: string, isServing: boolean) =>
    `${isServing ? `Drain ${node} for up to 3 s, start` : "Start"} keepalived on ${node}, and wait until it has the virtual IPs.`,
  "stop-hosts": (hosts: Machines) => `Stop ${names(hosts)}.`,
  "start-backups": (backups: Machines) => `Start keepalived on ${names(backups)}.`,
  "enable-keepalived": (machines: Machines) =>
    `Let keepalived start at boot again on ${names(machines)}, if it did before.`,
});

export const warning = defineMessages({
  "wait-for-backup": (vips: readonly string[], node: string) =>
    `Clients of ${formatList(vips)} wait about a second while keepalived moves away from ${node}.`,
  "wait-for-host": (vips: readonly string[], node: string) =>
    `Clients of ${formatList(vips)} wait about a second while ${node} starts, or longer with a slow heartbeat.`,
  "clients-move": (
    cluster: string,
    { rule, node }: { rule: PortRule; node: string },
    to: string | undefined,
  ) =>
    `Clients of ${serviceId(cluster, rule.name)} move from ${node} to ${to} during the switch${rule.hooks ? ", and its hooks run there" : ""}. If that does harm, first make one healthy host the master of all addresses.`,
  "on-hosts": (hosts: Machines, shared: Message) => `On ${names(hosts)}, ${render(shared)}`,
  "probe-fails": (service: string, output: string) =>
    `${service}: The probe fails (${output}). If the service works there, correct the probe first.`,
  script: (reported: string) => reported,
  forced: (overridden: Message<RefusalText>) => {
    const { message, reason } = render(overridden);
    return `${message}. ${reason}`;
  },
  "connections-close": () => "Open connections to the cluster are closed.",
  "other-host-serves": (master: string, hosts: Machines) =>
    `Another host serves, and runs any hooks, until keepalived on ${master} is master. If that does harm, first stop ${names(hosts)}.`,
  "wait-for-master": () =>
    "Clients wait until keepalived becomes master, which takes about three of its advertisement intervals.",
  "addresses-lost": (vips: readonly string[]) =>
    `Clients lose ${formatList(vips)}, which no keepalived is configured for.`,
});

const allTakePart =
  "Every host and every keepalived must take part, or two machines could answer for a virtual IP.";

const byHand = (cluster: string): string =>
  `If you cannot, stop it yourself, backups first, and run bulkhead wlbs switch ${shellWord(cluster)} --yes right afterward. Clients then wait a few seconds.`;

export const refusal = defineMessages({
  "cannot-take-part": (node: string, obstacle: string) => ({
    message: `${node} cannot take part in the switch`,
    reason: allTakePart,
    fix: obstacle,
  }),
  suspended: (cluster: string, host: string) => ({
    message: `${host} is suspended`,
    reason: allTakePart,
    ...fixWith`${{ kind: "host", verb: "resume", cluster, host }}.`,
  }),
  "unknown-addresses": (node: string, problem: string) => ({
    message: `keepalived on ${node} may have other addresses: ${problem}`,
    reason: `The switch stops all of keepalived on ${node}.`,
    fix: "If it has none, switch with --force.",
  }),
  "other-addresses": (cluster: string, node: string, addresses: readonly string[]) => ({
    message: `Clients would lose ${formatList(addresses)}, which keepalived on ${node} also serves`,
    reason: `The switch stops all of keepalived on ${node}.`,
    fix: `Add ${formatList(addresses)} to ${cluster}, or move that part of the configuration to another keepalived. If no client needs it, switch with --force.`,
  }),
  "already-started": (cluster: string, started: Machines, live: Machines) => ({
    message: `${names(started)} of ${cluster} ${started.length === 1 ? "is" : "are"} already started`,
    reason: "A switch starts from a stopped cluster.",
    ...(live.length > 0
      ? {
          fix: `If the cluster serves its clients, run systemctl disable --now keepalived on ${names(live)}. Otherwise stop the cluster and switch again.`,
        }
      : fixWith`There is nothing to switch. To start the remaining hosts, ${{ kind: "host", verb: "start", cluster, host: null }}.`),
  }),
  "no-agent": (cluster: string, vip: string, mac: string) => ({
    message: `${vip} is in use by ${mac}, which is not a keepalived on an enrolled machine`,
    reason: "Bulkhead cannot stop it, so two machines would answer for the address.",
    fix: `Enroll every machine that runs keepalived for it; they need no role in the fleet file. ${byHand(cluster)}`,
  }),
  "not-a-unit": (cluster: string, node: string) => ({
    message: `keepalived on ${node} does not run as a systemd unit`,
    reason: "Bulkhead could not start it again if the switch fails.",
    fix: `Run it as keepalived.service. ${byHand(cluster)}`,
  }),
  "already-running": (cluster: string, running: Machines) => ({
    message: `keepalived is already running on ${names(running)}`,
    reason: "There is nothing to switch back.",
    fix: `If hosts of ${cluster} are still started, and keepalived serves the clients, run bulkhead wlbs stop ${shellWord(cluster)} --yes.`,
  }),
  "none-replaced": (cluster: string) => ({
    message: `No keepalived was stopped by a switch to ${cluster}`,
    reason: "Bulkhead starts only a keepalived that it has stopped.",
    fix: `If you stopped it yourself and want it back, run bulkhead wlbs stop ${shellWord(cluster)} --yes, and start keepalived right afterward.`,
  }),
});
