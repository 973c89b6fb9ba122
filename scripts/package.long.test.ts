/** The npm package outside a checkout: its contents, and that the controller and the CLI run from it. */
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "./bootstrap.mjs";
import { assemble, packForNpm } from "./lib/package/content.ts";

let work = "";
let program = "";
let server: ChildProcessWithoutNullStreams | undefined;

/** An empty directory and a minimal environment: the package must be self-contained. */
const bare = () => ({ cwd: path.join(work, "empty"), env: { HOME: work, PATH: "/usr/bin:/bin" } });

const bulkhead = (...args: string[]) =>
  spawnSync(process.execPath, [program, ...args], { ...bare(), encoding: "utf8" });

beforeAll(async () => {
  work = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-package-"));
  fs.chmodSync(work, 0o755);
  const consoleDir = path.join(work, "console");
  for (const directory of [consoleDir, path.join(work, "empty")]) fs.mkdirSync(directory);
  fs.writeFileSync(path.join(consoleDir, "index.html"), "<title>the console</title>");
  await assemble(path.join(work, "content"), consoleDir);
  const file = await packForNpm(path.join(work, "content"), work);
  fs.rmSync(path.join(work, "content"), { recursive: true });
  expect(spawnSync("tar", ["-xzf", file, "-C", work]).status).toBe(0);
  program = path.join(work, "package/bin/bulkhead.mjs");
});

afterAll(async () => {
  if (server) {
    const ended = once(server, "close");
    server.stdin.end();
    await ended;
  }
  fs.rmSync(work, { recursive: true, force: true });
});

it("has no development packages and no path of this machine", () => {
  const names = fs.readdirSync(path.join(work, "package"), { recursive: true, encoding: "utf8" });
  expect(names.filter((name) => name.includes("node_modules"))).toEqual([]);
  const files = names
    .map((name) => path.join(work, "package", name))
    .filter((name) => fs.statSync(name).isFile());
  expect(files.filter((file) => fs.readFileSync(file).includes(root))).toEqual([]);
  const licenses = fs.readFileSync(path.join(work, "package/third-party-licences.txt"), "utf8");
  expect(licenses).toMatch(/^fastify .* \(MIT\)/m);
  expect(licenses).toMatch(/^react .* \(MIT\)/m);
});

it("includes the lab, its start script and the PostgreSQL installer", () => {
  expect(bulkhead("lab", "--port", "many")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("--port many is not a valid port."),
  });
  expect(bulkhead("lab", "kil", "web-1")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("unknown command 'kil'"),
  });
  expect(bulkhead("lab", "kill", "web-1").stderr).toBe(
    `No lab is running in ${work}/.local/share/bulkhead-lab. Start it with bulkhead lab.\n`,
  );
  for (const name of ["lab", "check"]) {
    const check = spawnSync(process.execPath, [path.join(work, `package/dist/${name}.mjs`), "check"], bare());
    expect(JSON.parse(String(check.stdout))).toHaveProperty("possible");
  }
  expect(fs.readdirSync(path.join(work, "package/packages/db/postgres-package"))).toContain(
    "package-lock.json",
  );
});

it("runs a controller that serves the console and agent downloads, and the CLI", async () => {
  const data = path.join(work, "data");
  server = spawn(process.execPath, [program, "server", "--data", data, "--port", "0", "--lifeline"], {
    ...bare(),
    stdio: ["pipe", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [server.stdout, server.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  const link = bulkhead("server", "--data", data, "setup-link", "--wait", "50");
  expect(link.stderr, output).toBe("");
  const [url = ""] = /http:\S+(?=\/setup\?token=)/.exec(link.stdout) ?? [];
  expect(output).not.toContain("setup?token=");
  const get = async (route: string) => Buffer.from(await (await fetch(url + route)).arrayBuffer());
  expect(String(await get("/"))).toContain("the console");
  expect(JSON.parse(String(await get("/api/v1/openapi.json"))).paths).toHaveProperty("/wlbs/command");
  expect(String(await get("/install.sh"))).toContain(`CONTROLLER_URL='${url}'`);
  const agent = createHash("sha256")
    .update(await get("/agent/agent.tgz"))
    .digest("hex");
  expect(JSON.parse(String(await get("/agent/manifest.json"))).sha256).toBe(agent);
  expect(bulkhead("--data", data, "nodes").stdout).toContain("bulkhead nodes token NAME");
  expect(fs.readdirSync(path.join(work, "empty"))).toEqual([]);
});
