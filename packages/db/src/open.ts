/**
 * Opens a migrated database and returns its stores, which expose plain rows rather than Prisma types. Every
 * change runs inside `Db.change`, which writes its audit events in the same transaction and refuses to commit
 * without one. Repeated refusals are counted instead of logged. Times are epoch milliseconds; hashes and keys
 * are strings.
 */
import { type AuditEvent, type AuditFilter, type AuditRecord, RefusalCounter } from "@bulkhead/core/audit";
import { type Cipher, cipherOf } from "./cipher.ts";
import type { Claim } from "./claim.ts";
import { type Client, type Connections, connect } from "./client.ts";
import { ChangeWithoutAudit, RefusedByDatabase } from "./errors.ts";
import { PoolFaults } from "./faults.ts";
import { GroupCommit } from "./group-commit.ts";
import { readDatabaseMetrics } from "./metrics.ts";
import { isRetryable, refusalFromError } from "./refusals.ts";
import { commitEvents, insertEvents } from "./stores/audit/append.ts";
import { completeBlocks } from "./stores/audit/blocks.ts";
import { exportChunks } from "./stores/audit/export.ts";
import { exportPart, type PartRequest } from "./stores/audit/export-part.ts";
import {
  type AuditQuery,
  listRecords,
  readHash,
  readHead,
  recordsAfter,
  summarize,
} from "./stores/audit/find.ts";
import { auditTargetReads, auditTargetWrites } from "./stores/audit/targets.ts";
import { type ChainCheck, verifyChain } from "./stores/audit/verify.ts";
import { contactReads, contactWrites, noticeStore } from "./stores/contacts.ts";
import { encryptCredentials } from "./stores/encrypt-credentials.ts";
import { incidentReads, incidentWrites } from "./stores/incidents.ts";
import { intentReads, intentWrites } from "./stores/intent.ts";
import { jobStore } from "./stores/jobs.ts";
import { maintenanceWindowReads, maintenanceWindowWrites } from "./stores/maintenance-windows.ts";
import { mscsHistory, mscsHistoryReads, mscsHistoryWrites } from "./stores/mscs.ts";
import { nodeReads, nodeTelemetry, nodeWrites } from "./stores/nodes.ts";
import { oneTimeCredentialReads, oneTimeCredentialWrites } from "./stores/one-time-credentials.ts";
import { peopleReads, peopleWrites } from "./stores/people.ts";
import { deploymentReads, deploymentWrites, planReads, planWrites } from "./stores/plans.ts";
import { deleteExpired } from "./stores/retention.ts";
import { secretReads, secretWrites } from "./stores/secrets.ts";
import { serviceHistoryStore } from "./stores/service-history.ts";
import { sessionStore } from "./stores/sessions.ts";
import { apiTokenReads, apiTokenWrites, settingReads, settingWrites } from "./stores/tokens-and-settings.ts";

const triesMax = 5;
/** About a second of work. */
const blocksAtOnce = 256;
/**
 * Timeouts for getting a connection and for the whole change, so that a hung change cannot hold the audit
 * lock forever.
 */
const limits = { maxWait: 10_000, timeout: 20_000 };

/** The stores available inside a change. Reads are consistent with its writes. */
export type Tx = ReturnType<typeof transaction>;
export type Db = ReturnType<typeof openDatabase>;

interface OpenOptions {
  /** Rejects if this process is no longer allowed to write. */
  mayChange?: () => Promise<void>;
  /** The term of a claim. With it, the server enforces `mayChange` as well. */
  term?: string;
  /** Makes connections follow the claim when it moves to another server. */
  claim?: Pick<Claim, "pinned" | "fault" | "noteCommit">;
  /** Encrypts stored credentials. Without it they can be neither read nor written. */
  key?: Uint8Array;
}

