/** A query must go to the hosts that its title names, and match the equivalent CLI command. */
import { expect, test } from "vitest";
import { wlbsCommandLine } from "../../states/cli.ts";
import { sampleCluster, sampleHost, sampleRule } from "../testing/sample-cluster.ts";
import { hostsQuery, macsQuery, queryBlockedBy, queryLabel, ruleQuery } from "./queries.ts";

const host = sampleHost(2);
const cluster = sampleCluster([sampleHost(1), host]);

test("a query targets one host or all of them, as its title says", () => {
  const one = hostsQuery("params", cluster, host);
  expect(one.title).toBe("Current parameters: web-2");
  expect(one.order).toEqual({ cluster: "web", host: "web-2", verb: "params", target: null });
  const all = hostsQuery("display", cluster, null);
  expect(all.title).toBe("All details: all hosts in web");
  expect(all.order.host).toBeNull();
  expect(queryLabel("display")).toBe("All details (display)");
});

test("the equivalent command uses valid CLI syntax", () => {
  expect(wlbsCommandLine(hostsQuery("params", cluster, host).order)).toBe("bulkhead wlbs params web:web-2");
  expect(wlbsCommandLine(hostsQuery("queryport", cluster, null).order)).toBe(
    "bulkhead wlbs queryport web all",
  );
  const rule = sampleRule({ name: "https", startPort: 443, endPort: 443, vip: "10.77.0.100" });
  const query = ruleQuery(cluster, rule, host);
  expect(wlbsCommandLine(query.order)).toBe("bulkhead wlbs queryport web:web-2 10.77.0.100:443");
  expect(query.title).toBe("web/https on web-2");
  expect(query.lead).toContain("tcp 443");
});

test("unreachable hosts are not queried, and the local command is suggested instead", () => {
  const away = { ...host, online: false };
  expect(queryBlockedBy("display", [host])).toBeNull();
  expect(queryBlockedBy("display", [away, sampleHost(1)])).toBeNull();
  expect(queryBlockedBy("display", [away])).toBe(
    "web-2 is not connected. Run this on the machine itself: bulkhead-agent wlbs display",
  );
  expect(queryBlockedBy("queryport", [away, away])).toContain("bulkhead-agent wlbs queryport all");
  expect(queryBlockedBy("query", [])).toBe("The cluster has no hosts.");
});

test("the MAC lookup defaults to the first virtual IP", () => {
  expect(macsQuery(cluster)).toEqual({ kind: "macs", address: "10.77.0.100" });
});
