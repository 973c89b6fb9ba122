/** The one port rule of a site whose URL works on all hosts. */

import type { PlainMap } from "../draft/plain-data.ts";
import type { Site } from "./answers.ts";
import { commonUnit, servedPorts, webPorts } from "./machines.ts";
import { probeTiming, type SitePage } from "./visits.ts";

/** A reload of these closes kept connections between requests. Other units may restart or ignore it. */
const reloadableUnits = /^(nginx|openresty|apache2|httpd|haproxy)(@.+)?\.service$/;

export function siteRule(
  site: Site,
  { names, sharesSessions }: { names: readonly string[]; sharesSessions: boolean },
  { page, ports: visited }: SitePage,
): PlainMap {
  const isOnWebPort = visited.some((port) => webPorts.includes(port));
  const web = isOnWebPort ? servedPorts(site, names).filter((port) => webPorts.includes(port)) : [];
  const ports = [...new Set([...visited, ...web])];
  const unit = commonUnit(site, names, page.port);
  // Two objects, so that YAML needs no alias.
  const request = (): PlainMap => ({ path: page.path, host: page.host, status: "200-299" });
  return {
    ports: ports.length === 1 ? page.port : ports,
    protocol: "tcp",
    affinity: sharesSessions ? "none" : "single",
    unit,
    reloadOnDrain: reloadableUnits.test(unit ?? "") || undefined,
    probe: { [page.scheme]: { ...request(), ...probeTiming } },
    outsideCheck: {
      port: page.port === (page.scheme === "https" ? 443 : 80) ? undefined : page.port,
      [page.scheme]: request(),
    },
  };
}
