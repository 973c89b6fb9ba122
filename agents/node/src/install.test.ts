import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runWithLongTimeout } from "@bulkhead/runtime";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { FakeController } from "./testing/fake-controller.ts";

const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
  version: string;
};

// Building and installing are slow on a busy machine.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const template = readFileSync(new URL("../install.sh.template", import.meta.url), "utf8");
const buildScript = fileURLToPath(new URL("../build.mjs", import.meta.url));
let built: string;
let root: string;
let controller: FakeController;
/** The files that the controller serves, by path. Tests corrupt them. */
let files: Map<string, Buffer>;

beforeAll(async () => {
  built = mkdtempSync(join(tmpdir(), "bulkhead-built-"));
  const { code } = await runWithLongTimeout(process.execPath, [buildScript, "--out", built]);
  expect(code).toBe(0);
});
afterAll(() => rmSync(built, { recursive: true, force: true }));

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-root-"));
  mkdirSync(join(root, "etc"));
  writeFileSync(join(root, "etc/machine-id"), "0123456789abcdef0123456789abcdef\n");
  controller = new FakeController();
  await controller.start();
  files = controller.files;
  for (const name of ["manifest.json", "agent.tgz"])
    files.set(`/agent/${name}`, readFileSync(join(built, name)));
});

afterEach(async () => {
  await controller.stop();
  rmSync(root, { recursive: true, force: true });
});

interface Ended {
  code: number;
  stdout: string;
  stderr: string;
}

/** Runs the script like `curl ... | sh`: from standard input, without a terminal. */
function install(env: Record<string, string> = {}, script = template): Promise<Ended> {
  const settings = {
    PATH: process.env.PATH ?? "",
    BULKHEAD_ROOT: root,
    BULKHEAD_NODE: process.execPath,
    ...env,
  };
  return new Promise((resolve) => {
    const child = execFile("setsid", ["-w", "sh"], { env: settings }, (error, stdout, stderr) =>
      resolve({ code: typeof error?.code === "number" ? error.code : 0, stdout, stderr }),
    );
    child.stdin?.end(script.replaceAll("@@CONTROLLER_URL@@", controller.url).replace("@@AUTHORITY@@", ""));
  });
}

function tokenFile(token: string): string {
  const file = join(root, "token");
  writeFileSync(file, `${token}\n`, { mode: 0o600 });
  return file;
}

const opt = () => readdirSync(join(root, "opt"));

