/** `/api/validation/ID.html` and `.json` serve a stored validation report. */
import { coversCluster } from "@bulkhead/core/people";
import type { Db } from "@bulkhead/db";
import type { FastifyInstance } from "fastify";
import type { ActorOf } from "../../../base/http-requests.ts";
import { registerReport } from "../../../base/report-route.ts";
import { validationPage } from "./validation-page.ts";

export interface ValidationRouteOptions {
  db: Pick<Db, "mscs">;
  actorOf: ActorOf;
}

export function registerValidation(app: FastifyInstance, { db, actorOf }: ValidationRouteOptions): void {
  registerReport(app, {
    path: "/api/validation",
    actorOf,
    listCommand: "bulkhead mscs validations",
    async find(id, reader) {
      const row = await db.mscs.validation(id);
      if (!row || !coversCluster(reader, row.report.pair)) return null;
      const { report, deploymentId } = row;
      return {
        name: `validation-${report.pair}`,
        at: report.at,
        json: { ...report, deploymentId },
        html: validationPage(report),
      };
    },
  });
}
