/** Every command that takes a name accepts every spelling of it. */
import type { ObjectKind } from "@bulkhead/core/names";
import type { Command, Option } from "commander";
import { describe, expect, it } from "vitest";
import { resolveArguments } from "./fleet-names.ts";
import { commandPath, nameInputOf, placeholderOf } from "./name-arguments.ts";
import { buildProgram } from "./program.ts";
import { Session } from "./session.ts";
import { namedObjects } from "./testing/named-fleet.ts";

const everyCommand = (command: Command): Command[] => [command, ...command.commands.flatMap(everyCommand)];

/** The command that the words select, as its action would get it. */
async function resolved(words: string[]): Promise<Command> {
  const api = () => ({ fleet: { names: { query: async () => namedObjects } } });
  const program = buildProgram(Object.assign(new Session(), { api }), words[0]);
  let ran: Command = program;
  for (const command of everyCommand(program))
    command.action(() => {
      ran = command;
    });
  program.hook("preAction", (_, action) => resolveArguments(action, async () => namedObjects));
  await program.parseAsync(words, { from: "user" });
  return ran;
}

const spellings: Record<Exclude<ObjectKind, "node">, string[]> = {
  cluster: ["web", "WEB", "10.0.0.100"],
  pair: ["data", "Data"],
  host: ["web-2", "WEB-2", "web:web-2", "web/web-2", "web:2", "node/web-2", "10.0.0.12"],
  pairNode: ["db-2", "data:db-2", "data/db-2", "DATA/DB-2", "node/db-2", "10.0.1.12"],
  rule: ["web/http", "web:http", "http", "Web/HTTP", "10.0.0.100:80", "all:80", "80", "web port 80"],
  worker: ["web/jobs", "web:jobs", "jobs", "Web/JOBS"],
  group: ["data/sql", "data:sql", "sql", "SQL", "10.0.1.100", "sql on data"],
  resource: ["data/sql/disk", "data:sql/disk", "data:sql:disk", "sql/disk", "disk"],
};

/** What 0.3 accepted for each placeholder, and what the commands still send. */
const released: Record<string, Partial<Record<ObjectKind, string>>> = {
  "cluster[:host]": { host: "web:web-2" },
  target: { rule: "all:80", worker: "worker:jobs" },
  group: { group: "sql" },
  "group/resource": { resource: "sql/disk" },
  pair: { worker: "web:jobs", group: "data:sql", resource: "data:sql/disk", pairNode: "data:db-2" },
};
const full = {
  cluster: "web",
  pair: "data",
  host: "web-2",
  pairNode: "db-2",
  rule: "web/http",
  worker: "web/jobs",
  group: "data/sql",
  resource: "data/sql/disk",
};

const inputs = everyCommand(buildProgram(new Session())).flatMap((command) =>
  [...command.registeredArguments, ...command.options].map((input) => {
    const path = commandPath(command).join(" ");
    const label = [path, ...("flags" in input ? [input.long] : []), placeholderOf(input)].join(" ");
    return { command, input, path, label, takes: nameInputOf(command, input) };
  }),
);

it("knows every argument that looks like a name", () => {
  const unresolved = inputs.filter(
    ({ input, takes }) =>
      !takes && /\b(names?|nodes?|cluster|pair|service|group|host)\b/.test(placeholderOf(input)),
  );
  // These name something new, or something outside the fleet.
  const others =
    /^(secrets|alerts|users|import|nodes token|lab kill-process|patch --script|wlbs filter --protocol|audit \S+ --person|init --database|database (create|recover --as|backup --(key-secret|s3-\S+)|follow --(host|user))) /;
  expect(unresolved.map(({ label }) => label).filter((label) => !others.test(label))).toEqual([]);
});

