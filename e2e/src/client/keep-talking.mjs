/**
 * Keeps connections to an echo service busy, half of them over IPv6, until a file appears. Arguments: port, file. Creates
 * FILE.running once they are open, and prints the host of each connection and whether it survived.
 */
import { once } from "node:events";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

const [port, stopFile] = process.argv.slice(2);
const answerMs = 10_000;

async function ask(socket) {
  socket.write("x");
  const [name] = await once(socket, "data", { signal: AbortSignal.timeout(answerMs) });
  return String(name);
}

async function keepTalking({ socket, host }) {
  try {
    do {
      await pause(300);
      await ask(socket);
    } while (!existsSync(stopFile));
    return { host, survived: true };
  } catch {
    return { host, survived: false };
  } finally {
    socket.destroy();
  }
}

const open = await Promise.all(
  Array.from({ length: 40 }, async (_, index) => {
    const socket = connect(Number(port), index % 2 ? "fd77::100" : "10.77.0.100").on(
      "error",
      () => undefined,
    );
    return { socket, host: await ask(socket) };
  }),
);
writeFileSync(`${stopFile}.running`, "");
// The timer of an AbortSignal does not keep Node running once the server has closed every socket.
const keepAlive = setInterval(() => undefined, answerMs);
process.stdout.write(JSON.stringify(await Promise.all(open.map(keepTalking))));
clearInterval(keepAlive);
for (const file of [stopFile, `${stopFile}.running`]) rmSync(file, { force: true });
