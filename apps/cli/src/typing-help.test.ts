/** Completion and "did you mean", on the real command definitions. */
import { closestNames } from "@bulkhead/core/fleet";
import type { FleetObject } from "@bulkhead/core/names";
import type { Command } from "commander";
import { describe, expect, it } from "vitest";
import { complete } from "./completion/complete.ts";
import { buildProgram, globalOptions } from "./program.ts";
import { Session } from "./session.ts";
import { nameHint } from "./suggestions.ts";
import { namedObjects as fleet } from "./testing/named-fleet.ts";

const everyCommand = (command: Command): Command[] => [command, ...command.commands.flatMap(everyCommand)];

describe("completion", () => {
  const completions = async (
    line: string,
    loadFleet: (command: Command) => Promise<FleetObject[]> = async () => fleet,
  ) => {
    const loadServer = () => Promise.reject(new Error("not needed"));
    const lines = await complete(buildProgram(new Session()), `bulkhead ${line}`, { loadFleet, loadServer });
    return lines.map((each) => each.split("\t")[0]).join(" ");
  };

  it.each([
    ["wl", "wlbs"],
    ["--json wlbs dr", "drain drainstop"],
    ["help msc", "mscs"],
    ["wlbs drainstop web --t", "--timeout --token-file"],
    ["wlbs drainstop ", "web web:web-1 web:web-2"],
    ["wlbs drainstop --deadline 5m 'web:web-2", "web:web-2"],
    ["wlbs drainstop --deadline ", ""],
    ["wlbs drainstop web ", ""],
    ["wlbs drain web:web-1 ", "all all:80 dns-tcp dns-udp worker:jobs"],
    ["mscs restart ", "data:sql data:sql/ip data:sql/disk mail:imap mail:imap/ip"],
    ["move s", "sql"],
    ["move data/", "data/sql"],
    ["mscs restart i", "imap imap/ip"],
    ["wlbs drain web-1 h", "http"],
    ["show web/h", "web/http"],
    ["logs db", "db-1 db-2"],
    ["silence d", "data db-1 db-2"],
    ["nodes l", "logs list"],
    ["wo", ""],
    ["mscs move data:sql --to ", "db-1 db-2"],
    ["mscs move data:sql --to=db-2", "--to=db-2"],
    ["mscs pause m", "mail:mail-1"],
    ["mscs maintenance data ", "on off"],
    ["nodes revoke ", "web-1 web-2 db-1 db-2 mail-1"],
    ["nodes update web-1 d", "db-1 db-2"],
    ["nodes token w", ""],
    ["patch web d", "data db-1 db-2"],
    ["status d", "dns-tcp dns-udp data data/sql"],
    ["apply --only web m", "mail"],
    ["apply -f ", ":files"],
    ["completion ", "bash zsh fish"],
  ])("of %j", async (line, expected) => {
    expect(await completions(line)).toBe(expected);
  });

  it("asks the controller that the line selects, and offers no names without one", async () => {
    let url: string | undefined;
    const found = await completions("--url=https://a.example wlbs stop ", async (command) => {
      url = globalOptions(command).url;
      return [];
    });
    expect([url, found]).toEqual(["https://a.example", ""]);
  });
});

describe("did you mean", () => {
  it.each([
    ["staus", "status"],
    ["deploy", "deployments"],
    ["drainstop web:web-2", "bulkhead wlbs drainstop"],
    ["top", "status --watch"],
    ["wlbs top", "bulkhead status --watch"],
    ["drainstp web:web-2", "bulkhead wlbs drainstop"],
    ["wlbs status", "bulkhead status"],
    ["wlbs qeury", "query"],
    ["mscs ofline data:sql", "offline"],
    ["wlbs undrain web", "start (for a host) or enable (for a port rule)"],
    ["wlbs unsuspend web", "resume"],
    ["mscs unpause db-1", "resume"],
    ["mscs stop sql", "offline"],
    ["undrain web-1", "maintain NODE --done"],
    ["drain web-1", "maintain NODE"],
    ["nodes rm web-1", "revoke"],
    ["wlbs drain web all --no-wait", undefined],
    ["patch --update", "--update-timeout"],
    ["users blockk a", undefined],
    ["nodes revok web-1", "revoke"],
    ["incidents akc 12", "ack"],
    ["wlbs drainstop web --dedline=5m", "--deadline"],
    ["status -json", "--json"],
    ["mscs resume data:db-1 --failback imediate", "immediate"],
    ["wlbs swap web", undefined],
    ["explode", undefined],
  ])("for bulkhead %s", async (line, expected) => {
    const words = line.split(" ");
    const program = buildProgram(new Session(), words[0]);
    let output = "";
    for (const command of everyCommand(program))
      command.configureOutput({ writeErr: (text) => (output += text) });
    await expect(program.parseAsync(words, { from: "user" })).rejects.toThrow("error: ");
    expect(/^Did you mean (.*)\?$/m.exec(output)?.[1]).toBe(expected);
  });

  it.each([
    ["wlbs stop wbe:web-1", "web:web-1"],
    ["wlbs stop web:web2", "web:web-2"],
    ["mscs restart data:sql/dsik", "data:sql/disk"],
    ["mscs move data:sql --to db2", "db-2"],
    ["nodes revoke mial-1", "mail-1"],
    ["status web/htp", "web/http"],
    ["move slq", "sql"],
    ["wlbs stop WEB:2", undefined],
    ["wlbs drain web all", undefined],
    ["nodes token web-3", undefined],
  ])("for the names in bulkhead %s", async (line, expected) => {
    const hint = await hintFor(line);
    expect(hint).toBe(expected === undefined ? null : `Did you mean ${expected}?`);
  });

  it.each([
    ["wlbs query data", "data is a pair. To see it, run: bulkhead show data"],
    ["mscs show web-2", "web-2 is a cluster host in web. To see it, run: bulkhead show web-2"],
    ["silence sql", "sql is a group in data. To see it, run: bulkhead show data/sql"],
  ])("names the kind for bulkhead %s", async (line, expected) => {
    expect(await hintFor(line)).toBe(expected);
  });

  it("never offers a command or flag for its negation", async () => {
    const offered = everyCommand(buildProgram(new Session())).flatMap((command) => {
      const words = [command.name(), ...command.options.flatMap(({ long }) => long?.slice(2) ?? [])];
      return words.filter((word) =>
        ["un", "no-", "de"].some((prefix) => closestNames([word], prefix + word).length > 0),
      );
    });
    expect(offered).toEqual([]);
  });

  async function hintFor(line: string): Promise<string | null> {
    const api = () => ({ fleet: { names: { query: async () => fleet } } });
    const program = buildProgram(Object.assign(new Session(), { api }));
    const parsed = new Promise<Command>((resolve) => {
      for (const command of everyCommand(program)) command.action(() => resolve(command));
    });
    await program.parseAsync(line.split(" "), { from: "user" });
    return await nameHint(await parsed, async () => fleet);
  }
});

it.each([
  ["", "Daily work:\n  status", "Setup:"],
  ["wlbs", "Show a cluster:\n  query", "Keys and migration:"],
  ["mscs", "Show a pair:\n  show", "Recover:"],
])("groups the help of bulkhead %s by task", (name, first, last) => {
  const program = buildProgram(new Session());
  const help = (program.commands.find((one) => one.name() === name) ?? program).helpInformation();
  expect(help).toMatch(new RegExp(`\\n\\n${first}.*\\n\\n${last}`, "s"));
  expect(help).not.toContain("\nCommands:");
});
