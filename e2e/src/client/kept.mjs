/**
 * Usage: COUNT GO READY. Opens COUNT keep-alive connections to the virtual IP, and creates READY. Once the file GO exists, it sends another
 * request on each. Prints each connection's first host, and the second one or the error, which may have come before the request.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

const [count, go, ready] = [Number(process.argv[2]), process.argv[3], process.argv[4]];

const errors = new Map();

function whoami(agent) {
  if (errors.has(agent)) return errors.get(agent);
  return new Promise((resolve) => {
    http
      .get({ host: "10.77.0.100", path: "/whoami", agent, signal: AbortSignal.timeout(10_000) }, (response) =>
        resolve(text(response).then((body) => body.trim())),
      )
      .on("socket", (socket) => socket.on("error", ({ code }) => errors.set(agent, code)))
      .on("error", ({ code }) => resolve(code));
  });
}

// TCP's own keepalive would find the loss before the request does.
const agents = Array.from(
  { length: count },
  () => new http.Agent({ keepAlive: true, keepAliveMsecs: 600_000 }),
);
const hosts = await Promise.all(agents.map(whoami));
writeFileSync(ready, "");
for (let waited = 0; waited < 120_000 && !existsSync(go); waited += 50) await delay(50);
for (const file of [go, ready]) rmSync(file, { force: true });
const results = await Promise.all(agents.map(whoami));
console.log(JSON.stringify(hosts.map((host, index) => ({ host, next: results[index] }))));
process.exit(0);
