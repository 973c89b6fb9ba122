/** Serves a stored report at `PATH/ID.html` and `PATH/ID.json`. */
import { signInMessage } from "@bulkhead/api";
import { refusalLine } from "@bulkhead/core/fleet";
import { type Grant, refuseRole } from "@bulkhead/core/people";
import type { FastifyInstance } from "fastify";
import { type ActorOf, refuseRequest } from "./http-requests.ts";
import { reportPagePolicy } from "./report-page.ts";

interface ReportRoute {
  path: string;
  actorOf: ActorOf;
  listCommand: string;
  /** Null if the reader cannot see such a report. `name` and `at` make up the file name. */
  find(id: string, reader: Grant): Promise<{ name: string; at: number; json: object; html: string } | null>;
}

export function registerReport(app: FastifyInstance, route: ReportRoute): void {
  app.get<{ Params: { file: string } }>(`${route.path}/:file`, async (request, reply) => {
    const actor = await route.actorOf(request);
    if (!actor) return refuseRequest(reply, 401, signInMessage);
    const refusal = refuseRole(actor, "see", "own");
    if (refusal) return refuseRequest(reply, 403, refusalLine(refusal));
    const [, id, form] = /^([0-9a-f-]{36})\.(html|json)$/.exec(request.params.file) ?? [];
    const report = id === undefined ? null : await route.find(id, actor);
    if (!report)
      return refuseRequest(reply, 404, `Report not found. To list the reports, run: ${route.listCommand}`);
    const day = new Date(report.at).toISOString().slice(0, 10);
    reply.header("cache-control", "no-store");
    reply.header("content-disposition", `inline; filename="${report.name}-${day}.${form}"`);
    if (form === "json") return reply.type("application/json; charset=utf-8").send(report.json);
    return reply
      .header("content-security-policy", reportPagePolicy)
      .type("text/html; charset=utf-8")
      .send(report.html);
  });
}
