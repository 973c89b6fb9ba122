/**
 * Usage: MS. Scans the ports of the lab's virtual IP, and sends SYNs to its services from the ports 20000 to 29999. The caller drops
 * the replies to those ports, so that no handshake completes.
 */
import { connect } from "node:net";

let sent = 0;

function knock(options) {
  const socket = connect({ host: "10.77.0.100", ...options });
  socket.on("error", () => undefined);
  setTimeout(() => socket.destroy(), 50);
}

const timer = setInterval(() => {
  for (const port of [80, 8081]) knock({ port, localPort: 20_000 + (sent++ % 10_000) });
  knock({ port: 1 + ((sent / 2) % 10_000) });
}, 5);
setTimeout(() => {
  clearInterval(timer);
  console.log(JSON.stringify({ sent }));
}, Number(process.argv[2]));
