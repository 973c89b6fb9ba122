/** Certificates for pairs and witnesses are mutually trusted, stored, and renewed in time. */

import { X509Certificate } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import type { NodePolicy } from "@bulkhead/core/plan";
import { expect, it } from "vitest";
import { ClusterSecrets } from "./cluster-secrets.ts";

const wall = { vips: [], mscsAddresses: [] };
const pair = (cluster: string): NodePolicy => ({ service: "mscs", mscs: samplePair({ cluster }), wall });
const witness: NodePolicy = { service: "witness", witness: { cluster: "data", address: "10.77.0.20" }, wall };
const year = 365 * 24 * 3600 * 1000;

async function bench(nowMs: () => number = Date.now) {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-secrets-"));
  return {
    open: () => ClusterSecrets.open(directory, nowMs),
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true }),
  };
}

const certOf = async (secrets: ClusterSecrets, policy: NodePolicy) =>
  new X509Certificate((await secrets.forPolicy(policy))?.witnessTls?.cert ?? "");

it("gives pair and witness certificates of one authority, by the names that the programs demand", async () => {
  await using it = await bench();
  const secrets = await it.open();
  const [data, mail, qnetd] = await Promise.all(
    [pair("data"), pair("mail"), witness].map((policy) => certOf(secrets, policy)),
  );
  expect([data, mail, qnetd].map((cert) => cert?.subject)).toEqual(["CN=data", "CN=mail", "CN=Qnetd Server"]);
  const authority = new X509Certificate((await secrets.forPolicy(witness))?.witnessTls?.caCert ?? "");
  expect([data, mail, qnetd].map((cert) => cert?.verify(authority.publicKey))).toEqual([true, true, true]);
  expect(authority.ca && !data?.ca).toBe(true);
});

it("keeps them over a restart", async () => {
  await using it = await bench();
  const before = await (await it.open()).forPolicy(pair("data"));
  expect(await (await it.open()).forPolicy(pair("data"))).toEqual(before);
});

it("makes them anew in their last year", async () => {
  let nowMs = Date.UTC(2026, 0, 1);
  await using it = await bench(() => nowMs);
  const secrets = await it.open();
  const before = await certOf(secrets, pair("data"));
  nowMs += 8 * year;
  expect((await certOf(secrets, pair("data"))).fingerprint).toBe(before.fingerprint);
  nowMs += 1.5 * year;
  const after = await certOf(secrets, pair("data"));
  expect(after.fingerprint).not.toBe(before.fingerprint);
  expect(new Date(after.validTo).getTime()).toBeGreaterThan(nowMs + 9 * year);
});

it("renews them so that a node with the former ones and a renewed witness trust each other", async () => {
  let nowMs = Date.now() - 9.5 * year;
  await using it = await bench(() => nowMs);
  const secrets = await it.open();
  const old = (await secrets.forPolicy(pair("data")))?.witnessTls;
  await secrets.forPolicy(witness);
  expect(secrets.dueCertificate(pair("data"))).toBeNull();
  nowMs = Date.now();
  const renewed = (await secrets.forPolicy(witness))?.witnessTls;
  expect(renewed?.caCert).not.toBe(old?.caCert);
  for (const [own, other] of [
    [old, renewed],
    [renewed, old],
  ]) {
    const [authority, cert] = [
      new X509Certificate(own?.caCert ?? ""),
      new X509Certificate(other?.cert ?? ""),
    ];
    expect([cert.checkIssued(authority), cert.verify(authority.publicKey)]).toEqual([true, true]);
  }
  expect([witness, pair("data")].map((policy) => secrets.dueCertificate(policy))).toEqual([
    null,
    expect.any(Number),
  ]);
});

it("gives a pair without a witness, or one that was adopted, no certificate", async () => {
  await using it = await bench();
  const secrets = await it.open();
  const alone: NodePolicy = { service: "mscs", mscs: samplePair({ witness: null }), wall };
  expect(await secrets.forPolicy(alone)).not.toHaveProperty("witnessTls");
  const adopted: NodePolicy = { service: "mscs", mscs: samplePair({ engine: "adopted" }), wall };
  expect(await secrets.forPolicy(adopted)).toBeNull();
});

it("takes the newer of file and shared copy, and hands out no key that the copy lacks", async () => {
  await using one = await bench();
  await using other = await bench();
  const shared = { text: null as string | null, isAway: false };
  const openShared = async ({ open }: typeof one) => {
    const secrets = await open();
    const write = async (text: string) => {
      if (shared.isAway) throw new Error("away");
      shared.text = text;
    };
    await secrets.share({ read: async () => shared.text, write });
    return secrets;
  };
  const policy: NodePolicy = { service: "mscs", mscs: samplePair({ cluster: "data", witness: null }), wall };
  const first = await openShared(one);
  shared.isAway = true;
  await expect(first.forPolicy(policy)).rejects.toThrow("away");
  shared.isAway = false;
  const made = await first.forPolicy(policy);
  const backup = shared.text;
  const second = await openShared(other);
  expect(await second.forPolicy(policy)).toEqual(made);

  await second.renewAuthkey("data");
  const renewed = await second.forPolicy(policy);
  shared.text = backup;
  expect(await (await openShared(other)).forPolicy(policy)).toEqual(renewed);
  expect(await (await openShared(one)).forPolicy(policy)).toEqual(renewed);
});