/** The database must have been migrated (`migrate`). Connects lazily. */
export function openDatabase(
  url: string,
  { mayChange = async () => {}, term, claim, key }: OpenOptions = {},
) {
  const cipher = cipherOf(key);
  const connections = connect(() => claim?.pinned(url) ?? url, term);
  const { prisma, pool } = connections;
  const faults = new PoolFaults(pool);
  const refusals = new RefusalCounter();
  const onCommit = (records: readonly AuditRecord[]) => {
    const last = records.at(-1);
    if (last) claim?.noteCommit(last);
  };
  const change = async <T>(work: (tx: Tx) => Promise<T>) => {
    await mayChange();
    const { result, records } = await runChange(connections, { cipher, refusals }, work);
    onCommit(records);
    return result;
  };
  return {
    nodes: nodeReads(prisma),
    telemetry: nodeTelemetry(prisma),
    intent: intentReads(prisma),
    plans: planReads(prisma),
    deployments: deploymentReads(prisma),
    jobs: jobStore(prisma, mayChange),
    apiTokens: apiTokenReads(prisma),
    oneTimeCredentials: oneTimeCredentialReads(prisma),
    settings: settingReads(prisma),
    /** Settings that controllers use to coordinate. They are not user actions, so they are not audited. */
    notes: {
      async set(key: string, value: string) {
        await mayChange();
        await settingWrites(prisma).set(key, value);
      },
    },
    mscs: { ...mscsHistoryReads(prisma), ...mscsHistory(prisma) },
    incidents: incidentReads(prisma),
    contacts: contactReads(prisma, cipher),
    secrets: secretReads(prisma, cipher),
    notices: noticeStore(prisma),
    plannedWork: maintenanceWindowReads(prisma),
    audit: auditStore(connections, cipher, { mayChange, onCommit, refusals }),
    people: peopleReads(prisma, cipher),
    serviceHistory: serviceHistoryStore(prisma, mayChange),
    sessions: sessionStore(prisma),
    /** Only for better-auth's `prismaAdapter(db.authClient, { provider: "postgresql" })`. */
    authClient: prisma as object,
    /**
     * Runs `work` in one transaction with the audit events that it appends. Serialization failures and
     * deadlocks are retried, so `work` must have no side effects outside the database. Throws
     * `ChangeWithoutAudit` if it appended no event, and `RefusedByDatabase` (with `.refusal`) if it violated
     * a placement constraint.
     */
    change,
    /** Why the database is currently not writable, or null if there is no known fault. */
    fault: () => claim?.fault() ?? faults.current,
    /** Checks whether a fault has cleared. Never rejects. */
    probe: () => faults.probe(),
    /** Drops all connections. New ones go to the server that holds the claim. */
    reconnect: () => pool.reset(),
    encryptCredentials: () => encryptCredentials(prisma, cipher),
    /** Summary events for the refusals that were counted. The caller must append them. */
    refusalSummaries: (now: number, isLast = false) => refusals.takeSummaries(now, isLast),
    /** Retention does not change the fleet, so it is not audited. */
    async deleteExpired(now: number) {
      await mayChange();
      return await deleteExpired(prisma, now);
    },
    figures: () => readDatabaseMetrics(connections),
    close: connections.close,
  };
}

/**
 * Loads Prisma's query compiler, which otherwise happens on the first query and would delay a takeover. Never
 * rejects.
 */
export async function warmUpQueries(url: string): Promise<void> {
  const db = openDatabase(url);
  await db.intent.appliedId().catch(() => {});
  await db.close().catch(() => {});
}

interface Writing {
  refusals: RefusalCounter;
  mayChange(): Promise<void>;
  onCommit(records: readonly AuditRecord[]): void;
}

interface ChangeParts {
  cipher: Cipher;
  refusals: RefusalCounter;
}

interface Committed<T> {
  result: T;
  records: AuditRecord[];
}

