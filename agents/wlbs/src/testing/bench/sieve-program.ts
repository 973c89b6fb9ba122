/** Program of the bench: keeps the sieve at tc on, as an agent does, and nothing else. Argument: the affinity. */
import { setTimeout as pause } from "node:timers/promises";
import type { Affinity } from "@bulkhead/core/wlbs";
import { openCardLoop } from "@bulkhead/net";
import { TcSieve } from "@bulkhead/nft";
import { filterPlane } from "./ruleset.ts";

const plane = filterPlane(process.argv[2] as Affinity);
const sieve = new TcSieve(openCardLoop, (message, problem) => {
  process.stderr.write(`${message}: ${problem}\n`);
  process.exit(1);
});
await sieve.switchOff(plane.interface);
sieve.switchOn(plane, plane.dedicatedIp);
process.stdout.write('{"event":"ready"}\n');
for (;;) {
  await pause(1_000);
  await sieve.renew();
}
