/**
 * A controller and a lab for one test file, started separately so that the test can keep the controller down, which `npm start`
 * would restart. BULKHEAD_DATA and BULKHEAD_URL must name a new directory and a free port.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { data, query, until, url } from "./system.ts";

const root = join(import.meta.dirname, "../..");

export class OwnSystem {
  #controller: ChildProcess | null = null;
  #lab: ChildProcess | null = null;

  async start(): Promise<void> {
    mkdirSync(data, { recursive: true });
    await this.startController();
    const lab = run("apps/lab/src/main.ts", ["up", "--pairs", "one", "--token-ms", "3000"]);
    this.#lab = lab;
    for await (const line of createInterface({ input: lab.stdout ?? process.stdin })) {
      const { ready, problems } = JSON.parse(line) as { ready?: boolean; problems?: unknown[] };
      if (ready && problems?.length === 0) return void lab.stdout?.resume();
      if (ready !== undefined) throw new Error(`The lab has problems: ${line}`);
    }
    throw new Error(`The lab exited: ${endOfLog()}`);
  }

  async startController(): Promise<void> {
    this.#controller = run("apps/controller/src/main.ts", ["--port", new URL(url).port]);
    this.#controller.stdout?.resume();
    const responds = () =>
      query("jobs.list", {}).catch((error: Error) => {
        throw new Error(`${error.message}. ${endOfLog()}`);
      });
    await until("the controller to respond", responds, 180_000);
  }

  async killController(): Promise<void> {
    await end(this.#controller, (child) => child.kill("SIGKILL"));
  }

  async stop(): Promise<void> {
    for (const child of [this.#lab, this.#controller]) await end(child, ({ stdin }) => stdin?.end());
  }
}

const endOfLog = (): string => readFileSync(join(data, "system.log"), "utf8").slice(-600);

function run(program: string, args: string[]): ChildProcess {
  const log = openSync(join(data, "system.log"), "a");
  const argv = [join(root, program), ...args, "--data", data, "--lifeline"];
  return spawn(process.execPath, argv, { stdio: ["pipe", "pipe", log] });
}

async function end(child: ChildProcess | null, how: (child: ChildProcess) => void): Promise<void> {
  if (!child || child.exitCode !== null || child.signalCode !== null) return;
  how(child);
  await once(child, "exit");
}
