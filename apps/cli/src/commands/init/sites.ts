/** The flags and questions about a website's URL, application and sessions in `bulkhead init`. */

import { isApplicationUnit } from "@bulkhead/core/fields";
import { formatList } from "@bulkhead/core/fleet";
import { type Answers, readSiteUrl, type SiteTrial, urlToTry } from "@bulkhead/core/proposal";
import { Failure } from "../../failure.ts";
import type { Dialog } from "./dialog.ts";

export interface SiteFlags {
  /** One for each website, in the order of the answers. */
  siteUrl?: string[];
  sharedSessions?: true;
}

const usageError = (message: string): Failure => new Failure(message, { exitCode: 2, wantsHint: false });

export class SiteQuestions {
  readonly #dialog: Dialog;
  readonly #unusedUrls: string[];
  readonly #sharesSessions: boolean;
  /** False for piped answers, whose order must not change. */
  readonly #canAsk: boolean;

  /** Throws if the flags are invalid. */
  constructor(dialog: Dialog, { siteUrl: url = [], sharedSessions }: SiteFlags, canAsk: boolean) {
    for (const read of url.map(readSiteUrl))
      if ("problem" in read) throw usageError(`--site-url: ${read.problem}`);
    this.#dialog = dialog;
    this.#unusedUrls = [...url];
    this.#sharesSessions = sharedSessions ?? false;
    this.#canAsk = canAsk;
  }

  /** `rejected` is the site's previous URL, if any. It is the default, so that Enter tries it again after a fix. */
  async url(rejected: string): Promise<string> {
    const given = rejected === "" ? this.#unusedUrls.shift() : undefined;
    if (given !== undefined) return given;
    if (!this.#canAsk) {
      if (rejected !== "") throw new Failure("Nothing was applied.");
      return "";
    }
    if (rejected === "")
      this.#dialog.say(
        "Each host checks one page of the site every few seconds. Choose a cheap page that the application generates.",
      );
    const typed = await this.#dialog.ask(
      'URL of the site, or "none":',
      urlToTry(rejected).url ? rejected : "",
    );
    if (!/^(none|no|n|)$/i.test(typed)) return typed;
    this.#dialog.say(
      "Without a URL, Bulkhead may not notice when the application behind the web server fails.",
    );
    return "";
  }

  show({ results, warnings }: SiteTrial): void {
    for (const { text } of results) this.#dialog.say(`  ${text}`);
    for (const warning of warnings) this.#dialog.say(`Warning: ${warning}`);
  }

  /** Whether the admin wants to enter another URL after a warning about the page. */
  async wantsOtherPage({ isDoubtful }: SiteTrial): Promise<boolean> {
    return this.#canAsk && isDoubtful && !(await this.#dialog.confirm("Use this page anyway?", true));
  }

  /** `found`: see `foundApplication`. */
  async application(found: string[] | null): Promise<Pick<Answers, "applicationUnits">> {
    if (found?.length) this.#dialog.say(`The application behind the web server is ${formatList(found)}.`);
    if (found?.length !== 0 || !this.#canAsk) return {};
    for (;;) {
      const typed = await this.#dialog.ask(
        'Which systemd unit runs the application behind the web server, or "none"?',
        "none",
      );
      if (/^(none|no|n)$/i.test(typed)) return {};
      const applicationUnits = typed.split(/[\s,]+/).filter(Boolean);
      if (applicationUnits.every(isApplicationUnit)) return { applicationUnits };
      this.#dialog.object("Enter the name of a systemd service, such as shop.service.");
    }
  }

  async sessions(): Promise<Pick<Answers, "sharesSessions">> {
    const question =
      "Do the hosts share sessions, for example in a database or Redis? If not, each visitor stays on one host.";
    return {
      sharesSessions: this.#sharesSessions || (this.#canAsk && (await this.#dialog.confirm(question, false))),
    };
  }

  /** Throws if a `--site-url` is left over. */
  finish(): void {
    if (this.#unusedUrls.length > 0)
      throw usageError(
        "Each --site-url needs a new website, but the answers add too few. Nothing was applied.",
      );
  }
}