describe("the install script", () => {
  it("installs, enrolls and writes the unit", async () => {
    const token = controller.token("web-1");
    const ended = await install({ BULKHEAD_TOKEN_FILE: tokenFile(token) });
    expect(ended).toMatchObject({ code: 0, stderr: "" });
    expect(ended.stdout).toContain("enrolled as node web-1");
    expect(ended.stdout).toMatch(
      /Next: .*"bulkhead nodes add web-1".*\nFor a new service, run "bulkhead init".*\n$/,
    );
    expect(ended.stdout + ended.stderr).not.toContain(token.split(".")[1]);
    const agent = await runWithLongTimeout(join(root, "usr/local/bin/bulkhead-agent"), ["--version"]);
    expect(agent).toMatchObject({ code: 0, stdout: `${version}\n` });
    expect(statSync(join(root, "var/lib/bulkhead/identity.json")).mode & 0o777).toBe(0o600);
    const unit = readFileSync(join(root, "etc/systemd/system/bulkhead-agent.service"), "utf8");
    const [, nodeArguments = ""] =
      new RegExp(`^ExecStart=${root}/opt/bulkhead/node (.+) run$`, "m").exec(unit) ?? [];
    expect(nodeArguments).toMatch(new RegExp(`^--use-system-ca .+ ${root}/opt/bulkhead/agent/agent.mjs$`));
    const service = await runWithLongTimeout(join(root, "opt/bulkhead/node"), [
      ...nodeArguments.split(" "),
      "--version",
    ]);
    expect(service).toMatchObject({ code: 0, stdout: `${version}\n` });
    expect(opt()).toEqual(["bulkhead"]);
  });

  it("updates without a token when run again, and keeps one release", async () => {
    await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    const identity = readFileSync(join(root, "var/lib/bulkhead/identity.json"), "utf8");
    const manifest = JSON.parse(files.get("/agent/manifest.json")!.toString()) as { version: string };
    files.set(
      "/agent/manifest.json",
      Buffer.from(JSON.stringify({ ...manifest, version: "0.2.0" }, null, 2)),
    );
    const ended = await install();
    expect(ended).toMatchObject({ code: 0, stderr: "" });
    expect(ended.stdout).toContain("already enrolled");
    expect(readFileSync(join(root, "var/lib/bulkhead/identity.json"), "utf8")).toBe(identity);
    expect(readdirSync(join(root, "opt/bulkhead/releases"))).toEqual([expect.stringMatching(/^0\.2\.0-/)]);
    expect((await install()).code).toBe(0);
  });

  it("downloads Node.js from the controller if it is missing, and reuses it", async () => {
    const pack = join(built, "node.tgz");
    const stand = mkdtempSync(join(built, "node-"));
    mkdirSync(join(stand, "package/bin"), { recursive: true });
    writeFileSync(join(stand, "package/bin/node"), `#!/bin/sh\nexec ${process.execPath} "$@"\n`, {
      mode: 0o755,
    });
    await runWithLongTimeout("tar", ["-czf", pack, "-C", stand, "package"]);
    const digest = createHash("sha256").update(readFileSync(pack)).digest("hex");
    const name = `/agent/node-linux-${process.arch}.tgz`;
    files.set(name, readFileSync(pack));
    files.set(`${name}.sha256`, Buffer.from(`${digest}\n`));
    const bare = { BULKHEAD_NODE: "", PATH: pathWith([...tools, "curl"]) };
    const first = await install({ ...bare, BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    expect(first).toMatchObject({ code: 0, stderr: "" });
    expect(
      (await runWithLongTimeout(join(root, "opt/bulkhead/bin/bulkhead-agent"), ["--version"])).stdout,
    ).toBe(`${version}\n`);
    files.delete(name);
    expect((await install(bare)).code).toBe(0);
    files.set(`${name}.sha256`, Buffer.from(`${"0".repeat(64)}\n`));
    files.set(name, Buffer.from("not it"));
    expect((await install(bare)).stderr).toContain("the download of Node.js is corrupt");
  });
});

it("installs with wget if curl is missing", async () => {
  const ended = await install({
    PATH: pathWith([...tools, "wget"]),
    BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")),
  });
  expect(ended).toMatchObject({ code: 0, stderr: "" });
});

describe("when run again", () => {
  const settings = () => JSON.parse(readFileSync(join(root, "etc/bulkhead/agent.json"), "utf8")) as object;

  it("adopts a new controller address and preserves the other settings", async () => {
    await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    const old = controller.url;
    writeFileSync(
      join(root, "etc/bulkhead/agent.json"),
      JSON.stringify({ controllers: [old], metrics: null }),
    );
    const moved = template.replaceAll("@@CONTROLLER_URL@@", old.replace("127.0.0.1", "localhost"));
    const ended = await install({}, moved);
    expect(ended).toMatchObject({ code: 0, stderr: "" });
    expect(settings()).toEqual({ controllers: [old.replace("127.0.0.1", "localhost"), old], metrics: null });
  });

  it("enrolls again if the controller no longer knows the machine", async () => {
    await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    controller.node = null;
    expect((await install()).stderr).toContain("without a terminal");
    const ended = await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-2")) });
    expect(ended.stdout).toMatch(/does not recognize this machine as node web-1[^]*enrolled as node web-2/);
  });

  it("resumes after being killed, although the token is already used", async () => {
    const endsThere = template.replace("\n  place_files\n", "\n  kill -KILL $$$$\n  place_files\n");
    await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) }, endsThere);
    expect(opt()).toEqual([expect.stringContaining(".bulkhead-install.")]);
    const ended = await install();
    expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining("already enrolled") });
    expect(opt()).toEqual(["bulkhead"]);
  });

  it("removes everything with the uninstall argument", async () => {
    await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    rmSync(join(root, "opt/bulkhead/agent"));
    const ended = await install({}, template.replace('main "$@"', "main uninstall"));
    expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining("revoke node web-1") });
    expect(opt()).toEqual([]);
    expect(readdirSync(join(root, "etc"))).not.toContain("bulkhead");
  });
});

