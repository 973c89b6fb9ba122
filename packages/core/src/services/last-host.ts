/** Why a host cannot be spared: no other one would serve its clients. */
import { defineMessages, formatList, type Message, type RefusalText, render } from "../fleet/index.ts";
import type { Service } from "./service.ts";
import { isStrandedWithout } from "./stranded-rules.ts";

export const lastHost = defineMessages({
  "last-serving": (host: string, of: string, hasPeers: boolean) => ({
    message: `${host} is the last serving host of ${of}`,
    reason: "Without it, no host would answer clients.",
    fix: hasPeers ? "Start or repair another host first." : "Add a second host to the cluster.",
  }),
  "last-healthy": (host: string, { id, isWorker }: Service, others: Message[]) => ({
    message: `${host} is the last healthy host of ${id}`,
    reason: `Without it, ${isWorker ? "the worker would stop" : "new clients would fail"} (${formatList(others.map(render))}).`,
    fix: "Start or repair another host first.",
  }),
  "host-state": (host: string, detail: string | null, job?: string) =>
    `${host}: ${job ? `part of ${job}` : detail}`,
});

/** Null if another host can take the clients that `host` has. */
export function refuseMovingClients(service: Service, host: string): RefusalText | null {
  if (!isStrandedWithout(service.nodes, [host])) return null;
  const others = service.nodes.filter(({ node }) => node !== host);
  if (others.every(({ health }) => health === "off" || health === "lost"))
    return render(lastHost("last-serving", host, service.id, others.length > 0));
  const states = others.map(({ node, detail }) => lastHost("host-state", node, detail));
  return render(lastHost("last-healthy", host, service, states));
}
