/** Confines processes, sockets, the clock and Prisma to specific folders. Core may use none of them. */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

interface Place {
  what: string;
  pattern: RegExp;
  /** The folders or files in which it is allowed. */
  home: readonly string[];
  fix: string;
}

const places: readonly Place[] = [
  {
    what: "a process is spawned",
    pattern: /from "node:child_process"/,
    home: [
      "packages/nft/",
      "packages/pacemaker/src/live/subscribe.ts",
      "packages/db/src/postgres/",
      "packages/testkit/src/release-source.ts",
      "packages/tidy/",
      "apps/lab/",
      "apps/controller/src/",
      "agents/node/src/",
      "packages/runtime/src/",
      "e2e/",
      "scripts/",
    ],
    fix: "use a runner of packages/runtime, or give the program a home and list it here",
  },
  {
    what: "a socket is opened",
    pattern: /from "(node:(net|dgram|tls|http|https|http2)|ws)"/,
    home: [
      "packages/net/",
      "packages/runtime/src/local-socket.ts",
      "packages/runtime/src/output-pipe.ts",
      "apps/lab/",
      "apps/controller/src/",
      "apps/cli/src/commands/lab.ts",
      "apps/cli/src/trust.ts",
      "apps/cli/src/request.ts",
      "packages/testkit/src/identity/",
      "packages/db/src/connection/",
      "packages/db/src/postgres/",
      "agents/node/src/",
      "e2e/",
      "scripts/",
    ],
    fix: "use packages/net",
  },
  {
    what: "Prisma is used",
    pattern: /from "(@prisma\/|[^"]*generated\/)/,
    home: ["packages/db/"],
    fix: "add a method to a store in packages/db",
  },
  {
    what: "SQL is spoken",
    pattern: /from "pg(-copy-streams)?"/,
    home: [
      "packages/db/",
      "packages/net/src/postgresql-check.ts",
      "packages/net/src/pgbouncer-console.ts",
      "apps/lab/",
      "e2e/",
    ],
    fix: "add a method to a store in packages/db",
  },
  {
    what: "core's schemas are read with",
    pattern: /from "@bulkhead\/core\/schema"/,
    home: ["packages/protocol/"],
    fix: "import the type from core, or add a reader to packages/protocol",
  },
];

const files = sourceFiles().filter(({ name }) => !isTest(name));

it.each(places)("$what only in its place", ({ pattern, home, fix }) => {
  const wrong = files
    .filter(({ name, text }) => pattern.test(text) && !home.some((folder) => name.startsWith(folder)))
    .map(({ name }) => `${name}: ${fix}`);
  expect(wrong).toEqual([]);
});

const impure =
  /\b(Date\.now|new Date\(\)|Math\.random|process\.|setTimeout|setInterval|queueMicrotask|fetch\(|crypto\.|performance\.now)|from "node:/;

it("core is pure: no clock, no chance, no process, no timers, no node:*", () => {
  const wrong = files
    .filter(({ name, text }) => name.startsWith("packages/core/") && impure.test(withoutComments(text)))
    .map(
      ({ name, text }) =>
        `${name} uses ${impure.exec(withoutComments(text))?.[0]}: take it as a field of the event, or as a parameter`,
    );
  expect(wrong).toEqual([]);
});

/** Pure libraries that also run in the browser. */
const coreLibraries = ["@exodus/bytes/encoding-lite.js", "diff", "ipaddr.js", "zod"];

it("core depends only on pure libraries", () => {
  const wrong = files
    .filter(({ name }) => name.startsWith("packages/core/"))
    .flatMap(({ name, imports }) =>
      imports
        .filter(({ target }) => !target.startsWith(".") && !coreLibraries.includes(target))
        .map(({ target }) => `${name} imports ${target}: core decides with what it is given`),
    );
  expect(wrong).toEqual([]);
});

function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, "").replace(/(^|\s)\/\/.*$/gm, "");
}

/** These start programs on a node, but parse none of their sentences. */
const unparsed = [
  "agents/node/src/enrollment/logged-script.ts",
  "agents/node/src/update/change-release.ts",
  "packages/runtime/src/run-script.ts",
];

it("a node's programs run in the fixed language", () => {
  const wrong = files
    .filter(({ name }) => /^(agents\/\w+|packages\/(nft|pacemaker|runtime))\/src\//.test(name))
    .filter(
      ({ name, text }) =>
        /^import \{.*\b(spawn|exec).* from "node:child_process"/m.test(text) && !unparsed.includes(name),
    )
    .filter(({ text }) => !/\b(fixedLanguage|programEnvironment|updateEnvironment)\b/.test(text))
    .map(({ name }) => name);
  expect(wrong, "Use runCommand, or pass fixedLanguage in the environment.").toEqual([]);
});
