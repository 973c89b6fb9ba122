/** `bulkhead login` and `logout`: signs a user in to a remote controller. */

import type { Command } from "commander";
import { remoteUrl } from "../connect.ts";
import { connectionErrorText, isUntrusted } from "../connection-errors.ts";
import { Failure } from "../failure.ts";
import { forgetLogin, type Login, storedLogin, storeLogin } from "../login.ts";
import { print } from "../output.ts";
import { confirmYes, isInteractive, promptFor } from "../prompt.ts";
import type { Session } from "../session.ts";
import { post, responseCookies, signInWithBrowser, signInWithCode } from "../sign-in.ts";
import { writeLine } from "../terminal.ts";
import { fetchAuthority, trust } from "../trust.ts";

export function addLogin(program: Command, session: Session): void {
  program
    .command("login")
    .description("sign in to a controller and use it for subsequent commands")
    .argument("<url>", "controller URL, such as https://bulkhead.example.org")
    .option("--email <address>", "email address to sign in with")
    .option("--browser", "sign in with a browser on any machine (for single sign-on and passkeys)")
    .option(
      "--fingerprint <sha256>",
      "expected fingerprint of the controller's private CA, as shown by bulkhead server fingerprint",
    )
    .action(async (address: string, options: SignInOptions) => {
      const login = await signIn(remoteUrl(address), options);
      storeLogin(login);
      print(
        session.json(),
        { url: login.url, email: login.email },
        () => `Signed in to ${login.url} as ${login.email}. The session ends after 12 idle hours.`,
      );
    });
  program
    .command("logout")
    .description("sign out of the controller")
    .action(async () => {
      const login = storedLogin();
      if (login === null) throw new Failure("You are not signed in.");
      forgetLogin();
      if (login.authority) trust(login.authority);
      await post(login.url, "sign-out", { body: {}, cookie: login.cookie });
      print(session.json(), { url: login.url }, () => `Signed out of ${login.url}.`);
    });
}

interface SignInOptions {
  email?: string;
  browser?: true;
  fingerprint?: string;
}

async function signIn(url: string, { email: known, browser, fingerprint }: SignInOptions): Promise<Login> {
  if (!browser && !isInteractive())
    throw new Failure(
      "Cannot prompt for a password without a terminal. In scripts, use an API token with --url URL and --token-file FILE.",
      { exitCode: 2 },
    );
  const authority = await confirmAuthority(url, fingerprint);
  if (authority !== null) trust(authority);
  if (browser) return { url, authority, ...(await signInWithBrowser(url)) };
  const emailPrompt = known === undefined ? [{ question: "Email:" }] : [];
  const answers = await promptFor(...emailPrompt, { question: "Password:", isSecret: true });
  const password = answers.at(-1);
  const email = known ?? answers[0] ?? "";
  const response = await post(url, "sign-in/email", { body: { email, password } });
  if (response.status === 401)
    throw new Failure("Incorrect email or password. For single sign-on, add --browser.");
  if (response.status === 429) throw new Failure("Too many attempts. Try again in a minute.");
  const cookie = responseCookies(response);
  if (!response.ok || cookie === "")
    throw new Failure(
      `The server at ${url} is not a controller that you can sign in to (HTTP ${response.status}).`,
    );
  const { twoFactorMethods } = (await response.json()) as { twoFactorMethods?: string[] };
  if (!twoFactorMethods) return { url, email, cookie, authority };
  const verified = twoFactorMethods.includes("totp") ? await signInWithCode(url, cookie) : null;
  return { url, email, authority, ...(verified ?? (await signInWithBrowser(url))) };
}

/** Returns null if the system already trusts the controller. Otherwise the user must confirm the fingerprint. */
async function confirmAuthority(url: string, fingerprint: string | undefined): Promise<string | null> {
  if (url.startsWith("https:")) trust(null);
  const problem = await fetch(`${url}/healthz`).then(
    () => null,
    (error: unknown) => (error instanceof Error ? error : new Error(String(error))),
  );
  if (problem === null) return null;
  const shown = isUntrusted(problem) ? await fetchAuthority(url) : null;
  if (shown === null) throw new Failure(connectionErrorText(problem, url) ?? problem.message);
  const found = shown.fingerprint256;
  if (fingerprint !== undefined) {
    if (normalizeFingerprint(fingerprint) === normalizeFingerprint(found)) return shown.toString();
    throw new Failure(
      `The server at ${url} has a different fingerprint: ${found}. The connection may have been intercepted. Do not sign in until you have compared it with the output of bulkhead server fingerprint on the controller.`,
    );
  }
  writeLine(
    `${url} uses a certificate from a private CA with the fingerprint\n  ${found}\nTo see the correct fingerprint, run sudo bulkhead server fingerprint on the controller.`,
    "stderr",
  );
  if (await confirmYes("Type yes if they match:")) return shown.toString();
  throw new Failure("Sign-in canceled.");
}

const normalizeFingerprint = (fingerprint: string): string =>
  fingerprint.replace(/[^0-9a-f]/gi, "").toUpperCase();
