/**
 * Keys shared by the members of a cluster: WLBS heartbeat keys, Corosync authkeys, and certificates for witnesses, backups and databases.
 * They are generated on first use, stored in DIR/secrets/cluster-secrets.json (mode 0600), and sent to nodes only in sealed form.
 */

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { getOwn } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { BundleSecrets } from "@bulkhead/protocol";
import { createSerialQueue } from "@bulkhead/runtime";
import { readIfPresent, writeSecret } from "../../base/secret-files.ts";
import { StartupError } from "../../base/startup-error.ts";
import type { DatabaseTlsOrder } from "./database-certificates.ts";
import {
  expiresSoon,
  expiryOf,
  forever,
  type KeyedCertificate,
  makeAuthority,
  makeCertificate,
  type Subject,
} from "./witness-certificates.ts";

/** The copy that standby controllers read. */
export interface SharedCopy {
  read(): Promise<string | null>;
  write(text: string): Promise<void>;
}

interface Authority {
  authority: KeyedCertificate;
  certificates: Record<string, KeyedCertificate>;
}

/** pgBackRest admits clients by their common name, so a pair's certificate must not pass for that of a node with the same name. */
const authorityNames = {
  witnessTls: "Bulkhead witness CA",
  backupTls: "Bulkhead backup CA",
  databaseTls: "Bulkhead database CA",
};
type Use = keyof typeof authorityNames;
type Tls = KeyedCertificate & { caCert: string };

/** An expired certificate would stop replication and every application, perhaps while no controller is there to renew it. */
const validityOf = (use: Use): typeof forever | undefined => (use === "databaseTls" ? forever : undefined);

interface Stored {
  /** Incremented on each write. Absent in files from earlier versions. */
  revision?: number;
  heartbeatKeys: Record<string, { id: number; key: string }[]>;
  corosyncAuthkeys: Record<string, string>;
  /** Absent until there is a pair with a witness. */
  witnessTls?: Authority;
  /** Absent until Bulkhead backs up a database. */
  backupTls?: Authority;
  /** Absent until there is a replicated database. */
  databaseTls?: Authority;
  /** By node, the `key` of what a deployment has sent it. */
  sentDatabaseTls?: Record<string, string>;
}

/** 256 bits for the heartbeat key, and 1024 for Corosync (corosync-keygen allows 1024 to 32768). */
const heartbeatKeyBytes = 32;
const corosyncKeyBytes = 128;

/** The name that corosync-qdevice expects of its witness. */
const qnetdName = "Qnetd Server";

export class ClusterSecrets {
  readonly #file: string;
  #stored: Stored = { heartbeatKeys: {}, corosyncAuthkeys: {} };
  readonly #nowMs: () => number;
  readonly #certificates = createSerialQueue();
  readonly #saves = createSerialQueue();
  /** The result of the latest save. */
  #saved: Promise<void> = Promise.resolve();
  #copy: SharedCopy | null = null;

  private constructor(file: string, nowMs: () => number) {
    this.#file = file;
    this.#nowMs = nowMs;
  }

