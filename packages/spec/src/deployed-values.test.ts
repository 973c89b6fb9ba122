import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseFleet } from "./parse.ts";

const { yaml } = JSON.parse(
  readFileSync(new URL("testdata/plan-in-force.json", import.meta.url), "utf8"),
) as { yaml: string };
const withResource = (field: string): string =>
  yaml.replace(
    "        resources:\n",
    `$&          app:\n            type: genericApplication\n            ${field}\n`,
  );

describe.each([
  ["a number out of range", "command: /bin/app\n            looksAliveS: VALUE", "7", "7777777", "8888888"],
  ["a pattern", "command: /bin/app\n            user: VALUE", "someone", "some one", "any one"],
  ["a typographic quote", "command: VALUE", "/bin/app", "“/bin/app”", "“/bin/other”"],
  ["a lost character", "command: VALUE", "/bin/app", "/bin/\ufffdpp", "/bin/\ufffdther"],
])("a deployed value that the parser now refuses: %s", (_, field, ...[valid, outdated, other]) => {
  const file = (value: string): string => withResource(field.replace("VALUE", value));
  const deployed = file(outdated);

  it("is read as it is written, with a warning", () => {
    const [strict, lenient] = [parseFleet(file(valid)), parseFleet(`# Edited.\n${deployed}`, [deployed])];
    if (!strict.ok || !lenient.ok) expect.fail(JSON.stringify([strict, lenient]));
    expect(JSON.stringify(lenient.intent)).toContain(outdated);
    expect(JSON.stringify(lenient.intent).replace(outdated, valid)).toBe(JSON.stringify(strict.intent));
    expect(lenient.warnings).toMatchObject([{ rule: "B-outdated", severity: "warn" }]);
  });

  it("is refused when it is new or changed, and hides no other error", () => {
    expect(parseFleet(deployed, [yaml]).ok).toBe(false);
    expect(parseFleet(file(other), [deployed]).ok).toBe(false);
    expect(parseFleet(`${deployed}typo: 1\n`, [deployed])).toMatchObject({
      problems: [{ message: expect.stringContaining("typo") }],
    });
  });
});

describe("a deployed value that is refused because of another field", () => {
  const file = (rule: string): string =>
    yaml.replace("HTTP: { ports: 80, protocol: tcp,", `HTTP: { ${rule}, probe: { tcp: {} },`);
  const deployed = file("ports: 53, protocol: udp");

  it("stays a warning when its neighbors change", () =>
    expect(parseFleet(file("ports: 54, protocol: udp"), [deployed])).toMatchObject({
      warnings: [{ rule: "B-outdated" }],
    }));

  it("does not excuse another error about the same value", () =>
    expect(parseFleet(file("ports: 0-79, protocol: udp"), [deployed])).toMatchObject({
      problems: [{ path: "wlbs.Web.rules.HTTP.probe", message: expect.stringContaining("port 0") }],
    }));
});
