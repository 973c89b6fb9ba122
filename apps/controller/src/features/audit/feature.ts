/** Searches, exports, verifies and forwards the audit log. Other features write to it through `db.audit`. */

import { join } from "node:path";
import { scopeOf } from "@bulkhead/api";
import type { Base, Feature } from "../../base/feature.ts";
import type { PeopleFeature } from "../people/feature.ts";
import type { StatusFeature } from "../status/feature.ts";
import { AuditBlocks } from "./block-roots.ts";
import { registerAuditExport } from "./export-route.ts";
import { Forwarder } from "./forwarding/forwarder.ts";
import { LogGuard } from "./integrity-check.ts";
import { auditService } from "./service.ts";

export interface AuditFeature extends Feature {
  forwarder: Forwarder;
  logGuard: Pick<LogGuard, "lostEvent">;
}

export async function startAudit(
  base: Base,
  { people, status }: { people: PeopleFeature; status: StatusFeature },
): Promise<AuditFeature> {
  const blocks = new AuditBlocks(base);
  const forwarder = new Forwarder(base);
  const logGuard = new LogGuard({
    ...base,
    file: join(base.secrets.directory, "../audit-seen.json"),
    signingKey: base.secrets.signingKey,
    onFault: (seq) => forwarder.rewind(seq),
  });
  await base.failures.load("the audit targets", forwarder.open());
  const workers = [blocks, logGuard, forwarder];
  const services = { audit: auditService({ ...base, forwarder, logGuard }) };
  return {
    forwarder,
    logGuard,
    services: () => services,
    routes: (app) =>
      registerAuditExport(app, {
        ...base,
        actorOf: people.actorOf,
        territoryOf: (clusters) => scopeOf(status.snapshots.now(), clusters),
      }),
    problems: () => [...logGuard.problems, ...forwarder.problems],
    tick() {
      for (const worker of workers) worker.check();
    },
    async flush() {
      for (const worker of workers) await worker.settled();
    },
  };
}
