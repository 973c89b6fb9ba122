/** `bulkhead login` and `logout`: the command line of a laptop, as the person who uses it. */

import type { Command } from "commander";
import { remoteUrl } from "../connect.ts";
import { Failure } from "../failure.ts";
import { forgetLogin, type Login, storedLogin, storeLogin } from "../login.ts";
import { isUntrusted, whyNoAnswer } from "../no-answer.ts";
import { print } from "../output.ts";
import { answersTo, isSomebodyThere, saysYes } from "../question.ts";
import type { Session } from "../session.ts";
import { byBrowser, byCode, cookieOf, post } from "../sign-in.ts";
import { writeLine } from "../terminal.ts";
import { authorityShownBy, trust } from "../trust.ts";

export function addLogin(program: Command, session: Session): void {
  program
    .command("login")
    .description("sign in to a controller; the commands of this user then go there")
    .argument("<url>", "as in a browser, for example https://bulkhead.example.org")
    .option("--email <address>", "who signs in")
    .option("--browser", "sign in through a browser on any machine: for single sign-on and passkeys")
    .option(
      "--fingerprint <sha256>",
      "of the controller's own authority, as bulkhead server fingerprint shows it there",
    )
    .action(async (address: string, options: SignInOptions) => {
      const login = await signIn(remoteUrl(address), options);
      storeLogin(login);
      print(
        session.json(),
        { url: login.url, email: login.email },
        () => `Signed in to ${login.url} as ${login.email}, for twelve hours.`,
      );
    });
  program
    .command("logout")
    .description("end that session")
    .action(async () => {
      const login = storedLogin();
      if (login === null) throw new Failure("Nobody is signed in here.");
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
  if (!browser && !isSomebodyThere())
    throw new Failure(
      "There is no terminal to ask for the password. A program signs in with an API token: --url URL and --token-file FILE.",
      { exitCode: 2 },
    );
  const authority = await authorityOf(url, fingerprint);
  if (authority !== null) trust(authority);
  if (browser) return { url, authority, ...(await byBrowser(url)) };
  const who = known === undefined ? [{ question: "E-mail:" }] : [];
  const answers = await answersTo(...who, { question: "Password:", isSecret: true });
  const password = answers.at(-1);
  const email = known ?? answers[0] ?? "";
  const answer = await post(url, "sign-in/email", { body: { email, password } });
  if (answer.status === 401)
    throw new Failure(
      "This e-mail address and password do not belong together. For single sign-on, add --browser.",
    );
  if (answer.status === 429) throw new Failure("Too many attempts. Try again in a minute.");
  const cookie = cookieOf(answer);
  if (!answer.ok || cookie === "")
    throw new Failure(
      `What answers at ${url} is not a controller that you can sign in to (${answer.status}).`,
    );
  const { twoFactorMethods } = (await answer.json()) as { twoFactorMethods?: string[] };
  if (!twoFactorMethods) return { url, email, cookie, authority };
  const proved = twoFactorMethods.includes("totp") ? await byCode(url, cookie) : null;
  return { url, email, authority, ...(proved ?? (await byBrowser(url))) };
}

/** Null when the machine trusts the controller by itself. Else the person decides, by the fingerprint. */
async function authorityOf(url: string, fingerprint: string | undefined): Promise<string | null> {
  if (url.startsWith("https:")) trust(null);
  const problem = await fetch(`${url}/healthz`).then(
    () => null,
    (error: unknown) => (error instanceof Error ? error : new Error(String(error))),
  );
  if (problem === null) return null;
  const shown = isUntrusted(problem) ? await authorityShownBy(url) : null;
  if (shown === null) throw new Failure(whyNoAnswer(problem, url) ?? problem.message);
  const found = shown.fingerprint256;
  if (fingerprint !== undefined) {
    if (plain(fingerprint) === plain(found)) return shown.toString();
    throw new Failure(
      `What answers at ${url} has another fingerprint: ${found}. Somebody may be in between: do not sign in, and compare with bulkhead server fingerprint on the controller's machine.`,
    );
  }
  writeLine(
    `${url} has a certificate by an authority of its own, with the fingerprint\n  ${found}\nOn the controller's machine, sudo bulkhead server fingerprint shows the right one.`,
    "stderr",
  );
  if (await saysYes("Type yes if they are the same:")) return shown.toString();
  throw new Failure("Nobody was signed in.");
}

const plain = (fingerprint: string): string => fingerprint.replace(/[^0-9a-f]/gi, "").toUpperCase();
