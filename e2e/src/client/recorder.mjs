/**
 * Usage: STOP SERVICE... Uses the lab's services on new, overlapping connections until the file STOP exists, then prints every
 * attempt by service. Creates STOP.running once each service has responded.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";

const [stop, ...names] = process.argv.slice(2);
/** Long enough for a SYN that was dropped during a move to be sent again. */
const timeoutMs = 3500;

const int32 = (value) => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};
const startup = Buffer.from("user\0shop\0database\0shop\0\0");
const select = Buffer.from("SELECT 1\0");
const sqlRequest = Buffer.concat([
  int32(8 + startup.length),
  int32(196_608),
  startup,
  Buffer.from("Q"),
  int32(4 + select.length),
  select,
  Buffer.from("X"),
  int32(4),
]);
/** CONNECT with a clean session and no client ID, so that overlapping connections don't replace each other. */
const mqttRequest = Buffer.from([0x10, 12, 0, 4, ...Buffer.from("MQTT"), 4, 2, 0, 60, 0, 0]);
const httpRequest = "GET /whoami HTTP/1.0\r\nHost: shop\r\n\r\n";

function hasRow(bytes) {
  for (let at = 0; at + 5 <= bytes.length; at += 1 + bytes.readInt32BE(at + 1))
    if (bytes[at] === 0x44) return true;
  return false;
}

const hostOf = (bytes) => /^HTTP\/1\.. 200 .*\r\n\r\n(\S+)\n/s.exec(bytes.toString())?.[1] ?? null;
const front = { host: "10.77.0.100", request: httpRequest };

const services = {
  http: { ...front, port: 80, everyMs: 50, isServed: (bytes) => hostOf(bytes) !== null },
  // Without a probe, Bulkhead claims only that a server listens, so any response counts.
  admin: { ...front, port: 8081, everyMs: 200, isServed: (bytes) => bytes.includes("HTTP/1.") },
  page: {
    ...front,
    request: httpRequest.replace("whoami", ""),
    port: 80,
    everyMs: 100,
    isServed: (bytes) => /^HTTP\/1\.. 200 /.test(bytes.toString()),
  },
  tls: {
    ...front,
    port: 443,
    caFile: "/run/ca.pem",
    everyMs: 100,
    isServed: (bytes) => hostOf(bytes) !== null,
  },
  sql: { host: "10.77.0.50", port: 5432, everyMs: 100, request: sqlRequest, isServed: hasRow },
  queue: {
    host: "10.77.0.51",
    port: 1883,
    everyMs: 100,
    request: mqttRequest,
    isServed: (bytes) => bytes[0] === 0x20 && bytes[3] === 0,
  },
};

const attempts = Object.fromEntries(names.map((name) => [name, []]));
const unanswered = new Set(names);

function attempt(name) {
  const { host, port, caFile, request, isServed } = services[name];
  const at = Date.now();
  const socket = caFile ? connectTls({ host, port, ca: readFileSync(caFile) }) : connect({ host, port });
  let bytes = Buffer.alloc(0);
  const finish = (result) => {
    if (socket.destroyed && result !== "refused" && result !== "reset") return;
    clearTimeout(timer);
    socket.destroy();
    attempts[name].push({ at, doneAt: Date.now(), result, host: hostOf(bytes) });
    if (result === "served" && unanswered.delete(name) && unanswered.size === 0)
      writeFileSync(`${stop}.running`, "");
  };
  const timer = setTimeout(() => finish("timeout"), timeoutMs);
  socket.on("connect", () => socket.write(request));
  socket.on("data", (chunk) => {
    bytes = Buffer.concat([bytes, chunk]);
    if (isServed(bytes)) finish("served");
  });
  socket.on("end", () => finish("error"));
  socket.on("error", ({ code }) => finish(code === "ECONNREFUSED" ? "refused" : "reset"));
}

const timers = names.map((name) => setInterval(() => attempt(name), services[name].everyMs));
timers.push(
  setInterval(() => {
    if (!existsSync(stop)) return;
    for (const timer of timers) clearInterval(timer);
    rmSync(stop);
    rmSync(`${stop}.running`, { force: true });
  }, 50),
);
process.once("beforeExit", () => console.log(JSON.stringify(attempts)));
