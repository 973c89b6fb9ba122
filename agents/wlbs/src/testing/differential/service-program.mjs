/** A machine's service. Port 80 replies with the machine's name, even while port 8080 reports that its check "app" fails. */
import { createSocket } from "node:dgram";
import { existsSync } from "node:fs";
import http from "node:http";
import net from "node:net";

const [name = ""] = process.argv.slice(2);
net.createServer((socket) => socket.on("error", () => undefined).end(name)).listen(80);
const udp = createSocket("udp4", (_, { port, address }) => udp.send(name, port, address)).bind(80);
http
  .createServer(({ url }, response) => {
    const isFailing = existsSync("/run/app.fails");
    response.writeHead(isFailing && url === "/health" ? 503 : 200).end(isFailing ? "error" : "ok");
  })
  .listen(8080, () => process.stdout.write("ready\n"));
