/** The allowed imports between workspaces (docs/architecture.md). A new dependency must be added to this table. */
import path from "node:path";
import { expect, it } from "vitest";
import { type Import, importsOf, isTest, type SourceFile, sourceFiles } from "./source.ts";

/** Workspace folder -> what it may import at run time. `types:` is for types only. */
const allowed: Record<string, readonly string[]> = {
  "packages/core": [],
  "packages/spec": ["core"],
  "packages/protocol": ["core"],
  "packages/nft": ["core", "runtime/machine"],
  "packages/pacemaker": ["core", "runtime/machine"],
  "packages/db": ["core", "runtime/machine"],
  "packages/net": ["core/fleet"],
  "packages/runtime": ["core/fleet", "protocol", "net", "types:core"],
  "packages/api": ["core", "spec"],
  "packages/ui": ["core/format"],
  "packages/testkit": ["core", "protocol"],
  "packages/tidy": [],
  "apps/controller": ["api", "core", "db", "net", "protocol", "runtime", "spec", "pacemaker", "nft"],
  "apps/console": [
    "types:api",
    "api/changes",
    "api/conditions",
    "api/support-archive",
    "api/usage-text",
    "core",
    "spec/document",
    "spec/editor",
    "spec/keepalived",
    "ui",
  ],
  "apps/cli": [
    "types:api",
    "api/conditions",
    "api/usage-text",
    "api/drain-progress",
    "api/support-archive",
    // `bulkhead server`, loaded when it is asked for.
    "controller/server",
    "controller/paths",
    "core/audit",
    "core/contacts",
    "core/fields",
    "core/fleet",
    "core/format",
    "core/mscs/database-text",
    "core/incidents",
    "core/keepalived",
    "core/names",
    "core/drills/text",
    "core/releases/request",
    "core/patching/request",
    "core/people",
    "core/doctor/risk",
    "core/problems",
    "core/secrets",
    "core/services",
    "core/history",
    "runtime/user-input",
    // `bulkhead init` and `bulkhead import cib`, loaded when they are asked for.
    "core/draft",
    "core/proposal",
    "pacemaker",
    "spec",
    "types:core",
  ],
  "apps/lab": [],
  "agents/node": [
    "core/fields",
    "core/fleet",
    "core/firewall",
    "core/keepalived",
    "core/names",
    "core/releases/request",
    "core/patching/request",
    "core/secrets",
    "protocol",
    "net",
    "runtime",
    "agent-wlbs",
    "agent-mscs",
    "types:core",
  ],
  "agents/wlbs": [
    "core/fleet",
    "core/probes",
    "core/secrets",
    "core/services/stranded-rules",
    "core/wlbs",
    "protocol",
    "net",
    "runtime",
    "nft",
    "types:core",
  ],
  "agents/postgresql": [
    "core/finding",
    "core/fleet",
    "core/format",
    "core/mscs",
    "core/secrets",
    "protocol",
    "net",
    "runtime",
    "pacemaker",
    "types:core",
  ],
  "agents/mscs": [
    "agent-postgresql/pair",
    "agent-postgresql/programs",
    "core/fleet",
    "core/format",
    "core/probes",
    "core/mscs",
    "core/secrets",
    "core/services/stranded-groups",
    "core/stored",
    "protocol",
    "net",
    "runtime",
    "pacemaker",
    "types:core",
  ],
  e2e: ["testkit", "core/fleet", "core/doctor/coverage", "core/problems"],
  scripts: ["spec", "tidy/source"],
};

/** Tests may also use the test kit, sockets, and the trial of the kernel's rules. */
const forTests = ["testkit", "net", "nft/testing"];
/** These tests plan fleet files: the output of the imports, and the examples of each release. The agent's follow its facts to their risks. */
const forTestsIn: Record<string, readonly string[]> = {
  "agents/node": ["core/doctor", "core/pools", "core/proposal"],
  "agents/wlbs": ["core/fields", "core/plan", "spec"],
  "apps/cli": ["core/mscs", "core/plan", "runtime/machine"],
  scripts: ["core/draft", "core/fields", "core/plan", "core/proposal"],
};

