import { hostname } from "node:os";
import { expect, it } from "vitest";
import { withDefaultTls } from "./default-tls.ts";

const listening = { port: 7700, publicUrl: null, tls: null };
const files = { certificate: "a.crt", key: "a.key" };

it.each([
  [{ host: "0.0.0.0" }, "own"],
  [{ host: "::" }, "own"],
  [{ host: "192.0.2.10", publicUrl: "https://bulkhead.example.org" }, "own"],
  [{ host: "127.example.org" }, "own"],
  [{ host: "127.0.0.2" }, null],
  [{ host: "::1" }, null],
  [{ host: "localhost" }, null],
  [{ host: "0.0.0.0", trustedProxies: ["192.0.2.9"] }, null],
  [{ host: "0.0.0.0", publicUrl: "http://192.0.2.10:7700" }, null],
  [{ host: "0.0.0.0", tls: files }, files],
  [{ host: "127.0.0.1", tls: "own" as const }, "own"],
])("with %j, the certificate is %j", (options, tls) => {
  expect(withDefaultTls({ ...listening, ...options }).tls).toEqual(tls);
});

it("names this machine in the URL only if a certificate needs a name", () => {
  const urlOf = (host: string, publicUrl: string | null = null): string | null =>
    withDefaultTls({ ...listening, host, publicUrl }).publicUrl;
  expect(urlOf("0.0.0.0")).toBe(`https://${hostname().toLowerCase()}:7700`);
  expect(urlOf("0.0.0.0", "https://bulkhead.example.org")).toBe("https://bulkhead.example.org");
  expect(urlOf("127.0.0.1")).toBeNull();
});