  /** Throws `StartupError` if the file exists but cannot be parsed. */
  static async open(secretsDir: string, nowMs: () => number = Date.now): Promise<ClusterSecrets> {
    const secrets = new ClusterSecrets(join(secretsDir, "cluster-secrets.json"), nowMs);
    const text = await readIfPresent(secrets.#file);
    if (text === null) return secrets;
    try {
      secrets.#stored = { ...secrets.#stored, ...(JSON.parse(text) as Partial<Stored>) };
    } catch {
      throw new StartupError(
        `${secrets.#file} is corrupt. Restore it from a backup, or replace its contents with {} to give every cluster new keys.`,
      );
    }
    return secrets;
  }

  /** Keeps file and copy in sync. The newer one wins: the copy after a takeover, the file after only the database was restored. */
  async share(copy: SharedCopy): Promise<void> {
    this.#copy = copy;
    const shared = JSON.parse((await copy.read()) ?? "null") as Stored | null;
    if (shared !== null && (shared.revision ?? 0) >= (this.#stored.revision ?? 0)) {
      this.#stored = shared;
      await writeSecret(this.#file, JSON.stringify(shared));
    } else if ((await readIfPresent(this.#file)) !== null) await this.#save();
  }

  /** The secrets that a node with this policy needs, or null. Generates and stores any missing keys. */
  async forPolicy(policy: NodePolicy): Promise<BundleSecrets | null> {
    // No node gets a key that is only in memory.
    await this.#saved.catch(() => this.#save());
    if (policy.service === "wlbs") return { heartbeatKeys: await this.#heartbeatKeys(policy.wlbs.cluster) };
    if (policy.service === "witness")
      return { witnessTls: await this.#tls("witnessTls", ownerOf(policy), { name: qnetdName }) };
    if (policy.service !== "mscs") return null;
    const { cluster, witness, engine } = policy.mscs;
    if (engine === "adopted") return null;
    let corosyncAuthkey = getOwn(this.#stored.corosyncAuthkeys, cluster);
    if (!corosyncAuthkey) {
      corosyncAuthkey = randomBytes(corosyncKeyBytes).toString("base64");
      this.#stored.corosyncAuthkeys[cluster] = corosyncAuthkey;
      await this.#save();
    }
    if (witness === null) return { corosyncAuthkey };
    return { corosyncAuthkey, witnessTls: await this.#tls("witnessTls", ownerOf(policy), { name: cluster }) };
  }

  /** Those of `forPolicy`, and the node's own certificate if it takes part in backups. */
  async forNode(node: string, policy: NodePolicy): Promise<BundleSecrets | null> {
    const shared = await this.forPolicy(policy);
    if (!policy.repositories?.length) return shared;
    const machines = policy.repositories.flatMap(({ machine, nodes }) => [machine, ...nodes]);
    const addresses = [...new Set(machines.flatMap((one) => (one.node === node ? one.address : [])))].sort();
    const owner = [node, ...addresses].join(" ");
    return { ...shared, backupTls: await this.#tls("backupTls", owner, { name: node, addresses }) };
  }

  async forDatabases({ subject, key }: DatabaseTlsOrder): Promise<NonNullable<BundleSecrets["databaseTls"]>> {
    if (subject === null) {
      const { authority } = await this.#certificates.run(() => this.#authority("databaseTls"));
      return { caCert: authority.cert };
    }
    const { caCert, ...server } = await this.#tls("databaseTls", key, subject);
    return { caCert, server };
  }

  sentDatabaseTls(node: string): string | null {
    return getOwn(this.#stored.sentDatabaseTls, node) ?? null;
  }

  /** Never rejects: a failed write is repeated before the next bundle is built. */
  async noteDatabaseTls(sent: ReadonlyMap<string, string>): Promise<void> {
    if ([...sent].every(([node, key]) => this.sentDatabaseTls(node) === key)) return;
    this.#stored.sentDatabaseTls = { ...this.#stored.sentDatabaseTls, ...Object.fromEntries(sent) };
    await this.#save().catch(() => undefined);
  }

  /** When the witness certificate of a node with this policy expires, if it is due for renewal. Otherwise null. */
  dueCertificate(policy: NodePolicy | null): number | null {
    const certificate = getOwn(this.#stored.witnessTls?.certificates, ownerOf(policy));
    return certificate && expiresSoon(certificate, this.#nowMs()) ? expiryOf(certificate) : null;
  }

  /** Generates and stores a new Corosync authkey. Returns a function that restores the old one. */
  async renewAuthkey(pair: string): Promise<() => Promise<void>> {
    const before = getOwn(this.#stored.corosyncAuthkeys, pair);
    const set = async (key: string | undefined) => {
      if (key === undefined) delete this.#stored.corosyncAuthkeys[pair];
      else this.#stored.corosyncAuthkeys[pair] = key;
      await this.#save();
    };
    await set(randomBytes(corosyncKeyBytes).toString("base64"));
    return () => set(before);
  }

  /** The IDs of a cluster's heartbeat keys. Hosts sign with the first and accept all of them. */
  heartbeatKeyIds(cluster: string): number[] {
    return getOwn(this.#stored.heartbeatKeys, cluster)?.map(({ id }) => id) ?? [];
  }

  /** Adds a key that hosts accept but don't sign with. Resolves to its ID once it is stored. */
  async addHeartbeatKey(cluster: string): Promise<number> {
    const keys = await this.#heartbeatKeys(cluster);
    const id = Math.max(...keys.map((key) => key.id)) + 1;
    this.#stored.heartbeatKeys[cluster] = [...keys, newHeartbeatKey(id)];
    await this.#save();
    return id;
  }

  /** Keeps only these keys, in this order. */
  async keepHeartbeatKeys(cluster: string, ids: readonly number[]): Promise<void> {
    const keys = await this.#heartbeatKeys(cluster);
    this.#stored.heartbeatKeys[cluster] = ids.flatMap((id) => keys.filter((key) => key.id === id));
    await this.#save();
  }

  /** All keys, for masking. */
  get values(): string[] {
    const { heartbeatKeys, corosyncAuthkeys, witnessTls, backupTls, databaseTls } = this.#stored;
    const certificates = [witnessTls, backupTls, databaseTls].flatMap((tls) =>
      tls ? [tls.authority, ...Object.values(tls.certificates)] : [],
    );
    const keyed = [...Object.values(heartbeatKeys).flat(), ...certificates];
    return [...keyed.map(({ key }) => key), ...Object.values(corosyncAuthkeys)];
  }

  /** Serialized, so that two bundles in one deployment cannot create two certificate authorities. */
  #tls(use: Use, owner: string, subject: Subject): Promise<Tls> {
    return this.#certificates.run(async () => {
      const now = this.#nowMs();
      const { authority, certificates } = await this.#authority(use);
      let own = getOwn(certificates, owner);
      if (own === undefined || expiresSoon(own, now)) {
        own = await makeCertificate(authority, subject, { now, validity: validityOf(use) });
        this.#stored[use] = { authority, certificates: { ...certificates, [owner]: own } };
        await this.#save();
      }
      return { caCert: authority.cert, ...own };
    });
  }

  /** Creates or renews it if necessary. Call it in the queue of `#certificates`. */
  async #authority(use: Use): Promise<Authority> {
    const [now, stored] = [this.#nowMs(), this.#stored[use]];
    const present = stored && expiryOf(stored.authority) !== null ? stored : undefined;
    if (present && !expiresSoon(present.authority, now)) return present;
    const term = { now, validity: validityOf(use) };
    const authority = await makeAuthority(authorityNames[use], term, present?.authority);
    const made = { authority, certificates: present?.certificates ?? {} };
    this.#stored[use] = made;
    await this.#save();
    return made;
  }

  async #heartbeatKeys(cluster: string): Promise<{ id: number; key: string }[]> {
    const present = getOwn(this.#stored.heartbeatKeys, cluster);
    if (present) return present;
    const made = [newHeartbeatKey(1)];
    this.#stored.heartbeatKeys[cluster] = made;
    await this.#save();
    return made;
  }

  /** Writes are serialized, because two deployments may need keys at the same time. */
  #save(): Promise<void> {
    this.#saved = this.#saves.run(async () => {
      this.#stored.revision = (this.#stored.revision ?? 0) + 1;
      const text = JSON.stringify(this.#stored);
      // Write the copy first: a controller that has lost the database must not get ahead of it.
      await this.#copy?.write(text);
      await writeSecret(this.#file, text);
    });
    return this.#saved;
  }
}

/** The key of a node's witness certificate. Empty if it has none. */
function ownerOf(policy: NodePolicy | null): string {
  if (policy?.service === "witness") return `witness ${policy.witness.address}`;
  const hasOne = policy?.service === "mscs" && policy.mscs.engine === "made" && policy.mscs.witness !== null;
  return hasOne ? `pair ${policy.mscs.cluster}` : "";
}

function newHeartbeatKey(id: number): { id: number; key: string } {
  return { id, key: randomBytes(heartbeatKeyBytes).toString("base64") };
}
