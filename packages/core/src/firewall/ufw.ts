/** Parses the output of `ufw status verbose`. */
import type { Firewall } from "./firewall.ts";
import { portsText, type RequiredPorts } from "./ports.ts";

interface Rule {
  to: string;
  isAllowing: boolean;
  from: string;
}

/** Returns null if ufw is installed but inactive. */
export function readUfw(text: string): Firewall | null {
  if (!/^Status: active$/m.test(text)) return null;
  const allowsByDefault = /^Default: allow \(incoming\)/m.test(text);
  const rules = text.split("\n").flatMap(readRule);
  return {
    name: "ufw",
    isOpen: (opening) => portsOf(opening).every((port) => isAllowed(rules, port) ?? allowsByDefault),
    changesFor: (closed) => ({
      // These commands also store the rules.
      boot: [],
      now: closed.map((opening) =>
        opening.protocol === "igmp"
          ? "ufw allow proto igmp from any"
          : `ufw allow ${portsText(opening, ":")}/${opening.protocol}`,
      ),
    }),
  };
}

/** Parses a line such as "2504:2505/udp    ALLOW IN    Anywhere". */
function readRule(line: string): Rule[] {
  const [, to, action, from] =
    /^(\S.*?)\s+(ALLOW|LIMIT|DENY|REJECT)(?: IN)?\s{2,}(\S.*?)(?:\s+#.*)?$/.exec(line) ?? [];
  if (to === undefined || from === undefined) return [];
  return [{ to, isAllowing: action === "ALLOW" || action === "LIMIT", from: from.trim() }];
}

interface Port {
  protocol: RequiredPorts["protocol"];
  port: number;
}

function portsOf({ protocol, first, last }: RequiredPorts): Port[] {
  return Array.from({ length: last - first + 1 }, (_, index) => ({ protocol, port: first + index }));
}

/** The first rule that matches the port decides. Returns null if none matches. */
function isAllowed(rules: readonly Rule[], port: Port): boolean | null {
  const rule = rules.find(
    ({ to, isAllowing, from }) =>
      matchesPort(to, port) && (isAllowing || (isUnrestricted(to) && from === "Anywhere")),
  );
  return rule?.isAllowing ?? null;
}

/** Whether the rule applies to all addresses and interfaces. */
const isUnrestricted = (to: string): boolean => !/ on |\d\.\d|::| \(v6\)/.test(to);

/** Examples of `to`: "2504:2505/udp", "80,443/tcp (Nginx Full)", "5403", "192.0.2.1 5403/tcp on eth0", "Anywhere/igmp", "Anywhere". */
function matchesPort(to: string, { protocol, port }: Port): boolean {
  const parts = to.replace(/ on \S+/, "").split(" ");
  const target = parts.find((part) => /^[\d:,]+(?:\/(?:udp|tcp))?$/.test(part));
  if (target === undefined) return /^Anywhere$/.test(parts[0] ?? "") || parts[0] === `Anywhere/${protocol}`;
  const [ports = "", only] = target.split("/");
  if (protocol === "igmp" || (only !== undefined && only !== protocol)) return false;
  return ports.split(",").some((range) => {
    const [first = 0, last = first] = range.split(":").map(Number);
    return first <= port && port <= last;
  });
}