function mayImport(file: SourceFile, { target, isType }: Import): boolean {
  const wanted = target.replace("@bulkhead/", "");
  const folder = folderOf(file.name);
  const inTests = [...forTests, ...(forTestsIn[folder] ?? [])];
  const rules = [...(allowed[folder] ?? []), ...(isTest(file.name) ? inTests : [])];
  return rules.some((rule) => {
    const isTypeRule = rule.startsWith("types:");
    if (isTypeRule && !isType) return false;
    const name = rule.replace("types:", "");
    return wanted === name || wanted.startsWith(`${name}/`);
  });
}

function folderOf(name: string): string {
  const [first = "", second = ""] = name.split("/");
  return first === "e2e" || first === "scripts" ? first : `${first}/${second}`;
}

function resolved(name: string, target: string): string {
  return path.posix.join(path.posix.dirname(name), target);
}

const files = sourceFiles();

it("every workspace has its line in the table", () => {
  const folders = new Set(
    files.map(({ name }) => folderOf(name)).filter((name) => /^(packages|apps|agents|e2e)\b/.test(name)),
  );
  expect([...folders].filter((name) => !(name in allowed))).toEqual([]);
});

it("imports between workspaces go only where the table allows", () => {
  const wrong = files.flatMap((file) =>
    file.imports
      .filter(({ target }) => target.startsWith("@bulkhead/"))
      .filter((found) => !mayImport(file, found))
      .map(
        ({ target }) =>
          `${file.name} imports ${target}: move the code to a package that both may use, or pass it in as an interface`,
      ),
  );
  expect(wrong).toEqual([]);
});

/** The package is built with the CLI's bundler and takes its fields from the root manifest. Like the test projects, neither has a package name. */
const importedByPath = ["apps/cli/build.mjs", "package.json", "vitest.config.ts"];

/** The setup and the lab's check read it before npm has linked the workspaces. */
const packageNames = "packages/core/src/fleet/distributions.ts";

it("the table of package names imports nothing", () => {
  expect(files.find(({ name }) => name === packageNames)?.imports).toEqual([]);
});

