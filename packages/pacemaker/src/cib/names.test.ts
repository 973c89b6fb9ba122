import { compileCib, decompile, type MscsPolicy } from "@bulkhead/core/mscs";
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { awkwardNames } from "@bulkhead/core/plan/testing/names";
import { expect, it } from "vitest";
import { parseXml, renderXml } from "../xml.ts";
import { mergeCib } from "./merge.ts";
import { readCib } from "./read.ts";
import { newCib } from "./write.ts";

it.each(awkwardNames)(
  "writes and reads a CIB whose pair, node, group, resource and parameter are named %s",
  (name) => {
    const pair = samplePair({ fencing: { agent: "fence_test", parameters: { ip: "a" }, nodes: {} } });
    const policy = JSON.parse(
      JSON.stringify(pair).replace(/"(data|db-1|sql|ip)"/g, `"${name}"`),
    ) as MscsPolicy;
    const model = compileCib(policy);
    const cib = mergeCib(parseXml(newCib(compileCib(pair)), "cib"), model);
    expect(renderXml(cib)).toContain(`name="${name}" value="a"`);
    const options = { nodes: [name, "db-2"], engine: policy.engine };
    const { groups } = decompile(readCib(parseXml(newCib(model), "cib")).model, options);
    expect(groups).toEqual(decompile(model, options).groups);
    expect(groups.map((group) => group.name)).toEqual([name]);
  },
);
