/** Admins paste the commands that Bulkhead prints. A unit such as `srv-a\x2db.mount`, or a path with a space, must survive that. */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

const programs = String.raw`bulkhead-agent|bulkhead|systemctl|journalctl|chown|chmod|usermod|useradd|groupmod|mkfs|blkid|lsblk|semanage|restorecon|setsebool|ethtool|sysctl|apt-mark|pg_[a-z]+|pgbackrest|pcs|nmcli|ip(?= (?:addr|link|route))|sudo|mkdir|rm|mv|cp|ln|touch|wipefs|umount|openssl|modprobe|psql|drbdadm|exportfs`;
const value = String.raw`\$\{((?:[^{}]|\{[^{}]*\})*)\}`;
const command = new RegExp(
  String.raw`(?<![\w/.@-])(?:${programs})(?: (?:${value}|[\w=:/@%+*'-]|[.,](?=[\w$])|(?<= )&&)+)+`,
  "g",
);
/** The sentence continues here. */
const prose =
  / (?:on|and|or|then|to|for|in|at|if|is|was|has|the|of|with|that|failed|there|first|right)(?= |:|$).*/;

/** The values in a source text's commands that are not quoted. A choice between two constants needs no quotes. */
function unquotedValues(source: string): string[] {
  return [...source.matchAll(command)]
    .flatMap(([line]) => [...line.replace(prose, "").matchAll(new RegExp(value, "g"))])
    .map(([, expression = ""]) => expression)
    .filter((expression) => !/shell(Word|Line)|\? "[^"]*" : "[^"]*"$/.test(expression));
}

/** These texts only look like commands, or are files that must stay as they are. */
const exempt = [
  "agents/mscs/src/setup/drop-ins.ts",
  "agents/node/src/update/boot-rollback.ts",
  "agents/postgresql/src/copies/recover-sql.ts",
  "apps/controller/src/base/secret-files.ts",
  "packages/nft/src/ruleset/render.ts",
  "packages/protocol/src/challenge.ts",
  "packages/runtime/src/hook-launcher.ts",
];

it("every value in a printed command is quoted for the shell", () => {
  const found = sourceFiles()
    .filter(({ name }) => /^(agents|apps\/(?!lab)|packages\/(?!tidy|testkit))/.test(name))
    .filter(({ name }) => !isTest(name) && !exempt.includes(name))
    .flatMap(({ name, text }) => unquotedValues(text).map((expression) => `${name}: ${expression}`));
  expect(found, "Use shellWord, or shellLine for several words.").toEqual([]);
});

it.each([
  ["On #{node}, run: systemctl enable #{unit}", ["unit"]],
  ["Run systemctl enable #{shellWord(unit)} on #{node}.", []],
  ["chown -R #{user}: #{path} && bulkhead mscs clear #{pair}:#{group}", ["user", "path", "pair", "group"]],
])("finds the unquoted values in %s", (text, expected) =>
  expect(unquotedValues(text.replaceAll("#", "$"))).toEqual(expected),
);