describe("the installed agent", () => {
  it("runs, connects, answers its command line, and exits on SIGTERM", async () => {
    await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    const command = join(root, "opt/bulkhead/bin/bulkhead-agent");
    const env = { ...process.env, BULKHEAD_ROOT: root };
    const agent = spawn(command, ["run"], { env, stdio: ["ignore", "ignore", "pipe"] });
    try {
      await controller.frame("inventory", ({ inventory }) => inventory.agentVersion === version);
      const status = await ask(command, ["status"], env);
      expect(status.stdout).toMatch(
        /node +web-1\nservice +none\nbundle +none yet\ncontroller +http.*: linked/,
      );
      expect(await ask(command, ["stop"], env)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("no service yet"),
      });
      const file = join(root, "bundle.json");
      const policy = { service: "none" as const, wall: { vips: [], mscsAddresses: [] } };
      writeFileSync(file, JSON.stringify(controller.bundle(policy, 1)));
      expect(await ask(command, ["apply", file], env)).toMatchObject({
        code: 0,
        stdout: "Applied bundle 1.\n",
      });
      writeFileSync(file, JSON.stringify({ ...controller.bundle(policy, 2), signature: "AAAA" }));
      expect((await ask(command, ["apply", file], env)).stderr).toContain("B-bundle-signature");
    } finally {
      agent.kill("SIGTERM");
    }
    expect(await new Promise((resolve) => agent.once("exit", resolve))).toBe(0);
    expect((await ask(command, ["status"], env)).stderr).toContain("the agent is not responding");
  });
});

/** Runs the installed command line. */
function ask(command: string, args: string[], env: NodeJS.ProcessEnv): Promise<Ended> {
  return new Promise((resolve) => {
    execFile(command, args, { env }, (error, stdout, stderr) =>
      resolve({ code: typeof error?.code === "number" ? error.code : 0, stdout, stderr }),
    );
  });
}

