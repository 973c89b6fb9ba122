/** Parses the output of `firewall-cmd`. */
import type { Firewall } from "./firewall.ts";
import { portsText, type RequiredPorts } from "./ports.ts";

interface Zone {
  name: string;
  fields: ReadonlyMap<string, string[]>;
  richRules: string[];
}

export interface FirewalldOutput {
  /** The output of `--list-all-zones`. */
  zones: string;
  /** The output of `--get-default-zone`. An interface that no zone lists is in this zone. */
  defaultZone: string;
  /** The interface that faces the other machines. */
  interface: string;
  /** The output of `--info-service=NAME`, for each name from `servicesIn`. */
  services: readonly string[];
}

export function readFirewalld({ zones, services, ...place }: FirewalldOutput): Firewall {
  const all = readZones(zones);
  const used = zoneOf(all, place);
  const isAccepting = used?.fields.get("target")?.[0] === "ACCEPT";
  const rules = [...all.filter(isActive), ...(used ? [used] : [])];
  const open = [...rules, ...services.flatMap(readZones)];
  const zone = used?.name ?? place.defaultZone.trim();
  return {
    name: `firewalld (zone ${zone})`,
    isOpen: (opening) => isAccepting || open.some((part) => zoneAllows(part, opening)),
    changesFor(closed) {
      // firewall-cmd refuses ports and protocols in one command.
      const kinds = Map.groupBy(closed, ({ protocol }) => protocol === "igmp");
      const options = [...kinds.values()].map((kind) => `--zone=${zone} ${kind.map(addOption).join(" ")}`);
      // A reload would drop the rules that exist only at run time, such as Podman's.
      return {
        now: options.map((each) => `firewall-cmd ${each}`),
        boot: options.map((each) => ({ command: `firewall-cmd --permanent ${each}` })),
      };
    },
  };
}

/** The names of the services that are enabled in the relevant zones. */
export function servicesIn({ zones, ...place }: Omit<FirewalldOutput, "services">): string[] {
  const all = readZones(zones);
  const used = [...all.filter(isActive), zoneOf(all, place)];
  return [...new Set(used.flatMap((zone) => zone?.fields.get("services") ?? []))];
}

/** Parses blocks that have a header line and indented fields. Services are printed in the same format. */
function readZones(text: string): Zone[] {
  return text
    .split(/\n(?=\S)/)
    .filter((block) => block.trim() !== "")
    .map((block) => {
      const [head = "", ...lines] = block.split("\n");
      const fields = lines.flatMap((line) => {
        const [, name, values = ""] = /^ {2}([\w-]+): ?(.*)$/.exec(line) ?? [];
        return name === undefined ? [] : [[name, values.split(" ").filter(Boolean)] as const];
      });
      const richRules = lines.filter((line) => /^\s+rule /.test(line));
      return { name: head.split(" ")[0] ?? "", fields: new Map(fields), richRules };
    });
}

function zoneOf(
  zones: readonly Zone[],
  place: Pick<FirewalldOutput, "defaultZone" | "interface">,
): Zone | undefined {
  const named = zones.find(({ fields }) => fields.get("interfaces")?.includes(place.interface));
  return named ?? zones.find(({ name }) => name === place.defaultZone.trim());
}

function isActive({ fields }: Zone): boolean {
  return ["interfaces", "sources"].some((field) => (fields.get(field)?.length ?? 0) > 0);
}

function zoneAllows({ fields, richRules }: Zone, opening: RequiredPorts): boolean {
  const { protocol } = opening;
  if (fields.get("protocols")?.includes(protocol)) return true;
  if (richRules.some((rule) => richRuleAllows(rule, opening))) return true;
  return protocol !== "igmp" && covers(fields.get("ports") ?? [], opening);
}

/** Evaluates a rich rule, such as `rule source address="192.0.2.0/24" port port="2504-2505" protocol="udp" accept`. */
function richRuleAllows(rule: string, opening: RequiredPorts): boolean {
  if (!/\baccept\b/.test(rule)) return false;
  if (rule.includes(`protocol value="${opening.protocol}"`)) return true;
  const [, ports, protocol] = /\bport port="([\d-]+)" protocol="(\w+)"/.exec(rule) ?? [];
  if (ports !== undefined) return covers([`${ports}/${protocol}`], opening);
  return !/\b(?:service|protocol|icmp-\w+|forward-port|masquerade)\b/.test(rule);
}

/** Whether entries such as "2504-2505/udp" and "5403/tcp" cover every port of the range. */
function covers(ports: readonly string[], { protocol, first, last }: RequiredPorts): boolean {
  const ranges = ports
    .filter((text) => text.endsWith(`/${protocol}`))
    .map((text) => text.split("/", 1)[0]?.split("-").map(Number) ?? []);
  const isCovered = (port: number): boolean =>
    ranges.some(([from = 0, to = from]) => from <= port && port <= to);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index).every(isCovered);
}

function addOption(opening: RequiredPorts): string {
  if (opening.protocol === "igmp") return "--add-protocol=igmp";
  return `--add-port=${portsText(opening, "-")}/${opening.protocol}`;
}
