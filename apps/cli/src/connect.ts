/**
 * Resolves the controller URL and credentials. By default this is the local controller, found through its data
 * directory, or else the one the user is signed in to. Tokens come from a file or the environment, never from
 * arguments.
 */

import fs from "node:fs";
import path from "node:path";
import type { AppRouter } from "@bulkhead/api";
import { installedVersion } from "@bulkhead/controller/paths";
import { shellWord } from "@bulkhead/core/fleet";
import { authStepRefusals } from "@bulkhead/core/people";
import { readLimited } from "@bulkhead/runtime/user-input";
import { createTRPCClient, httpBatchLink } from "@trpc/client";
import superjson from "superjson";
import { errorCode, Failure } from "./failure.ts";
import { type Login, storedLogin } from "./login.ts";
import { isInteractive } from "./prompt.ts";
import { request } from "./request.ts";
import { runningDataDirs } from "./running-controllers.ts";
import { reauthenticate } from "./sign-in.ts";
import { escapeAnswer } from "./terminal.ts";
import { trust } from "./trust.ts";

export interface GlobalOptions {
  data: string;
  /** True if `data` is the default directory rather than one the user specified. */
  isDefaultData?: boolean;
  url?: string;
  tokenFile?: string;
  json: boolean;
}

export interface Connection {
  url: string;
  /** Authentication headers. */
  headers: Record<string, string>;
  /** Set if the URL comes from this data directory. */
  dataDir?: string;
}

export function connect(options: GlobalOptions): Connection {
  const login = loginFor(options);
  const url = login?.url ?? (options.url === undefined ? localUrl(options.data) : remoteUrl(options.url));
  if (url.startsWith("https:")) trust(login?.authority ?? null);
  if (login !== null) return { url, headers: { cookie: login.cookie } };
  const headers = { authorization: `Bearer ${readToken(options)}` };
  return { url, headers, ...(options.url === undefined && { dataDir: options.data }) };
}

/** A controller with TLS takes another local port at each start, and a command that follows a job must find it again. */
export function renewed(connection: Connection): Connection {
  const url = connection.dataDir === undefined ? null : recordedUrl(connection.dataDir);
  return url === null ? connection : { ...connection, url };
}

/** An explicit token takes precedence over a stored session. */
function loginFor({ url, tokenFile, data, isDefaultData }: GlobalOptions): Login | null {
  if (tokenFile !== undefined || process.env.BULKHEAD_TOKEN) return null;
  const login = storedLogin();
  if (url !== undefined) return login?.url === remoteUrl(url) ? login : null;
  return isDefaultData && !fs.existsSync(path.join(data, "controller.json")) ? login : null;
}

export function remoteUrl(text: string): string {
  if (/^https?:$/.test(URL.parse(text)?.protocol ?? "")) return text.replace(/\/$/, "");
  throw new Failure(
    `${text} is not a valid URL. Use https://${text}, or http:// if the controller has no TLS.`,
    {
      exitCode: 2,
    },
  );
}

/** If the controller demands reauthentication, prompts for it and retries the request once. */
function withReauthentication(connection: Connection): typeof request {
  return async (address, init) => {
    const response = await request(address, init);
    const login = response.status === 403 && connection.headers["cookie"] ? storedLogin() : null;
    if (login?.url !== connection.url) return response;
    const body = await response.json();
    if (!isInteractive() || !JSON.stringify(body).includes(`"rule":"${authStepRefusals.proof.rule}"`))
      return { ok: false, status: response.status, json: async () => body };
    const cookie = await reauthenticate(
      login,
      (await createClient(connection).session.factors.query()).hasApp,
    );
    connection.headers["cookie"] = cookie;
    return await request(address, { ...init, headers: { ...(init?.headers as object), cookie } });
  };
}

/** Escapes successful responses. `toFailure` escapes errors, after parsing the JSON in their messages. */
function withEscaping(send: typeof request): typeof request {
  return async (address, init) => {
    const response = await send(address, init);
    if (!response.ok) return response;
    const procedure = new URL(address).pathname.split("/").at(-1) ?? "";
    return {
      ok: true,
      status: response.status,
      json: async () => escapeAnswer(await response.json(), procedure),
    };
  };
}

/** With `json`, responses are printed as JSON, so their strings are not escaped. */
export function createClient(connection: Connection, { json = false } = {}) {
  const { url, headers } = connection;
  return createTRPCClient<AppRouter>({
    // `httpLink` checks for `FormData`, which would load the entire `fetch` implementation.
    links: [
      httpBatchLink({
        maxItems: 1,
        url: `${url}/trpc`,
        transformer: superjson,
        headers,
        fetch: json ? withReauthentication(connection) : withEscaping(withReauthentication(connection)),
      }),
    ],
  });
}

export type Api = ReturnType<typeof createClient>;

const startCommand =
  installedVersion === null ? "npm start" : "systemctl start bulkhead, or with bulkhead server";

function recordedUrl(dataDir: string): string | null {
  const info = readControllerInfo(path.join(dataDir, "controller.json"));
  if (typeof info === "object" && info !== null) {
    // Avoid the public URL: this machine may not be able to resolve it or trust the proxy's certificate.
    if ("localUrl" in info && typeof info.localUrl === "string") return info.localUrl;
  }
  return null;
}

function localUrl(dataDir: string): string {
  const url = recordedUrl(dataDir);
  if (url !== null) return url;
  const runningDirs = runningDataDirs();
  if (runningDirs.includes(dataDir))
    throw new Failure(
      `The controller in ${dataDir} is still starting. Try again in a moment, or check ${dataDir}/logs/controller.log.`,
    );
  if (runningDirs.length === 0)
    throw new Failure(
      `No controller is running in ${dataDir}. Start it with ${startCommand}, specify its data directory with --data, or sign in to a remote controller with bulkhead login URL.`,
    );
  throw new Failure(
    `No controller is running in ${dataDir}, but one is running in ${runningDirs.join(" and in ")}. Add --data ${runningDirs[0]} or set BULKHEAD_DATA.`,
  );
}

function readToken({ tokenFile, data, url }: GlobalOptions): string {
  const fromEnvironment = process.env.BULKHEAD_TOKEN;
  if (tokenFile === undefined && fromEnvironment) return fromEnvironment;
  if (tokenFile === undefined && url !== undefined) {
    throw new Failure(
      `You are not signed in to ${url}. Run bulkhead login ${shellWord(url)}. For scripts, create an API token under Settings and pass it with --token-file FILE or BULKHEAD_TOKEN.`,
      { exitCode: 2 },
    );
  }
  const file = tokenFile ?? path.join(data, "cli-token");
  try {
    return readLimited(file).trim();
  } catch (error) {
    throw new Failure(
      `Cannot read the token file ${file} (${errorCode(error)}). Run the command as the controller's user, or pass --token-file.`,
    );
  }
}

/** Returns null if no controller is running in that directory. */
function readControllerInfo(file: string): unknown {
  try {
    return JSON.parse(fs.readFileSync(file, "utf8"));
  } catch (error) {
    if (["EACCES", "EPERM"].includes(errorCode(error)))
      throw new Failure(
        `The controller's files in ${path.dirname(file)} belong to another user. Run the command as that user, for example with sudo.`,
      );
    return null;
  }
}
