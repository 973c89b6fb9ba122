/** Judges what each host answered for a site's URL, and chooses the page to probe. */

import { formatList, outputText } from "../fleet/index.ts";
import { type Site, surveyOf } from "./answers.ts";
import { readSiteUrl, type SiteUrl } from "./site-url.ts";
import type { Visit } from "./survey.ts";

/** A stopped application fails at once, and is found within 3 s. A single error or a slow page under load must not move visitors. */
export const probeTiming = { periodMs: 1500, timeoutMs: 3000 };
const slowMs = 1000;

interface HostResult {
  node: string;
  works: boolean;
  /** Starts with the host's name. */
  text: string;
}

export interface SitePage {
  page: SiteUrl;
  /** The ports that the URL and its redirects use, the page's first. */
  ports: number[];
}

export interface SiteTrial {
  results: HostResult[];
  /** Empty unless there is a page. */
  warnings: string[];
  /** A warning is about the choice of the page. */
  isDoubtful: boolean;
  verdict: SitePage | { problem: string };
}

interface Failure {
  cause: string;
  fix: string;
}

type Page = Extract<Visit, { outcome: "response" }>;

const otherPage = "Enter the URL of a page that the application serves without a login or a redirect.";

function statusFailure({ status, url }: Page): Failure | null {
  if (status >= 200 && status <= 299) return null;
  const failure = (meaning: string, fix: string): Failure => ({
    cause: `${url} returns status ${status}${meaning}`,
    fix,
  });
  if (status === 401) return failure(", so it needs a login", otherPage);
  if (status === 403)
    return failure(
      ", so it needs a login or denies access",
      "Enter the URL of a public page, or allow requests from the hosts' own addresses.",
    );
  if (status === 404)
    return failure(" (not found)", "Check the path, and that the web server has a site with this name.");
  if (status === 400 && url.startsWith("http:"))
    return failure(
      " (bad request)",
      "If the port uses TLS, start the URL with https://. Otherwise, check that the application accepts this host name.",
    );
  if (status >= 502 && status <= 504)
    return failure(
      ", so the application behind the web server is unavailable",
      "Start the application, such as PHP-FPM, and check the web server's error log.",
    );
  if (status >= 300 && status <= 399) return failure(", but leads to no stable page", otherPage);
  return failure(
    "",
    "Check the logs of the web server and the application, and whether it reaches its database.",
  );
}

function failureOf(visit: Visit): Failure | null {
  const { url } = visit;
  switch (visit.outcome) {
    case "no-response":
      return {
        cause: `no response for ${url} at ${visit.address} (${outputText(visit.error)})`,
        fix: "Check the URL's scheme and port, and that the web server and the application are running.",
      };
    case "other-site":
      return {
        cause: `${url} redirects to another site, ${visit.location}`,
        fix: "If the same hosts serve that site, enter its URL. If it is a login service, enter the URL of a page that needs no login.",
      };
    case "loop":
      return {
        cause: `${url} redirects in a loop`,
        fix: "Check the application's base URL and its redirect to HTTPS. If the page needs cookies, enter another page.",
      };
    case "response":
      return (
        statusFailure(visit) ??
        (visit.ms < probeTiming.timeoutMs
          ? null
          : {
              cause: `${url} takes ${visit.ms} ms, but the probe waits only ${probeTiming.timeoutMs} ms`,
              fix: "Enter the URL of a faster page, such as the application's health check.",
            })
      );
  }
}

function hostFailure(site: Site, node: string): Failure | null {
  const { visit, servers = [] } = surveyOf(site, node) ?? {};
  if (!visit)
    return {
      cause: "its agent is too old to try a URL",
      fix: "Update the agents first: bulkhead nodes update",
    };
  const closed = visit.ports.find((port) => !servers.some((server) => server.port === port));
  if (closed === undefined || failureOf(visit)) return failureOf(visit);
  return {
    cause: `port ${closed} answers at ${visit.address}, but would not at the site's address`,
    fix: "Make the web server listen on all addresses.",
  };
}

function pageOf(site: Site, node: string): Page | null {
  const visit = surveyOf(site, node)?.visit;
  return visit?.outcome === "response" ? visit : null;
}

/** The surveys of the hosts must be about the site's URL. */
export function judgeVisits(site: Site, hosts: readonly string[]): SiteTrial {
  const tried = hosts.map((node) => ({ node, failure: hostFailure(site, node), page: pageOf(site, node) }));
  const results = tried.map(({ node, failure, page }) => ({
    node,
    works: failure === null,
    text: `${node}: ${failure?.cause ?? `${page?.url} returns status ${page?.status} in ${page?.ms} ms`}.`,
  }));
  const refuse = (problem: string): SiteTrial => ({
    results,
    warnings: [],
    isDoubtful: false,
    verdict: { problem },
  });
  const failing = tried.filter(({ failure }) => failure).map(({ node }) => node);
  const fixes = new Set(tried.flatMap(({ failure }) => failure?.fix ?? []));
  if (failing.length > 0) return refuse(`The check fails on ${formatList(failing)}. ${[...fixes].join(" ")}`);
  const pages = tried.flatMap(({ node, page }) => (page ? { ...page, node } : []));
  if (new Set(pages.map(({ url }) => url)).size > 1)
    return refuse(`The URL leads to different pages on the hosts. Configure the hosts alike. ${otherPage}`);
  const page = readSiteUrl(pages[0]?.url ?? "");
  if ("problem" in page) return refuse(`The URL redirects to a page that cannot be probed. ${otherPage}`);
  const ports = [...new Set([page.port, ...pages.flatMap((each) => each.ports)])];
  const doubts = pageWarnings(page, pages);
  const warnings = [...doubts, ...certificateWarnings(pages)];
  return { results, warnings, isDoubtful: doubts.length > 0, verdict: { page, ports } };
}

const certificateFaults: Record<NonNullable<Page["certificateFault"]>, string> = {
  "self-signed": "is self-signed",
  expired: "has expired",
  "other-name": "is for another name",
  untrusted: "is not signed by a CA that the host trusts",
};

type HostPage = Page & { node: string };

/** One warning that names the hosts of these pages, if there are any. */
function warn(pages: readonly HostPage[], text: (hosts: string) => string): string[] {
  return pages.length === 0 ? [] : [text(formatList(pages.map(({ node }) => node)))];
}

function pageWarnings({ path }: SiteUrl, pages: readonly HostPage[]): string[] {
  return [
    ...warn(
      pages.filter(({ looksStatic }) => looksStatic),
      (hosts) =>
        `The page looks like a static or cached file on ${hosts}. The probe would then pass while the application is down. Prefer a page that the application generates.`,
    ),
    ...warn(
      pages.filter(({ redirects }) => redirects > 0 && /(log|sign)[-_]?(in|on)\b/i.test(path)),
      () =>
        "The URL redirects to what looks like a login page. That works if the application itself serves the page, but each probe may create a session.",
    ),
    ...warn(
      pages.filter(({ ms }) => ms >= slowMs),
      (hosts) =>
        `The page is slow on ${hosts}. A host loses its clients when two requests in a row take ${probeTiming.timeoutMs} ms, so prefer a faster page.`,
    ),
  ];
}

function certificateWarnings(pages: readonly HostPage[]): string[] {
  return Object.entries(certificateFaults).flatMap(([fault, text]) =>
    warn(
      pages.filter(({ certificateFault }) => certificateFault === fault),
      (hosts) =>
        `The certificate on ${hosts} ${text}. You can deploy now, because the checks don't verify it. Browsers must trust it before visitors arrive.`,
    ),
  );
}
