/** Each release's backup is restored, and today's controller must report what that release itself reported. */
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { chmod, mkdtemp } from "node:fs/promises";
import { createServer, type IncomingHttpHeaders } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { isRecord } from "@bulkhead/core/fleet";
import { openDatabase, runningPostgres } from "@bulkhead/db";
import { copyTemplateDatabase } from "@bulkhead/db/testing/template-database";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import {
  backupOf,
  fixturePassword,
  fixtureVersions,
  fixtureWebhookSecret,
  reportOf,
} from "@bulkhead/testkit/release-fixtures";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { restore } from "./command/backup/restore.ts";
import { startController } from "./server/controller.ts";
import { type Outputs, type Rig, rigOn } from "./testing/rig.ts";

/** Values that the controller computes when it is asked. Each path is `PROCEDURE.KEY`, with `*` for an item of a list. */
const computed = [
  // The log continues. Another test finds the reported head in it.
  /^audit\.head/,
  /^nodes\.list\.\*\.(online|lastSeenAt)$/,
  /^tokens\.list\.\*\.lastUsedAt$/,
  /^signIn\.settings\.redirectUri$/,
  /\.keyRotation\.(why|waitingFor)$/,
  /^incidents\..*\.(title|summary\.(impact|actions))$/,
];

/** A restore holds each unfinished job, which changes these keys of the job and its steps. */
const changedByHold = ["why", "cancel", "message"];

/** The stored part of the responses that are mostly live state. */
function storedPart(procedure: string, response: unknown): unknown {
  if (procedure === "fleet.snapshot") {
    const { plannedWork, wlbs } = response as Outputs["fleet"]["snapshot"];
    return { plannedWork, wlbs: wlbs.map(({ keyRotation }) => ({ keyRotation })) };
  }
  if (procedure === "history.periods") {
    const { periods } = response as Outputs["history"]["periods"];
    // The last period was still open.
    return periods.filter(({ state }) => state !== "unknown" && state !== "off").slice(0, -1);
  }
  if (procedure === "doctor.report") {
    const { risks, unusedAcceptances } = response as Outputs["doctor"]["report"];
    const acceptances = [...risks.flatMap(({ acceptance }) => acceptance ?? []), ...unusedAcceptances];
    return acceptances.sort((a, b) => a.at - b.at);
  }
  return response;
}

const withoutSeconds = (text: unknown): string => String(text).replaceAll(/[\d.]+ s\b/g, "");

/** Lists each value that `today` has lost or changed. New keys are allowed. */
function differences(reported: unknown, today: unknown, path: string): string[] {
  if (reported === undefined || computed.some((pattern) => pattern.test(path))) return [];
  if (Array.isArray(reported) && Array.isArray(today))
    return reported.flatMap((item, index) => differences(item, today[index], `${path}.*`));
  if (isRecord(reported) && isRecord(today)) {
    const isHeld = reported["state"] === "running" || reported["state"] === "blocked";
    return Object.entries(reported)
      .filter(([key]) => !(isHeld && changedByHold.includes(key)))
      .flatMap(([key, value]) => differences(value, today[key], `${path}.${key}`));
  }
  if (path.endsWith(".steps.*.state") && reported === "running" && today === "blocked") return [];
  // An open incident counts the seconds of a silence, but is not stored every second.
  if (path.endsWith(".troubles.*.text") && withoutSeconds(reported) === withoutSeconds(today)) return [];
  return reported === today
    ? []
    : [`${path} was ${JSON.stringify(reported)}, and is ${JSON.stringify(today)}`];
}

/** Omits the items that a list has gained since the restore, such as incidents. */
function withoutNewItems(today: unknown, reported: unknown): unknown {
  if (!Array.isArray(today) || !Array.isArray(reported)) return today;
  const keyOf = ({ id, seq }: { id?: string; seq?: number }) => id ?? seq;
  const known = new Set(reported.map(keyOf));
  return today.filter((item) => known.has(keyOf(item)));
}

