/**
 * Serves the witness's terms over TLS, one request per connection. It is a program of its own, so that a failover needs no
 * agent. Usage: `term-program KEYS TERMS PAIR...`, where KEYS has the witness's certificate, its key and the CA certificate.
 */
import { readFileSync } from "node:fs";
import { errorText, termPort } from "@bulkhead/core/fleet";
import { parseTermRequest } from "@bulkhead/core/mscs/replication";
import { serveTlsLines } from "@bulkhead/net/tls-line-server";
import { systemClock } from "@bulkhead/runtime";
import { openTermStore } from "./term-store.ts";

const [keysFile = "", termsFile = "", ...pairs] = process.argv.slice(2);
const answer = openTermStore(termsFile, systemClock);

function respond(pair: string, line: string): string | null {
  const request = parseTermRequest(line);
  if (request === null) return null;
  try {
    const text = answer(pair, request);
    if (request.verb === "claim")
      console.log(`${request.node} of ${pair} claims ${request.resource}: ${text}`);
    return text;
  } catch (error) {
    console.error(`Cannot store the terms in ${termsFile}: ${errorText(error)}`);
    return null;
  }
}

// A node's certificate has its pair's name, as Corosync requires.
await serveTlsLines({ port: termPort, keys: readFileSync(keysFile), clients: pairs, respond });
console.log(`Listening on port ${termPort} for ${pairs.join(", ")}`);
