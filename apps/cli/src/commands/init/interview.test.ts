/** The questions of `bulkhead init`, as a person answers them. */
import type { Survey } from "@bulkhead/core/proposal";
import { expect, it } from "vitest";
import type { Api } from "../../connect.ts";
import type { Dialog } from "./dialog.ts";
import { interview } from "./interview.ts";

const nodes = [1, 2].map((number) => ({
  name: `web-${number}`,
  online: true,
  role: null,
  cluster: null,
  addresses: [{ interface: "eth0", address: `10.77.0.${number}`, prefixLength: 24 }],
}));
const survey: Survey = {
  preparedFor: ["wlbs"],
  servers: [{ port: 80, program: "nginx" }],
  hasHomePage: true,
  postgresql: [],
  addressHolder: null,
};

it("offers its own suggestion again after a rejected answer", async () => {
  const typed = ["web-1 wbe-2", "", "10.77.0.100"];
  const asked: string[] = [];
  const dialog = {
    choose: async () => "website",
    confirm: async () => false,
    say: () => {},
    object: (message: string) => asked.push(message),
    async ask(question: string, suggestion = "") {
      asked.push(`${question.split("\n").at(-1)} [${suggestion}]`);
      return typed.shift() || suggestion;
    },
  };
  const api = {
    nodes: {
      list: { query: async () => nodes },
      survey: { query: async () => nodes.map(({ name }) => ({ node: name, survey })) },
    },
  };
  await interview({ api: api as unknown as Api, dialog: dialog as unknown as Dialog }, "version: 1\n");
  expect(asked).toEqual([
    "Which machines? [web-1 web-2]",
    "No machine is enrolled as wbe-2.",
    "Which machines? [web-1 web-2]",
    "Which free address should clients connect to? []",
  ]);
});