function auditStore(
  { pool, prisma }: Connections,
  cipher: Cipher,
  { mayChange, onCommit, refusals }: Writing,
) {
  const groups = new GroupCommit<AuditEvent>(async (events) => {
    await mayChange();
    onCommit(await commitEvents(pool, () => events));
  });
  return {
    /**
     * Appends events that have no other change (refusals, sign-ins, node.online). Resolves after the commit.
     */
    async append(...events: AuditEvent[]) {
      const logged = events.filter((event) => refusals.admit(event));
      if (logged.length > 0) await groups.add(...logged);
    },
    list: (query: AuditQuery) => listRecords(pool, query),
    /** The next events after this one, oldest first. */
    after: (seq: number, limit: number) => recordsAfter(pool, seq, limit),
    ...auditTargetReads(prisma, cipher),
    /**
     * The most frequent people, objects and actions among the newest matching events, as filter suggestions.
     */
    summary: (filter: AuditFilter) => summarize(pool, filter),
    /** `{ seq: 0, hash: 64 zeros }` while empty. */
    head: () => readHead(pool),
    hashOf: (seq: number) => readHash(pool, seq),
    /**
     * Streams a complete export file (docs/reference/audit-format.md) from one snapshot of the chain, oldest first, in
     * constant memory.
     */
    exportStream: (format: "csv" | "ndjson", { exportedAt }: { exportedAt: number }) =>
      exportChunks(pool, format, exportedAt),
    /**
     * Exports the matching or new events in a self-verifying file. Resolves once the export itself has been
     * logged.
     */
    async exportPart(request: PartRequest) {
      await mayChange();
      return await exportPart(pool, request);
    },
    /**
     * Computes missing block roots for about a second, and returns true if more are missing. A partial export
     * computes the rest itself.
     */
    async prepareBlocks() {
      await mayChange();
      return (await completeBlocks(pool, blocksAtOnce)).missing > 0;
    },
    /** Recomputes the whole chain from the stored rows and compares it with the head. */
    verifyAll: (check?: ChainCheck) => verifyChain(pool, check),
  };
}

async function runChange<T>(
  { prisma }: Connections,
  parts: ChangeParts,
  work: (tx: Tx) => Promise<T>,
): Promise<Committed<T>> {
  for (let tries = 1; ; tries++) {
    try {
      return await prisma.$transaction((client) => changeOnce(client, parts, work), limits);
    } catch (error) {
      if (isRetryable(error) && tries < triesMax) continue;
      const refusal = refusalFromError(error);
      throw refusal ? new RefusedByDatabase(refusal) : error;
    }
  }
}

async function changeOnce<T>(
  client: Client,
  { cipher, refusals }: ChangeParts,
  work: (tx: Tx) => Promise<T>,
): Promise<Committed<T>> {
  const events: AuditEvent[] = [];
  const result = await work(transaction(client, cipher, events));
  if (events.length === 0) throw new ChangeWithoutAudit();
  const logged = events.filter((event) => refusals.admit(event));
  return { result, records: logged.length === 0 ? [] : await insertEvents(client, logged) };
}

function transaction(client: Client, cipher: Cipher, events: AuditEvent[]) {
  return {
    nodes: nodeWrites(client),
    intent: intentWrites(client),
    plans: planWrites(client),
    deployments: deploymentWrites(client),
    jobs: jobStore(client),
    apiTokens: apiTokenWrites(client),
    oneTimeCredentials: oneTimeCredentialWrites(client),
    people: peopleWrites(client, cipher),
    settings: settingWrites(client),
    mscs: mscsHistoryWrites(client),
    incidents: incidentWrites(client),
    contacts: contactWrites(client, cipher),
    secrets: secretWrites(client, cipher),
    plannedWork: maintenanceWindowWrites(client),
    audit: {
      /**
       * Collects events. They are written in one batch just before the commit, under the lock on the chain
       * head.
       */
      append: (...more: AuditEvent[]) => void events.push(...more),
    },
    auditTargets: auditTargetWrites(client, cipher),
  };
}
