/**
 * Compares the certificates of a port rule's hosts. With ACME, each host has its own key and serial number, renews on its own day, and
 * may get another intermediate CA. So only differences that clients notice count.
 */
import { type CertificateDifference, type ServedCertificate } from "../fleet/index.ts";
import { probesOf } from "../probes/index.ts";
import { addressesOf, forwardsLocal, hasPort } from "../wlbs/index.ts";
import type { OutsideCheck, OutsideRequest } from "./check.ts";
import type { OutsideTarget } from "./targets.ts";

export type HostCertificate = ServedCertificate & { node: string };

/** ACME clients renew when a third of the lifetime is left, or 30 days. */
const overdueMaxMs = 28 * 86_400_000;

/**
 * The request that each host sends to the virtual IP, which reaches its own server whatever the affinity. It is that of the outside check,
 * or else of a probe. Null if neither uses HTTPS.
 */
export function certificateCheck({ front, isOff, request, endpoints }: OutsideTarget): OutsideCheck | null {
  if (!front || isOff || front.rule.mode === "disabled") return null;
  // The hosts would all reach the same server.
  if (forwardsLocal(front.rule)) return null;
  const [address] = addressesOf(front.policy, front.rule);
  const candidates: { port: number; request: OutsideRequest }[] = [
    ...endpoints.map(({ port }) => ({ port, request })),
    ...probesOf(front.rule).flatMap(({ check }) =>
      check.kind === "http" && hasPort(front.rule, check.port) ? { port: check.port, request: check } : [],
    ),
  ];
  for (const { port, request: known } of candidates) {
    if (address === undefined || known.kind !== "http" || !known.tls) continue;
    const { kind, path, host, statusMin, statusMax } = known;
    // A verified handshake would fail before it shows a bad certificate.
    const tls = { serverName: known.tls.serverName, authority: "any" } as const;
    const unverified = { kind, path, host, statusMin, statusMax, bodyContains: null, tls };
    return { address, port, sourcePort: 0, timeoutMs: 3_000, request: unverified };
  }
  return null;
}

/** One difference for each host that stands out: the first that applies. */
export function certificateDifferences(
  all: readonly HostCertificate[],
  now: number,
): CertificateDifference[] {
  const found: CertificateDifference[] = [];
  let rest = all;
  for (const find of [selfSigned, notRenewed, untrusted, otherAuthority, missingNames]) {
    found.push(...find(rest, now));
    // A bad certificate is no standard for the others.
    rest = rest.filter(({ node }) => !found.some((one) => one.node === node));
  }
  return found;
}

function selfSigned(all: readonly HostCertificate[]): CertificateDifference[] {
  if (all.every(({ isSelfSigned }) => isSelfSigned)) return [];
  return all.filter(({ isSelfSigned }) => isSelfSigned).map(({ node }) => ({ node, kind: "self-signed" }));
}

function notRenewed(all: readonly HostCertificate[], now: number): CertificateDifference[] {
  const [newest] = all.toSorted((a, b) => b.expiresAt - a.expiresAt);
  if (!newest) return [];
  const overdueMs = Math.min((newest.expiresAt - newest.issuedAt) / 4, overdueMaxMs);
  const isOverdue = ({ expiresAt }: HostCertificate): boolean => expiresAt - now < overdueMs;
  // Copies that were issued at about the same time become overdue one after another.
  const isBehind = ({ expiresAt }: HostCertificate): boolean => newest.expiresAt - expiresAt > overdueMs / 3;
  return (isOverdue(newest) ? [] : all)
    .filter((one) => isOverdue(one) && isBehind(one))
    .map(({ node, expiresAt }) => ({ node, kind: "not-renewed", expiresAt }));
}

function untrusted(all: readonly HostCertificate[]): CertificateDifference[] {
  if (!all.some(({ isPublic }) => isPublic)) return [];
  return all
    .filter(({ isPublic }) => !isPublic)
    .map(({ node, authority }) => ({ node, kind: "untrusted", authority }));
}

/** Clients trust all public CAs alike. Among private ones, the majority decides, and a tie names all hosts. */
function otherAuthority(all: readonly HostCertificate[]): CertificateDifference[] {
  const own = all.filter(({ isPublic, isSelfSigned }) => !isPublic && !isSelfSigned);
  const groups = [...Map.groupBy(own, ({ authority }) => authority).values()].sort(
    (a, b) => b.length - a.length,
  );
  return groups
    .slice(groups[0]?.length === groups[1]?.length ? 0 : 1)
    .flat()
    .map(({ node, authority }) => ({ node, kind: "other-authority", authority }));
}

function missingNames(all: readonly HostCertificate[]): CertificateDifference[] {
  const uniqueTo = (host: HostCertificate): string[] =>
    host.names.filter((name) => all.every((other) => other === host || !covers(other, name)));
  const shared = all.flatMap((host) => host.names.filter((name) => !uniqueTo(host).includes(name)));
  // A certificate may also have its host's name. If all of them have a name of their own, that is what those are.
  const hasOwnNames = all.every((host) => uniqueTo(host).length > 0);
  const isHostName = (name: string, { node }: HostCertificate): boolean =>
    hasOwnNames || `${name}.`.startsWith(`${node.toLowerCase()}.`);
  // A certificate for another site is no standard either.
  const isForSite = (host: HostCertificate): boolean =>
    host.serverName === null || covers(host, host.serverName);
  const added = all
    .filter(isForSite)
    .flatMap((host) => uniqueTo(host).filter((name) => !isHostName(name, host)));
  const requested = all.flatMap((host) =>
    covers(host, host.serverName ?? "") ? (host.serverName ?? []) : [],
  );
  const expected = [...new Set([...requested, ...shared, ...added])].filter((name) => !name.startsWith("*."));
  return all.flatMap((host): CertificateDifference | [] => {
    const names = expected.filter((name) => !covers(host, name));
    return names.length > 0 ? { node: host.node, kind: "missing-names", names } : [];
  });
}

function covers({ names }: ServedCertificate, name: string): boolean {
  return names.includes(name) || names.includes(name.replace(/^[^.]+\./, "*."));
}
