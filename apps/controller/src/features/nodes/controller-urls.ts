/** Parses controller addresses of the form `https://host[:port]`. */
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";

export function readAddresses(texts: readonly string[]): string[] | Refusal {
  const urls: string[] = [];
  for (const text of texts) {
    const url = URL.canParse(text) ? new URL(text) : null;
    const isPlain = url && /^https?:$/.test(url.protocol) && url.username === "" && url.pathname === "/";
    if (!isPlain || url.search !== "" || url.hash !== "") return addressRefusal(text);
    if (!urls.includes(url.origin)) urls.push(url.origin);
  }
  return urls;
}

function addressRefusal(text: string): Refusal {
  return createRefusal("B-controller-address", [["fleet", "fleet"]], {
    message: `${text} is not a valid controller address`,
    reason: "Agents need an http:// or https:// URL with a host name or IP address, and optionally a port.",
    fix: "Use a URL without a path, such as https://bulkhead.example.org or http://192.0.2.10:7700.",
  });
}