describe("a failed installation leaves nothing behind and prints a fix:", () => {
  const spoil = (path: string, content: string | null) => () => {
    if (content === null) files.delete(path);
    else files.set(path, Buffer.from(content));
  };

  it.each([
    ["a corrupt agent", spoil("/agent/agent.tgz", "not a bundle"), /is corrupt .* run this again/],
    ["a controller without a bundle", spoil("/agent/agent.tgz", null), /cannot download \S+; check/],
    ["a manifest without a digest", spoil("/agent/manifest.json", "{}"), /sent no checksum/],
  ])("%s", async (_, damage, words) => {
    damage();
    const ended = await install({ BULKHEAD_TOKEN_FILE: tokenFile(controller.token("web-1")) });
    expectNothing(ended, words);
  });

  it("a used token", async () => {
    const token = controller.token("web-1");
    controller.tokens.clear();
    const ended = await install({ BULKHEAD_TOKEN_FILE: tokenFile(token) });
    expectNothing(ended, /The token was already used\. Create a new one/);
  });

  it("a used token with a role, before any package", async () => {
    const token = `${controller.token("web-1")}.front`;
    controller.tokens.clear();
    const ended = await install({ BULKHEAD_TOKEN_FILE: tokenFile(token) });
    expectNothing(ended, /already used[^]*nothing was installed/);
    expect(ended.stdout).toBe("");
  });

  it.each(["curl", "wget"])("a controller without Node.js for this machine, with %s", async (program) => {
    controller.refusals.set(
      `/agent/node-linux-${process.arch}.tgz.sha256`,
      "Install Node.js: tar '*/bin/node'",
    );
    const ended = await install({ BULKHEAD_NODE: "", PATH: pathWith([...tools, program]) });
    expectNothing(ended, /bulkhead: Install Node.js: tar '\*\/bin\/node'\n$/);
  });

  it("a mistyped argument", async () => {
    expectNothing(
      await install({}, template.replace('main "$@"', "main unistall")),
      /unknown arguments: unistall/,
    );
  });

  // The two clocks are read one after the other, in whole seconds, so the gap is never exact.
  it.each([
    [3 * 86_400, "3 days behind"],
    [3 * 86_400 - 2, "3 days behind"],
    [-3 * 86_400 + 2, "3 days ahead of"],
    [2 * 86_400 - 2, "2 days behind"],
    [5 * 3600 - 2, "5 hours behind"],
    [2 * 3600 - 2, "2 hours behind"],
    [-600 + 2, "10 minutes ahead of"],
  ])("a clock that is off by %i s", async (seconds, gap) => {
    controller.aheadMs = seconds * 1000;
    files.delete("/agent/manifest.json");
    expectNothing(await install(), new RegExp(`this machine's clock is ${gap} the controller's; set it`));
  });

  it("an unresponsive proxy", async () => {
    const proxy = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    await once(proxy, "listening");
    const { port } = proxy.address() as AddressInfo;
    const ended = await install({ http_proxy: `http://127.0.0.1:${port}`, no_proxy: "" });
    proxy.close();
    expectNothing(ended, /cannot download \S+ through the proxy/);
  });

  it("neither curl nor wget", async () => {
    expectNothing(await install({ PATH: pathWith(tools) }), /install curl and run this again/);
  });

  it("a machine without systemd", async () => {
    const path = pathWith(tools.filter((name) => name !== "id"));
    for (const [name, script] of [
      ["systemctl", "exit 1"],
      ["id", "echo 0"],
    ])
      writeFileSync(join(path, name!), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const onlyLooks = template.replace('main "$@"', "check_machine");
    expectNothing(
      await install({ BULKHEAD_ROOT: "", PATH: path }, onlyLooks),
      /the agent requires systemd; use a machine that was booted with systemd/,
    );
  });

  it("a Ctrl-C", async () => {
    const ended = await install({}, template.replace("\n  enrol\n", "\n  kill -INT $$$$\n  enrol\n"));
    expect(ended.code).toBe(130);
    expect(opt()).toEqual([]);
  });

  it("an unwritable /opt", async () => {
    writeFileSync(join(root, "opt"), "");
    const ended = await install();
    expect(ended.stderr).toMatch(
      /opt is not writable \(.+\); free up space or remount it read-write, and run this/,
    );
    expect(readdirSync(root).sort()).toEqual(["etc", "opt"]);
  });

  it("no token and no terminal", async () => {
    expectNothing(await install(), /without a terminal; .* BULKHEAD_TOKEN_FILE/);
  });

  it("a missing token file", async () => {
    expectNothing(
      await install({ BULKHEAD_TOKEN_FILE: join(root, "no") }),
      /cannot read \S+; set BULKHEAD_TOKEN_FILE/,
    );
  });

  it("a missing or outdated Node.js", async () => {
    expectNothing(await install({ BULKHEAD_NODE: "/bin/true1" }), /is not Node\.js 26/);
  });

  it.each([0.3, 0.6, 0.95])("a script truncated at %d of its length", async (part) => {
    const ended = await install({}, template.slice(0, Math.floor(template.length * part)));
    expect(readdirSync(root).sort()).toEqual(["etc"]);
    expect(ended.stdout).toBe("");
  });

  function expectNothing(ended: Ended, words: RegExp): void {
    expect(ended.code).toBe(1);
    expect(ended.stderr).toMatch(words);
    expect(existsSync(join(root, "opt")) ? opt() : []).toEqual([]);
    expect(readdirSync(join(root, "etc"))).toEqual(["machine-id"]);
    expect(readdirSync(root)).not.toContain("var");
  }
});

/** The tools that the script needs on every machine, apart from `node`, `curl` and `wget`. */
const tools =
  "sh uname id tar gzip sha256sum mktemp sed cut mkdir rm mv ln cat chmod find head setsid tr grep sort date".split(
    " ",
  );

/** Creates a directory that contains only these system programs. */
function pathWith(names: readonly string[]): string {
  const bin = mkdtempSync(join(built, "bin-"));
  for (const name of names) {
    const folder = ["/usr/bin", "/bin", "/usr/sbin"].find((one) => existsSync(join(one, name)));
    symlinkSync(join(folder ?? "/usr/bin", name), join(bin, name));
  }
  return bin;
}
