/**
 * Usage: sql|write|mqtt HOST[,HOST] STOP EVERY_MS. Probes a service on new, overlapping connections until the file STOP exists, then
 * prints the time of each success (epoch ms). Each probe tries all hosts at once.
 *
 * An open port is not enough: `sql` must return a row, `write` must commit one, and `mqtt` must accept the client.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";

const [kind, hosts, stop, everyMs] = [
  process.argv[2],
  process.argv[3].split(","),
  process.argv[4],
  Number(process.argv[5]),
];
const answerWithinMs = 1000;
const answeredAt = [];

const int32 = (value) => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};

/** A protocol 3.0 startup message, which a query follows at once. */
const startup = Buffer.from("user\0shop\0database\0shop\0\0");
const sqlHello = Buffer.concat([int32(8 + startup.length), int32(196_608), startup]);
function sqlRequest(query) {
  const text = Buffer.from(`${query}\0`);
  return Buffer.concat([sqlHello, Buffer.from("Q"), int32(4 + text.length), text]);
}
let seq = Date.now() * 1000;
const mqttHello = Buffer.concat([
  Buffer.from([0x10, 18, 0, 4]),
  Buffer.from("MQTT"),
  Buffer.from([4, 2, 0, 60, 0, 6]),
  Buffer.from("prober"),
]);

/** "D" is a row. "C" completes a command, and is sent after its commit. */
const hasMessage = (type) => (bytes) => {
  for (let at = 0; at + 5 <= bytes.length; at += 1 + bytes.readInt32BE(at + 1))
    if (bytes[at] === type.charCodeAt(0)) return true;
  return false;
};

const services = {
  sql: { port: 5432, first: () => sqlRequest("SELECT 1"), isGood: hasMessage("D") },
  write: {
    port: 5432,
    first: () => sqlRequest(`INSERT INTO ledger (seq) VALUES (${(seq += 1)})`),
    isGood: hasMessage("C"),
  },
  mqtt: { port: 1883, first: () => mqttHello, isGood: (bytes) => bytes[0] === 0x20 && bytes[3] === 0 },
};

const { port, first, isGood } = services[kind];

function ask(host) {
  const socket = connect({ host, port });
  let bytes = Buffer.alloc(0);
  const timer = setTimeout(() => socket.destroy(), answerWithinMs);
  socket.on("connect", () => socket.write(first()));
  socket.on("data", (chunk) => {
    bytes = Buffer.concat([bytes, chunk]);
    if (!isGood(bytes)) return;
    answeredAt.push(Date.now());
    if (answeredAt.length === 1) writeFileSync(`${stop}.running`, "");
    socket.destroy();
  });
  socket.on("close", () => clearTimeout(timer)).on("error", () => undefined);
}

const timer = setInterval(() => {
  if (!existsSync(stop)) return hosts.forEach(ask);
  clearInterval(timer);
  rmSync(stop);
  rmSync(`${stop}.running`, { force: true });
  setTimeout(() => {
    console.log(JSON.stringify(answeredAt));
    process.exit(0);
  }, answerWithinMs);
}, everyMs);
