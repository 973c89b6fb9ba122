/** Reads a site's URL as people type it. */

interface ParsedUrl {
  protocol: string;
  hostname: string;
  port: string;
  pathname: string;
  search: string;
}

/** Node.js and browsers have it, but core is compiled without their types. */
declare const URL: new (text: string) => ParsedUrl;

export interface SiteUrl {
  /** In ASCII, without a fragment. It starts with `//` if the scheme is open: each host then uses HTTPS if it listens on port 443. */
  href: string;
  scheme: "http" | "https";
  /** The value of the Host header. */
  host: string;
  port: number;
  /** With the query. */
  path: string;
}

/** The limit of a probe's path. */
const pathMax = 1024;
const invalid = { problem: "Enter a URL such as https://shop.example.org/." };

function parse(text: string): ParsedUrl | null {
  try {
    return new URL(text);
  } catch {
    return null;
  }
}

/** A problem never repeats the text, which may contain a password. */
export function readSiteUrl(typed: string): SiteUrl | { problem: string } {
  const text = typed.trim();
  if (/\p{Cc}/u.test(text)) return invalid;
  // In `name:8080`, the name is not a scheme.
  const [, written, rest = ""] = /^(?:(https?(?=:)|[a-z][a-z\d+.-]*(?=:\/)):)?[/\\]*(.*)$/is.exec(text) ?? [];
  if (written !== undefined && !/^https?$/i.test(written))
    return { problem: "The URL must start with https:// or http://." };
  if (/^[^/?#]*@/.test(rest))
    return {
      problem: "Remove the user name and password from the URL. The probe needs a page without a login.",
    };
  if (/^\/(?!\/)/.test(text)) return invalid;
  const typedPort = /^[^/?#]*:(\d+)(?:[/?#]|$)/.exec(rest)?.[1];
  const isTls = written === undefined ? /^(443|8443)$/.test(typedPort ?? "") : /s$/i.test(written);
  const scheme = isTls ? "https" : "http";
  const url = parse(`${scheme}://${rest}`);
  const name = url?.hostname.replace(/\.$/, "") ?? "";
  if (
    !url ||
    url.port === "0" ||
    /^https?$/.test(name) ||
    !/^(\w[\w-]*(\.[\w-]+)*|\[[\da-f:]+\])$/.test(name)
  )
    return invalid;
  const [host, path] = [url.port === "" ? name : `${name}:${url.port}`, url.pathname + url.search];
  if (host.length > 253) return { problem: "The URL's host name is longer than 253 characters." };
  if (path.length > pathMax) return { problem: `The URL's path is longer than ${pathMax} characters.` };
  const isOpen = written === undefined && typedPort === undefined;
  return {
    href: `${isOpen ? "" : `${scheme}:`}//${host}${path}`,
    scheme,
    host,
    port: Number(url.port) || (isTls ? 443 : 80),
    path,
  };
}

/** What to pass to `nodes.survey`. Empty unless the text is a URL. */
export function urlToTry(typed: string): { url?: string } {
  const url = readSiteUrl(typed);
  return "href" in url ? { url: url.href } : {};
}
