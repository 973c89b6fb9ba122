/** Which differences between the hosts' certificates are normal, and which name a host. */
import { expect, it } from "vitest";
import { planFleet } from "../plan/index.ts";
import { sampleIntent, sampleInventory } from "../plan/testing/sample.ts";
import { certificateCheck, certificateDifferences, type HostCertificate } from "./certificates.ts";
import { type OutsideTarget, outsideTargets } from "./targets.ts";

type Change = Partial<HostCertificate>;

const dayMs = 86_400_000;
const now = Date.UTC(2027, 0, 10);
const site = "shop.example.org";
const left = (days: number, lifetime = 90): Change => ({
  issuedAt: now + (days - lifetime) * dayMs,
  expiresAt: now + days * dayMs,
});
const also = (...names: string[]): Change => ({ names: [site, ...names] });
const privateCa = (authority: string): Change => ({ isPublic: false, authority });
const placeholder = (name: string): Change => ({
  ...privateCa(name),
  ...left(3650, 3650),
  isSelfSigned: true,
  names: [name],
});

function hosts(changes: Change[]): HostCertificate[] {
  const usual = { serverName: site, names: [site], authority: "Root", isSelfSigned: false, isPublic: true };
  return changes.map(
    (change, index) => ({ node: `web-${index + 1}`, ...usual, ...left(60), ...change }) as HostCertificate,
  );
}

it.each<[string, Change[]]>([
  ["renewals on different days", [left(89), left(29), left(55)]],
  ["short-lived certificates", [left(6, 6), left(2, 6)]],
  ["one-year certificates", [left(360, 365), left(31, 365)]],
  ["certificates that all expire soon", [left(10), left(12)]],
  ["certificates that become overdue a day apart", [left(22), left(23)]],
  ["two public CAs", [{}, {}, { authority: "Other root" }]],
  ["one private CA", [privateCa("Ours"), privateCa("Ours")]],
  ["placeholders everywhere", [placeholder("a"), placeholder("b")]],
  ["each host's own name", [also("a.example.org"), also("b.example.org")]],
  ["one host's own name", [also("web-1.example.org"), {}, {}]],
  ["a wildcard", [{ names: ["*.example.org"] }, also("www.example.org")]],
  ["a single host", [placeholder("a")]],
  ["no host", []],
])("accepts %s", (_, changes) => {
  expect(certificateDifferences(hosts(changes), now)).toEqual([]);
});

it.each<[string[], Change[]]>([
  [["web-3 self-signed"], [{}, {}, placeholder("a")]],
  [
    ["web-2 self-signed", "web-3 self-signed"],
    [privateCa("Ours"), placeholder("a"), placeholder("a")],
  ],
  [["web-2 not-renewed"], [left(80), left(20), left(40)]],
  [["web-1 not-renewed"], [{ ...left(-1), isPublic: false }, left(80)]],
  [["web-1 not-renewed"], [left(10, 10), left(90)]],
  [
    ["web-1 untrusted", "web-2 untrusted"],
    [privateCa("Staging"), privateCa("Staging"), {}],
  ],
  [["web-1 other-authority"], [privateCa("Test"), privateCa("Ours"), privateCa("Ours")]],
  [
    ["web-1 other-authority", "web-2 other-authority"],
    [privateCa("Test"), privateCa("Ours")],
  ],
  [["web-3 missing-names"], [also("www.example.org"), also("www.example.org"), {}]],
  [["web-2 missing-names"], [also("www.example.org"), {}]],
  [["web-2 missing-names"], [{}, { names: ["other.example.org"] }]],
  [["web-3 missing-names"], [{}, {}, { names: ["other.example.org"] }]],
])("finds %j", (expected, changes) => {
  expect(certificateDifferences(hosts(changes), now).map(({ node, kind }) => `${node} ${kind}`)).toEqual(
    expected,
  );
});

function targetOf(): OutsideTarget {
  const intent = sampleIntent();
  const nodes = sampleInventory().nodes;
  const { plan } = planFleet({ intent, inventory: { nodes }, parent: null });
  return outsideTargets(plan!).find(({ service }) => service === "web/http")!;
}

it("repeats an HTTPS request without verification, and sends none otherwise", () => {
  const target = targetOf();
  const plain = {
    kind: "http",
    path: "/up",
    host: site,
    statusMin: 200,
    statusMax: 299,
    bodyContains: null,
  } as const;
  const request = { ...plain, tls: { serverName: site, authority: "system" } } as const;
  const unverified = { port: 80, request: { ...plain, tls: { serverName: site, authority: "any" } } };
  expect(certificateCheck({ ...target, request })).toMatchObject(unverified);
  expect(certificateCheck({ ...target, request, isOff: true })).toBeNull();
  expect(certificateCheck({ ...target, request: plain })).toBeNull();
  const probing = (port: number): OutsideTarget => {
    const { policy, rule } = target.front!;
    return {
      ...target,
      front: { policy, rule: { ...rule, probe: { ...rule.probe!, check: { ...request, port } } } },
    };
  };
  expect(certificateCheck(probing(80))).toMatchObject(unverified);
  expect(certificateCheck(probing(8443))).toBeNull();
});
