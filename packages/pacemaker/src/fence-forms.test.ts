/** The named fields for fence devices, against the real agents. CI runs this where all four are installed. */

import { existsSync } from "node:fs";
import { fenceParameters } from "@bulkhead/core/mscs";
import { fenceForms, fenceKinds, fenceQuestions, proposedDevice } from "@bulkhead/core/proposal";
import { execute } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { child, childrenNamed, parseXml } from "./xml.ts";

describe.each(fenceKinds)("%s", (kind) => {
  const program = `/usr/sbin/${fenceForms[kind].agent}`;
  const samples: Record<string, string> = {
    ip: "127.0.0.1",
    ssl_insecure: "true",
    identity_file: "/etc/passwd",
  };
  const values = Object.fromEntries(
    fenceQuestions(kind, ["a", "b"]).map(({ key, parameter }) => [key, samples[parameter] ?? "100"]),
  );
  const parameters = fenceParameters(proposedDevice({ kind, values }, ["a", "b"], "secret"), "a");

  it.runIf(existsSync(program))("has every required parameter, and only current ones", async () => {
    const metadata = parseXml((await execute(program, ["-o", "metadata"])).stdout, "resource-agent");
    const current = childrenNamed(child(metadata, "parameters"), "parameter")
      .map(({ attributes }) => attributes)
      .filter(({ name, deprecated }) => name !== "action" && deprecated !== "1");
    const given = Object.keys(parameters).filter((name) => !name.startsWith("pcmk_"));
    expect(current.map(({ name }) => name)).toEqual(expect.arrayContaining(given));
    expect(given).toEqual(
      expect.arrayContaining(current.filter(({ required }) => required === "1").map(({ name }) => name)),
    );
    const stdin = [...given.map((name) => `${name}=${parameters[name]}`), "action=validate-all\n"].join("\n");
    expect(await execute(program, [], { stdin })).toMatchObject({ code: 0 });
  });
});
