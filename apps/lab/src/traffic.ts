/**
 * The client node's traffic generator: opens connections to the virtual IP at a steady rate, from many addresses and ports.
 * Once a second, it writes the results to a file that the lab's control socket serves.
 */
import { renameSync, writeFileSync } from "node:fs";
import { connect } from "node:net";

const target = { host: "10.77.0.100", port: 80 };
/** Raw HTTP/1.0, where closing the connection ends the response. Node's HTTP client would use more CPU than all three web servers. */
const request = `GET / HTTP/1.0\r\nHost: ${target.host}\r\nAccept: application/json\r\n\r\n`;
const everyMs = 50;
const connectTimeoutMs = 3000;
/** Longer than the application waits for its database. */
const timeoutMs = 25_000;
const file = "/run/lab/traffic.json";
const sources = Array.from({ length: 16 }, (_, index) => `10.77.0.${200 + index}`);
/** Seconds of history to keep. */
const historyS = 120;

interface Second {
  /** Epoch seconds. */
  at: number;
  byHost: Record<string, number>;
  /** Responses with status 503: the web host responded, but the database did not. */
  backEndAway: number;
  /** Requests that no web host responded to. */
  failed: number;
}

const total = { sent: 0, answered: 0, backEndAway: 0, failed: 0, byHost: {} as Record<string, number> };
const errors: Record<string, number> = {};
let lastError: { at: string; message: string } | null = null;
let history: Second[] = [];
let latenciesMs: number[] = [];
let backEndMs: number[] = [];

function currentSecond(): Second {
  const at = Math.floor(Date.now() / 1000);
  const newest = history.at(-1);
  if (newest?.at === at) return newest;
  const fresh = { at, byHost: {}, backEndAway: 0, failed: 0 };
  history = [...history.slice(-(historyS - 1)), fresh];
  return fresh;
}

function appendSample(list: number[], value: number): number[] {
  return [...list.slice(-199), value];
}

function onResponse(status: number, body: string, tookMs: number): void {
  const facts = JSON.parse(body) as { host: string; backEndMs: number };
  const now = currentSecond();
  total.answered += 1;
  total.byHost[facts.host] = (total.byHost[facts.host] ?? 0) + 1;
  now.byHost[facts.host] = (now.byHost[facts.host] ?? 0) + 1;
  if (status === 200) {
    latenciesMs = appendSample(latenciesMs, tookMs);
    backEndMs = appendSample(backEndMs, facts.backEndMs);
  } else {
    total.backEndAway += 1;
    now.backEndAway += 1;
  }
}

function onFailure(message: string): void {
  total.failed += 1;
  currentSecond().failed += 1;
  errors[message] = (errors[message] ?? 0) + 1;
  lastError = { at: new Date().toISOString(), message };
}

function visit(): void {
  const startedAt = performance.now();
  const localAddress = sources[total.sent % sources.length] ?? "";
  total.sent += 1;
  const chunks: Buffer[] = [];
  const socket = connect({ ...target, localAddress });
  socket.setTimeout(connectTimeoutMs, () => socket.destroy(new Error("timed out")));
  socket.on("connect", () => socket.setTimeout(timeoutMs));
  socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  socket.on("error", (error: NodeJS.ErrnoException) => onFailure(error.code ?? error.message));
  socket.on("end", () => {
    socket.destroy();
    parseResponse(Buffer.concat(chunks).toString(), performance.now() - startedAt);
  });
  socket.write(request);
}

function parseResponse(answer: string, tookMs: number): void {
  const [, status, body = ""] = /^HTTP\/\S+ (\d+).*?\r\n\r\n(.*)$/s.exec(answer) ?? [];
  if (status === undefined) return onFailure("incomplete response");
  try {
    onResponse(Number(status), body, tookMs);
  } catch {
    onFailure(`HTTP ${status}`);
  }
}

function median(list: number[]): number | null {
  const sorted = list.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? null;
}

function report(): void {
  const text = JSON.stringify({
    at: Date.now(),
    total,
    errors,
    lastError,
    latencyMsMedian: median(latenciesMs),
    backEndMsMedian: median(backEndMs),
    history,
  });
  try {
    writeFileSync(`${file}.new`, text);
    renameSync(`${file}.new`, file);
  } catch {
    // The disk may be full. The next report follows in a second.
  }
}

setInterval(visit, everyMs);
setInterval(report, 1000);
