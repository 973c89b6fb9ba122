/** `bulkhead lab` starts the lab. Its subcommands talk to a running lab over the control socket. */

import fs from "node:fs";
import net from "node:net";
import path from "node:path";
import { installedVersion } from "@bulkhead/controller/paths";
import { type Command, Option } from "commander";
import { Failure } from "../failure.ts";
import { print } from "../output.ts";
import type { Session } from "../session.ts";
import { isTerminal, writeFileContent } from "../terminal.ts";
import { addStart } from "./lab-start.ts";
import { type LabTraffic, trafficText } from "./lab-traffic.ts";

/** Maximum length of a Unix socket path, including the trailing NUL. */
const maxSocketPathBytes = 107;

const startCommand = installedVersion === null ? "npm start" : "bulkhead lab";

const faults = [
  ["kill", "power off a node"],
  ["freeze", "freeze all processes on a node"],
  ["heal", "clear all injected faults on a node"],
] as const;

export function addLab(program: Command, session: Session): void {
  const lab = program
    .command("lab")
    .description("run a console and a real fleet on this machine, or inject faults into it");
  for (const [verb, description] of faults) {
    lab
      .command(verb)
      .description(description)
      .argument("<node>")
      .action(async (node: string) => {
        const response = await callLab(session.dataDir(), { verb, node });
        print(session.json(), response, () => `${node}: ${verb} done`);
      });
  }
  addPairFaults(lab, session);
  for (const verb of ["status", "traffic"]) {
    lab
      .command(verb)
      .description(
        verb === "status" ? "show the power state of each node" : "show the lab client's connection counts",
      )
      .action(async () => {
        print(session.json(), await callLab(session.dataDir(), { verb }), (response) =>
          verb === "traffic" && isTerminal()
            ? trafficText(response["traffic"] as LabTraffic | null)
            : JSON.stringify(response, null, 2),
        );
      });
  }
  lab
    .command("exec")
    .description("run a command inside a node")
    .argument("<node>")
    .argument("<command...>")
    .passThroughOptions()
    .action(async (node: string, argv: string[]) => {
      const response = await callLab(session.dataDir(), {
        verb: "exec",
        node,
        argv: argv[0] === "--" ? argv.slice(1) : argv,
      });
      if (session.json()) return print(true, response, String);
      const { stdout, stderr, code } = response as { stdout?: string; stderr?: string; code?: number };
      writeFileContent(stdout ?? "");
      writeFileContent(stderr ?? "", "stderr");
      if (code !== 0) process.exitCode = 1;
    });
  addStart(lab, session);
}

/** Adds the faults that take arguments besides the node name. */
function addPairFaults(lab: Command, session: Session): void {
  lab
    .command("cut")
    .description("unplug a node's network cable (the service network by default)")
    .argument("<node>")
    .addOption(
      new Option("--link <interface>", "interface to unplug").choices(["eth0", "hb0", "all"]).default("eth0"),
    )
    .action(async (node: string, { link }: { link: string }) => {
      const response = await callLab(session.dataDir(), { verb: "cut", node, link });
      print(session.json(), response, () => `${node}: ${link === "all" ? "all cables" : link} cut`);
    });
  lab
    .command("kill-process")
    .description("send SIGKILL to all processes with the given name on a node")
    .argument("<node>")
    .argument("<name>", "for example postgres, corosync, pacemaker-controld")
    .action(async (node: string, name: string) => {
      const response = await callLab(session.dataDir(), { verb: "kill-process", node, name });
      print(
        session.json(),
        response,
        () => `${node}: killed ${name} (processes: ${String(response["processes"])})`,
      );
    });
  lab
    .command("fill")
    .description("fill up the lab disk that holds a directory on a node; undo with heal")
    .argument("<node>")
    .argument("<path>")
    .action(async (node: string, path: string) => {
      const response = await callLab(session.dataDir(), { verb: "fill", node, path });
      print(
        session.json(),
        response,
        () => `${node}: ${path} is full (${String(response["bytes"])} bytes used)`,
      );
    });
}

/** Sends one line of JSON and reads one line back. */
async function callLab(dataDir: string, request: object): Promise<Record<string, unknown>> {
  const file = path.join(dataDir, "lab.sock");
  if (Buffer.byteLength(file) < maxSocketPathBytes || !fs.existsSync(dataDir))
    return sendRequest(file, dataDir, request);
  // The path is too long for a socket address, so reach the directory through its file descriptor.
  const directory = fs.openSync(dataDir, "r");
  try {
    return await sendRequest(`/proc/self/fd/${directory}/lab.sock`, dataDir, request);
  } finally {
    fs.closeSync(directory);
  }
}

function sendRequest(file: string, dataDir: string, request: object): Promise<Record<string, unknown>> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(file);
    let text = "";
    socket.on("connect", () => socket.write(`${JSON.stringify(request)}\n`));
    socket.on("data", (chunk) => {
      text += chunk.toString("utf8");
    });
    socket.on("error", () =>
      reject(new Failure(`No lab is running in ${dataDir}. Start it with ${startCommand}.`)),
    );
    socket.on("close", () => {
      const response = parseResponse(text);
      if (response === null) reject(new Failure("The lab closed the connection without responding."));
      else if (response.ok === false)
        reject(
          new Failure(typeof response.error === "string" ? response.error : "The lab rejected the request."),
        );
      else resolve(response);
    });
  });
}

function parseResponse(text: string): Record<string, unknown> | null {
  try {
    return JSON.parse(text) as Record<string, unknown>;
  } catch {
    return null;
  }
}
