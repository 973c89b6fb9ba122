/**
 * Recognizes a virtual server whose only real server is the host itself. It balances nothing, and exists for its check, whose
 * `notify_down` usually stops keepalived. Many database pairs are set up this way, and only one of their hosts may serve.
 */
import { canonicalAddress } from "../../fleet/index.ts";
import { findAll, findLast, settingOf } from "../parser/statements.ts";
import { groupByShared } from "./groups.ts";
import type { Instance } from "./instances.ts";
import type { Report } from "./report.ts";

/** Adds them to the instances that have their virtual IPs. */
export function findOwnServers(instances: readonly Instance[], report: Report): void {
  const candidates = groupByShared(instances, ({ config }) => [config]).flatMap((own) =>
    findAll(own[0]?.config.root, "virtual_server").flatMap((virtualServer) => {
      const [statement, other] = findAll(virtualServer, "real_server");
      if (statement === undefined || other !== undefined) return [];
      const [vip, address] = [virtualServer, statement].map(({ values }) =>
        canonicalAddress(values[0] ?? ""),
      );
      const [port, serverPort = port] = [virtualServer.values[1], statement.values[1]];
      const isSamePort = port === serverPort || settingOf(virtualServer, "lb_kind", "lvs_method") === "DR";
      const instance = own.find(({ vips }) => vips.some((each) => each.address === vip));
      if (!address || !isSamePort || !instance) return [];
      return {
        instance,
        target: `${vip} ${port}`,
        server: { virtualServer, statement, address, port: Number(serverPort) },
      };
    }),
  );
  for (const { instance, target, server } of candidates) {
    const { virtualServer, statement, address } = server;
    const isOwn =
      isLoopback(address) ||
      address === instance.source ||
      findLast(statement, "notify_down") !== undefined ||
      candidates.some(
        (other) =>
          other.instance.config !== instance.config &&
          other.target === target &&
          other.server.address !== address,
      );
    if (!isOwn) continue;
    instance.ownServers.push(server);
    report.differs(
      virtualServer,
      "Its only real server is taken to be the host itself. Its check becomes a probe of the instance's rule.",
    );
    report.taken(statement, "The host itself.");
    const onFailure = findLast(statement, "notify_down");
    if (onFailure)
      report.warnDropped(
        onFailure,
        "This script no longer runs. A failed probe moves the address, and the host can serve again once it passes. If the script stopped keepalived to keep clients away, set failback: false. For anything else, add a hook with when: failed.",
      );
    else
      report.warnDiffers(
        statement,
        "A failed check of this server now moves the address. If the address should stay, remove the probe.",
      );
    for (const each of [
      ...findAll(
        virtualServer,
        "lb_algo",
        "lvs_sched",
        "lb_kind",
        "lvs_method",
        "protocol",
        "persistence_timeout",
      ),
      ...findAll(statement, "weight"),
    ])
      report.taken(each, "One host serves all clients.");
  }
}

export const isLoopback = (address: string): boolean => /^127\.|^::1$/.test(address);
