// Connects to each ADDRESS:PORT 20 times a second until the stop file exists, for at most five minutes.
// Prints the longest time in which each accepted no connection, in ms. Usage: gaps.mjs STOP_FILE ADDRESS:PORT...
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

const [stopFile, ...endpoints] = process.argv.slice(2);
const targets = endpoints.map((endpoint) => ({
  url: new URL(`tcp://${endpoint}`),
  servedAt: performance.now(),
  gapMs: 0,
}));

function endGap(target) {
  target.gapMs = Math.max(target.gapMs, performance.now() - target.servedAt);
  target.servedAt = performance.now();
}

writeFileSync(`${stopFile}.running`, "");
while (!existsSync(stopFile) && performance.now() < 300_000) {
  for (const target of targets) {
    const socket = connect({
      host: target.url.hostname,
      port: Number(target.url.port),
      signal: AbortSignal.timeout(500),
    });
    socket
      .on("error", () => undefined)
      .on("connect", () => {
        endGap(target);
        socket.end();
      });
  }
  await pause(50);
}
targets.forEach(endGap);
for (const file of [stopFile, `${stopFile}.running`]) rmSync(file, { force: true });
console.log(JSON.stringify(targets.map(({ gapMs }) => Math.round(gapMs))));
