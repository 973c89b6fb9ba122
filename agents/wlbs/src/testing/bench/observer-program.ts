/** Benchmark helper: checks a virtual IP from outside, as a pair and its witness do. Arguments: address, ports. */
import { checkPorts } from "@bulkhead/core/wlbs";
import { checkQuietly } from "@bulkhead/net/client-checks";

const [address = "", ...ports] = process.argv.slice(2);
let checkCount = 0;

setInterval(() => {
  for (const port of [...ports, ...ports, ...ports]) {
    const localPort = checkPorts.first + (checkCount++ % checkPorts.count);
    void checkQuietly({ address, port: Number(port), localPort, timeoutMs: 1_000 });
  }
}, 4_000);
