/**
 * A stand-in for Microsoft Entra ID that is reachable only through a proxy. Claims and user info follow Microsoft's "ID token claims
 * reference" and "UserInfo endpoint". Like the real one, it backdates `iat` and `nbf` by five minutes.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import { vi } from "vitest";
import { startProxy } from "./proxy.ts";
import { selfSigned } from "./self-signed.ts";

export interface EntraId {
  client: { issuer: string; clientId: string; clientSecret: string };
  /** How far its clock is ahead of the controller's. */
  aheadMs: number;
  /** The user signs in at this authorization URL. Returns where the browser is sent next. */
  authorize(url: string, claims: JWTPayload): string;
  stop(): void;
}

const host = "login.localhost";
const issuer = `https://${host}/tenant/v2.0`;

export async function startEntraId(): Promise<EntraId> {
  const { publicKey, privateKey } = await generateKeyPair("ES256");
  const codes = new Map<string, JWTPayload>();
  const nowS = () => Math.floor((Date.now() + entra.aheadMs) / 1000);

  async function answer(request: IncomingMessage): Promise<object> {
    if (request.url === "/keys") return { keys: [await exportJWK(publicKey)] };
    if (request.url === "/userinfo") {
      const { sub, name, email } = codes.get(request.headers.authorization?.split(" ")[1] ?? "") ?? {};
      return { sub, name, email };
    }
    if (request.url !== "/token") return discovery;
    const code = new URLSearchParams(await text(request)).get("code") ?? "";
    const times = { iat: nowS() - 300, nbf: nowS() - 300, exp: nowS() + 3600 };
    const token = new SignJWT({ iss: issuer, aud: entra.client.clientId, ...times, ...codes.get(code) });
    return {
      access_token: code,
      id_token: await token.setProtectedHeader({ alg: "ES256" }).sign(privateKey),
    };
  }

  const certificate = await selfSigned(host);
  const server = createServer(certificate, (request, response) => {
    response.setHeader("date", new Date(nowS() * 1000).toUTCString());
    void answer(request).then((body) => response.end(JSON.stringify(body)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy = await startProxy((server.address() as AddressInfo).port);
  const trusted = getCACertificates();
  setDefaultCACertificates([certificate.cert]);
  vi.stubEnv("https_proxy", proxy.url).stubEnv("no_proxy", "example.org");

  const entra: EntraId = {
    client: { issuer, clientId: "bulkhead", clientSecret: "invented" },
    aheadMs: 0,
    authorize(url, claims) {
      const asked = new URL(url).searchParams;
      const code = randomUUID();
      codes.set(code, { nonce: asked.get("nonce"), auth_time: nowS(), ...claims });
      return `${asked.get("redirect_uri")}?code=${code}&state=${asked.get("state")}`;
    },
    stop() {
      vi.unstubAllEnvs();
      setDefaultCACertificates(trusted);
      proxy.stop();
      server.close();
    },
  };
  return entra;
}

const discovery = {
  issuer,
  authorization_endpoint: `https://${host}/authorize`,
  token_endpoint: `https://${host}/token`,
  jwks_uri: `https://${host}/keys`,
  userinfo_endpoint: `https://${host}/userinfo`,
};
