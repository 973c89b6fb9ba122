/** The controller's certificate, from the built-in CA or supplied and renewed by an admin. */
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { silentLogger } from "@bulkhead/runtime";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { keyPin, readCertificate, watchCertificate } from "./certificate.ts";

const dayMs = 24 * 3600 * 1000;
const publicUrl = "https://bulkhead.example.org";
let directory = "";
let now = 0;
beforeEach(() => {
  now = Date.now();
  directory = mkdtempSync(join(tmpdir(), "bulkhead-tls-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const own = (url = publicUrl, secretsDir = directory) =>
  readCertificate({ choice: "own", secretsDir, publicUrl: url, nowMs: () => now });

/** Certificate files as an admin receives them from a CA. */
async function brought(name = "a") {
  const { certificate, key } = await own(publicUrl, join(directory, name));
  const files = { certificate: join(directory, "server.crt"), key: join(directory, "server.key") };
  writeFileSync(files.certificate, certificate);
  writeFileSync(files.key, key);
  return { files, options: { choice: files, secretsDir: directory, publicUrl, nowMs: () => now } };
}

describe("the controller's own authority", () => {
  it("vouches for every name of this machine", async () => {
    const { certificate, authority } = await own();
    const shown = new X509Certificate(certificate);
    expect(shown.checkHost("bulkhead.example.org")).toBeDefined();
    expect(shown.checkIP("127.0.0.1")).toBeDefined();
    expect(shown.verify(new X509Certificate(authority ?? "").publicKey)).toBe(true);
  });

  it("renews the certificate in time, with the same key, so that install commands stay good", async () => {
    const first = await own();
    now += 59 * dayMs;
    expect(await own()).toEqual(first);
    now += 2 * dayMs;
    const renewed = await own();
    expect(renewed.certificate).not.toBe(first.certificate);
    expect(renewed.authority).toBe(first.authority);
    expect(keyPin(renewed)).toBe(keyPin(first));
  });

  it("makes a new certificate when the controller gets another name", async () => {
    await own();
    const { certificate } = await own("https://other.example.org:8443");
    expect(new X509Certificate(certificate).checkHost("other.example.org")).toBeDefined();
  });
});

describe("a certificate of one's own", () => {
  it("is taken as it is", async () => {
    const { options } = await brought();
    expect(await readCertificate(options)).toMatchObject({ authority: null });
  });

  it("is refused with a fix when browsers would refuse it", async () => {
    const { files, options } = await brought();
    const refused = (more: object) => expect(readCertificate({ ...options, ...more })).rejects;
    await refused({ nowMs: () => now + 91 * dayMs }).toThrow(/expired on 2\d{3}-\d\d-\d\d\. Renew it/);
    await refused({ nowMs: () => now - 9 * dayMs }).toThrow("Check this machine's clock");
    await refused({ publicUrl: "https://else.example.org" }).toThrow("publicUrl uses else.example.org");
    await refused({ choice: { ...files, key: files.certificate } }).toThrow(
      "contains no readable private key",
    );
    await refused({ choice: { ...files, certificate: files.key } }).toThrow("contains no certificate");
    await refused({ choice: { ...files, key: join(directory, "none") } }).toThrow("cannot be read: ENOENT");
    writeFileSync(files.key, (await own(publicUrl, join(directory, "b"))).key);
    await refused({}).toThrow("does not match the certificate");
  });

  it("is shown anew without a restart, and one that is half renewed is not", async () => {
    const { files, options } = await brought();
    const first = await readCertificate(options);
    const server = createServer({ cert: first.certificate, key: first.key });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const { port } = server.address() as AddressInfo;
    const shown = () =>
      new Promise<string>((done, fail) => {
        const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false }, () => {
          done(socket.getPeerX509Certificate()?.fingerprint256 ?? "");
          socket.destroy();
        }).on("error", fail);
      });
    const error = vi.fn();
    const stop = watchCertificate(server, first, {
      ...options,
      log: { ...silentLogger, error },
      periodMs: 20,
    });
    try {
      const next = await own(publicUrl, join(directory, "b"));
      writeFileSync(files.certificate, next.certificate);
      await expect.poll(() => error).toHaveBeenCalledOnce();
      expect(await shown()).toBe(new X509Certificate(first.certificate).fingerprint256);
      writeFileSync(files.key, next.key);
      const wanted = new X509Certificate(next.certificate).fingerprint256;
      await expect.poll(shown).toBe(wanted);
    } finally {
      stop();
      server.close();
    }
  });
});
