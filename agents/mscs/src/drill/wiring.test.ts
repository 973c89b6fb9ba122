import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { expect, it } from "vitest";
import { fenceWiringOf } from "./wiring.ts";

const outputs: Record<string, string> = {
  ipmitool: "IP Address Source       : Static Address\nIP Address              : 192.0.2.12\n",
  "/usr/sbin/fence_apc_snmp": "1,db-2\n11,db-1\n",
};

it("reads the BMC's address and the outlet's label, and only ever lists", async () => {
  const device = (agent: string, own: Record<string, string>) => ({
    agent,
    parameters: {},
    nodes: { "db-1": own },
  });
  const fencing = {
    ...device("fence_ipmilan", { ip: "192.0.2.11" }),
    fallbacks: [device("fence_apc_snmp", { plug: "1", action: "reboot" })],
  };
  let input = "";
  const wiring = await fenceWiringOf(
    (program, _, options) => {
      input += options?.stdin ?? "";
      return Promise.resolve({
        code: program in outputs ? 0 : 1,
        stdout: outputs[program] ?? "",
        stderr: "",
      });
    },
    { ...samplePair(), fencing },
    "db-1",
  );
  expect(wiring).toEqual({ identities: ["192.0.2.12"], targets: [["192.0.2.11"], ["1", "db-2"]] });
  expect(input.match(/^action=.*/gm)).toEqual(["action=list"]);
});
