/** One POST request to a contact point or an audit target. */
import { httpRequest } from "../http-client.ts";

export const answerWithinMs = 30_000;

export interface Post {
  url: string;
  headers: Record<string, string>;
  body: string;
  /** PEM; null = the well-known authorities. */
  authority: string | null;
  signal: AbortSignal;
}

/** The server has read what it was sent and does not take it. */
export class Refused extends Error {
  /** It will not take the same later either, unless somebody changes something. */
  readonly isForGood: boolean;

  constructor(message: string, isForGood: boolean) {
    super(message);
    this.isForGood = isForGood;
  }
}

/** Of the 4xx codes those that ask to come back later. */
const later = [408, 425, 429];

/** Of the answer, so much is of use to a person. */
const textMax = 300;

/** Resolves with the answer, such as "200 OK", if it is a yes. Rejects with `Refused` for every other answer than 2xx, and when there is none. */
export async function post({ url, headers, body, authority, signal }: Post): Promise<string> {
  const tls = authority === null ? {} : { ca: authority };
  const response = await httpRequest({
    url,
    method: "POST",
    headers,
    body,
    tls,
    signal,
    timeoutMs: answerWithinMs,
  });
  const { status } = response;
  const text = `${status} ${response.statusText}`.trim();
  if (status >= 200 && status < 300) return text;
  const words = [`it answered ${text}`, beginOf(response.body)].filter((part) => part !== "").join(": ");
  throw new Refused(`${words}${clockGap(response.headers.date)}`, status < 500 && !later.includes(status));
}

function beginOf(body: string): string {
  return body
    .replace(/[\p{Cc}\s]+/gu, " ")
    .trim()
    .slice(0, textMax);
}

/** Signatures and certificates are good for some minutes or days: a wrong clock looks like a wrong key. */
function clockGap(date: string | undefined): string {
  const gapMs = Date.parse(date ?? "") - Date.now();
  const minutes = Math.round(Math.abs(gapMs) / 60_000);
  if (!(minutes >= 1)) return "";
  return `. Its clock is ${minutes} min ${gapMs > 0 ? "ahead of" : "behind"} this machine's: set both by NTP`;
}
