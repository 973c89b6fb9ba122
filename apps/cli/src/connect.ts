/**
 * Where the controller is and who we are. Without options: the one that runs on this machine, by its data directory, or else the one
 * that this user is signed in to. A token never stands in the arguments: it comes from a file or from the environment.
 */

import fs from "node:fs";
import path from "node:path";
import type { AppRouter } from "@bulkhead/api";
import { installedVersion } from "@bulkhead/controller/places";
import { owedRefusals } from "@bulkhead/core/people";
import { createTRPCClient, httpBatchLink } from "@trpc/client";
import superjson from "superjson";
import { Failure } from "./failure.ts";
import { type Login, storedLogin } from "./login.ts";
import { isSomebodyThere } from "./question.ts";
import { request } from "./request.ts";
import { runningFrom } from "./running.ts";
import { confirmAgain } from "./sign-in.ts";
import { escapeAnswer } from "./terminal.ts";
import { trust } from "./trust.ts";

export interface GlobalOptions {
  data: string;
  /** Nobody has named this directory: it is the usual one. */
  isUsualData?: boolean;
  url?: string;
  tokenFile?: string;
  json: boolean;
}

export interface Connection {
  url: string;
  /** That say who we are. */
  headers: Record<string, string>;
}

export function connect(options: GlobalOptions): Connection {
  const login = loginFor(options);
  const url = login?.url ?? (options.url === undefined ? localUrl(options.data) : remoteUrl(options.url));
  if (url.startsWith("https:")) trust(login?.authority ?? null);
  if (login !== null) return { url, headers: { cookie: login.cookie } };
  return { url, headers: { authorization: `Bearer ${readToken(options)}` } };
}

/** A token goes before a session: whoever gives one means it. */
function loginFor({ url, tokenFile, data, isUsualData }: GlobalOptions): Login | null {
  if (tokenFile !== undefined || process.env.BULKHEAD_TOKEN) return null;
  const login = storedLogin();
  if (url !== undefined) return login?.url === remoteUrl(url) ? login : null;
  return isUsualData && !fs.existsSync(path.join(data, "controller.json")) ? login : null;
}

export function remoteUrl(text: string): string {
  if (/^https?:$/.test(URL.parse(text)?.protocol ?? "")) return text.replace(/\/$/, "");
  throw new Failure(`${text} is not a web address. Write https://${text}, or http:// where it has no TLS.`, {
    exitCode: 2,
  });
}

/** If the controller asks a person to confirm who it is, that is done and the request is sent once more. */
function confirming(connection: Connection): typeof request {
  return async (address, asked) => {
    const answer = await request(address, asked);
    const login = answer.status === 403 && connection.headers["cookie"] ? storedLogin() : null;
    if (login?.url !== connection.url) return answer;
    const body = await answer.json();
    if (!isSomebodyThere() || !JSON.stringify(body).includes(`"rule":"${owedRefusals.proof.rule}"`))
      return { ok: false, status: answer.status, json: async () => body };
    const cookie = await confirmAgain(login, (await client(connection).session.factors.query()).hasApp);
    connection.headers["cookie"] = cookie;
    return await request(address, { ...asked, headers: { ...(asked?.headers as object), cookie } });
  };
}

/** Errors are left to `toFailure`, which reads JSON in their messages. */
function escaping(send: typeof request): typeof request {
  return async (address, asked) => {
    const answer = await send(address, asked);
    if (!answer.ok) return answer;
    const procedure = new URL(address).pathname.split("/").at(-1) ?? "";
    return {
      ok: true,
      status: answer.status,
      json: async () => escapeAnswer(await answer.json(), procedure),
    };
  };
}

/** `json`: answers are printed as JSON, so their strings stay as they are. */
export function client(connection: Connection, { json = false } = {}) {
  const { url, headers } = connection;
  return createTRPCClient<AppRouter>({
    // `httpLink` asks whether the input is `FormData`, which loads all of `fetch`.
    links: [
      httpBatchLink({
        maxItems: 1,
        url: `${url}/trpc`,
        transformer: superjson,
        headers,
        fetch: json ? confirming(connection) : escaping(confirming(connection)),
      }),
    ],
  });
}

export type Api = ReturnType<typeof client>;

const howToStart =
  installedVersion === null ? "npm start" : "systemctl start bulkhead, or with bulkhead server";

function localUrl(dataDir: string): string {
  const facts = readFacts(path.join(dataDir, "controller.json"));
  if (typeof facts === "object" && facts !== null) {
    // Not the public address: this machine may not be able to resolve or to trust what a proxy shows to others.
    if ("localUrl" in facts && typeof facts.localUrl === "string") return facts.localUrl;
    // A controller that was started before this checkout was updated says only the port.
    if ("port" in facts && typeof facts.port === "number") return `http://127.0.0.1:${facts.port}`;
  }
  const elsewhere = runningFrom();
  if (elsewhere.includes(dataDir))
    throw new Failure(
      `The controller of ${dataDir} is starting. Try again in a moment; its log is ${dataDir}/logs/controller.log.`,
    );
  if (elsewhere.length === 0)
    throw new Failure(
      `No controller runs from ${dataDir}. Start it with ${howToStart}, name its data directory with --data, or sign in to another machine's with bulkhead login URL.`,
    );
  throw new Failure(
    `No controller runs from ${dataDir}, but one runs from ${elsewhere.join(" and from ")}: add --data ${elsewhere[0]}, or set BULKHEAD_DATA to it.`,
  );
}

function readToken({ tokenFile, data, url }: GlobalOptions): string {
  const fromEnvironment = process.env.BULKHEAD_TOKEN;
  if (tokenFile === undefined && fromEnvironment) return fromEnvironment;
  if (tokenFile === undefined && url !== undefined) {
    throw new Failure(
      `Nobody is signed in to ${url} here: bulkhead login ${url}. A program gives an API token, with --token-file FILE or BULKHEAD_TOKEN; make it under Settings.`,
      { exitCode: 2 },
    );
  }
  const file = tokenFile ?? path.join(data, "cli-token");
  try {
    return fs.readFileSync(file, "utf8").trim();
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "error";
    throw new Failure(
      `The token file ${file} cannot be read (${code}). Run the command as the user who runs the controller, or give --token-file.`,
    );
  }
}

/** Null when nothing runs there. */
function readFacts(file: string): unknown {
  try {
    return JSON.parse(fs.readFileSync(file, "utf8"));
  } catch (error) {
    if (isRefused(error))
      throw new Failure(
        `The controller's files in ${path.dirname(file)} belong to another user. Run the command as the one who started it, for example with sudo.`,
      );
    return null;
  }
}

function isRefused(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "EACCES" || error.code === "EPERM");
}
