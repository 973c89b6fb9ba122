/** Decides whether a controller serves TLS, for `bulkhead server` and for a checkout alike. */
import { hostname } from "node:os";
import { isLoopbackHost } from "@bulkhead/core/fleet";
import type { ControllerOptions } from "./controller.ts";

type Listening = Pick<ControllerOptions, "host" | "port" | "publicUrl" | "tls" | "trustedProxies">;

/** Passwords cross a network in clear text only if the admin has asked for HTTP, or a proxy encrypts them. */
export function withDefaultTls<T extends Listening>(options: T): T {
  const { host, port, publicUrl, trustedProxies = [] } = options;
  const isPlain = isLoopbackHost({ host }) || trustedProxies.length > 0 || publicUrl?.startsWith("http:");
  const tls = options.tls ?? (isPlain ? null : "own");
  // A certificate needs a host name, so TLS implies a public URL.
  return {
    ...options,
    tls,
    publicUrl: publicUrl ?? (tls && new URL(`https://${hostname()}:${port}`).origin),
  };
}
