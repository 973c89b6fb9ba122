/**
 * Benchmark helper: runs one host's WLBS module from the production bundle with a given policy. Plain JavaScript, so
 * that memory measurements exclude Node's type stripper. Arguments: bundled module, node name, policy as JSON, state
 * directory. Emits an event on each status change and answers `{ "verb": ... }` requests.
 */
import { mkdirSync } from "node:fs";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const [modulePath = "", node = "", policyText = "", stateDir = ""] = process.argv.slice(2);
const monotonicNowMs = () => Number(process.hrtime.bigint()) / 1e6;
const print = (message) => process.stdout.write(`${JSON.stringify(message)}\n`);
const verbose = process.env.WLBS_BENCH_LOG !== undefined;
const writeLog = (fields, text) =>
  verbose &&
  process.stderr.write(`${Math.round(monotonicNowMs())} ${node}: ${text} ${JSON.stringify(fields)}\n`);

process.stdout.on("error", () => process.exit(0));
mkdirSync(stateDir, { recursive: true });
const { createWlbsModule } = await import(pathToFileURL(modulePath).href);

const clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(delayMs, wake) {
    const timer = setTimeout(() => wake(), delayMs);
    return () => clearTimeout(timer);
  },
};
const report = () => print({ event: "status", at: monotonicNowMs(), status: wlbsService.status().wlbs });
const wlbsService = createWlbsModule({
  node,
  clock,
  log: { debug: writeLog, info: writeLog, warn: writeLog, error: writeLog },
  stateDir,
  onStatus: report,
});
const secrets = { heartbeatKeys: [{ id: 1, key: Buffer.alloc(32, 7).toString("base64") }] };
await wlbsService.apply(JSON.parse(policyText), secrets);

for await (const line of createInterface({ input: process.stdin })) {
  const { verb, args } = JSON.parse(line);
  print(await wlbsService.command(verb, args ?? {}));
}
