/** Queries that the hosts answer directly: parameters, counters, port rules and packet filtering. */
import { wlbsCommand, wlbsQueryVerbs } from "@bulkhead/core/fields";
import { type Command, Option } from "commander";
import { print } from "../../output.ts";
import type { Session } from "../../session.ts";
import { parseHostSelector } from "./arguments.ts";
import { printResponses, setExitCode } from "./outcomes.ts";

const protocols = ["tcp", "udp", "icmp", "gre", "esp", "ah"] as const;

/** `query` is defined in `status.ts`, because the controller can also answer it. */
export function addQueryCommands(wlbs: Command, session: Session): void {
  for (const verb of wlbsQueryVerbs.filter((one) => one !== "query")) {
    const { about, help } = wlbsCommand(verb);
    const command = wlbs
      .command(verb)
      .description(help)
      .argument("<cluster[:host]>", "a whole cluster or one of its hosts");
    if (about === "rule")
      command.argument("<target>", "a port rule's name, all, all:PORT, VIP:PORT or [IPV6]:PORT");
    command.action(async (name: string, argument: unknown) => {
      const selector = parseHostSelector(name);
      const target = about === "rule" ? String(argument) : null;
      printResponses(session, await session.api().wlbs.ask.query({ ...selector, verb, target }));
    });
  }
  wlbs
    .command("ip2mac")
    .description(wlbsCommand("ip2mac").help)
    .argument("<address>")
    .action(async (address: string) => {
      print(session.json(), await session.api().wlbs.ip2mac.query({ address }), ({ text }) => text);
    });
  addFilter(wlbs, session);
}

function addFilter(wlbs: Command, session: Session): void {
  wlbs
    .command("filter")
    .description(wlbsCommand("filter").help)
    .argument("<cluster>")
    .requiredOption("--from <address:port>", "client address and port")
    .requiredOption("--to <vip:port>", "virtual IP and port")
    .addOption(new Option("--protocol <name>").choices(protocols).default("tcp"))
    .action(async (cluster: string, packet: Packet) => {
      const answer = await session.api().wlbs.filter.query({ cluster, ...packet });
      const rows = answer.hosts.map(({ verdict, ...host }) => ({ ...host, data: verdict }));
      print(session.json(), rows, (list) => filterText(answer.text, list));
      setExitCode(answer.hosts);
    });
}

interface Packet {
  from: string;
  to: string;
  protocol: (typeof protocols)[number];
}

interface Row {
  node: string;
  message: string;
  data: { accepts: boolean } | null;
}

function filterText(summary: string, rows: readonly Row[]): string {
  const mark = (data: Row["data"]) => (data === null ? "?" : data.accepts ? "accepts" : "drops");
  const width = Math.max(...rows.map(({ node }) => node.length));
  const lines = rows.map(
    ({ node, message, data }) => `  ${node.padEnd(width)}  ${mark(data).padEnd(7)}  ${message}`,
  );
  return [summary, ...lines].join("\n");
}