// The lab and the audit log have their own tests below.
describe.each(inputs.filter(({ takes, path }) => takes && !/^(lab|audit) /.test(path)))(
  "$label",
  ({ command, input, path, takes }) => {
    const placeholder = placeholderOf(input);
    const sample = (other: typeof input, ownKind: ObjectKind): string => {
      // Only a worker can move to a host.
      const [kind] =
        path === "move" && ownKind === "host"
          ? ["worker" as const]
          : (nameInputOf(command, other)?.kinds ?? []);
      if (other.name() === "pid") return "1";
      return other.argChoices?.[0] ?? (kind && kind !== "node" ? full[kind] : "1m");
    };
    const wordsWith = (text: string, kind: ObjectKind): string[] => [
      ...path.split(" "),
      ...command.registeredArguments.flatMap((one) =>
        one === input ? [text] : one.required ? [sample(one, kind)] : [],
      ),
      ...command.options.flatMap((one: Option) =>
        one === input || one.mandatory
          ? [`${one.long}=${one === input ? text : placeholderOf(one) === "version" ? "17" : "1m"}`]
          : [],
      ),
    ];
    const kinds = Object.keys(spellings).filter(
      (kind): kind is keyof typeof spellings => takes?.kinds.includes(kind as ObjectKind) === true,
    );

    it.each(kinds)("takes a %s in every spelling", async (kind) => {
      const form =
        placeholder.startsWith("pair") || (path === "move" && placeholder === "service")
          ? "pair"
          : placeholder;
      const expected = released[form]?.[kind] ?? full[kind];
      for (const text of spellings[kind]) {
        const ran = await resolved(wordsWith(text, kind));
        const value =
          "flags" in input
            ? ran.getOptionValue(input.attributeName())
            : ran.processedArgs[command.registeredArguments.indexOf(input)];
        // The controller ignores case, and selects a rule by any of its ports.
        const isTarget = placeholder === "target" && text === "10.0.0.100:80";
        expect(String(value).toLowerCase(), text).toBe(isTarget ? text : expected);
      }
    });
  },
);

it.each([
  ["audit list --object data:sql", "sql"],
  ["audit list --object web/web-1", "web-1"],
  ["audit list --object 10.0.0.11", "10.0.0.11"],
  ["audit list --object disk", "disk"],
  ["lab kill data:db-1", "db-1"],
  ["mscs move sql --to mail/mail-1", "mail/mail-1"],
  ["mscs move nope", "nope"],
  ["wlbs drain web all", "all"],
  ["doctor 10.0.0.100:53", "10.0.0.100:53"],
  ["patch list", "list"],
  ["maintain 10.0.1.100", "10.0.1.100"],
])("bulkhead %s passes on %s", async (line, expected) => {
  const ran = await resolved(line.split(" "));
  expect(String(ran.opts()["object"] ?? ran.opts()["to"] ?? ran.processedArgs.at(-1))).toBe(expected);
});

it.each([
  ["mscs restart ip", "ip is ambiguous. Use one of: data/sql/ip (resource), mail/imap/ip (resource)."],
  ["wlbs disable web dns-udp", "dns-udp shares its port with another rule"],
  ["move http", "web/http cannot be moved"],
  ["move web", "run: bulkhead maintain NODE"],
  ["move db-1", "run: bulkhead maintain db-1"],
  ["move data", "Specify a group: data/sql."],
  ["move disk", "Specify a group: data/sql."],
])("refuses bulkhead %s", async (line, message) => {
  await expect(resolved(line.split(" "))).rejects.toMatchObject({
    exitCode: 2,
    message: expect.stringContaining(message),
  });
});

describe.each(["list", "ls"])("the word %s", (word) => {
  it.each([
    "nodes",
    "users",
    "credentials",
    "controllers",
    "alerts",
    "deployments",
    "history",
    "jobs",
    "incidents",
    "problems",
    "silence",
    "status",
    "availability",
    "audit targets",
    "mscs foreign",
    "mscs groups",
    "mscs validations",
  ])("changes nothing after %s", async (line) => {
    const ran = await resolved([...line.split(" "), word, "--json"]);
    expect([commandPath(ran).join(" "), ran.processedArgs.filter(Boolean), ran.opts()["json"]]).toEqual([
      line,
      [],
      true,
    ]);
  });

  it.each([
    ["secrets", "list"],
    ["audit", "list"],
    ["wlbs", "query"],
    ["mscs", "groups"],
  ])("after %s runs %s", async (parent, name) => {
    expect((await resolved([parent, word])).name()).toBe(name);
  });
});
