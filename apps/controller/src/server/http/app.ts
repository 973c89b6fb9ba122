/** Builds the HTTP application of the controller: one origin for console, API, sign-in and agents. */
import { jsonPrefix } from "@bulkhead/api";
import helmet from "@fastify/helmet";
import Fastify, { type FastifyInstance, type FastifyRequest } from "fastify";
import { AttemptLimit } from "../../base/attempt-limit.ts";
import type { Base } from "../../base/feature.ts";
import {
  isCrossSite,
  isLocalSocket,
  originOf,
  peerAddress,
  refuseRequest,
} from "../../base/http-requests.ts";
import type { Features } from "../../features/start.ts";
import { apiContexts } from "./api-context.ts";
import { registerConsole } from "./console-route.ts";
import { registerJsonApi } from "./json-route.ts";
import { registerTrpc } from "./trpc-route.ts";

/** A fleet file is at most 1 MB, but JSON escaping makes the request larger. */
const bodyMax = 3 * 1024 * 1024;

export interface AppOptions extends Base {
  features: Features;
  /** For callers on the local socket, whose Host header is meaningless. */
  listeningUrl(): string;
  consoleDir: string;
}

export async function buildApp(options: AppOptions): Promise<FastifyInstance> {
  const { features, health, clock, log, publicUrl, trustedProxies } = options;
  const app = Fastify({
    bodyLimit: bodyMax,
    logger: false,
    // A batch's path contains the names of all its procedures.
    routerOptions: { maxParamLength: 4_000 },
    trustProxy: trustedProxies.length > 0 && [...trustedProxies],
  });
  // With TLS enabled, a plain connection can only come from the local CLI.
  const isLocal = (request: FastifyRequest) =>
    isLocalSocket(request) || (options.certificate !== null && !("encrypted" in request.raw.socket));
  const baseUrlOf = (request: FastifyRequest) =>
    publicUrl ?? (isLocal(request) ? null : originOf(request)) ?? options.listeningUrl();
  await app.register(helmet, {
    // Pages set their own policy with their script hashes. All other responses may load nothing.
    contentSecurityPolicy: {
      useDefaults: false,
      directives: { defaultSrc: ["'none'"], frameAncestors: ["'none'"] },
    },
    strictTransportSecurity: publicUrl?.startsWith("https://") ?? false,
    referrerPolicy: { policy: "no-referrer" },
    frameguard: { action: "deny" },
  });
  const limits = {
    setup: new AttemptLimit(clock, { attempts: 60, windowMs: 60_000 }),
    // A whole rack can enroll at once from behind one address.
    enrol: new AttemptLimit(clock, { attempts: 600, windowMs: 60_000 }),
  };
  app.addHook("onRequest", async (request, reply) => {
    const kind = unauthenticatedKind(request);
    if (kind && !limits[kind].allows(peerAddress(request))) {
      return refuseRequest(reply, 429, "Too many attempts from this address; try again in a minute.");
    }
    const isWrite = request.method !== "GET" && request.method !== "HEAD";
    if (isWrite && isCrossSite(request, publicUrl)) {
      return refuseRequest(reply, 403, "Requests from other sites are not accepted.");
    }
    // These would only wait for the database. tRPC has its own error format, and refuses in `registerTrpc`.
    const outage = /^\/(api\/|metrics|agent\/enrol)/.test(request.url) ? health.outage : null;
    if (outage !== null) return refuseRequest(reply, 503, outage);
  });
  // Here and not in the error handler, because better-auth answers its own failures.
  app.addHook("onSend", async (request, reply, payload) => {
    const message = reply.statusCode === 500 && !request.url.startsWith("/trpc/") ? health.message : null;
    if (message === null) return payload;
    reply.code(503).type("application/json").removeHeader("content-length");
    return JSON.stringify({ message });
  });
  app.setErrorHandler((error: Error & { statusCode?: number }, request, reply) => {
    const status = error.statusCode ?? 500;
    if (status >= 500) log.error({ path: request.url.split("?")[0], err: error }, "request failed");
    const message = status >= 500 ? "Internal error. The controller's log has the cause." : error.message;
    return refuseRequest(reply, status, message);
  });
  features.all.routes(app);
  const servicesAt = (baseUrl: string) => features.all.services(baseUrl);
  const contextOf = apiContexts({ servicesAt, baseUrlOf, actorOf: features.people.actorOf, health });
  await registerTrpc(app, { contextOf, log });
  await registerJsonApi(app, { contextOf, log });
  await registerConsole(app, options.consoleDir);
  await app.ready();
  return app;
}

/** Classifies unauthenticated requests that write to the audit log. */
function unauthenticatedKind(request: FastifyRequest): "setup" | "enrol" | null {
  if (request.method !== "POST") return null;
  // Decode as the router does, so that an escaped dot cannot bypass the limit.
  const path = decodedPath(request.url.split("?")[0] ?? "");
  if (path === "/agent/enrol" || path === "/agent/enrol/check") return "enrol";
  if (path === `${jsonPrefix}/setup/complete`) return "setup";
  return path.startsWith("/trpc/") && path.includes("setup.complete") ? "setup" : null;
}

function decodedPath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