describe.each(fixtureVersions())("the backup of %s", (version) => {
  const { at, token, webhookPort, queries } = reportOf(version);
  const reported = <T>(procedure: string) =>
    queries.find((query) => query.procedure === procedure)?.result as T;
  const head = reported<Outputs["audit"]["head"]>("audit.head");
  /** The audit log's first page ends where it did for the release. */
  const pinned = (procedure: string, input: unknown): unknown =>
    procedure === "audit.list" ? { beforeSeq: head.seq + 1, ...(input as object) } : input;
  const complaints: unknown[] = [];
  const received: { headers: IncomingHttpHeaders; body: string }[] = [];
  const webhook = createServer((request, response) => {
    void text(request).then((body) =>
      response.end(String(received.push({ headers: request.headers, body }))),
    );
  });
  let rig: Rig;

  beforeAll(async () => {
    await once(webhook.listen(webhookPort, "127.0.0.1"), "listening");
    const dataDir = await mkdtemp(join(tmpdir(), "bulkhead-release-"));
    await chmod(dataDir, 0o755);
    await copyTemplateDatabase(dataDir);
    const complain = (...entry: unknown[]): void => void complaints.push(entry);
    const log = { ...silentLogger, warn: complain, error: complain, child: () => log };
    const options = { dataDir, databaseUrl: null, isDurable: false, log, onDatabaseLost: complain };
    const descriptor = openSync(backupOf(version), "r");
    await restore(options, { descriptor, passphrase: fixturePassword }).finally(() => closeSync(descriptor));
    // The clock continues from the backup, so that nothing has expired.
    const behindMs = systemClock.nowMs() - at;
    const clock = { ...systemClock, nowMs: () => systemClock.nowMs() - behindMs };
    const controller = await startController({
      ...options,
      host: "127.0.0.1",
      port: 0,
      publicUrl: null,
      clock,
    });
    rig = await rigOn(controller, dataDir);
    rig.token = token;
  });
  afterAll(async () => {
    await rig.close();
    webhook.close().closeAllConnections();
  });

  it("has everything that the release reported, for an API token that the release issued", async () => {
    const found: string[] = [];
    for (const { procedure, input, result } of queries) {
      const { status, message, data } = await rig.query(procedure, pinned(procedure, input));
      expect(status, `${procedure}: ${message}`).toBe(200);
      const today = withoutNewItems(JSON.parse(JSON.stringify(data)), result);
      found.push(...differences(storedPart(procedure, result), storedPart(procedure, today), procedure));
    }
    expect([...new Set(found)]).toEqual([]);
  });

  it("has a job for the unfinished deployment and the unfinished key rotation", async () => {
    const { data } = await rig.query<Outputs["jobs"]["list"]>("jobs.list", { state: "running" });
    expect(data.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["deployment", "key-rotation"]));
  });

  it("has an unbroken audit log", async () => {
    const places = { dataDir: join(rig.dataDir, "postgres"), secretsDir: join(rig.dataDir, "secrets") };
    const db = openDatabase(runningPostgres(places) ?? expect.fail("The database is not running."));
    const verdict = await db.audit.verifyAll();
    await db.close();
    expect(verdict).toMatchObject({ ok: true });
    const { data } = await rig.query("audit.list", { beforeSeq: head.seq + 1, limit: 1 });
    expect(data).toMatchObject([{ seq: head.seq, hash: head.hash }]);
  });

  it("plans the exported fleet file without changes", async () => {
    const { yaml } = reported<{ yaml: string }>("intent.current");
    const { report } = (await rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml })).data;
    expect(report.refusals.filter(({ severity }) => severity === "error")).toEqual([]);
    expect(report.plan?.changes).toEqual([]);
  });

  if (reported("doctor.report"))
    it("applies each acceptance to its risk", async () => {
      const { risks } = reported<Outputs["doctor"]["report"]>("doctor.report");
      const accepted = risks.flatMap(({ id, acceptance }) => (acceptance ? id : []));
      const { data } = await rig.query<Outputs["doctor"]["report"]>("doctor.report", {});
      const found = data.risks.filter(({ id }) => accepted.includes(id));
      expect(found).not.toEqual([]);
      expect(found.filter(({ acceptance }) => acceptance === null)).toEqual([]);
    });

  it("accepts the admin's password", async () => {
    const { url } = rig.controller;
    const response = await fetch(`${url}/api/auth/sign-in/email`, {
      method: "POST",
      headers: { origin: url, "content-type": "application/json" },
      body: JSON.stringify({ email: "admin@example.org", password: fixturePassword }),
    });
    expect(response.status).toBe(200);
  });

  if (reported("alerts.contacts"))
    it("signs a notification with the stored secret", async () => {
      received.length = 0;
      await rig.mutate("alerts.testContact", { name: "duty" });
      const { headers, body } = received[0] ?? expect.fail("No notification arrived.");
      const signed = [headers["webhook-id"], headers["webhook-timestamp"], body].join(".");
      const signature = createHmac("sha256", fixtureWebhookSecret).update(signed).digest("base64");
      expect(headers["webhook-signature"]).toBe(`v1,${signature}`);
    });

  it("has no internal error and no unreadable state", async () => {
    const { problems } = (await rig.query<Outputs["fleet"]["snapshot"]>("fleet.snapshot")).data;
    expect(problems.filter(({ code }) => code === "internal-error")).toEqual([]);
    expect(complaints).toEqual([]);
  });
});
