/**
 * The way to a controller: straight, or through the HTTP proxy that the environment names. The variables are read as curl reads
 * them, so that the agent goes the way on which it was downloaded.
 */
import { Agent, request as requestPlain } from "node:http";
import { request as requestSecure, Agent as SecureAgent } from "node:https";
import { BlockList, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectSecure } from "node:tls";
import { wayProblem } from "./connection-problem.ts";

/** `process.env`, or a part of it. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Those that are heard, in this order; each also in capitals. */
export const proxyVariables = ["http_proxy", "https_proxy", "all_proxy", "no_proxy"] as const;

const tunnelTimeoutMs = 15_000;
/** curl's, for a proxy that is named without a port. */
const usualPort = "1080";

/** Null = straight. Takes `http`, `https`, `ws` and `wss`. Throws a sentence when what is named is no HTTP proxy. */
export function proxyOf(target: URL, environment: Environment): URL | null {
  const isSecure = /^(https|wss):$/.test(target.protocol);
  const named = valueOf(isSecure ? "https_proxy" : "http_proxy", environment);
  const text = named ?? valueOf("all_proxy", environment);
  if (text === null || isExcepted(target.hostname, valueOf("no_proxy", environment) ?? "")) return null;
  const url = URL.parse(text.includes("://") ? text : `http://${text}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new Error(
      "the proxy that the environment names is no HTTP proxy; write it as http://HOST:PORT into http_proxy and https_proxy",
    );
  if (url.port === "" && !/:80\/*$/.test(text) && url.protocol === "http:") url.port = usualPort;
  return url;
}

/**
 * A tunnel for one connection, also for plain HTTP: a WebSocket passes a proxy in no other way, and an enrolment that took
 * another way than the link would hide that the link has none. Undefined = straight.
 */
export function tunnelTo(target: URL, environment: Environment): Agent | undefined {
  const proxy = proxyOf(target, environment);
  if (proxy === null) return undefined;
  const isSecure = /^(https|wss):$/.test(target.protocol);
  const place = `${target.hostname}:${target.port || (isSecure ? 443 : 80)}`;
  const agent = isSecure ? new SecureAgent() : new Agent();
  agent.createConnection = (options, callback) => {
    openTunnel(proxy, place, (error, socket) => {
      // A failed connection has no stream, whatever the type of the callback says.
      if (socket === null) (callback as ((error: Error | null) => void) | undefined)?.(error);
      else callback?.(null, isSecure ? connectSecure({ ...(options as ConnectionOptions), socket }) : socket);
    });
    return undefined;
  };
  return agent;
}

/** `place`: host and port to which the proxy is to connect us. */
function openTunnel(
  proxy: URL,
  place: string,
  done: (error: Error | null, socket: Socket | null) => void,
): void {
  const name = decodeURIComponent(proxy.username);
  const credentials = Buffer.from(`${name}:${decodeURIComponent(proxy.password)}`).toString("base64");
  const headers = {
    host: place,
    ...(proxy.username === "" ? {} : { "proxy-authorization": `Basic ${credentials}` }),
  };
  const request = proxy.protocol === "https:" ? requestSecure : requestPlain;
  const asked = request(new URL("/", proxy), { method: "CONNECT", path: place, headers, agent: false });
  // No signal for the request: it would cut the tunnel as well, when the time is over.
  const limit = setTimeout(() => asked.destroy(new Error("no answer in time")), tunnelTimeoutMs);
  asked
    .once("connect", ({ statusCode = 0 }, socket: Socket) => {
      clearTimeout(limit);
      if (statusCode === 200) return done(null, socket);
      socket.destroy();
      done(new Error(refusalText(proxy, place, statusCode)), null);
    })
    .once("error", (error) => {
      clearTimeout(limit);
      done(new Error(`the proxy ${proxy.host}: ${wayProblem(error)}`), null);
    })
    .end();
}

function refusalText({ host }: URL, place: string, status: number): string {
  return status === 407
    ? `the proxy ${host} wants a name and a password; write them into the variable, as http://NAME:PASSWORD@${host}`
    : `the proxy ${host} refuses a tunnel to ${place} (${status}); it must allow CONNECT to this port`;
}

function valueOf(name: string, environment: Environment): string | null {
  return environment[name]?.trim() || environment[name.toUpperCase()]?.trim() || null;
}

/** `list`: names with all that is below them, addresses, and ranges of addresses, between commas or blanks; or `*`. */
function isExcepted(hostname: string, list: string): boolean {
  if (list === "*") return true;
  const host = plainHost(hostname);
  return list
    .split(/[\s,]+/)
    .filter((entry) => entry !== "")
    .some((entry) => (isIP(host) === 0 ? isBelow(host, plainHost(entry)) : isWithin(host, entry)));
}

function isBelow(host: string, domain: string): boolean {
  return host === domain || host.endsWith(`.${domain}`);
}

function isWithin(address: string, entry: string): boolean {
  const [start = "", length] = entry.split("/");
  const first = plainHost(start);
  const family = isIP(first);
  if (family === 0 || family !== isIP(address)) return false;
  const bits = length === undefined ? Number.NaN : Number(length);
  const whole = family === 4 ? 32 : 128;
  const type = family === 4 ? "ipv4" : "ipv6";
  const range = new BlockList();
  range.addSubnet(first, bits >= 0 && bits <= whole ? bits : whole, type);
  return range.check(address, type);
}

/** Without the dots and brackets that may stand around it. */
function plainHost(text: string): string {
  return text.toLowerCase().replace(/^[[.]+|[\].]+$/g, "");
}
