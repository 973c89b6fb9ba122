/** Takes a saved CIB through adoption, the planner and the agent's write, and asks Pacemaker's scheduler what follows. */

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Refusal } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { type Inventory, planFleet } from "@bulkhead/core/plan";
import {
  element,
  mergeCib,
  modelToWrite,
  parseXml,
  renderXml,
  sectionItems,
  withNodeAttribute,
  withProperty,
  type XmlElement,
} from "@bulkhead/pacemaker";
import { execute } from "@bulkhead/runtime/machine";
import { parseFleet } from "@bulkhead/spec";

/** The policy that the controller would send for the only pair of a fleet file. Throws if the file doesn't parse. */
export function planned(fleetFile: string): { policy: MscsPolicy | null; refusals: Refusal[] } {
  const read = parseFleet(fleetFile);
  if (!read.ok) throw new Error(`The fleet file is invalid: ${JSON.stringify(read)}`);
  const names = Object.values(read.intent.mscs).flatMap(({ nodes }) => nodes);
  const nodes = names.map((name, index): Inventory["nodes"][number] => ({
    name,
    machineId: name,
    addresses: [{ interface: "eth0", address: `198.51.100.${index + 1}`, prefixLength: 24 }],
    servicesSeen: [],
    agentVersion: "0.3.0",
    cards: ["eth0", ...[...fleetFile.matchAll(/ interface: (\S+)/g)].map(([, nic = ""]) => nic)],
    online: true,
  }));
  const { plan, refusals } = planFleet({ intent: read.intent, inventory: { nodes }, parent: null });
  const policy =
    Object.values(plan?.policies ?? {}).flatMap((item) => ("mscs" in item ? item.mscs : []))[0] ?? null;
  return { policy, refusals: refusals.filter(({ severity }) => severity === "error") };
}

/** The CIB after the agent's write. */
export function written(cib: XmlElement, policy: MscsPolicy): XmlElement {
  return mergeCib(cib, modelToWrite(cib, policy));
}

/** Runs one transition. `actions` has one line for each start, stop, move, promotion, demotion, reload or fencing. */
export async function scheduled(cib: XmlElement): Promise<{ actions: string[]; after: XmlElement }> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-adoption-"));
  const file = join(directory, "cib.xml");
  try {
    await writeFile(file, renderXml(cib));
    const { code, stdout, stderr } = await execute("crm_simulate", ["-x", file, "-S", "-O", file]);
    if (code !== 0) throw new Error(`crm_simulate: ${stderr.trim().split("\n")[0]}`);
    const summary = stdout.split("Transition Summary:")[1]?.split("Executing Cluster Transition:")[0] ?? "";
    // Instance numbers are arbitrary, and the reason names groups.
    const actions = summary.split("\n").flatMap((line) => {
      const action = line
        .replace(/^\s*\* /, "")
        .replace(/:\d+\b| due to .*/g, "")
        .replace(/\s+/g, " ")
        .trim();
      return action === "" ? [] : [action];
    });
    return { actions, after: parseXml(await readFile(file, "utf8"), "cib") };
  } finally {
    await rm(directory, { recursive: true });
  }
}

/** The configuration on two healthy nodes, with everything started that can start. */
export async function running(saved: XmlElement): Promise<XmlElement> {
  const nodes = sectionItems(saved, "nodes").map(({ attributes }) => attributes);
  const states = nodes.map(({ id = "", uname = "" }) =>
    element("node_state", { id, uname, in_ccm: "true", crmd: "online", join: "member", expected: "member" }),
  );
  const free = saved.children.filter(({ name }) => name === "configuration").map(withoutCommands);
  const attributes = { ...saved.attributes, crm_feature_set: "3.1.0", "have-quorum": "1" };
  let cib = withProperty(
    element("cib", attributes, [...free, element("status", {}, states)]),
    "stonith-enabled",
    "false",
  );
  const cloned = sectionItems(cib, "resources").filter(({ name }) => name === "clone" || name === "master");
  for (const id of cloned.flatMap(primitiveIds))
    for (const [index, { uname = "" }] of nodes.entries())
      cib = withNodeAttribute(cib, uname, { name: `master-${id}`, value: index === 0 ? "100" : "99" });
  for (let round = 0; round < 3; round += 1) {
    const { actions, after } = await scheduled(cib);
    cib = after;
    if (actions.length === 0) break;
  }
  return cib;
}

function primitiveIds({ name, attributes, children }: XmlElement): string[] {
  return name === "primitive" ? [attributes["id"] ?? ""] : children.flatMap(primitiveIds);
}

const commandState = ["target-role", "is-managed", "maintenance", "maintenance-mode", "standby"];

function withoutCommands(item: XmlElement): XmlElement {
  if (item.name === "primitive")
    return {
      ...item,
      children: item.children.map((set) => (set.name === "meta_attributes" ? withoutCommands(set) : set)),
    };
  const children = item.children.filter(({ attributes }) => !commandState.includes(attributes["name"] ?? ""));
  return { ...item, children: children.map(withoutCommands) };
}

/** The actions that writing the policy adds to those that Pacemaker would take anyway. */
export async function addedActions(cib: XmlElement, policy: MscsPolicy): Promise<string[]> {
  const { actions } = await scheduled(written(cib, policy));
  const before = actions.length === 0 ? [] : (await scheduled(cib)).actions;
  return actions.filter((action) => !before.includes(action));
}
