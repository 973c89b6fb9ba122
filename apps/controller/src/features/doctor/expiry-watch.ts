/** The problems of certificates and API tokens that expire soon. */
import { X509Certificate } from "node:crypto";
import { type Credential, expiryProblems, isTokenRelied } from "@bulkhead/core/doctor";
import { getOwn, isSameJson } from "@bulkhead/core/fleet";
import { pairsOf } from "@bulkhead/core/plan";
import type { Problem } from "@bulkhead/core/problems";
import { controllerPlace } from "./disk-watch.ts";
import type { Sources } from "./sources.ts";

const checkEveryMs = 60_000;

export class ExpiryWatch {
  readonly #sources: Sources;
  #dueMs = 0;
  problems: Problem[] = [];

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  check(): void {
    const { clock, db, feed } = this.#sources;
    if (clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + checkEveryMs;
    db.apiTokens.list().then(
      (rows) => {
        const [now, place] = [clock.nowMs(), controllerPlace()];
        const tokens = rows.flatMap(({ expiresAt, ...row }): Credential[] =>
          expiresAt !== null && isTokenRelied({ ...row, expiresAt }, now)
            ? [{ kind: "token", id: row.id, name: row.name, place, issuedAt: row.createdAt, expiresAt }]
            : [],
        );
        const before = this.problems;
        this.problems = expiryProblems([...tokens, ...this.#served(), ...this.#witnesses()], now);
        if (!isSameJson(before, this.problems)) feed.notify();
      },
      // A lost database is a problem of its own.
      () => undefined,
    );
  }

  /** The controller renews a certificate of its own authority. */
  #served(): Credential[] {
    const { certificate } = this.#sources;
    if (certificate === null) return [];
    const { validFromDate, validToDate } = new X509Certificate(
      certificate.authority ?? certificate.certificate,
    );
    const kind = certificate.authority === null ? "certificate" : "authority";
    const times = { issuedAt: validFromDate.getTime(), expiresAt: validToDate.getTime() };
    return [{ kind, id: "", name: "", place: controllerPlace(), ...times }];
  }

  #witnesses(): Credential[] {
    const { fleetCache, secrets } = this.#sources;
    const policies = fleetCache.applied?.plan.policies ?? {};
    return [...pairsOf(policies)].flatMap(([name, { nodes, witness, engine }]): Credential[] => {
      const due = [nodes[0], ...(witness && engine === "made" ? [witness] : [])].flatMap(
        ({ node }) => secrets.clusterSecrets.dueCertificate(getOwn(policies, node) ?? null) ?? [],
      );
      const place = { kind: "mscs", name } as const;
      return due.length === 0
        ? []
        : [{ kind: "witness", id: "", name, place, issuedAt: null, expiresAt: Math.min(...due) }];
    });
  }
}
