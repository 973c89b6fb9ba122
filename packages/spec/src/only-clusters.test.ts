/** One cluster out of a team's own file; not one character of the others moves. */
import { expect, it } from "vitest";
import { parseFleet, withOnly } from "./index.ts";

const web = (id: number, vip: string) =>
  `    vips: [${vip}/24] # ours\n    hosts: { web-${id}: { id: 1, dedicatedIp: 10.77.0.${id}/24 } }\n`;
const inForce = `version: 1
# Two teams share this fleet.
wlbs:
  shop: # the shop
${web(1, "10.77.0.100")}  blog:
${web(2, "10.77.0.101")}`;

function only(part: string, ...names: string[]) {
  const read = (text: string) => {
    const parsed = parseFleet(text);
    return parsed.ok ? { text, intent: parsed.intent } : expect.fail(JSON.stringify(parsed.problems));
  };
  return withOnly(read(inForce), { ...read(part), names });
}

it("replaces the lines of the cluster that is named", () => {
  const part = `version: 1\nwlbs:\n    blog:\n${web(3, "10.77.0.101").replaceAll("    ", "      ")}    other:\n${web(4, "10.77.0.104").replaceAll("    ", "      ")}`;
  expect(only(part, "blog")).toEqual({
    text: inForce.replace("web-2", "web-3").replace("77.0.2/", "77.0.3/"),
  });
});

it("adds one that is new", () => {
  const part = `version: 1\nwlbs:\n  news:\n${web(5, "10.77.0.105")}`;
  expect(only(part, "NEWS")).toEqual({ text: `${inForce}  news:\n${web(5, "10.77.0.105")}` });
});

it("writes the file anew where lines cannot be put in", () => {
  const result = only(
    '{ "version": 1, "wlbs": { "blog": { "vips": "10.77.0.109/24", "hosts": {} } } }',
    "blog",
  );
  const parsed = parseFleet("text" in result ? result.text : "");
  expect(parsed.ok && Object.keys(parsed.intent.wlbs)).toEqual(["shop", "blog"]);
  expect(parsed.ok && parsed.intent.wlbs["blog"]?.vips).toEqual(["10.77.0.109/24"]);
});

it("says what the file has when a name is not in it", () => {
  expect(only("version: 1\nwlbs: {}\n", "shop")).toEqual({ missing: ["shop"], known: [] });
});
