/**
 * Usage: PATH STOP EVERY_MS TIMEOUT_MS. Requests PATH from the virtual IP on new connections until the file STOP exists, then prints
 * every result with its timestamps (epoch ms). Creates STOP.running after the first response. Requests overlap, so that a stalled
 * one does not delay the others.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";

const [path, stop, everyMs, timeoutMs] = [
  process.argv[2],
  process.argv[3],
  Number(process.argv[4]),
  Number(process.argv[5]),
];
const probes = [];
const open = new Set();
let isRunning = false;

// A client that was not running cannot have read a response, so its own stalls do not count toward a timeout.
const stallMinMs = 500;
let stalledMs = 0;
let awakeAt = performance.now();
function runningMs() {
  const now = performance.now();
  if (now - awakeAt > stallMinMs) stalledMs += now - awakeAt;
  awakeAt = now;
  return now - stalledMs;
}
setInterval(runningMs, 50).unref();

function ask() {
  const probe = { at: Date.now(), host: null, status: null, doneAt: null };
  probes.push(probe);
  const call = http.get(
    { host: "10.77.0.100", path, agent: false, headers: { accept: "application/json" } },
    (response) => {
      let body = "";
      response.on("data", (text) => {
        body += text;
      });
      response.on("end", () =>
        end(body.startsWith("{") ? JSON.parse(body).host : body.trim(), response.statusCode),
      );
    },
  );
  const deadline = runningMs() + timeoutMs;
  const expire = () => {
    const leftMs = deadline - runningMs();
    if (leftMs > 0) timer = setTimeout(expire, leftMs);
    else call.destroy(new Error("timed out"));
  };
  let timer = setTimeout(expire, timeoutMs);
  const end = (host, status) => {
    clearTimeout(timer);
    open.delete(probe);
    probe.doneAt ??= Date.now();
    probe.host ??= host;
    probe.status ??= status;
    if (status !== null && !isRunning) writeFileSync(`${stop}.running`, "");
    isRunning ||= status !== null;
  };
  open.add(probe);
  call.on("socket", (socket) => socket.on("connect", () => (probe.isConnected = true)));
  call.on("error", (error) => {
    probe.error ??= error.code ?? error.message;
    end(null, null);
  });
}

const timer = setInterval(() => {
  if (!existsSync(stop)) return ask();
  clearInterval(timer);
  rmSync(stop);
  rmSync(`${stop}.running`, { force: true });
  const wait = setInterval(() => {
    if (open.size > 0) return;
    clearInterval(wait);
    console.log(JSON.stringify(probes));
  }, 20);
}, everyMs);
