/** HTTP routes for nodes: the install script, agent and Node.js downloads, and enrollment. */
import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { isLocalSocket, originOf, peerAddress, refuseRequest } from "../../base/http-requests.ts";
import { type Enroller, enroll } from "./enroll.ts";
import type { RuntimePacker } from "./runtime-packer.ts";

/** The protocol's limit for an enrollment request. */
const enrolBodyMax = 64 * 1024;

export interface AgentRouteOptions {
  /** The `agents/node` directory, with the install script's template and `dist`. */
  agentDir: string;
  enroller: Enroller;
  packer: RuntimePacker;
  publicUrl: string | null;
  /** The CA certificate (PEM) that machines need to trust this controller; null if they need none. */
  authority: string | null;
}

export function registerAgent(app: FastifyInstance, options: AgentRouteOptions): void {
  const { agentDir } = options;
  app.get("/install.sh", (request, reply) => installScript(options, request, reply));
  app.get("/agent/manifest.json", (_request, reply) =>
    sendFile(reply, join(agentDir, "dist/manifest.json"), "application/json"),
  );
  app.get("/agent/agent.tgz", (_request, reply) =>
    sendFile(reply, join(agentDir, "dist/agent.tgz"), "application/gzip"),
  );
  for (const arch of ["x64", "arm64"] as const) {
    const path = `/agent/node-linux-${arch}.tgz`;
    app.get(path, (_request, reply) => runtime(options, reply, { arch, wantsDigest: false }));
    app.get(`${path}.sha256`, (_request, reply) => runtime(options, reply, { arch, wantsDigest: true }));
  }
  app.register(async (scope) => {
    // The protocol's parser reads the raw body, so that limits and errors are the same on every transport.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser("*", { parseAs: "string" }, (_request, body, done) => done(null, body));
    for (const [path, isTrial] of [
      ["/agent/enrol", false],
      ["/agent/enrol/check", true],
    ] as const)
      scope.post(path, { bodyLimit: enrolBodyMax }, async (request, reply) => {
        const outcome = await enroll(
          typeof request.body === "string" ? request.body : "",
          { from: peerAddress(request), isTrial },
          options.enroller,
        );
        return reply.code(outcome.status).send(outcome.body);
      });
  });
}

/** `--public-url` applies to TCP clients. A machine on the local socket installs from the address that it used. */
async function installScript(
  { agentDir, publicUrl, authority }: AgentRouteOptions,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const url = isLocalSocket(request) ? originOf(request) : (publicUrl ?? originOf(request));
  if (!url) return refuseRequest(reply, 400, "The Host header is not a plain host name.");
  const template = await readFile(join(agentDir, "install.sh.template"), "utf8");
  return reply
    .type("text/x-shellscript; charset=utf-8")
    .header("cache-control", "no-store")
    .send(
      template
        .replaceAll("@@CONTROLLER_URL@@", url.replace(/\/$/, ""))
        .replace("@@AUTHORITY@@", url.startsWith("https:") ? (authority?.trim() ?? "") : ""),
    );
}

async function sendFile(reply: FastifyReply, file: string, type: string): Promise<FastifyReply> {
  const found = await stat(file).catch(() => null);
  if (!found)
    return refuseRequest(
      reply,
      404,
      "The agent has not been built yet: run npm start, or agents/node/build.mjs.",
    );
  return reply
    .type(type)
    .header("content-length", found.size)
    .header("cache-control", "no-cache")
    .send(createReadStream(file));
}

async function runtime(
  { packer }: AgentRouteOptions,
  reply: FastifyReply,
  { arch, wantsDigest }: { arch: "x64" | "arm64"; wantsDigest: boolean },
): Promise<FastifyReply> {
  const packed = await packer.get(arch);
  if (!packed) {
    return refuseRequest(
      reply,
      404,
      `This controller has no Node.js for ${arch}. Install Node.js 26 or newer on the machine, and run the install command again. For example, as root: curl -fsSL https://nodejs.org/dist/${process.version}/node-${process.version}-linux-${arch}.tar.gz | tar -xz -C /usr/local --strip-components=1 --no-same-owner --wildcards '*/bin/node'`,
    );
  }
  if (wantsDigest) return reply.type("text/plain").send(`${packed.sha256}\n`);
  return await sendFile(reply, packed.file, "application/gzip");
}
