/** Requests a site's URL from this machine's own server, as a probe would, and follows the redirects within the site. */

import { type IncomingMessage, request } from "node:http";
import { request as requestTls } from "node:https";
import type { Socket } from "node:net";
import { createSecureContext, getCACertificates, type SecureContext, TLSSocket } from "node:tls";
import { errorText, inSubnet, isIpv4, serverNameOf } from "@bulkhead/core/fleet";
import type { Visit } from "@bulkhead/core/proposal";

type Response = Extract<Visit, { outcome: "response" }>;
type Answer = Pick<Response, "status" | "ms" | "looksStatic" | "certificateFault"> & { location?: string };

const redirectsMax = 10;
const urlMax = 2048;

/** The address that probes will connect to: the machine's own in the subnet of `vip`, or the IPv4 address of that interface. */
export function probedAddress(
  addresses: readonly { interface: string; address: string; prefixLength: number }[],
  vip: string,
  servedVips: readonly string[],
): string | undefined {
  const own = addresses.filter(({ address }) => !servedVips.includes(address));
  const neighbor = own.find((each) => inSubnet(vip, each));
  if (!neighbor || isIpv4(neighbor.address)) return neighbor?.address;
  return (own.find((each) => each.interface === neighbor.interface && isIpv4(each.address)) ?? neighbor)
    .address;
}

/** A URL that starts with `//` leaves the scheme to the machine. */
export function firstUrl(url: string, servers: readonly { port: number }[]): URL | null {
  const scheme = servers.some(({ port }) => port === 443) ? "https:" : "http:";
  return URL.parse(url.startsWith("//") ? scheme + url : url);
}

/** Connects only to `address`, whatever the URL or a redirect names. `limitMs` is for all requests together. */
export async function visitSite(address: string, first: URL, limitMs = 15_000): Promise<Visit> {
  const signal = AbortSignal.timeout(limitMs);
  const visited: URL[] = [];
  let url = first;
  const route = (): Pick<Visit, "address" | "url" | "ports"> => ({
    address,
    url: `${url.origin}${url.pathname}${url.search}`.slice(0, urlMax),
    ports: [...new Set(visited.map(portOf))],
  });
  try {
    for (;;) {
      visited.push(url);
      const { location, ...answer } = await get(address, url, signal);
      const next = location === undefined ? null : URL.parse(location, url.href);
      if (next === null) {
        // A second request shows that the page can be repeated, and its time with warm caches.
        const { location: _, ...last } =
          answer.status < 300 ? await get(address, url, signal) : (answer as Answer);
        return { outcome: "response", ...route(), ...last, redirects: visited.length - 1 };
      }
      if (next.hostname !== first.hostname || !["http:", "https:"].includes(next.protocol)) {
        // The query of a redirect to a login service can hold tokens.
        const elsewhere = `${next.protocol}//${next.host}${next.pathname}`.replaceAll(" ", "%20");
        return { outcome: "other-site", ...route(), location: elsewhere.slice(0, urlMax) };
      }
      if (visited.length > redirectsMax || visited.some(({ href }) => href === next.href))
        return { outcome: "loop", ...route() };
      url = next;
    }
  } catch (error) {
    const text = signal.aborted ? `timed out after ${limitMs} ms` : failureText(error);
    return { outcome: "no-response", ...route(), error: text.slice(0, 300) };
  }
}

const portOf = ({ port, protocol }: URL): number => Number(port) || (protocol === "https:" ? 443 : 80);

let secureContext: SecureContext | undefined;

/** Cached, because parsing the system's CAs blocks the agent. */
function systemTrust(): { secureContext: SecureContext } {
  secureContext ??= createSecureContext({ ca: getCACertificates("system") });
  return { secureContext };
}

function get(address: string, url: URL, signal: AbortSignal): Promise<Answer> {
  const options = {
    host: address,
    port: portOf(url),
    path: url.pathname + url.search,
    headers: { host: url.host, connection: "close", "user-agent": "bulkhead-probe" },
    agent: false,
    signal,
  };
  return new Promise((resolve, reject) => {
    const asked =
      url.protocol === "https:"
        ? requestTls({
            ...options,
            servername: serverNameOf(null, url.host) ?? "",
            rejectUnauthorized: false,
            ...systemTrust(),
          })
        : request(options);
    const startedAt = performance.now();
    asked.on("error", reject).on("response", (response) => {
      resolve(answerOf(response, Math.round(performance.now() - startedAt)));
      response.destroy();
    });
    // After a protocol switch, the request closes with neither a response nor an error.
    asked.on("close", () => reject(new Error("connection closed without a page")));
    asked.end();
  });
}

function answerOf({ statusCode: status = 0, headers, socket }: IncomingMessage, ms: number): Answer {
  const { location, etag, age } = headers;
  const certificateFault = certificateFaultOf(socket);
  return {
    status,
    ms,
    // Frameworks such as Rails and Express give generated pages a weak ETag.
    looksStatic: headers["accept-ranges"] === "bytes" || etag?.startsWith('"') === true || Number(age) > 0,
    ...(certificateFault && { certificateFault }),
    // Node.js reads headers as Latin-1, but browsers read this one as UTF-8.
    ...(status >= 300 &&
      status <= 399 &&
      location && { location: Buffer.from(location, "latin1").toString() }),
  };
}

const certificateFaults: Record<string, Response["certificateFault"]> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: "self-signed",
  CERT_HAS_EXPIRED: "expired",
  ERR_TLS_CERT_ALTNAME_INVALID: "other-name",
};

function certificateFaultOf(socket: Socket): Response["certificateFault"] {
  if (!(socket instanceof TLSSocket) || socket.authorized) return undefined;
  return certificateFaults[String(socket.authorizationError)] ?? "untrusted";
}

const failureTexts: Record<string, string> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "the server closed the connection",
  EPROTO: "the TLS handshake failed: the port may not use TLS, or has no certificate for this name",
};

function failureText(error: unknown): string {
  return failureTexts[(error as NodeJS.ErrnoException).code ?? ""] ?? errorText(error);
}
