/** In the resource agent of replicated PostgreSQL, each variable is local or has one owning file, and so has each state file. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { includeLine, joinScript } from "./join-script.ts";

const directory = join(import.meta.dirname, "../ocf");
const agent = "replicated-postgresql";
const read = (name: string) => readFileSync(join(directory, name), "utf8");
const found = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, match = ""]) => match);
const words = (text: string, pattern: RegExp) =>
  found(text, pattern).flatMap((list) => list.trim().split(/\s+/));
const withIncluded = (name: string): string[] => [
  name,
  ...found(read(name), includeLine).flatMap(withIncluded),
];

/** Keeps the commands, and of quoted text and here-documents only the expansions. */
function codeOf(script: string) {
  const text = script
    .replace(/<<'END'\n[\s\S]*?\nEND$/gm, "")
    .replace(/<< ?(END|EOF)\n([\s\S]*?)\n\1$/gm, (_, __, body) => ` "${body.replaceAll('"', "")}"`);
  const closers: Record<string, string> = { '"': '"', "$(": ")", "${": "}", "(": ")" };
  const open: string[] = [];
  let code = "";
  for (let at = 0; at < text.length; at++) {
    const isQuoted = open.at(-1) === '"';
    const rest = text.slice(at, at + 2000);
    const skipped = (isQuoted ? /^\\[\s\S]/ : /^\\[\s\S]|^'[^']*'/).exec(rest)?.[0];
    const comment = !isQuoted && /\s/.test(text[at - 1] ?? " ") ? /^#.*/.exec(rest)?.[0] : undefined;
    const opener = (isQuoted ? /^\$[({]/ : /^\$[({]|^["(]/).exec(rest)?.[0];
    const token = skipped ?? comment ?? opener ?? /^\$\w+/.exec(rest)?.[0] ?? text[at]!;
    at += token.length - 1;
    if (skipped ?? comment) continue;
    if (opener) open.push(opener);
    else if (token === closers[open.at(-1) ?? ""]) open.pop();
    if (!isQuoted || token.length > 1 || token === '"') code += token;
  }
  return code;
}

const name = "[a-z][a-z_0-9]*";
/** The operands of dd look like assignments. */
const assigned = (code: string) => [
  ...found(code.replace(/\bdd .*?status=none/g, ""), new RegExp(`(?:^|[\\s;(])(${name})=`, "g")),
  ...found(code, new RegExp(`(?:\\brecall |\\bfor (?=\\w+(?: in |;))|\\$\\{(?=\\w+:=))(${name})`, "g")),
  ...words(code, /\bread -r(?: -d +| -t 1)?([a-z_0-9 ]*)/g).filter((word) => /^[a-z]/.test(word)),
];
const used = (code: string) => [
  ...found(code, new RegExp(`\\$\\{?(${name})\\b`, "g")),
  ...found(code, /\$\(\((.*?)\)\)/g).flatMap((sum) =>
    found(sum.replace(/\$\(.*|\$\{.*?\}/g, ""), /\b([a-z]\w*)/g),
  ),
];

const functionPattern = /^(\w+)\(\) \{(.*\}$|\n[\s\S]*?^\}$)/gm;
const files = [...new Set(withIncluded(agent))].map((file) => {
  const code = codeOf(read(file)).replace(/\bawk -v \w+=/g, "");
  const functions = [...code.matchAll(functionPattern)].map(([, title, body = ""]) => ({
    place: `${file}: ${title}`,
    body,
    locals: words(body.replace(/=\S*/g, ""), /^\s*local (.*)/gm),
  }));
  return { file, functions, globals: new Set(assigned(code.replace(functionPattern, ""))) };
});
const globals = files.flatMap((file) => [...file.globals]);
const repeated = (list: string[]) => list.filter((item, index) => list.indexOf(item) !== index);

it("reads every function", () => {
  const defined = files.flatMap(({ file }) =>
    found(read(file), /^(\w+)\(\) \{/gm).map((one) => `${file}: ${one}`),
  );
  expect(files.flatMap(({ functions }) => functions.map(({ place }) => place))).toEqual(defined);
  expect(repeated(defined.map((place) => place.split(" ")[1]!))).toEqual([]);
});

it("lets a function change only its local variables and those of its file", () => {
  expect(repeated(globals)).toEqual([]);
  const wrong = files.flatMap(({ functions, globals: own }) =>
    functions.flatMap(({ place, body, locals }) => [
      ...assigned(body)
        .filter((variable) => !locals.includes(variable) && !own.has(variable))
        .map((variable) => `${place} changes ${variable}`),
      ...locals
        .filter((variable) => globals.includes(variable))
        .map((variable) => `${place} hides ${variable}`),
    ]),
  );
  expect([...new Set(wrong)]).toEqual([]);
});

it("lets no function read the local variables of its caller", () => {
  const wrong = files.flatMap(({ functions }) =>
    functions.flatMap(({ place, body, locals }) =>
      used(body)
        .filter((variable) => !locals.includes(variable) && !globals.includes(variable))
        .map((variable) => `${place} reads ${variable}`),
    ),
  );
  expect([...new Set(wrong)]).toEqual([]);
});

it("writes each state file only in the file that lists it", () => {
  const state = "[a-z][a-z.-]*[a-z]";
  const lists = files.map(({ file }) => {
    const text = read(file);
    const code = text.replace(/^\s*#.*/gm, "");
    const written = [
      ...found(code, new RegExp(`(?:>|\\bmv \\S+ |\\brm -f )"\\$state"?/(${state})`, "g")),
      ...found(code, new RegExp(`\\bremember(?:_flag)? "?(${state})`, "g")),
      ...words(code, /\bforget ([a-z -]+)/g),
      ...found(code, /\b(?:has_lasted|is_due|lasts) ([a-z-]+)/g).map((timer) => `since-${timer}`),
      ...found(code, /\blasts ([a-z-]+)/g).map((timer) => `value-${timer}`),
    ];
    const listed = words(text, /^# State files: (.*)/gm);
    // These are the helpers' own patterns.
    const own = file.endsWith("/memory.sh") ? [] : [...new Set(written)];
    expect(listed.toSorted(), file).toEqual(own.toSorted());
    return listed;
  });
  expect(repeated(lists.flat())).toEqual([]);
});

it("looks at the result of every write to a state file", () => {
  // Pipes and locks have no content.
  const write = /(?<![<89])>"\$state\/[^"]*"(?![^&|]*(?:&&|\|\|))/;
  const lines = files.flatMap(({ file }) => read(file).split("\n"));
  expect(lines.filter((line) => write.test(line))).toEqual([]);
});

const hasShellCheck = spawnSync("shellcheck", ["--version"]).status === 0;

it.skipIf(!hasShellCheck)(
  "has no variable that is never set or never used, once its files are joined",
  () => {
    // ShellCheck 0.9 follows every call, which takes it twice as long. These two checks don't need that.
    const input = joinScript(directory, agent).replace(/^(\w+)\(\) \{/gm, "uncalled_$1() {");
    const options = ["--norc", "--shell=sh", "--include=SC2034,SC2154", "--format=gcc", "-"];
    const { stdout, status } = spawnSync("shellcheck", options, {
      input,
      encoding: "utf8",
    });
    expect({ stdout, status }).toEqual({ stdout: "", status: 0 });
  },
);
