/** A proposal is an ordinary fleet file, which the planner accepts. */
import { entriesAt, mapAt, textAt } from "@bulkhead/core/draft/plain-data";
import { planFleet } from "@bulkhead/core/plan";
import { sampleInventory } from "@bulkhead/core/plan/testing/sample";
import { type Answers, fenceKinds, fenceQuestions, proposeService } from "@bulkhead/core/proposal";
import { answersFor, sampleSite, servingSite } from "@bulkhead/core/proposal/testing/site";
import { expect, it } from "vitest";
import { parseFleet } from "../parse.ts";
import { readFleetData, withFleetData } from "./fleet-document.ts";

function withService(yaml: string, answers: Answers): string {
  const result = proposeService((answers.url ? servingSite : sampleSite)(readFleetData(yaml)), answers);
  if ("answer" in result) throw new Error(result.message);
  return withFleetData(yaml, result.file);
}

function refusedRules(yaml: string): string[] {
  const parsed = parseFleet(yaml);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed));
  const inventory = sampleInventory();
  const { refusals } = planFleet({ intent: parsed.intent, inventory, parent: null });
  return refusals.filter(({ severity }) => severity === "error").map(({ rule }) => rule);
}

const site = [answersFor("website"), answersFor("postgresql")].reduce(withService, "version: 1 # ours\n");

it("proposes the first site", () => {
  expect(site).toMatchInlineSnapshot(`
    "version: 1 # ours
    wlbs:
      web:
        vips: [10.77.0.100/24]
        mode: direct
        heartbeatTransport: unicast
        heartbeat: virtual
        hosts:
          web-1:
            id: 1
            dedicatedIp: 10.77.0.1/24
          web-2:
            id: 2
            dedicatedIp: 10.77.0.2/24
        rules:
          http:
            ports: 80
            protocol: tcp
            affinity: single
            probe:
              http:
                path: /
          https:
            ports: 443
            protocol: tcp
            affinity: single
    mscs:
      data:
        nodes: [db-1, db-2]
        timing: virtual
        witness: witness-1
        groups:
          sql:
            resources:
              ip:
                type: ipAddress
                address: 10.77.0.50/24
              db:
                type: replicatedPostgresql
                dependsOn: [ip]
                waitForFencing: false
    "
  `);
  expect(refusedRules(site)).toEqual([]);
});

it("gives each further site on the same hosts services of its own", () => {
  const yaml = [" 10.77.0.101/32 ", "10.77.0.102"]
    .map((address) => ({ ...answersFor("website"), address }))
    .reduce(withService, site);
  const web = mapAt(readFleetData(yaml), "wlbs", "web");
  expect(web["vips"]).toEqual(["10.77.0.100/24", "10.77.0.101/24", "10.77.0.102/24"]);
  expect(
    entriesAt(web, "rules").map(([name, rule]) => `${name} ${textAt(rule, "vip")}:${textAt(rule, "ports")}`),
  ).toEqual([
    "http 10.77.0.100:80",
    "https 10.77.0.100:443",
    "site2-http 10.77.0.101:80",
    "site2-https 10.77.0.101:443",
    "site3-http 10.77.0.102:80",
    "site3-https 10.77.0.102:443",
  ]);
  expect(refusedRules(yaml)).toEqual([]);
});

it("proposes one rule for a site with a URL", () => {
  const answers = { ...answersFor("website"), url: "shop.example.org" };
  const yaml = withService("version: 1\n", answers);
  expect(yaml.slice(yaml.indexOf("    rules:"))).toMatchInlineSnapshot(`
    "    rules:
          site:
            ports: [443, 80]
            protocol: tcp
            affinity: single
            unit: nginx.service
            reloadOnDrain: true
            probe:
              https:
                path: /home
                host: shop.example.org
                status: 200-299
                periodMs: 1500
                timeoutMs: 3000
            outsideCheck:
              https:
                path: /home
                host: shop.example.org
                status: 200-299
    "
  `);
  expect(refusedRules(yaml)).toEqual([]);
  const rulesAfter = (first: string): string[] => {
    const both = withService(first, { ...answers, address: "10.77.0.101" });
    expect(refusedRules(both)).toEqual([]);
    return entriesAt(readFleetData(both), "wlbs", "web", "rules").map(
      ([name, rule]) => `${name} ${textAt(rule, "vip")}`,
    );
  };
  expect(rulesAfter(yaml)).toEqual(["site 10.77.0.100", "site2 10.77.0.101"]);
  expect(rulesAfter(site)).toEqual(["http 10.77.0.100", "https 10.77.0.100", "site 10.77.0.101"]);
});

it("only adds the address if the rules already serve several", () => {
  const both = site.replace("100/24", "$&, 10.77.0.101/24");
  expect(withService(both, { ...answersFor("website"), address: "10.77.0.102" })).toBe(
    both.replace("101/24", "$&, 10.77.0.102/24"),
  );
});

it.each(fenceKinds)("adds another service to the pair, fenced through %s", (kind) => {
  const values = Object.fromEntries(fenceQuestions(kind, ["a", "b"]).map(({ key }) => [key, `my-${key}`]));
  const yaml = withService(site, { ...answersFor("other"), fencing: { kind, values } });
  expect(yaml).not.toContain("my-password");
  // The caller stores the secret.
  expect(refusedRules(yaml)).toEqual("password" in values ? ["B-secret"] : []);
});