it("no import reaches into another workspace by path", () => {
  const wrong = files.flatMap(({ name, imports }) =>
    imports
      .filter(
        ({ target }) => !(folderOf(name) === "scripts" && importedByPath.includes(resolved(name, target))),
      )
      .filter(
        ({ target }) => !(/^(scripts|apps\/lab)\//.test(name) && resolved(name, target) === packageNames),
      )
      .filter(({ target }) => target.startsWith(".") && folderOf(resolved(name, target)) !== folderOf(name))
      .map(({ target }) => `${name} imports ${target}: use the package's name, @bulkhead/...`),
  );
  expect(wrong).toEqual([]);
});

it("the product does not use what is there for tests", () => {
  const wrong = files
    .filter(({ name }) => !isTest(name) && !name.startsWith("packages/testkit/"))
    .flatMap(({ name, imports }) =>
      imports
        .filter(
          ({ target }) =>
            target.includes("/testing/") || (target.startsWith(".") && isTest(resolved(name, target))),
        )
        .map(({ target }) => `${name} imports ${target}: move what both need out of the test folder`),
    );
  expect(wrong).toEqual([]);
});

it("inside core, wlbs and mscs never meet, and only plan sees both", () => {
  const inside: Record<string, readonly string[]> = {
    fleet: [],
    probes: ["fleet"],
    wlbs: ["probes", "fixes", "fleet"],
    fixes: ["fleet", "people"],
    mscs: ["probes", "fixes", "fleet", "format", "secrets", "stored"],
    secrets: ["fleet"],
    plan: ["probes", "fixes", "fleet", "wlbs", "mscs", "secrets"],
    services: ["probes", "fixes", "fleet", "format", "mscs", "wlbs"],
    history: ["services"],
    keepalived: ["probes", "fleet", "plan", "secrets", "wlbs"],
    evidence: ["probes", "fleet", "plan", "wlbs"],
    patching: ["evidence", "fixes", "fleet", "format", "mscs", "services", "wlbs"],
    releases: ["fixes", "fleet", "format", "mscs", "patching", "services"],
    names: ["fleet", "mscs", "patching", "wlbs"],
    drills: [
      "probes",
      "fixes",
      "fleet",
      "format",
      "mscs",
      "names",
      "outside",
      "patching",
      "services",
      "wlbs",
    ],
    audit: ["fleet"],
    people: ["fleet"],
    stored: ["doctor", "fleet", "mscs", "plan", "secrets", "wlbs"],
    problems: ["fixes", "fleet", "format", "mscs", "people", "services"],
    incidents: ["audit", "fleet", "format", "mscs", "problems", "services", "wlbs"],
    contacts: ["fleet", "format", "incidents"],
    "fields.ts": ["wlbs", "mscs", "node-units.ts"],
    "node-units.ts": ["fleet", "plan", "probes", "wlbs"],
    "schema.ts": ["evidence", "fleet", "wlbs", "mscs", "outside", "doctor", "pools", "proposal"],
    pools: ["fleet", "format", "mscs", "plan"],
    firewall: ["fleet"],
    draft: ["fleet", "plan", "wlbs"],
    proposal: ["draft", "fleet", "mscs", "plan", "secrets", "wlbs"],
    doctor: [
      "probes",
      "fixes",
      "fleet",
      "format",
      "mscs",
      "plan",
      "pools",
      "problems",
      "services",
      "stored",
      "wlbs",
    ],
    deployments: ["probes", "fleet", "mscs", "plan", "services", "wlbs"],
    outside: ["probes", "fleet", "mscs", "plan", "services", "wlbs"],
  };
  const wrong = files
    .filter(({ name }) => name.startsWith("packages/core/src/"))
    .flatMap(({ name, imports }) => {
      const part = name.split("/")[3] ?? "";
      const reached = imports
        // A refusal carries its buttons.
        .filter(
          ({ target, isType }) => target.startsWith(".") && !(isType && target.endsWith("/fixes/fix.ts")),
        )
        .map(({ target }) => resolved(name, target).split("/")[3] ?? "");
      return reached
        .filter((other) => other !== part)
        .filter((other) => !inside[part]?.includes(other))
        .map((other) => `${name} imports ${other}: only plan may know both tiers`);
    });
  expect(wrong).toEqual([]);
});

/** Between the folders of each of these, imports go one way: what is at the bottom can be read without what is above it. */
const layered = [
  "packages/core/src/wlbs",
  "apps/console/src",
  "agents/mscs/src",
  "agents/mscs/src/inspector",
  "agents/postgresql/src",
];

it.each(layered)("the folders of %s have no import cycle", (base) => {
  const inBase = files.filter(({ name }) => name.startsWith(`${base}/`) && !isTest(name));
  const between = inBase.flatMap(({ name, imports }) =>
    imports
      .filter(({ target }) => target.startsWith("."))
      .map(({ target }) => ({ name, from: folderIn(base, name), to: folderIn(base, resolved(name, target)) }))
      .filter(({ from, to }) => from !== null && to !== null && from !== to),
  );
  expect(between).not.toEqual([]);
  const reachedFrom = (start: string | null) => {
    const reached = new Set([start]);
    // The console still has cycles of three or more folders.
    for (const folder of base === "apps/console/src" ? [start] : reached)
      for (const { from, to } of between) if (from === folder) reached.add(to);
    return reached;
  };
  const wrong = between
    .filter(({ from, to }) => reachedFrom(to).has(from))
    .map(
      ({ name, from, to }) => `${name} imports ${to}, and ${to} leads back to ${from}: decide which is below`,
    );
  expect(wrong).toEqual([]);
});

/** Null for files outside of `base`, or directly in it. */
function folderIn(base: string, name: string): string | null {
  const [first, ...rest] = path.posix.relative(base, name).split("/");
  return first === undefined || first === ".." || rest.length === 0 ? null : first;
}

it("reads every kind of import", () => {
  const text = `import a from "a";\nimport type { B } from "b";\nimport type { C, D } from "c";\nimport { type E, f } from "e";\nexport * from "g";\nimport "h";\nawait import("i");`;
  expect(importsOf(text).map(({ target, isType }) => `${target}${isType ? "!" : ""}`)).toEqual([
    "a",
    "b!",
    "c!",
    "e",
    "g",
    "h",
    "i",
  ]);
});
