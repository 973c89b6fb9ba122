/** A request for each procedure of the router, about the cluster web and the pair data. Tests walk them, so a new procedure is covered. */
import { appRouter } from "@bulkhead/api";
import type { Permission } from "@bulkhead/core/people";
import { twoPairsYaml } from "./fleet-file.ts";

type SampleIds = Record<"webJob" | "plan" | "hash" | "deployment" | "report" | "incident", string>;

const [web, data] = [{ cluster: "web" }, { cluster: "data" }];
const sql = { ...data, group: "sql" };

/** The procedures that a limited role may call, each with an input and the status for a role limited to other clusters. */
export const sampleRequests = (
  ids: SampleIds,
): Record<string, [input: unknown, other: number, own?: number]> => ({
  "session.factors": [{}, 200],
  "session.me": [{}, 200],
  "fleet.snapshot": [{}, 200],
  "fleet.names": [{}, 200],
  "fleet.live": [{}, 200],
  "fleet.changes": [{}, 200],
  "fleet.look": [web, 403],
  "controllers.list": [{}, 200],
  "nodes.list": [{}, 200],
  // In capitals, because the 404 repeats the name as it was typed.
  "nodes.get": [{ name: "DB-1" }, 404],
  "nodes.usage": [{ name: "DB-1" }, 404],
  "nodes.logs": [{ name: "DB-1" }, 404],
  "nodes.restartUnit": [{ ...web, unit: "nginx" }, 403, 404],
  "wlbs.command": [{ ...web, host: "web-1", verb: "start" }, 403],
  "wlbs.moveWorker": [{ ...web, worker: "jobs" }, 403, 404],
  "wlbs.ask": [web, 403],
  "wlbs.filter": [{ ...web, from: "192.0.2.1:4000", to: "10.77.0.100:80" }, 403],
  "wlbs.ip2mac": [{ address: "192.0.2.1" }, 200],
  "wlbs.warnings": [{ ...web, verb: "start" }, 403],
  "mscs.warnings": [{ ...data, order: { verb: "online", object: { kind: "group", name: "sql" } } }, 403],
  "wlbs.tables": [web, 403],
  // An invalid timeout, because these would wait. The role is checked first.
  "wlbs.waitForDrain": [{ ...web, timeoutS: 0 }, 403, 400],
  "mscs.waitForOperation": [{ ...data, timeoutS: 0 }, 403, 400],
  "clusters.rotateKey": [web, 403],
  "mscs.command": [{ ...data, order: { verb: "online", object: { kind: "group", name: "sql" } } }, 403],
  "mscs.move": [{ ...data, group: "sql" }, 403],
  "mscs.whatIf": [{ ...data, question: { kind: "plan", planId: ids.plan } }, 403],
  "mscs.history": [data, 403],
  "mscs.drift": [data, 403],
  "mscs.foreign": [{}, 200],
  "mscs.validate": [data, 403],
  "mscs.validation": [{ id: ids.report }, 404],
  "mscs.validations": [{}, 200],
  "mscs.agents": [data, 403],
  "mscs.agentForm": [{ ...data, agent: "ocf:heartbeat:nginx" }, 403],
  "databases.get": [sql, 403],
  // The group has no replicated database.
  "databases.samples": [{ ...sql, from: 0 }, 403, 404],
  "databases.activity": [sql, 403, 404],
  "databases.cancel": [{ ...sql, pid: 1, connectedAt: 0 }, 403, 404],
  "databases.terminate": [{ ...sql, pid: 1, connectedAt: 0 }, 403, 404],
  "databases.changePassword": [{ ...sql, name: "app" }, 403, 404],
  "databases.create": [{ ...sql, name: "app" }, 403, 404],
  "databases.enableChecksums": [sql, 403, 404],
  "databases.restart": [sql, 403, 404],
  "databases.backUp": [sql, 403, 404],
  "databases.planRestore": [sql, 403, 404],
  "databases.restore": [{ ...sql, confirm: "data/sql" }, 403, 404],
  "databases.planFollow": [sql, 403, 404],
  "databases.planCutover": [sql, 403, 404],
  "databases.follow": [sql, 403, 404],
  "databases.cutOver": [sql, 403, 404],
  "history.availability": [{}, 200],
  "history.periods": [{ service: "web/http", from: 0 }, 404],
  "history.metrics": [{ service: "web/http", from: 0 }, 404],
  "history.outsideChecks": [{ service: "web/http" }, 404],
  "history.usage": [{ name: "DB-1", from: 0 }, 404],
  "history.markers": [{ service: "web/http", from: 0 }, 404],
  "intent.current": [{}, 200],
  "plans.create": [{ yaml: twoPairsYaml().split("  mail:")[0] }, 403],
  "plans.get": [{ id: ids.plan }, 200],
  "plans.list": [{}, 200],
  "deployments.start": [{ planId: ids.plan, hash: ids.hash }, 403],
  "deployments.get": [{ id: ids.deployment }, 200],
  "deployments.list": [{}, 200],
  "deployments.cancel": [{ id: ids.webJob }, 404],
  "deployments.planUndo": [{ id: ids.webJob }, 403],
  "deployments.live": [{ id: ids.deployment }, 200],
  "jobs.list": [{}, 200],
  "jobs.get": [{ id: ids.deployment }, 200],
  "jobs.cancel": [{ id: ids.webJob }, 404],
  "jobs.resume": [{ id: ids.webJob }, 404],
  "drills.plan": [{ targets: ["web"] }, 404],
  "drills.start": [{ targets: ["web"] }, 404],
  "drills.report": [{ id: ids.webJob }, 404, 404],
  "releases.plan": [web, 403],
  "releases.start": [{ ...web, version: "1.0" }, 403],
  "releases.restart": [web, 403],
  "releases.output": [{ id: ids.webJob }, 404, 404],
  "patch.plan": [{ targets: ["web"] }, 404],
  "patch.start": [{ targets: ["web"] }, 404],
  "patch.pause": [{ id: ids.webJob }, 404],
  "patch.resume": [{ id: ids.webJob }, 404],
  "patch.finish": [{ id: ids.webJob }, 404],
  "patch.output": [{ id: ids.webJob, node: "web-1" }, 404, 404],
  "secrets.list": [{}, 200],
  "secrets.set": [{ ...data, name: "ipmi", value: "invented" }, 403],
  "secrets.remove": [{ ...data, name: "ipmi" }, 403],
  "incidents.list": [{}, 200],
  "incidents.get": [{ id: ids.incident }, 404],
  "incidents.acknowledge": [{ id: ids.incident }, 404],
  "incidents.addNote": [{ id: ids.incident, text: "Checking." }, 404],
  "audit.list": [{ limit: 500 }, 200],
  "audit.summary": [{}, 200],
  "audit.whyNone": [{ text: "x", action: "y" }, 200],
  "audit.integrity": [{}, 200],
  "audit.targets": [{}, 200],
  "audit.head": [{}, 200],
  "doctor.report": [{}, 200],
  "doctor.accept": [{ id: "web:failover-unproven:http:never", reason: "Tested manually." }, 404],
  "doctor.unaccept": [{ id: "web:failover-unproven:http:never" }, 404],
  "work.begin": [{ name: "data", reason: "kernel", forMs: 60_000 }, 403],
  "work.end": [{ name: "data" }, 403],
});

/** Every procedure that needs a signed-in caller. */
export const procedures = Object.entries(appRouter._def.procedures).flatMap(([path, procedure]) => {
  const { meta, type } = (
    procedure as unknown as { _def: { meta: { access: Permission | "public" }; type: string } }
  )._def;
  return meta.access === "public" ? [] : [{ path, type, access: meta.access }];
});
