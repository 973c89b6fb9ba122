/** Settings from server.yaml, options and the environment, and the errors for invalid values. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { settingsFrom } from "./settings.ts";

const directory = mkdtempSync(join(tmpdir(), "bulkhead-settings-"));
const file = join(directory, "server.yaml");
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function read(text: string, options = {}, env = {}) {
  writeFileSync(file, text);
  return settingsFrom({ file, options, env });
}

const whole = `
# with a comment
address: 0.0.0.0
port: 8443
publicUrl: https://bulkhead.example.org/
data: data   # beside this file
database: "postgresql://me:secret@db.example.org/fleet"
certificate: tls/server.crt
certificateKey: /etc/ssl/private/server.key
trustedProxies: [127.0.0.1, 10.0.0.0/8]
logLevel: warn
`;

it("reads every setting", () => {
  expect(read(whole)).toMatchObject({
    address: "0.0.0.0",
    port: 8443,
    publicUrl: "https://bulkhead.example.org",
    data: join(directory, "data"),
    database: "postgresql://me:secret@db.example.org/fleet",
    certificate: join(directory, "tls/server.crt"),
    certificateKey: "/etc/ssl/private/server.key",
    trustedProxies: ["127.0.0.1", "10.0.0.0/8"],
    logLevel: "warn",
  });
});

it("takes an empty file, or one with comments alone, as one without settings", () => {
  for (const text of ["", "# port: 80\n", "\ufeff\r\n"])
    expect(read(text)).toMatchObject({ address: "127.0.0.1", port: 7700, publicUrl: null });
});

it("lets an option go before the environment, and that before the file", () => {
  const env = { BULKHEAD_DATA: "/srv/env", BULKHEAD_DATABASE_URL: "postgres://env/fleet" };
  expect(read(whole, {}, env)).toMatchObject({ data: "/srv/env", database: "postgres://env/fleet" });
  const options = { data: "/srv/option", port: "1" };
  expect(read(whole, options, env)).toMatchObject({ data: "/srv/option", port: 1 });
});

it("reads an IPv6 address with or without brackets", () => {
  expect(read('address: "[::1]"').address).toBe("::1");
  expect(read('address: "::"').address).toBe("::");
});

describe("refuses what cannot be meant, with its line and a fix", () => {
  it.each([
    ["port: 77x", "line 1: port 77x is not a port. Use a number from 1 to 65535."],
    ["\nport: 123456", "line 2: port 123456 is not a port."],
    ["port:", "line 1: port has no value. Add one after the colon, or remove the line."],
    ["port: [1, 2]", "line 1: port takes one value, not a list."],
    ["port: { a: 1 }", "line 1: expected a name and a value."],
    ["port:7700", "line 1: expected a name and a value. Write the setting as name: value"],
    ["adress: 0.0.0.0", "line 1: unknown setting adress. Valid settings: address, port,"],
    ["port: 1\nport: 2", "line 2: port appears twice. Remove the duplicate."],
    ["address: 192.0.2.256", "address 192.0.2.256 is not an address."],
    ["address: 192.0.2.1:7700", "address 192.0.2.1:7700 is not an address."],
    ["publicUrl: bulkhead.example.org", "Start it with https://"],
    ["publicUrl: https://example.org/bulkhead", "Use https://example.org:"],
    ["logLevel: loud", "logLevel loud is not a log level. Use debug, info, warn or error."],
    ["trustedProxies: proxy.example.org", "contains an invalid address. Use addresses or networks"],
    ["trustedProxies: 10.0.0.0/33", "contains an invalid address. Use addresses or networks"],
    ["port: 7700\n\taddress: x", "line 2: this line is indented with a tab"],
    ['database: "postgres://me', "line 1: a quote on this line is not closed"],
    ["just words", "line 1: expected a name and a value."],
  ])("%j", (text, sentence) => {
    expect(() => read(text)).toThrow(sentence);
    expect(() => read(text)).toThrow(file);
  });

  it.each([
    ["certificate: a.crt", "its key is missing. Add certificateKey: FILE."],
    ["certificateKey: a.key", "is set without a certificate file"],
    ["certificate: own\npublicUrl: http://a.example.org", "Use https://a.example.org."],
  ])("and what does not go together: %j", (text, sentence) => {
    expect(() => read(text)).toThrow(sentence);
  });

  it("and never repeats a password", () => {
    const secret = /^(?!.*hunter2)/s;
    expect(() => read("database: mysql://me:hunter2@db/x")).toThrow(secret);
    expect(() => read("publicUrl: https://me:hunter2@example.org")).toThrow(secret);
    expect(() => read("", { database: "http://me:hunter2@db" })).toThrow(
      /^--database-url is invalid\. (?!.*hunter2)/,
    );
  });

  it("and names a file that is not there", () => {
    const missing = join(directory, "missing.yaml");
    expect(() => settingsFrom({ file: missing, options: {}, env: {} })).toThrow(`${missing} cannot be read`);
  });
});
